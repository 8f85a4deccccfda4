#include "resources/ovs/chassis_options.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "base/seams.h"
#include "base/text.h"
#include "model/action.h"
#include "model/bgp.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/state.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/bgp/bgp.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/kinds.h"
#include "resources/nb/rows.h"
#include "resources/ovs/cms_options.h"
#include "resources/ovs/plugged.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/shared_list.h"
#include "resources/provider/gateways.h"
#include "resources/resource.h"
#include "resources/steps.h"

// Kind `chassis-options/<node>`: the node's `controller-options` and the `physnet` of its bridges, in
// external_ids of Open_vSwitch. Other tools write to the same map and lists. Three more keys therefore record
// which keys and elements are kiln's, and only those are ever deleted.

namespace kiln::resources {
namespace {

using Elements = std::set<std::string>;

/// The key that records kiln's elements of a list: "kiln-bridge-mappings".
std::string record_of(const std::string& list) {
  return "kiln-" + list.substr(list.find('-') + 1);
}

std::string option_path(const std::string& key) {
  return "external_ids:" + key;
}

std::string as_list(const Elements& elements) {
  return join(std::vector(elements.begin(), elements.end()), ",");
}

std::vector<std::string> recorded_elements(const ovsdb::Value& ids, const std::string& list) {
  const std::vector<std::string> present = list_elements(ids.at(list));
  std::vector<std::string> recorded = list_elements(ids.at(record_of(list)));
  std::erase_if(recorded, [&](const std::string& one) { return std::ranges::count(present, one) == 0; });
  return recorded;
}

/// Sets a key, or deletes it if the value is empty.
void set_external_id(ovsdb::Mutate& mutate, const std::string& key, const std::string& value) {
  for (ovsdb::Mutation& one : set_record(key.c_str(), value)) mutate.mutations.push_back(std::move(one));
}

class ChassisOptions : public Resource {
 public:
  ChassisOptions(const Context& context, const NodeSpec& node)
      : Resource(chassis_options_id(node.name), node.name, node.places.self),
        switch_stopped_(is_switch_stopped(context, node.name)) {
    needs_.push_back({bgp_ports_id(host()), "BGP changes the bridge mappings too", true});
    for (Need& need : needs_of_former_gateway(context, node.name, "external-ids"))
      needs_.push_back(std::move(need));
    for (const BgpLink& link : bgp_links(context.desired.cluster.name, node))
      bgp_mappings_.insert(link.physnet + ':' + link.bridge);
    if (!context.placement.has(host(), "chassis")) {
      needs_.push_back({chassis_id(host()), "ovn-controller needs its bridge mappings until it stops"});
      return;
    }
    keys_ = node.controller_options;
    for (const auto& [key, value] : keys_)
      spans_[option_path(key)] = node.places.at("controller-options." + key);
    if (const auto options = keys_.extract(kCmsOptions))
      for (const std::string& element : list_elements(options.mapped())) lists_[kCmsOptions].insert(element);
    for (const auto& [name, bridge] : node.bridges) {
      if (bridge.physnet.empty()) continue;
      lists_[kBridgeMappings].insert(bridge.physnet + ':' + name);
      spans_[option_path(kBridgeMappings)] = bridge.places.at("physnet");
      needs_.push_back({bridge_id(host(), name), "a bridge mapping refers to the bridge"});
    }
    if (is_wanted()) needs_.push_back({openvswitch_id(host()), "the options are stored in Open vSwitch"});
  }

  bool is_wanted() const { return !keys_.empty() || !lists_.empty(); }

  std::vector<Probe> probes() const override { return {{host(), open_vswitch_look()}}; }

  std::optional<State> wanted() const override {
    if (!is_wanted()) return std::nullopt;
    State state;
    for (const auto& [key, value] : keys_) state[option_path(key)] = value;
    for (const auto& [key, elements] : lists_) state[option_path(key)] = elements;
    return state;
  }

