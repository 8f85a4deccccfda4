#pragma once

#include <map>
#include <set>
#include <string>

#include "base/error.h"
#include "render/graphviz.h"
#include "render/picture.h"

/// Smaller views of a large picture.

namespace kiln::render {

/// Whether the built-in layout would leave boxes out.
bool is_large(const Picture& picture);

/// The switches of each router, and the load balancers of the router and of those switches.
std::map<Picture::Key, std::set<Picture::Key>> router_contents(const Picture& picture);

/// Gives `whole` the marks of one of its parts.
void inherit_marks(Picture::Box& whole, const Picture::Box& part);

struct Overview {
  Picture picture;
  std::string svg;
};

/// Routers, peerings, uplinks, and whatever does not belong to exactly one router. A router has the marks of
/// its contents. Boxes with the same marks and similar links are merged until the rest fits one screen;
/// a link between merged boxes means that some of their members are linked. Graphviz can fit more boxes than
/// the built-in layout.
Overview draw_overview(const Picture& picture, const Graphviz& graphviz);

/// The routers with this name, their contents, and the boxes that are linked to either. Fails with not_found.
Result<Picture> select_router(const Picture& picture, const std::string& name);

/// If the result of select_router() has many other routers, merges those that have the same marks.
Picture with_grouped_peers(const Picture& picture, const std::string& name);

}  // namespace kiln::render
