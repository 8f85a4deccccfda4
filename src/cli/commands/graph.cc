#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "render/picture.h"

namespace kiln::cli {
namespace {

std::string take_picture(Arguments& arguments, const std::string& value) {
  arguments.format = value;
  return one_of(value, {"svg", "dot", "mermaid"});
}

ExitCode run_graph(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  std::optional<survey::Status> status;
  if (!arguments.local && wanted->desired.mode() != Mode::offline) {
    Session session(wanted->desired, world, arguments, screen);
    status = survey::read_status(wanted->desired, session.seams(), session.limits());
  }
  const auto draw = arguments.format == "dot"       ? render::picture_dot
                    : arguments.format == "mermaid" ? render::picture_mermaid
                                                    : render::picture_svg;
  screen.result(draw(render::make_picture(wanted->desired, status ? &*status : nullptr, nullptr)));
  return ExitCode::done;
}

}  // namespace

CommandSpec graph_command() {
  return {.name = "graph",
          .group = CommandGroup::inspect,
          .summary = "draw a diagram of the deployment",
          .detail =
              "Draws nodes, leaders, tunnels, switches, routers, load balancers and BGP peers, and "
              "highlights differences from the configuration. Unmanaged networks are drawn too. To draw the "
              "steps of a plan, use `kiln plan "
              "--graph`.",
          .example = "kiln graph > edge.svg",
          .takes_file = true,
          .options = {{"--format", "PICTURE", "output format: svg (default), dot or mermaid", nullptr,
                       take_picture},
                      {"--local", "", "draw only the configuration; contact no host", &Arguments::local},
                      kRevision},
          .run = run_graph};
}

}  // namespace kiln::cli
