#pragma once

#include <string>

#include "base/error.h"
#include "ovsdb/value.h"

namespace kiln {
struct Desired;
}

namespace kiln::engine {

struct Limits;
struct Seams;

/// The logical networks of a deployment at one moment.
struct LiveRows {
  ovsdb::Tables tables;
  std::string release;  ///< of its ovn-northd, such as "25.03"; "" if unknown
};
Result<LiveRows> read_live_rows(const Desired& desired, Seams& seams, const Limits& limits);

/// True for the keys of NB_Global.external_ids that say which rows and options are managed.
bool is_mark_key(const std::string& key, const std::string& value);

}  // namespace kiln::engine
