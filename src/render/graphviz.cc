#include "render/graphviz.h"

#include <fmt/format.h>

#include <cmath>
#include <cstddef>
#include <istream>
#include <locale>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "render/picture.h"

namespace kiln::render {
namespace {

constexpr double kPixelsPerInch = 72;
constexpr int kLayoutMargin = 8;

std::string layout_graph(const LayoutRequest& request) {
  std::string text = fmt::format(
      "graph {{\nrankdir={}; nodesep=0.15; ranksep=0.6; node [shape=box, fixedsize=true, label=\"\"];\n",
      request.direction == Direction::down ? "TB" : "LR");
  std::map<Picture::Key, std::size_t> numbers;
  for (const auto& [key, box] : request.picture->boxes)
    text +=
        fmt::format("{} [width={:.3f}, height={:.3f}];\n", numbers.emplace(key, numbers.size()).first->second,
                    kBoxWidth / kPixelsPerInch, box_height(box) / kPixelsPerInch);
  for (const auto& [upper, lower] : request.picture->links)
    text += fmt::format("{} -- {};\n", numbers.at(upper), numbers.at(lower));
  return text + "}\n";
}

/// Reads one graph in Graphviz's `plain` format. Its unit is the inch, and its y axis points up.
class PlainReader {
 public:
  PlainReader(std::istream& in, const Picture& picture) : in_(in), picture_(picture) {
    for (const auto& [key, box] : picture.boxes) keys_.push_back(key);
  }

  /// Returns nothing unless the graph has every box and link of the picture.
  std::optional<Layout> read() {
    std::string word;
    double scale = 0;
    if (!(in_ >> word >> scale) || word != "graph") return std::nullopt;
    layout_.width = read_length() + (2 * kLayoutMargin);
    layout_.height = read_length() + (2 * kLayoutMargin);
    for (std::string style; std::getline(in_, style) && in_ >> word && word != "stop";) {
      const Picture::Key key = read_key();
      if (word == "node")
        layout_.centres[key] = read_point();
      else
        read_curve({key, read_key()});
    }
    const bool is_whole =
        in_ && layout_.centres.size() == keys_.size() && layout_.curves.size() == picture_.links.size();
    return is_whole ? std::optional(std::move(layout_)) : std::nullopt;
  }

 private:
  int read_length() {
    constexpr double kMostInches = 1e6;
    double inches = 0;
    if (in_ >> inches && std::abs(inches) < kMostInches)
      return static_cast<int>(std::lround(inches * kPixelsPerInch));
    in_.setstate(std::istream::failbit);
    return 0;
  }

  Layout::Point read_point() {
    const int x = read_length();
    return {kLayoutMargin + x, layout_.height - kLayoutMargin - read_length()};
  }

  Picture::Key read_key() {
    std::size_t number = 0;
    if (in_ >> number && number < keys_.size()) return keys_[number];
    in_.setstate(std::istream::failbit);
    return {};
  }

  void read_curve(const std::pair<Picture::Key, Picture::Key>& link) {
    std::size_t count = 0;
    if (!(in_ >> count) || count % 3 != 1 || !picture_.links.contains(link))
      in_.setstate(std::istream::failbit);
    for (std::vector<Layout::Point>& points = layout_.curves[link]; in_ && points.size() < count;)
      points.push_back(read_point());
  }

  std::istream& in_;
  const Picture& picture_;
  std::vector<Picture::Key> keys_;  ///< by the number of their node
  Layout layout_;
};

Result<std::vector<Layout>> run_layouts(const Graphviz& graphviz,
                                        const std::vector<LayoutRequest>& requests) {
  std::string graphs;
  for (const LayoutRequest& request : requests) graphs += layout_graph(request);
  KILN_TRY_ASSIGN(const std::string plain, graphviz.run(graphs));
  std::istringstream in(plain);
  in.imbue(std::locale::classic());
  std::vector<Layout> layouts;
  for (const LayoutRequest& request : requests) {
    std::optional<Layout> layout = PlainReader(in, *request.picture).read();
    if (!layout) return fail(ErrorCode::malformed, "the output of `dot -Tplain` is not a complete layout");
    layouts.push_back(std::move(*layout));
  }
  return layouts;
}

}  // namespace

std::vector<Layout> Graphviz::lay_out(const std::vector<LayoutRequest>& requests) const {
  if (!run || requests.empty()) return {};
  Result<std::vector<Layout>> layouts = run_layouts(*this, requests);
  if (layouts) return std::move(*layouts);
  if (layouts.error().code() != ErrorCode::not_found) on_failure(layouts.error());
  return {};
}

}  // namespace kiln::render
