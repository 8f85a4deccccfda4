#include "resources/removal.h"

#include <expected>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/seams.h"
#include "model/fact.h"
#include "model/look.h"
#include "model/plan.h"
#include "model/state.h"
#include "resources/resource.h"
#include "resources/steps.h"

namespace kiln::resources {
namespace {

class RemovalResource : public Resource {
 public:
  explicit RemovalResource(Removal removal)
      : Resource(removal.id, removal.host, removal.span), removal_(std::move(removal)) {}

  std::vector<Probe> probes() const override { return removal_.probes; }
  std::optional<State> wanted() const override { return std::nullopt; }
  std::vector<Need> needs() const override { return removal_.needs; }

  Observation observe(const Facts& facts) const override {
    const Probe& mark = removal_.probes.front();
    if (auto why = facts.unknown(mark.host, mark.look)) return Unknown{*why};
    if (facts.absent(mark.host, mark.look)) return Absent{};
    return removal_.seen;
  }

  Steps steps(const Change& change, const Facts& /*facts*/, Random& /*random*/) const override {
    if (removal_.hindrance) return std::unexpected(*removal_.hindrance);
    Step step = make_step(change, removal_.step, removal_.title);
    step.actions = removal_.actions;
    step.risk = removal_.risk;
    step.pool = removal_.pool;
    return only(std::move(step));
  }

 private:
  Removal removal_;
};

}  // namespace

std::unique_ptr<const Resource> make_removal(Removal removal) {
  return std::make_unique<RemovalResource>(std::move(removal));
}

}  // namespace kiln::resources
