#include "render/picture_html.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "model/state.h"
#include "render/document/draw.h"
#include "render/graphviz.h"
#include "render/name_ranges.h"
#include "render/picture.h"
#include "render/picture_overview.h"

namespace kiln::render {
namespace {

const char* box_tone(const Picture::Box& box) {
  if (box.is_unwell || box.verb == Verb::remove) return "bad";
  if (box.verb == Verb::none) return "plain";
  return box.verb == Verb::create ? "good" : "warn";
}

/// Routers first, then by tier and in natural order.
std::vector<Picture::Key> in_list_order(const std::set<Picture::Key>& keys) {
  std::vector<Picture::Key> sorted(keys.begin(), keys.end());
  std::ranges::sort(sorted, [](const Picture::Key& left, const Picture::Key& right) {
    if (left.first == right.first) return natural_less(left.second, right.second);
    return std::pair(left.first != Picture::Tier::routers, left.first) <
           std::pair(right.first != Picture::Tier::routers, right.first);
  });
  return sorted;
}

/// An entry that opens to the boxes. Its summary has their marks.
std::string folded_boxes(Picture::Box summary, const std::set<Picture::Key>& keys, const Picture& picture,
                         const std::string& note = "") {
  if (keys.empty()) return "";
  std::string items;
  for (const Picture::Key& key : in_list_order(keys)) {
    const Picture::Box& box = picture.boxes.at(key);
    inherit_marks(summary, box);
    items += std::string("<li><b><span class=\"") + box_tone(box) + "\">" + markup_text(box.marked_title()) +
             "</span></b>";
    for (const std::string& line : box.lines) items += "<br>" + markup_text(line);
    items += "</li>\n";
  }
  return fmt::format(
      "<details class=\"{}\"><summary>{}</summary>\n<ul class=\"boxes\">\n{}</ul>{}</details>\n",
      box_tone(summary), markup_text(summary.marked_title()), items,
      note.empty() ? "" : element("p", markup_text(note)));
}

std::string box_list_html(const Picture& picture) {
  std::map<Picture::Key, std::vector<std::string>> peers;
  for (const auto& [one, other] : picture.links) {
    if (one.first != other.first) continue;
    peers[one].push_back(picture.boxes.at(other).name);
    peers[other].push_back(picture.boxes.at(one).name);
  }
  std::map<Picture::Tier, std::set<Picture::Key>> unlisted;
  for (const auto& [key, box] : picture.boxes) unlisted[key.first].insert(key);
  std::map<Picture::Key, std::set<Picture::Key>> contents = router_contents(picture);
  std::string html;
  for (const Picture::Key& router : in_list_order(unlisted[Picture::Tier::routers])) {
    std::set<Picture::Key>& parts = contents.at(router);
    for (const Picture::Key& part : parts) unlisted[part.first].erase(part);
    parts.insert(router);
    const Picture::Box& box = picture.boxes.at(router);
    html += folded_boxes({.title = box.name, .verb = box.verb}, parts, picture,
                         peers.contains(router) ? "Peers: " + name_ranges(peers.at(router)) : "");
  }
  unlisted[Picture::Tier::nodes].merge(unlisted[Picture::Tier::beyond]);
  for (const auto& [tier, title] :
       {std::pair(Picture::Tier::switches, "switches without a router"),
        std::pair(Picture::Tier::load_balancers, "load balancers without a router"),
        std::pair(Picture::Tier::nodes, "nodes")})
    html += folded_boxes({title}, unlisted[tier], picture);
  return "<div class=\"parts\">\n" + html + "</div>\n";
}

std::string both_layouts(const Picture& picture, const std::string& wide_svg, const std::string& note) {
  return "<div class=\"scroll wide\" tabindex=\"0\">\n" + wide_svg + "</div>\n<div class=\"narrow\">\n" +
         picture_narrow_svg(picture) + "</div>\n" +
         element("small", "+ create, ~ update, − delete, ! unhealthy" + note);
}

}  // namespace

std::string picture_html(const Picture& picture, const Graphviz& graphviz) {
  if (!is_large(picture)) return both_layouts(picture, picture_svg(picture), "");
  const Overview overview = draw_overview(picture, graphviz);
  return both_layouts(overview.picture, overview.svg,
                      ". A line between routers is a peering. Open a router to see its switches:") +
         box_list_html(picture);
}

}  // namespace kiln::render
