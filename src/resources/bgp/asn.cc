#include "base/number.h"
#include "resources/bgp/bgp.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/kinds.h"
#include "resources/nb/roster.h"
#include "resources/nb/rows.h"
#include "resources/steps.h"

// Kind `asn/<node>`: a number of the range. It is never taken back: peers may have it in their configuration.

namespace kiln::resources {
namespace {

const std::string kAsnPrefix = "kiln-asn-";

class Asn : public Resource {
 public:
  Asn(const NodeSpec& node, std::int64_t number)
      : Resource(asn_id(node.name), kCluster, node.bgp.places.self), number_(number) {}

  std::vector<Probe> probes() const override { return {{kCluster, roster_look()}}; }
  std::optional<State> wanted() const override { return State{{"asn", number_}}; }
  std::vector<Need> needs() const override {
    return {{listener_id(Database::northbound), "the northbound database must exist first"}};
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = facts.unknown(kCluster, roster_look())) return Unknown{*why};
    const auto recorded = recorded_asns(facts);
    return recorded.contains(id().name) ? Observation(State{{"asn", recorded.at(id().name)}})
                                        : Observation(Absent{});
  }

  Steps steps(const Change& change, const Facts&, Random&) const override {
    Step step = make_step(change, "key", "assign AS " + std::to_string(number_) + " to " + id().name);
    const std::string key = kAsnPrefix + id().name;
    step.pool = kRows;
    step.actions.push_back(
        Transact{Database::northbound,
                 {ovsdb::Mutate{"NB_Global", {}, set_record(key.c_str(), std::to_string(number_))}}});
    return only(std::move(step));
  }

 private:
  std::int64_t number_;
};

}  // namespace

std::map<HostName, std::int64_t> recorded_asns(const Facts& facts) {
  std::map<HostName, std::int64_t> recorded;
  if (const ovsdb::Value* ids = global_ids(facts))
    for (const auto& [key, value] : ids->as_string_map())
      if (const auto number = number_in<std::int64_t>(value).value_or(0);
          key.starts_with(kAsnPrefix) && is_usable_asn(number))
        recorded[key.substr(kAsnPrefix.size())] = number;
  return recorded;
}

std::map<HostName, std::int64_t> asns_of(const Desired& desired, const Facts& facts) {
  const std::map<HostName, std::int64_t> recorded = recorded_asns(facts);
  std::set<std::int64_t> taken;
  for (const auto& [node, number] : recorded) taken.insert(number);
  for (const NodeSpec* node : bgp_nodes(desired)) taken.insert(node->bgp.asn.value_or(0));
  AsnRange free = read_asn_range(desired.bgp.asn_range).value_or(AsnRange{1, 0});
  std::map<HostName, std::int64_t> numbers;
  for (const NodeSpec* node : bgp_nodes(desired)) {
    if (node->bgp.daemon == "none") continue;
    while (free.first <= free.last && (taken.contains(free.first) || !is_usable_asn(free.first)))
      ++free.first;
    if (node->bgp.asn)
      numbers[node->name] = *node->bgp.asn;
    else if (recorded.contains(node->name))
      numbers[node->name] = recorded.at(node->name);
    else if (free.first <= free.last)
      numbers[node->name] = free.first++;
  }
  return numbers;
}

void make_asns(const Context& context, Resources& resources) {
  for (const auto& [node, number] : asns_of(context.desired, context.facts))
    if (!context.node(node).bgp.asn) resources.push_back(std::make_unique<Asn>(context.node(node), number));
}

}  // namespace kiln::resources
