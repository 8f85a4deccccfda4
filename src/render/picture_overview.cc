#include "render/picture_overview.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "model/state.h"
#include "render/graphviz.h"
#include "render/line.h"
#include "render/name_ranges.h"
#include "render/picture.h"

namespace kiln::render {
namespace {

using BoxKeys = std::set<Picture::Key>;
/// Boxes with the same number may be merged.
using Partition = std::map<Picture::Key, std::size_t>;

/// The width of a page's text. The height leaves room for the list of routers on a screen of 800 pixels.
constexpr int kOverviewWidth = 1088;
constexpr int kOverviewHeight = 440;
constexpr std::size_t kMostInOverviewTier = 5;

std::size_t largest_tier(const Picture& picture) {
  std::map<Picture::Tier, std::size_t> sizes;
  std::size_t largest = 0;
  for (const auto& [key, box] : picture.boxes) largest = std::max(largest, ++sizes[key.first]);
  return largest;
}

std::map<Picture::Key, BoxKeys> neighbours_in(const Picture& picture) {
  std::map<Picture::Key, BoxKeys> neighbours;
  for (const auto& [key, box] : picture.boxes) neighbours[key] = {};
  for (const auto& [upper, lower] : picture.links) {
    neighbours[upper].insert(lower);
    neighbours[lower].insert(upper);
  }
  return neighbours;
}

/// An overview before any box is merged.
struct Skeleton {
  Picture picture;
  std::map<Picture::Key, std::size_t> switches = {};  ///< the number that each router hides
  BoxKeys minor = {};                                 ///< the boxes that are always merged
};

void add_uplink_boxes(const Picture& whole, Picture& overview) {
  for (const auto& [title, uplink] : whole.uplinks) {
    const Picture::Key key{Picture::Tier::switches, '/' + title};  // no name of a switch starts like this
    overview.boxes[key] = {
        .title = title,
        .lines = {"gateways " + name_ranges({uplink.gateways.begin(), uplink.gateways.end()}, 3)},
        .kind = Picture::Kind::uplink,
        .name = title};
    for (const Picture::Key& router : uplink.routers) overview.links.emplace(router, key);
    for (const std::string& node : uplink.gateways)
      if (const Picture::Key to{Picture::Tier::nodes, node}; whole.boxes.contains(to))
        overview.links.emplace(key, to);
  }
}

Skeleton make_skeleton(const Picture& whole) {
  using enum Picture::Kind;
  const std::map<Picture::Key, BoxKeys> contents = router_contents(whole);
  std::map<Picture::Key, std::size_t> owners;
  for (const auto& [key, parts] : contents)
    for (const Picture::Key& part : parts) ++owners[part];
  Skeleton skeleton{{whole.cluster, {}, {}}};
  std::map<Picture::Key, Picture::Box>& boxes = skeleton.picture.boxes;
  for (const auto& [key, box] : whole.boxes) {
    const bool is_shared = box.kind == logical_switch && owners[key] > 1;
    const bool is_major = box.kind == router || box.kind == uplink || is_shared;
    if (box.kind == detail || (!is_major && owners[key] > 0)) continue;
    std::vector<std::string>& lines = (boxes[key] = box).lines;
    lines.resize(box.kind == router ? 0 : std::min<std::size_t>(lines.size(), 2));
    if (!is_major) skeleton.minor.insert(key);
    if (!is_major && box.kind == logical_switch) lines.emplace_back("no router");
  }
  for (const auto& [key, parts] : contents) {
    for (const Picture::Key& part : parts) {
      if (boxes.contains(part)) continue;
      inherit_marks(boxes.at(key), whole.boxes.at(part));
      if (part.first == Picture::Tier::switches) ++skeleton.switches[key];
    }
    if (boxes.at(key).is_unwell) boxes.at(key).lines.emplace_back("has problems");
  }
  for (const auto& [upper, lower] : whole.links)
    if (boxes.contains(upper) && boxes.contains(lower) && lower.first != Picture::Tier::nodes)
      skeleton.picture.links.emplace(upper, lower);
  add_uplink_boxes(whole, skeleton.picture);
  return skeleton;
}

/// Boxes get the same number if `signature` gives them equal values.
template <typename Signature>
Partition partition_by(const Picture& picture, const Signature& signature) {
  std::map<decltype(signature(Picture::Key())), std::size_t> numbers;
  Partition partition;
  for (const auto& [key, box] : picture.boxes)
    partition[key] = numbers.try_emplace(signature(key), numbers.size()).first->second;
  return partition;
}

/// From the finest to the coarsest: single boxes, boxes with the same neighbours, boxes whose neighbours are
/// alike up to two links away and one link away, and boxes of the same kind.
std::vector<Partition> overview_partitions(const Skeleton& skeleton) {
  const Picture& picture = skeleton.picture;
  const std::map<Picture::Key, BoxKeys> neighbours = neighbours_in(picture);
  const Partition kinds = partition_by(picture, [&](const Picture::Key& key) {
    return std::pair(picture.boxes.at(key).kind, skeleton.minor.contains(key));
  });
  const auto by_neighbours = [&](const Partition& known) {
    return partition_by(picture, [&](const Picture::Key& key) {
      std::set<std::size_t> around;
      if (!skeleton.minor.contains(key))
        for (const Picture::Key& neighbour : neighbours.at(key)) around.insert(known.at(neighbour));
      return std::pair(kinds.at(key), around);
    });
  };
  const Partition singles = partition_by(picture, [&](const Picture::Key& key) {
    return std::pair(kinds.at(key), skeleton.minor.contains(key) ? Picture::Key() : key);
  });
  return {singles, by_neighbours(singles), by_neighbours(by_neighbours(kinds)), by_neighbours(kinds), kinds};
}

Picture::Box merged_box(const Skeleton& skeleton, const std::vector<Picture::Key>& members) {
  constexpr const char* kPlurals[] = {"load balancers", "routers", "switches", "nodes",
                                      "BGP peers",      "uplinks", "details"};
  constexpr std::size_t kMostNames = 4;
  constexpr std::size_t kLineWidth = 25;
  Picture::Box box = skeleton.picture.boxes.at(members.front());
  std::vector<std::string> names;
  std::size_t switches = 0;
  for (const Picture::Key& key : members) {
    names.push_back(skeleton.picture.boxes.at(key).name);
    if (skeleton.switches.contains(key)) switches += skeleton.switches.at(key);
  }
  if (members.size() > 1) {
    box.title = std::to_string(members.size()) + ' ' + kPlurals[static_cast<int>(box.kind)];
    box.lines.clear();
    for (std::size_t most = kMostNames; most > 0 && (box.lines.empty() || box.lines.size() > 2); --most)
      box.lines = wrap(name_ranges(names, most), kLineWidth);
    if (box.is_unwell) box.lines.emplace_back("have problems");
    if (box.kind == Picture::Kind::logical_switch && skeleton.minor.contains(members.front()))
      box.lines.emplace_back("no router");
  }
  if (switches > 0) box.lines.push_back(count_of(switches, "switch", "switches"));
  return box;
}

/// Boxes with different marks stay apart.
Picture merge_boxes(const Skeleton& skeleton, const Partition& partition) {
  std::map<std::tuple<std::size_t, Verb, bool>, std::vector<Picture::Key>> groups;
  for (const auto& [key, box] : skeleton.picture.boxes)
    groups[{partition.at(key), box.verb, box.is_unwell}].push_back(key);
  Picture merged{skeleton.picture.cluster, {}, {}};
  std::map<Picture::Key, Picture::Key> shown_by;
  for (const auto& [group, members] : groups) {
    merged.boxes[members.front()] = merged_box(skeleton, members);
    for (const Picture::Key& key : members) shown_by[key] = members.front();
  }
  BoxKeys peered_within;
  for (const auto& [upper, lower] : skeleton.picture.links) {
    const auto [one, other] = std::minmax(shown_by.at(upper), shown_by.at(lower));
    if (one != other)
      merged.links.emplace(one, other);
    else if (peered_within.insert(one).second)
      merged.boxes.at(one).lines.emplace_back("peerings among them");
  }
  return merged;
}

}  // namespace

bool is_large(const Picture& picture) {
  return largest_tier(picture) > kMostInTier;
}

std::map<Picture::Key, std::set<Picture::Key>> router_contents(const Picture& picture) {
  using enum Picture::Tier;
  const std::map<Picture::Key, BoxKeys> neighbours = neighbours_in(picture);
  std::map<Picture::Key, BoxKeys> contents;
  for (const auto& [key, around] : neighbours) {
    if (key.first != routers) continue;
    BoxKeys& parts = contents[key];
    for (const Picture::Key& part : around) {
      if (part.first == switches || part.first == load_balancers) parts.insert(part);
      if (part.first != switches) continue;
      for (const Picture::Key& further : neighbours.at(part))
        if (further.first == load_balancers) parts.insert(further);
    }
  }
  return contents;
}

void inherit_marks(Picture::Box& whole, const Picture::Box& part) {
  if (whole.verb == Verb::none && part.verb != Verb::none) whole.verb = Verb::update;
  whole.is_unwell = whole.is_unwell || part.is_unwell;
}

Overview draw_overview(const Picture& picture, const Graphviz& graphviz) {
  // More than these cannot be read on one screen, and would only cost Graphviz time.
  constexpr std::size_t kMostBoxes = 40;
  constexpr std::size_t kMostLinks = 40;
  const Skeleton skeleton = make_skeleton(picture);
  std::vector<Picture> candidates;
  for (const Partition& partition : overview_partitions(skeleton))
    candidates.push_back(merge_boxes(skeleton, partition));
  std::vector<LayoutRequest> requests;
  for (const Picture& each : candidates)
    if (each.boxes.size() <= kMostBoxes && each.links.size() <= kMostLinks)
      for (const Direction direction : {Direction::down, Direction::right})
        requests.push_back({&each, direction});
  const std::vector<Layout> layouts = graphviz.lay_out(requests);
  for (std::size_t at = 0; at < layouts.size(); ++at)
    if (layouts[at].width <= kOverviewWidth && layouts[at].height <= kOverviewHeight)
      return {*requests[at].picture, picture_svg(*requests[at].picture, layouts[at])};
  const auto fitting = std::find_if(candidates.begin(), candidates.end() - 1, [](const Picture& each) {
    return largest_tier(each) <= kMostInOverviewTier;
  });
  return {*fitting, picture_svg(*fitting)};
}

Result<Picture> select_router(const Picture& picture, const std::string& name) {
  std::vector<std::string> names;
  BoxKeys own;
  for (const auto& [key, parts] : router_contents(picture)) {
    if (names.emplace_back(picture.boxes.at(key).name) != name) continue;
    own.insert(key);
    for (const Picture::Key& part : parts)
      if (part.first == Picture::Tier::switches) own.insert(part);
  }
  if (own.empty()) {
    const std::vector<std::string> near = near_names(name, names);
    return fail(ErrorCode::not_found, "no router `" + name + "`; " +
                                          (!near.empty()   ? "did you mean `" + near.front() + "`?"
                                           : names.empty() ? "the network has no routers"
                                                           : "the routers are " + names_in_short(names)));
  }
  Picture selected{picture.cluster, {}, {}};
  for (const Picture::Key& key : own) selected.boxes[key] = picture.boxes.at(key);
  for (const auto& [upper, lower] : picture.links) {
    if (!own.contains(upper) && !own.contains(lower)) continue;
    selected.links.emplace(upper, lower);
    for (const Picture::Key& key : {upper, lower}) selected.boxes.try_emplace(key, picture.boxes.at(key));
  }
  return selected;
}

Picture with_grouped_peers(const Picture& picture, const std::string& name) {
  const auto is_other = [&](const Picture::Key& key) {
    return key.first == Picture::Tier::routers && picture.boxes.at(key).name != name;
  };
  const auto others =
      std::ranges::count_if(picture.boxes, [&](const auto& each) { return is_other(each.first); });
  if (std::cmp_less(others, kMostInOverviewTier)) return picture;
  const std::map<Picture::Key, BoxKeys> neighbours = neighbours_in(picture);
  return merge_boxes({picture}, partition_by(picture, [&](const Picture::Key& key) {
                       return std::pair(is_other(key), is_other(key) ? neighbours.at(key) : BoxKeys{key});
                     }));
}

}  // namespace kiln::render
