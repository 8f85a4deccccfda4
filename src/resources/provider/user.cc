#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "resources/context.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/provider/provider.h"
#include "resources/steps.h"

// Kind `provider-user/<node>`: the user that runs the provider and owns its key.

namespace kiln::resources {
namespace {

/// It is written before the user is created, and deleted after the user.
constexpr const char* kProviderUserMark = "/etc/kiln/provider-user";
constexpr const char* kPasswd = "/etc/passwd";

class ProviderUserResource : public Resource {
 public:
  ProviderUserResource(const Context& context, const NodeSpec& node, bool is_wanted)
      : Resource(provider_user_id(node.name), node.name,
                 is_wanted ? context.desired.provider.places.at("nodes") : node.places.self),
        mark_(file_header(context.desired.cluster.name, id().text())),
        is_wanted_(is_wanted) {}

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes{{host(), FileLook{kProviderUserMark}}};
    if (is_wanted_) probes.push_back({host(), FileLook{kPasswd}});
    return probes;
  }
  std::optional<State> wanted() const override {
    return is_wanted_ ? std::optional(State{{"user", std::string(kProviderName)}}) : std::nullopt;
  }
  std::vector<Need> needs() const override {
    if (is_wanted_) return {{mark_id(host()), "a host is marked as managed before any other change"}};
    const std::string reason = "a user is deleted after its processes and files";
    return {{provider_id(host()), reason}, {certificate_id(host(), kProviderName), reason}};
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    if (facts.absent(host(), FileLook{kProviderUserMark})) return Absent{};
    const auto* users = facts.seen<FileSeen>(host(), FileLook{kPasswd});
    const bool exists =
        users != nullptr && ('\n' + users->content).contains('\n' + std::string(kProviderName) + ':');
    return exists || !is_wanted_ ? State{{"user", std::string(kProviderName)}} : State{};
  }

  Steps steps(const Change& change, const Facts& /*facts*/, Random& /*random*/) const override {
    Step step = make_step(change, is_wanted_ ? "create" : "remove",
                          std::string(is_wanted_ ? "create" : "delete") + " the user " + kProviderName);
    if (is_wanted_)
      step.actions = {WriteFile{kProviderUserMark, mark_, 0644}, SetSystemUser{kProviderName, true}};
    else
      step.actions = {SetSystemUser{kProviderName, false}, RemoveFile{kProviderUserMark}};
    return only(std::move(step));
  }

 private:
  std::string mark_;
  bool is_wanted_;
};

}  // namespace

std::vector<Probe> marks_of_provider_user(const HostName& node) {
  return {{node, FileLook{kProviderUserMark}}};
}

void make_provider_users(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (const bool is_wanted = runs_provider(context.desired, context.placement, node->name);
        is_wanted || context.facts.seen(node->name, FileLook{kProviderUserMark}))
      resources.push_back(std::make_unique<ProviderUserResource>(context, *node, is_wanted));
}

}  // namespace kiln::resources
