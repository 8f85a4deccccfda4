#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "model/plan.h"
#include "model/spec.h"
#include "survey/status.h"

namespace kiln::render {

/// A deployment as boxes in tiers, and lines between them.
struct Picture {
  enum class Tier { load_balancers, routers, switches, nodes, beyond };
  using Key = std::pair<Tier, std::string>;
  /// A switch with a localnet port is an uplink. An overview has no details: tunnels and database remotes.
  enum class Kind { load_balancer, router, logical_switch, node, bgp_peer, uplink, detail };
  struct Box {
    std::string title;
    std::vector<std::string> lines = {};
    Verb verb = Verb::none;  ///< what is to happen to it; update: or to something in it
    bool is_unwell = false;  ///< one of its lines says how
    Kind kind = Kind::logical_switch;
    std::string name = {};  ///< the title without the kind

    /// "+ switch ls1": no meaning is carried by colour alone.
    std::string marked_title() const;
  };
  /// The routers whose `uplink` leads to one physical network, or to BGP, and the nodes that it uses.
  struct Uplink {
    std::set<Key> routers;
    std::set<std::string> gateways;
  };

  std::string cluster;
  std::map<Key, Box> boxes;
  std::set<std::pair<Key, Key>> links;         ///< of boxes that are there, the upper one first
  std::map<std::string, Uplink> uplinks = {};  ///< by title. Only an overview has boxes for them.
};

/// The built-in layout draws at most this many boxes in a tier.
inline constexpr std::size_t kMostInTier = 10;
inline constexpr int kBoxWidth = 184;  ///< in pixels
int box_height(const Picture::Box& box);

/// The places of all boxes and links of a picture, in pixels from its top left corner.
struct Layout {
  struct Point {
    int x = 0;
    int y = 0;
  };
  int width = 0;
  int height = 0;
  std::map<Picture::Key, Point> centres = {};
  /// For each link a start, then three points for each cubic Bézier segment.
  std::map<std::pair<Picture::Key, Picture::Key>, std::vector<Point>> curves = {};
};

/// What the file has, with what was found of it. Marked is what `plan` changes; without one, what `status`
/// says is pending. Either may be null.
Picture make_picture(const Desired& desired, const survey::Status* status, const Plan* plan);

std::string picture_dot(const Picture& picture);
std::string picture_mermaid(const Picture& picture);
/// One element that needs nothing else, light and dark. Of a long tier what changes or is not well comes
/// first, and the rest is counted.
std::string picture_svg(const Picture& picture);
/// Every box, where `layout` puts it.
std::string picture_svg(const Picture& picture, const Layout& layout);
/// The same boxes in one column that fits a phone's width. Links are arcs to the right of the boxes.
std::string picture_narrow_svg(const Picture& picture);

/// In one line, as the text of an element or attribute of HTML and XML.
std::string markup_text(std::string_view text);

}  // namespace kiln::render
