#pragma once

#include <memory>
#include <string>
#include <vector>

#include "resources/resource.h"

namespace kiln::resources {

/// Stands for many, so that each of many others needs this one and not all of them: the edges of a plan grow
/// with the sum, not with the product. It differs while one of `members` does, is put off with it, and has
/// one step that does nothing. `members` live as long as it does; `holds` is what is so behind it: "every
/// node trusts the authority". It is the name of an attribute; `title` is the title of the step.
std::unique_ptr<const Resource> make_barrier(ResourceId id, std::string holds, std::string title,
                                             std::vector<const Resource*> members);

}  // namespace kiln::resources