  /// A key or an element that is as wanted but not recorded counts as missing, so that it gets recorded.
  Observation observe(const Facts& facts) const override {
    if (auto why = facts.unknown(host(), open_vswitch_look())) return Unknown{*why};
    if (switch_stopped_)
      return Unknown{"the options cannot be inspected until Open vSwitch runs on " + host()};
    const ovsdb::Value* ids = switch_external_ids(facts, host());
    if (ids == nullptr) return Absent{};
    if (std::string why = conflicting_mapping(*ids); !why.empty()) return Foreign{std::move(why)};
    State state;
    for (const auto& [key, value] : keys_)
      if (const auto seen = ids->at(key); seen && seen != value) state[option_path(key)] = *seen;
    for (const std::string& key : list_elements(ids->at(kKeysKey)))
      state[option_path(key)] = ids->at(key).value_or("");
    for (const char* key : {kBridgeMappings, kCmsOptions})
      if (ids->at(record_of(key))) {
        const std::vector<std::string> own = recorded_elements(*ids, key);
        state[option_path(key)] = Elements(own.begin(), own.end());
      }
    return state.empty() ? Observation(Absent{}) : Observation(state);
  }

  Steps steps(const Change& change, const Facts& facts, Random& /*random*/) const override {
    const ovsdb::Value* seen = switch_external_ids(facts, host());
    const ovsdb::Value ids = seen == nullptr ? ovsdb::Value() : *seen;
    ovsdb::Transaction transaction;
    if (!keys_.empty() || ids.at(kKeysKey)) transaction.emplace_back(set_options(ids));
    for (const char* key : {kBridgeMappings, kCmsOptions})
      if (change.touches(option_path(key)))
        for (const std::optional<std::string>& before : possible_lists(ids, key))
          transaction.emplace_back(set_elements(ids, key, before));
    // A bridge that takes over a port may have written the mappings already.
    if (change.touches(option_path(kBridgeMappings)) && !recorded_elements(ids, kBridgeMappings).empty() &&
        lists_.contains(kBridgeMappings))
      transaction.emplace_back(set_elements(
          ids, kBridgeMappings, join(next_elements(ids, kBridgeMappings, ids.at(kBridgeMappings)), ",")));
    Step step = make_step(change, "external-ids",
                          is_wanted() ? "set the bridge mappings and options of ovn-controller"
                                      : "remove the bridge mappings and options of ovn-controller");
    step.actions.emplace_back(Transact{Database::open_vswitch, std::move(transaction)});
    step.risk = change.verb == Verb::create ? Risk::none : Risk::data_plane;
    return only(std::move(step));
  }

  ovsdb::Transaction write_mappings(const ovsdb::Value& ids) const {
    if (possible_lists(ids, kBridgeMappings).size() > 1 || !conflicting_mapping(ids).empty()) return {};
    return {set_elements(ids, kBridgeMappings, ids.at(kBridgeMappings))};
  }

  Span span_of(const std::string& attribute) const override {
    const auto found = spans_.find(attribute);
    return found == spans_.end() ? span() : found->second;
  }

 private:
  Elements wanted_elements(const std::string& key) const {
    const auto found = lists_.find(key);
    return found == lists_.end() ? Elements() : found->second;
  }

  /// The elements of `list` that are neither recorded nor wanted.
  std::vector<std::string> unmanaged_elements(const ovsdb::Value& ids, const std::string& key,
                                              const std::optional<std::string>& list) const {
    Elements own = wanted_elements(key);
    for (const std::string& element : list_elements(ids.at(record_of(key)))) own.insert(element);
    std::vector<std::string> elements = list_elements(list);
    std::erase_if(elements, [&](const std::string& element) { return own.contains(element); });
    return elements;
  }

