#include "resources/barrier.h"

#include <algorithm>

#include "resources/steps.h"

namespace kiln::resources {
namespace {

class Barrier : public Resource {
 public:
  Barrier(ResourceId id, std::string holds, std::string title, std::vector<const Resource*> members)
      : Resource(std::move(id), kCluster, {}),
        holds_(std::move(holds)),
        title_(std::move(title)),
        members_(std::move(members)) {}

  std::vector<Probe> probes() const override { return {}; }
  std::optional<State> wanted() const override { return State{{holds_, true}}; }
  Observation observe(const Facts& facts) const override {
    const auto is_as_wanted = [&](const Resource* member) {
      const Observation seen = member->observe(facts);
      const auto* state = std::get_if<State>(&seen);
      return state && *state == member->wanted();
    };
    return State{{holds_, std::ranges::all_of(members_, is_as_wanted)}};
  }
  std::vector<Need> needs() const override {
    std::vector<Need> needs;
    for (const Resource* member : members_)
      needs.push_back({member->id(), "every node must finish this change first"});
    return needs;
  }
  Steps steps(const Change& change, const Facts&, Random&) const override {
    return only(make_step(change, "all", title_));
  }

 private:
  std::string holds_;
  std::string title_;
  std::vector<const Resource*> members_;
};

}  // namespace

std::unique_ptr<const Resource> make_barrier(ResourceId id, std::string holds, std::string title,
                                             std::vector<const Resource*> members) {
  return std::make_unique<Barrier>(std::move(id), std::move(holds), std::move(title), std::move(members));
}

}  // namespace kiln::resources
