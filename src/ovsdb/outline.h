#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace kiln::ovsdb {

/// A reply to monitor_cond_since that holds a whole snapshot, cut into pieces. Parsing them one at a time
/// avoids a tree of the whole reply, which is three times as large as its text.
struct Outline {
  /// JSON objects of row updates. The rows are sorted by UUID, so that they are created in the order of their
  /// table and a pass over them reads memory in order.
  using Pieces = std::vector<std::string>;

  std::vector<std::pair<std::string, Pieces>> tables;
  std::string envelope;  ///< The reply with `{}` in place of the table updates.
};

/// Nothing if `text` is any other message. It does not validate the envelope or the row updates. `text` gets
/// the spare capacity that simdjson needs.
std::optional<Outline> outline_snapshot(std::string& text);

}  // namespace kiln::ovsdb
