#include "cli/graphviz.h"

#include <chrono>
#include <string>

#include "base/error.h"
#include "cli/screen.h"
#include "engine/tools.h"
#include "model/spec.h"
#include "render/graphviz.h"
#include "render/line.h"

namespace kiln::cli {

render::Graphviz local_graphviz(const Desired& desired, Screen& screen) {
  const auto run = [&desired](const std::string& graphs) {
    return engine::Tools(desired).run({"dot", "-Tplain"}, graphs, std::chrono::seconds(10));
  };
  const auto warn = [&screen](const Error& error) {
    screen.talk("warning: Graphviz failed, so the picture has the built-in layout: " +
                render::one_line(error.text()) + '\n');
  };
  return {run, warn};
}

}  // namespace kiln::cli
