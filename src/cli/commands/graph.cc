#include "cli/commands/commands.h"
#include "cli/graphviz.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "doctor/doctor.h"
#include "render/picture.h"
#include "render/picture_overview.h"

namespace kiln::cli {
namespace {

std::string network_svg(const render::Picture& picture, const render::Graphviz& graphviz, Screen& screen) {
  if (!render::is_large(picture)) return render::picture_svg(picture);
  screen.talk(
      "note: the network is large, so this is an overview. --router NAME draws one router with its "
      "switches.\n"
      "To draw everything with Graphviz, run `kiln graph --format=dot | dot -Tsvg`.\n");
  return render::draw_overview(picture, graphviz).svg;
}

std::string router_svg(const render::Picture& picture, const render::Graphviz& graphviz, Screen& screen) {
  if (!render::is_large(picture)) return render::picture_svg(picture);
  const std::vector<render::Layout> layouts = graphviz.lay_out({{&picture, render::Direction::right}});
  if (!layouts.empty()) return render::picture_svg(picture, layouts.front());
  screen.talk(
      "note: some boxes are only counted. Drawing all of them needs `dot`, from the package graphviz.\n");
  return render::picture_svg(picture);
}

ExitCode run_graph(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  std::optional<survey::Status> status;
  if (!arguments.local && wanted->desired.mode() != Mode::offline) {
    Session session(wanted->desired, world, arguments, screen);
    status = doctor::read_status(wanted->desired, session.seams(), session.limits());
  }
  Result<render::Picture> picture =
      render::make_picture(wanted->desired, status ? &*status : nullptr, nullptr);
  if (!arguments.router.empty()) picture = render::select_router(*picture, arguments.router);
  if (!picture) return screen.fail(ExitCode::usage, "--router: " + picture.error().text());
  const render::Graphviz graphviz = local_graphviz(wanted->desired, screen);
  if (arguments.format == "dot")
    screen.result(render::picture_dot(*picture));
  else if (arguments.format == "mermaid")
    screen.result(render::picture_mermaid(*picture));
  else if (arguments.router.empty())
    screen.result(network_svg(*picture, graphviz, screen));
  else
    screen.result(router_svg(render::with_grouped_peers(*picture, arguments.router), graphviz, screen));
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
              "--graph`.\n\nThe SVG of a large network is an overview of routers, peerings and uplinks. It "
              "uses Graphviz if that is installed. The formats dot and mermaid have every object.",
          .example = "kiln graph > edge.svg",
          .takes_file = true,
          .options = {{"--router", "NAME", "draw only this router and what is connected to it", nullptr,
                       take_text<&Arguments::router>},
                      kRevision},
          .sources = "live|local|sandbox",
          .formats = "svg|dot|mermaid",
          .run = run_graph};
}

}  // namespace kiln::cli
