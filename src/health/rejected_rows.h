#pragma once

#include <string>
#include <vector>

#include "base/diag.h"
#include "model/id.h"
#include "model/spec.h"

namespace kiln::health {

/// A row of the configuration that ovn-northd or ovn-controller ignores, completely or in part.
struct RejectedRow {
  ResourceId resource;
  Span place;          ///< of the key that is at fault, or of the row's table
  std::string reason;  ///< "ovn-controller cannot parse the match, so the ACL has no effect: Syntax error…"
  std::string fix;     ///< one thing to do
  /// True if the log line quotes the value at fault, so that the verdict depends on no other row.
  bool self_contained = false;
  bool operator==(const RejectedRow&) const = default;
};

/// Finds the rows that the logs of ovn-northd and ovn-controller complain about, sorted by resource. Lines
/// have the format of the log files, with or without the time. A line counts only if the configuration still
/// has the mistake, so lines about corrected rows and about states between two transactions are ignored.
///
/// Unless a result is `self_contained`, it assumes that the database holds no rows besides those of the
/// configuration. OVN limits the rate of these messages (see `vlog/disable-rate-limit`), and ovn-controller
/// parses only the flows of switches and routers that one of its own ports can reach.
std::vector<RejectedRow> rejected_rows(const Desired& desired, const std::vector<std::string>& log_lines);

}  // namespace kiln::health
