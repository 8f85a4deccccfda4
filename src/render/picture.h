#pragma once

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
  struct Box {
    std::string title;
    std::vector<std::string> lines = {};
    Verb verb = Verb::none;  ///< what is to happen to it; update: or to something in it
    bool is_unwell = false;  ///< one of its lines says how

    /// "+ switch ls1": no meaning is carried by colour alone.
    std::string marked_title() const;
  };

  std::string cluster;
  std::map<Key, Box> boxes;
  std::set<std::pair<Key, Key>> links;  ///< of boxes that are there, the upper one first
};

/// What the file has, with what was found of it. Marked is what `plan` changes; without one, what `status`
/// says is pending. Either may be null.
Picture make_picture(const Desired& desired, const survey::Status* status, const Plan* plan);

std::string picture_dot(const Picture& picture);
std::string picture_mermaid(const Picture& picture);
/// One element that needs nothing else, light and dark. Of a long tier what changes or is not well comes
/// first, and the rest is counted.
std::string picture_svg(const Picture& picture);
/// The same boxes in one column that fits a phone's width. Links are arcs to the right of the boxes.
std::string picture_narrow_svg(const Picture& picture);

/// In one line, as the text of an element or attribute of HTML and XML.
std::string markup_text(std::string_view text);

}  // namespace kiln::render
