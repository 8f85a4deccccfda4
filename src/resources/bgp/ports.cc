#include "base/text.h"
#include "resources/bgp/bgp.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/kinds.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/shared_list.h"
#include "resources/steps.h"

// Kind `bgp-ports/<node>`: the veths in the integration bridge, and kiln's elements of two lists that others
// write to as well (ovn-controller(8)).

namespace kiln::resources {
namespace {

constexpr const char* kPortMapping = "dynamic-routing-port-mapping";

class BgpPorts : public Resource {
 public:
  BgpPorts(const Context& context, const NodeSpec& node)
      : Resource(bgp_ports_id(node.name), node.name,
                 node.bgp.is_on() ? node.bgp.places.at("interfaces") : node.places.self),
        mark_(context.mark(id())),
        links_(bgp_links(context.desired.cluster.name, node)) {
    for (const BgpLink& link : links_) {
      mappings_[kBridgeMappings].insert(link.physnet + ':' + link.bridge);
      mappings_[kPortMapping].insert({link.physnet + '=' + link.veth, std::string(kNoBgpLink) + "=none"});
    }
  }

  std::vector<Probe> probes() const override {
    return {{host(), open_vswitch_look()}, {host(), ports_look()}, {host(), interfaces_look()}};
  }

  std::vector<Need> needs() const override {
    if (links_.empty())
      return {{bgp_daemon_id(host(), "bird"), "the BGP daemon closes its sessions first"},
              {bgp_daemon_id(host(), "frr"), "the BGP daemon closes its sessions first"}};
    std::vector<Need> needs{
        {vrf_id(host()), "the veths are created with the VRF"},
        {bridge_id(host(), kIntegrationBridge), "the veths become ports of the integration bridge"}};
    for (const BgpLink& link : links_)
      needs.push_back({bridge_id(host(), link.bridge), "a bridge mapping refers to the bridge"});
    return needs;
  }

  std::optional<State> wanted() const override {
    if (links_.empty()) return std::nullopt;
    State state(mappings_.begin(), mappings_.end());
    for (const BgpLink& link : links_) state[link.veth_peer] = link.daemon_port();
    return state;
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes()); why && !links_.empty()) return Unknown{*why};
    State state;
    for (const char* key : {kBridgeMappings, kPortMapping})
      if (const auto ours = elements(facts, key, true); !ours.empty())
        state[key] = std::set<std::string>(ours.begin(), ours.end());
    for (const auto& [name, port] : own_ports(facts)) {
      const ovsdb::Row* interface = row_named(facts, host(), interfaces_look(), name);
      state[name] = interface ? column(*interface, "external_ids").at("iface-id").value_or("") : "";
    }
    for (const auto& [name, port] : left_patch_ports(facts)) state[name] = std::string("patch");
    return state.empty() ? Observation(Absent{}) : Observation(state);
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    Step step = make_step(change, "rows",
                          links_.empty() ? "remove the BGP veths and mappings from Open vSwitch"
                                         : "connect the BGP links to OVN");
    ovsdb::Transaction out;
    for (const auto& [name, port] : own_ports(facts))
      if (change.touches(name))
        out.push_back(ovsdb::Mutate{"Bridge", {}, {{"ports", "delete", ovsdb::Value(port)}}});
    ovsdb::Transaction in;
    for (const char* key : {kBridgeMappings, kPortMapping})
      if (change.touches(key)) in.push_back(set_mappings(facts, key));
    for (const BgpLink& link : links_)
      if (change.touches(link.veth_peer)) add_port(link, in);
    for (const auto& [name, port] : left_patch_ports(facts))
      in.push_back(ovsdb::Mutate{"Bridge", {}, {{"ports", "delete", ovsdb::Value(port)}}});
    for (ovsdb::Transaction* each : {&out, &in})
      if (!each->empty()) step.actions.push_back(Transact{Database::open_vswitch, std::move(*each)});
    step.risk = change.verb == Verb::create ? Risk::none : Risk::data_plane;
    return only(std::move(step));
  }

 private:
  std::vector<std::string> elements(const Facts& facts, const char* key, bool ours) const {
    std::vector<std::string> all = list_elements(switch_external_id(facts, host(), key));
    std::erase_if(all, [&](const std::string& one) { return one.starts_with(kBgpPrefix) != ours; });
    return all;
  }

  std::map<std::string, Uuid> own_ports(const Facts& facts) const {
    std::map<std::string, Uuid> own;
    if (const auto* ports = facts.seen<RowsSeen>(host(), ports_look()))
      for (const Uuid& uuid : ports->owned(mark_))
        own[column(ports->rows().at(uuid), "name").as_string().value_or("")] = uuid;
    return own;
  }

  /// ovn-controller's, to links that go. It leaves them while it does not run, and for a while after its
  /// start.
  std::map<std::string, Uuid> left_patch_ports(const Facts& facts) const {
    const std::string start = std::string("patch-") + kIntegrationBridge + "-to-";
    const std::string of_node = start + bgp_router(host()) + '.';
    std::map<std::string, Uuid> left;
    const auto* ports = facts.seen<RowsSeen>(host(), ports_look());
    if (!ports || elements(facts, kBridgeMappings, true).empty()) return left;
    for (const auto& [name, uuid] : ports->names())
      if (name.starts_with(of_node)) left.emplace(name, uuid);
    for (const BgpLink& link : links_) left.erase(start + link.logical_switch + "-localnet");
    return left;
  }

  ovsdb::Mutate set_mappings(const Facts& facts, const char* key) const {
    std::vector<std::string> all = elements(facts, key, false);
    if (mappings_.contains(key)) all.insert(all.end(), mappings_.at(key).begin(), mappings_.at(key).end());
    return replace_list(key, switch_external_id(facts, host(), key), all);
  }

  void add_port(const BgpLink& link, ovsdb::Transaction& transaction) const {
    const Uuid interface = row_uuid(mark_ + "#interface/" + link.veth_peer);
    const Uuid port = row_uuid(mark_ + "#port/" + link.veth_peer);
    transaction.push_back(ovsdb::Insert{
        "Interface",
        {{"name", link.veth_peer},
         {"external_ids", ovsdb::Value::string_map({{kOwnerKey, mark_}, {"iface-id", link.daemon_port()}})}},
        interface,
        {}});
    transaction.push_back(ovsdb::Insert{"Port",
                                        {{"name", link.veth_peer},
                                         {"interfaces", interface},
                                         {"external_ids", ovsdb::Value::string_map({{kOwnerKey, mark_}})}},
                                        port,
                                        {}});
    transaction.push_back(ovsdb::Mutate{
        "Bridge", {{"name", "==", kIntegrationBridge}}, {{"ports", "insert", ovsdb::Value(port)}}});
  }

  std::string mark_;
  std::vector<BgpLink> links_;                             ///< none: all is to go
  std::map<std::string, std::set<std::string>> mappings_;  ///< kiln's elements, by key
};

}  // namespace

void make_bgp_ports(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (auto ports = std::make_unique<BgpPorts>(context, *node);
        node->bgp.is_on() || std::holds_alternative<State>(ports->observe(context.facts)))
      resources.push_back(std::move(ports));
}

}  // namespace kiln::resources
