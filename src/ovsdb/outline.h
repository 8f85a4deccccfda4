#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/uuid.h"

namespace kiln::ovsdb {

/// Where the rows are in a reply to monitor_cond_since that holds a whole snapshot. Parsing them one at a
/// time avoids a tree of the whole reply, which is three times as large as its text.
struct Outline {
  /// The JSON text of each row update, by the row's UUID, in the order of the reply.
  using Rows = std::vector<std::pair<Uuid, std::string_view>>;

  std::vector<std::pair<std::string, Rows>> tables;
  std::string envelope;  ///< The reply with `{}` in place of the table updates.
};

/// Nothing if `text` is any other message. It does not validate the envelope or the row updates. The result
/// refers to `text`, which gets the spare capacity that simdjson needs.
std::optional<Outline> outline_snapshot(std::string& text);

}  // namespace kiln::ovsdb
