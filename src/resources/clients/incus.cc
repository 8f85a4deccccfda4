#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "model/certified.h"
#include "model/clients.h"
#include "resources/clients/clients.h"
#include "resources/context.h"
#include "resources/daemon.h"

#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/removal.h"
#include "resources/steps.h"

// Kind `incus/<node>`: links from the paths at which Incus reads its TLS files to those of its client. The
// options network.ovn.client_key and the like are not used, because they would copy the key to all members.

namespace kiln::resources {
namespace {

std::map<std::string, std::string> incus_links(const std::string& client) {
  const std::string holder = kClientPrefix + client;
  return {{"/etc/ovn/key_host", key_path(holder)},
          {"/etc/ovn/cert_host", certificate_path(holder)},
          {"/etc/ovn/ovn-central.crt", kTrustPath}};
}

class IncusLinks : public Resource {
 public:
  IncusLinks(const Context& context, const HostName& node, const ClientSpec& client)
      : Resource(incus_id(node), node, client.places.at("type")),
        client_(client.name),
        links_(incus_links(client.name)),
        mark_(file_header(context.desired.cluster.name, id().text())) {}

  std::vector<Probe> probes() const override {
    return {{host(), IncusLook{}}, {host(), FileLook{kIncusMarkPath}}};
  }
  std::optional<State> wanted() const override {
    State state(links_.begin(), links_.end());
    add_file_wanted(state, kIncusMarkPath);
    return state;
  }
  std::vector<Need> needs() const override {
    return {{certificate_id(host(), kClientPrefix + client_), "the links point at the client's certificate"}};
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = facts.unknown(host(), IncusLook{})) return Unknown{*why};
    const IncusSeen seen = incus_on(facts, host());
    if (!seen.overrides.empty())
      return Foreign{"Incus on " + host() + " uses " + join(seen.overrides, ", ") +
                     " instead of the files in /etc/ovn: remove each with `incus config unset KEY`"};
    State state;
    for (const auto& [path, target] : seen.links) {
      if (!links_.contains(path)) continue;
      if (!target.starts_with(std::string(kHostDirectory) + '/'))
        return Foreign{path + " on " + host() + " already exists and is not managed by kiln: run `mv " +
                       path + ' ' + path + ".old` on that node, then run `kiln apply` again"};
      state[path] = target;
    }
    if (auto why = facts.unknown(host(), FileLook{kIncusMarkPath})) return Unknown{*why};
    add_file_seen(facts, host(), kIncusMarkPath, mark_, state);
    return state.empty() ? Observation(Absent{}) : Observation(state);
  }

  Steps steps(const Change& change, const Facts& /*facts*/, Random& /*random*/) const override {
    Step step = make_step(change, "link", "link the TLS files of Incus");
    if (change.touches(kIncusMarkPath)) step.actions.emplace_back(WriteFile{kIncusMarkPath, mark_, 0644});
    for (const auto& [path, target] : links_)
      if (change.touches(path)) step.actions.emplace_back(LinkFile{path, target});
    return only(std::move(step));
  }

 private:
  std::string client_;
  std::map<std::string, std::string> links_;
  std::string mark_;
};

Removal unwanted_incus_links(const NodeSpec& node) {
  std::vector<Action> actions;
  for (const auto& [path, target] : incus_links("")) actions.emplace_back(LinkFile{path, ""});
  actions.emplace_back(RemoveFile{kIncusMarkPath});
  return {.id = incus_id(node.name),
          .host = node.name,
          .span = node.places.self,
          .probes = marks_of_incus(node.name),
          .seen = {{kIncusMarkPath, std::string("current")}},
          .title = "delete the links to the TLS files of Incus",
          .actions = std::move(actions),
          .risk = Risk::control_plane};
}

}  // namespace

ResourceId incus_id(const HostName& node) {
  return {kIncusKind, node};
}

IncusSeen incus_on(const Facts& facts, const HostName& node) {
  IncusSeen seen;
  const auto* text = facts.seen<TextSeen>(node, IncusLook{});
  for (const std::string& line : split(text == nullptr ? "" : text->text, '\n')) {
    const std::vector<std::string> words = split(line, ' ');
    if (words.empty()) continue;
    const std::string value = words.size() > 1 ? words[1] : "";
    if (words[0] == "link" || words[0] == "file") seen.links[value] = words.size() > 2 ? words[2] : "";
    if (words[0] == "state") seen.state = value;
    if (words[0] == "northbound") seen.northbound = value;
    if (words[0] == "override") seen.overrides.push_back(value);
  }
  return seen;
}

std::vector<Probe> marks_of_incus(const HostName& node) {
  return {{node, FileLook{kIncusMarkPath}}};
}

void make_incus_links(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
    const ClientSpec* incus = nullptr;
    for (const auto& [name, client] : context.desired.clients)
      if (client.is_incus() && node->stays() && runs_on(client, *node)) incus = &client;
    if (incus != nullptr)
      resources.push_back(std::make_unique<IncusLinks>(context, node->name, *incus));
    else if (context.facts.seen(node->name, FileLook{kIncusMarkPath}))
      resources.push_back(make_removal(unwanted_incus_links(*node)));
  }
}

}  // namespace kiln::resources
