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
  if (!arguments.local) {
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
          .group = "Look",
          .summary = "draw the deployment",
          .detail =
              "Nodes, leaders, tunnels, switches, routers, load balancers and BGP peers; marked is what\n"
              "differs from the file. `kiln plan --graph` draws the steps of a plan.",
          .example = "kiln graph > edge.svg",
          .takes_file = true,
          .options = {{"--format", "PICTURE", "svg (default), dot or mermaid", nullptr, take_picture},
                      {"--local", "", "only what the file says: no host is asked", &Arguments::local},
                      kRevision},
          .run = run_graph};
}

}  // namespace kiln::cli
