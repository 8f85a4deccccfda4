#include "model/step_role.h"

#include <algorithm>
#include <array>
#include <utility>

namespace kiln {
namespace {

/// In the order of StepRole.
constexpr std::array<std::string_view, 7> kStepNames = {"create", "join", "adopt",  "start",
                                                        "retire", "kick", "upgrade"};

}  // namespace

std::string step_name(StepRole role) {
  return std::string(kStepNames.at(std::to_underlying(role)));
}

std::optional<StepIdentity> read_step_id(std::string_view id) {
  const std::size_t slash = id.find('/');
  const std::size_t colon = id.rfind(':');
  if (colon == std::string_view::npos || slash > colon) return std::nullopt;
  const auto* name = std::ranges::find(kStepNames, id.substr(colon + 1));
  if (name == kStepNames.end()) return std::nullopt;
  return StepIdentity{
      .resource = {std::string(id.substr(0, slash)), std::string(id.substr(slash + 1, colon - slash - 1))},
      .role = static_cast<StepRole>(name - kStepNames.begin())};
}

}  // namespace kiln
