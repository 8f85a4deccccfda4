#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "base/text.h"
#include "render/line.h"
#include "render/picture.h"

// A Picture as SVG, for graphviz and for Mermaid.

namespace kiln::render {
namespace {

// In pixels.
constexpr int kBoxGap = 16;
constexpr int kTierGap = 48;
constexpr int kNarrowWidth = 340;  // a phone's 375, less the margins of the page
constexpr int kNarrowGap = 8;
constexpr int kLineHeight = 17;

constexpr const char* kSvgStyle = R"(<style>
.kiln{--ink:#1f2328;--soft:#59636e;--box:#f6f8fa;--new:#1a7f37;--other:#8a5d00;--bad:#cf222e;font:12px system-ui,sans-serif}
@media(prefers-color-scheme:dark){.kiln{--ink:#f0f6fc;--soft:#a5adb7;--box:#151b23;--new:#3fb950;--other:#d29922;--bad:#ff7b72}}
.kiln rect{fill:var(--box);stroke:var(--soft)}.kiln path{fill:none;stroke:var(--soft)}
.kiln text{fill:var(--soft)}.kiln .name{fill:var(--ink);font-weight:600;font-size:13px}
.kiln .create{stroke:var(--new);stroke-width:3}.kiln .update,.kiln .replace{stroke:var(--other);stroke-width:3}
.kiln .remove,.kiln .unwell{stroke:var(--bad);stroke-width:3}.kiln .remove,.kiln .far{stroke-dasharray:5 4}
.kiln .peering{stroke:var(--ink);stroke-width:2}
</style>
)";

struct Placed {
  Picture::Key key;
  Picture::Box box;
  int x = 0;
  int y = 0;
  int height = 0;
  int row = 0;
};

std::vector<std::vector<Placed>> tiers_of(const Picture& picture) {
  std::vector<std::vector<Placed>> tiers;
  for (const auto& [key, box] : picture.boxes) {
    if (tiers.empty() || tiers.back().back().key.first != key.first) tiers.emplace_back();
    tiers.back().push_back({key, box});
  }
  for (std::vector<Placed>& tier : tiers) {
    std::ranges::sort(
        tier, [](const Placed& a, const Placed& b) { return natural_less(a.key.second, b.key.second); });
    if (tier.size() <= kMostInTier) continue;
    const auto matters = [](const Placed& one) { return one.box.verb != Verb::none || one.box.is_unwell; };
    std::ranges::stable_partition(tier, matters);
    const Picture::Box rest{
        fmt::format("{} more", tier.size() + 1 - kMostInTier),
        {fmt::format("{} changed or unhealthy",
                     std::count_if(tier.begin() + kMostInTier - 1, tier.end(), matters))}};
    tier.resize(kMostInTier);
    tier.back() = {{tier.back().key.first, ""}, rest};
  }
  return tiers;
}

std::string box_svg(const Placed& at) {
  constexpr Style kInBox{.utf8 = true};
  const Picture::Box& box = at.box;
  std::string text = fmt::format(
      R"(<g transform="translate({} {}) "><title>{}</title><rect class="{}" width="{}" height="{}" rx="8"/>)"
      R"(<text class="name" x="10" y="21">{}</text>)",
      at.x, at.y, markup_text(box.title + ": " + join(box.lines, "; ")),
      box.is_unwell && box.verb == Verb::none ? "unwell" : to_string(box.verb), kBoxWidth, at.height,
      markup_text(elide(box.marked_title(), 21, kInBox)));
  int y = 23;
  for (const std::string& line : box.lines)
    text += fmt::format(R"(<text x="10" y="{}">{}</text>)", y += kLineHeight,
                        markup_text(elide(line, 25, kInBox)));
  return text + "</g>\n";
}

/// Only routers have links within their tier.
bool is_peering(const std::pair<Picture::Key, Picture::Key>& link) {
  return link.first.first == link.second.first;
}

/// An arc above the tier. Its ends avoid the middle of the boxes, where other links arrive.
std::string peering_svg(const Placed& one, const Placed& other) {
  const auto [left, right] = std::minmax(one.x, other.x);
  return fmt::format("<path class=\"peering\" d=\"M{0} {1}C{0} {2} {3} {2} {3} {1}\"/>\n",
                     left + kBoxWidth * 3 / 4, one.y, one.y - kTierGap, right + kBoxWidth / 4);
}

/// One that passes a tier is dashed, and leaves by the side, so that it does not seem to come from what is
/// between.
std::string link_svg(const Placed& upper, const Placed& lower) {
  if (lower.row == upper.row) return peering_svg(upper, lower);
  const int to = lower.x + kBoxWidth / 2;
  if (lower.row == upper.row + 1)
    return fmt::format("<path d=\"M{0} {1}C{0} {2} {3} {2} {3} {4}\"/>\n", upper.x + kBoxWidth / 2,
                       upper.y + upper.height, lower.y - kTierGap / 2, to, lower.y);
  const int side = lower.x < upper.x ? -1 : 1;
  const int edge = upper.x + (side > 0 ? kBoxWidth : 0);
  return fmt::format("<path class=\"far\" d=\"M{0} {1}H{2}V{3}C{2} {4} {5} {4} {5} {6}\"/>\n", edge,
                     upper.y + upper.height / 2, edge + side * kBoxGap / 2, lower.y - kTierGap,
                     lower.y - kTierGap / 2, to, lower.y);
}

/// Joins the right edges of two boxes in one column. A longer link bends further out, so links stay apart.
std::string arc_svg(const Placed& upper, const Placed& lower, int picture_height) {
  const int edge = upper.x + kBoxWidth;
  const int from = upper.y + upper.height * 2 / 3;
  const int to = lower.y + lower.height / 3;
  // A cubic curve reaches three quarters of the way to its control points.
  constexpr int kLeastBend = 24;
  constexpr int kMostBend = (kNarrowWidth - kBoxWidth - 2 * kNarrowGap) * 4 / 3;
  const int control = edge + kLeastBend + (kMostBend - kLeastBend) * std::abs(to - from) / picture_height;
  return fmt::format("<path d=\"M{0} {1}C{2} {1} {2} {3} {0} {3}\"/>\n", edge, from, control, to);
}

std::string svg_element(const Picture& picture, int width, int height, const std::string& shapes) {
  return fmt::format(
      "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"kiln\" width=\"{0}\" height=\"{1}\" viewBox=\"0 0 "
      "{0} {1}\">\n<title>{2}</title>\n{3}{4}</svg>\n",
      width, height, markup_text(picture.cluster), kSvgStyle, shapes);
}

/// `box` takes a number and a label, `link` two numbers.
std::string graph_lines(const Picture& picture, const char* box, const char* link,
                        std::string (*escaped)(std::string_view)) {
  std::map<Picture::Key, std::size_t> numbers;
  std::string text;
  for (const auto& [key, each] : picture.boxes) {
    std::string label = "<b>" + escaped(each.marked_title()) + "</b>";
    for (const std::string& line : each.lines) label += "<br/>" + escaped(line);
    text += fmt::format(fmt::runtime(box), numbers.emplace(key, numbers.size()).first->second, label);
  }
  for (const auto& [upper, lower] : picture.links)
    text += fmt::format(fmt::runtime(link), numbers.at(upper), numbers.at(lower));
  return text;
}

}  // namespace

int box_height(const Picture::Box& box) {
  return 34 + kLineHeight * static_cast<int>(box.lines.size());
}

std::string markup_text(std::string_view text) {
  std::string escaped;
  for (const char letter : one_line(text))
    if (std::string_view("&<>\"'#`").contains(letter))
      escaped += fmt::format("&#{};", int{letter});
    else
      escaped += letter;
  return escaped;
}

std::string picture_dot(const Picture& picture) {
  return "graph deployment {\n  node [shape=box, style=rounded];\n" +
         graph_lines(picture, "  b{} [label=<{}>];\n", "  b{} -- b{};\n", markup_text) + "}\n";
}

std::string picture_mermaid(const Picture& picture) {
  const auto escaped = [](std::string_view text) {
    std::string entities = markup_text(text);
    std::erase(entities, '&');  // Mermaid writes them without it
    return entities;
  };
  return "flowchart TB\n" + graph_lines(picture, "  b{}(\"{}\")\n", "  b{} --- b{}\n", escaped);
}

std::string picture_svg(const Picture& picture) {
  std::vector<std::vector<Placed>> tiers = tiers_of(picture);
  const auto width_of_tier = [](const std::vector<Placed>& tier) {
    return static_cast<int>(tier.size()) * (kBoxWidth + kBoxGap) + kBoxGap;
  };
  int width = 0;
  for (const auto& tier : tiers) width = std::max(width, width_of_tier(tier));
  std::map<Picture::Key, const Placed*> places;
  std::string boxes;
  int y = std::ranges::any_of(picture.links, is_peering) ? kTierGap : kBoxGap;
  int row = 0;
  for (std::vector<Placed>& tier : tiers) {
    int height = 0;
    for (const Placed& one : tier) height = std::max(height, box_height(one.box));
    int x = (width - width_of_tier(tier)) / 2 + kBoxGap;
    for (Placed& one : tier) {
      one.x = std::exchange(x, x + kBoxWidth + kBoxGap);
      one.y = y;
      one.height = height;
      one.row = row;
      places[one.key] = &one;
      boxes += box_svg(one);
    }
    y += height + kTierGap;
    ++row;
  }
  std::string links;
  for (const auto& [upper, lower] : picture.links)
    if (places.contains(upper) && places.contains(lower))
      links += link_svg(*places.at(upper), *places.at(lower));
  return svg_element(picture, width, std::max(0, y - kTierGap + kBoxGap), links + boxes);
}

std::string picture_svg(const Picture& picture, const Layout& layout) {
  std::string shapes;
  for (const auto& [link, points] : layout.curves) {
    shapes += is_peering(link) ? R"(<path class="peering" d=")" : R"(<path d=")";
    for (std::size_t at = 0; at < points.size(); ++at)
      shapes += fmt::format("{}{} {}", "MC "[std::min<std::size_t>(at, 2)], points[at].x, points[at].y);
    shapes += "\"/>\n";
  }
  for (const auto& [key, centre] : layout.centres) {
    const Picture::Box& box = picture.boxes.at(key);
    shapes += box_svg({key, box, centre.x - kBoxWidth / 2, centre.y - box_height(box) / 2, box_height(box)});
  }
  return svg_element(picture, layout.width, layout.height, shapes);
}

std::string picture_narrow_svg(const Picture& picture) {
  std::vector<std::vector<Placed>> tiers = tiers_of(picture);
  std::map<Picture::Key, const Placed*> places;
  std::string boxes;
  int y = 0;
  for (std::vector<Placed>& tier : tiers) {
    y += kBoxGap;
    for (Placed& one : tier) {
      one.x = kNarrowGap;
      one.y = y;
      one.height = box_height(one.box);
      y += one.height + kNarrowGap;
      places[one.key] = &one;
      boxes += box_svg(one);
    }
  }
  std::string links;
  for (const auto& [upper, lower] : picture.links)
    if (places.contains(upper) && places.contains(lower))
      links += arc_svg(*places.at(upper), *places.at(lower), y);
  return svg_element(picture, kNarrowWidth, y, links + boxes);
}

}  // namespace kiln::render
