#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/diag.h"
#include "model/action.h"
#include "model/id.h"
#include "model/look.h"
#include "model/plan.h"
#include "model/reason.h"
#include "model/state.h"
#include "resources/resource.h"

namespace kiln::resources {

/// Something that is no longer wanted, and that one step removes.
struct Removal {
  ResourceId id;
  HostName host;
  Span span = {};
  std::vector<Probe> probes;  ///< the first probe decides whether the object exists, is absent or is unknown
  State seen = {};            ///< the observed state if it exists
  std::vector<Need> needs = {};
  std::string step = "remove";  ///< the end of the step's id
  std::string title;
  std::vector<Action> actions;
  Risk risk = Risk::none;
  std::string pool = {};
  std::optional<Hindrance> hindrance = {};  ///< why the step cannot be planned yet
};

/// The resource that plans the removal.
std::unique_ptr<const Resource> make_removal(Removal removal);

}  // namespace kiln::resources
