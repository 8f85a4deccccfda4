#include "checks/paths/passages.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "checks/paths/forwarding.h"
#include "checks/paths/uncertain_replies.h"

namespace kiln::checks {
namespace {

/// True if the field can have another value for another neighbour, without a difference in the rows.
bool depends_on_neighbour(const std::string& field) {
  return field == "eth.src" || field == "eth.dst" || field == "arp.spa" || field.ends_with("ha") ||
         field.starts_with("nd.") || field == "ip.ttl" || field == "pkt.mark" || field.starts_with("reg") ||
         field.starts_with("xxreg");
}

/// The results of the datapath's comparisons for each form of the addresses and of the port.
std::string results_on(const Uuid& datapath, const Probe& probe, const Course& course, const Rules& rules) {
  std::string results;
  const auto add = [&](const match::Leaf& leaf, Number original, const auto& forms, const auto& value_of) {
    std::set<bool> translated;
    for (const auto& form : forms)
      if (value_of(form) != original) translated.insert(rules.matcher().holds(leaf, value_of(form)));
    results += rules.matcher().holds(leaf, original) ? 'Y' : 'N';
    for (const bool holds : translated) results += holds ? 'y' : 'n';
  };
  const Via destination = probe.destination();
  for (const match::Leaf* const leaf : rules.address_tests(datapath)) {
    add(*leaf, probe.from.ip.value, course.sources, [](const Ip& ip) { return ip.value; });
    add(*leaf, destination.ip.value, course.destinations, [](const Via& via) { return via.ip.value; });
  }
  for (const Rule* const rule : rules.on(datapath))
    for (const match::Leaf& leaf : rule->leaves) {
      if (leaf.field == "arp.tpa") {
        add(leaf, probe.from.ip.value, course.sources, [](const Ip& ip) { return ip.value; });
        add(leaf, destination.ip.value, course.neighbours, [](const Ip& ip) { return ip.value; });
      }
      if (leaf.field.starts_with(to_string(probe.service.protocol)) &&
          (leaf.field.ends_with(".src") || leaf.field.ends_with(".dst")))
        add(leaf, static_cast<Number>(destination.port), course.destinations,
            [](const Via& via) { return static_cast<Number>(via.port); });
    }
  return results;
}

std::string rows_on(const Uuid& datapath, const Course& course, const Network& network) {
  std::string rows;
  const auto is_applied_here = [&](const network::Row* row) {
    if (row->parent != nullptr) return row->parent->uuid == datapath;
    return std::ranges::any_of(course.destinations, [&](const Via& via) {
      return std::ranges::any_of(network.translations_of(via.ip), [&](const Translation* translation) {
        return translation->row == row && translation->datapaths().contains(datapath);
      });
    });
  };
  for (const network::Row* const row : course.rows)
    if (is_applied_here(row))
      rows += row->uuid.text() + (std::ranges::count(course.inports, row) > 0 ? "in" : "");
  return rows;
}

/// The two ports of a router that has no rule, and that only passes the packets between connected networks.
/// What happens at one does not depend on the other, so each is a passage. Empty for any other datapath.
std::vector<std::string> ports_of_plain_router(const Uuid& datapath, const Course& course,
                                               const Rules& rules) {
  if (!rules.on(datapath).empty() || course.sources.size() != 1 || course.destinations.size() != 1) return {};
  std::vector<std::string> ports;
  for (const network::Row* const row : course.rows) {
    if (row->parent == nullptr || row->parent->uuid != datapath) continue;
    if (row->kind != &catalog::logical_router_port()) return {};
    ports.push_back(row->uuid.text() + (std::ranges::count(course.inports, row) > 0 ? "in" : ""));
  }
  if (ports.size() != 2) ports.clear();
  return ports;
}

/// A router tracks the packets of its backends, also those of connections to no VIP.
std::string backends_on(const Uuid& datapath, const Course& course, const Network& network) {
  std::string rows;
  const auto add = [&](const Via& end) {
    for (const Translation* const vip : network.translations_to(end.ip))
      if (!vip->is_nat() && vip->datapaths().contains(datapath) &&
          (std::ranges::count(vip->inner, end) > 0 || std::ranges::count(vip->inner, Via{end.ip}) > 0))
        rows += vip->row->uuid.text();
  };
  if (!network.table("Logical_Router").contains(datapath)) return rows;
  for (const Ip& source : course.sources) add({source});
  for (const Via& destination : course.destinations) add(destination);
  return rows;
}

bool may_depend_on_hairpin(const Probe& probe, const Course& course, const Network& network) {
  for (const auto& [target, destination] : course.open)
    for (const Ip& source : course.sources) {
      const Frame request{.source = source,
                          .destination = destination.ip,
                          .protocol = probe.service.protocol,
                          .destination_port = destination.port};
      if (target != nullptr && hairpin_taking_reply(probe, request, *target, network) != nullptr) return true;
    }
  return false;
}

}  // namespace

std::vector<std::string> passages_of(const Probe& probe, const Analysis& analysis) {
  if (probe.from.port.empty() || probe.to.is_outside) return {};
  const std::vector<Course> courses = analysis.forwarding.follow(probe);
  if (courses.size() != 1) return {};
  const Course& course = courses.front();
  if (course.open.empty() || course.is_cut_short || course.drop != nullptr || !course.shared.empty() ||
      analysis.anywhere.meets_other_rule(probe, course) ||
      !course.hosts.contains(&analysis.network.ports().at(probe.from.port)) ||
      analysis.unsupported.may_be_on(course, probe) || may_depend_on_hairpin(probe, course, analysis.network))
    return {};
  std::vector<std::string> passages;
  for (const Uuid& datapath : course.datapaths) {
    for (const Rule* const rule : analysis.rules.on(datapath))
      if (std::ranges::any_of(rule->leaves, depends_on_neighbour, &match::Leaf::field)) return {};
    const std::string common = fmt::format("{} {} {} {} {} {} ", datapath.text(), probe.from.ip.v6,
                                           to_string(probe.service.protocol), course.sources.size(),
                                           results_on(datapath, probe, course, analysis.rules),
                                           backends_on(datapath, course, analysis.network));
    const std::vector<std::string> ports = ports_of_plain_router(datapath, course, analysis.rules);
    for (const std::string& port : ports) passages.push_back(common + port);
    if (ports.empty()) passages.push_back(common + rows_on(datapath, course, analysis.network));
  }
  return passages;
}

}  // namespace kiln::checks
