#pragma once

#include <string>

#include "render/graphviz.h"
#include "render/picture.h"

namespace kiln::render {

/// The picture in two layouts; report.css shows one of them, depending on the width of the screen. A large
/// picture becomes an overview, followed by a list that has every box and opens without scripts.
std::string picture_html(const Picture& picture, const Graphviz& graphviz);

}  // namespace kiln::render
