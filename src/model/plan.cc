#include "model/plan.h"

#include <algorithm>

namespace kiln {

std::string_view to_string(Risk risk) {
  switch (risk) {
    case Risk::none:
      return "none";
    case Risk::control_plane:
      return "control-plane";
    case Risk::data_plane:
      return "data-plane";
    case Risk::quorum:
      return "quorum";
  }
  return "unknown";
}

std::string_view to_string(Origin origin) {
  switch (origin) {
    case Origin::commits:
      return "commits";
    case Origin::drift:
      return "drift";
    case Origin::both:
      return "both";
  }
  return "unknown";
}

const Change* Plan::find_change(const ResourceId& resource) const {
  const auto found = std::ranges::lower_bound(changes, resource, {}, &Change::id);
  return found != changes.end() && found->id == resource ? &*found : nullptr;
}

std::size_t Plan::deferred() const {
  return static_cast<std::size_t>(std::ranges::count(changes, Verb::defer, &Change::verb));
}

}  // namespace kiln
