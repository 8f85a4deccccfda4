#pragma once

#include "model/field.h"

namespace kiln {

/// A member for any string, also one of several lines. It is checked but not kept.
struct FreeText {};

inline Field description_field() {
  return {.name = "description",
          .doc = "A note for readers of the configuration. It has no effect.",
          .example = "\"Owned by the shop team\"",
          .may_be_empty = true};
}

}  // namespace kiln