  /// ovn-controller uses only one bridge for each physnet.
  std::string conflicting_mapping(const ovsdb::Value& ids) const {
    for (const std::string& other : unmanaged_elements(ids, kBridgeMappings, ids.at(kBridgeMappings)))
      for (const std::string& own : wanted_elements(kBridgeMappings))
        if (other.starts_with(own.substr(0, own.find(':') + 1)))
          return "ovn-bridge-mappings on " + host() + " has the unmanaged mapping " + other +
                 ": remove it, or set `physnet` on that bridge";
    return {};
  }

  /// The list as it is now, and as `bgp-ports` leaves it if that changes it earlier in the same plan.
  std::vector<std::optional<std::string>> possible_lists(const ovsdb::Value& ids,
                                                         const std::string& key) const {
    const std::optional<std::string> now = ids.at(key);
    Elements of_bgp;
    std::vector<std::string> later;
    for (const std::string& element : list_elements(now))
      if (element.starts_with(kBgpPrefix))
        of_bgp.insert(element);
      else
        later.push_back(element);
    if (key != kBridgeMappings || of_bgp == bgp_mappings_) return {now};
    later.insert(later.end(), bgp_mappings_.begin(), bgp_mappings_.end());
    return {now, later.empty() ? std::nullopt : std::optional(join(later, ","))};
  }

  std::vector<std::string> next_elements(const ovsdb::Value& ids, const std::string& key,
                                         const std::optional<std::string>& before) const {
    const Elements own = wanted_elements(key);
    std::vector<std::string> elements = unmanaged_elements(ids, key, before);
    elements.insert(elements.end(), own.begin(), own.end());
    return elements;
  }

  /// The record changes only together with the list.
  ovsdb::Mutate set_elements(const ovsdb::Value& ids, const std::string& key,
                             const std::optional<std::string>& before) const {
    ovsdb::Mutate mutate = replace_list(key, before, next_elements(ids, key, before));
    if (before) mutate.where = {{"external_ids", "includes", ovsdb::Value::string_map({{key, *before}})}};
    set_external_id(mutate, record_of(key), as_list(wanted_elements(key)));
    return mutate;
  }

  ovsdb::Mutate set_options(const ovsdb::Value& ids) const {
    ovsdb::Mutate mutate{"Open_vSwitch", {}, {}};
    for (const std::string& key : list_elements(ids.at(kKeysKey)))
      if (!keys_.contains(key)) set_external_id(mutate, key, "");
    Elements names;
    for (const auto& [key, value] : keys_) {
      set_external_id(mutate, key, value);
      names.insert(key);
    }
    set_external_id(mutate, kKeysKey, as_list(names));
    return mutate;
  }

  bool switch_stopped_;
  TextMap keys_;                           ///< options with a single value
  std::map<std::string, Elements> lists_;  ///< kiln's elements, by key
  Elements bgp_mappings_;
  std::map<std::string, Span> spans_;  ///< by attribute
};

}  // namespace

ovsdb::Transaction write_bridge_mappings(const Context& context, const NodeSpec& node) {
  const ovsdb::Value* ids = switch_external_ids(context.facts, node.name);
  return ids == nullptr ? ovsdb::Transaction() : ChassisOptions(context, node).write_mappings(*ids);
}

TextMap managed_controller_options(const ovsdb::Value& external_ids) {
  TextMap options;
  for (const std::string& key : list_elements(external_ids.at(kKeysKey)))
    if (const auto value = external_ids.at(key)) options[key] = *value;
  if (const auto elements = recorded_elements(external_ids, kCmsOptions); !elements.empty())
    options[kCmsOptions] = join(elements, ",");
  return options;
}

std::vector<std::string> managed_bridge_mappings(const ovsdb::Value& external_ids) {
  return recorded_elements(external_ids, kBridgeMappings);
}

void make_chassis_options(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (auto options = std::make_unique<ChassisOptions>(context, *node);
        options->is_wanted() || std::holds_alternative<State>(options->observe(context.facts)))
      resources.push_back(std::move(options));
}

}  // namespace kiln::resources
