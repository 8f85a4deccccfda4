#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/diag.h"

/// Every finding that kiln has about a file: the sections of docs/reference/messages.md, for `kiln explain`.
/// A finding whose slug has no page there fails tests/meta/slugs.py.

namespace kiln {

/// What has to be known to find it.
enum class SlugOrigin {
  file,   ///< the file alone: `kiln validate` says it
  hosts,  ///< the hosts too: `kiln plan` says it
  audit,  ///< a whole database: `kiln audit` says it
};

struct SlugPage {
  std::string_view slug;
  Severity severity = Severity::error;
  SlugOrigin origin = SlugOrigin::file;
  std::string cause;         ///< one sentence
  std::string_view example;  ///< what has it: lines of the file, and as comments what is elsewhere
  std::string fix;           ///< one thing to do
};

/// All pages, by slug.
const std::vector<SlugPage>& slug_pages();

/// Null if there is none.
const SlugPage* find_slug(std::string_view slug);

}  // namespace kiln
