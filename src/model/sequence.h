#pragma once

#include <cstdint>

#include "model/action.h"

namespace kiln {

/// Increments nb_cfg in the one row of NB_Global (ovn-nb(5)), which changes no flow.
inline Transact next_sequence() {
  return {Database::northbound,
          {ovsdb::Mutate{"NB_Global", {}, {{"nb_cfg", "+=", ovsdb::Value(std::int64_t{1})}}}}};
}

}  // namespace kiln
