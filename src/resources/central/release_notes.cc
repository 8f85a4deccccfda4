#include "resources/central/release_notes.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/text.h"
#include "base/version.h"
#include "resources/central/upgrade.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"

namespace kiln::resources {
namespace {

constexpr std::string_view kOfOvn = "OVN";
constexpr std::string_view kOfOpenvswitch = "Open vSwitch";

/// Whom a note is about. Only what planning looks at anyway is asked.
enum class Where {
  unseen,         ///< kiln does not look at it
  global_option,  ///< who has a key in NB_Global.options that begins so
  port_option,    ///< … in Logical_Switch_Port.options
  node_setting,   ///< … in external_ids of a node's Open_vSwitch
  match,          ///< ACLs whose match has the word
  balancer,       ///< every load balancer
  encap_type,     ///< Encap.type
  encap_ip,       ///< Encap.ip has the word
};

struct Note {
  std::string_view component;
  std::string_view since;
  std::string_view kind;
  std::string_view text;
  std::string_view source;
  Where where = Where::unseen;
  std::string_view word = {};
  std::string_view until = {};  ///< the release that is rid of a fault
};

constexpr std::string_view kNews = "NEWS";

// By component and release. Sentences are kiln's own.
constexpr Note kNotes[] = {
    {kOfOvn, "22.06", "removed",
     "`use_parallel_build` is ignored: set the number of ovn-northd threads with `northd-threads` in "
     "[central]",
     kNews, Where::global_option, "use_parallel_build"},
    {kOfOvn, "22.09", "removed", "logical datapath groups can no longer be disabled", kNews,
     Where::global_option, "use_logical_dp_groups"},
    {kOfOvn, "22.09", "removed",
     "chassis settings are no longer copied to external_ids of the southbound Chassis row: read them from "
     "other_config",
     kNews},
    {kOfOvn, "22.12", "changed",
     "ovn-ic must be upgraded in all availability zones before the interconnection southbound database is "
     "converted",
     kNews},
    {kOfOvn, "23.06", "changed",
     "connections to a backend stay open after it is removed from a load balancer; set the option `ct_flush "
     "= true` to close them as before",
     kNews, Where::balancer},
    {kOfOvn, "23.06", "changed",
     "IPv6 neighbour discovery, router discovery and multicast listener reports bypass all ACLs", kNews,
     Where::match, "ip6"},
    {kOfOvn, "23.06", "changed",
     "a port's rate limit applies only on the localnet port of its own switch, and no longer on tunnels",
     kNews, Where::port_option, "qos_"},
    {kOfOvn, "23.09", "changed", "connections over an ECMP route may move to a different next hop once",
     kNews},
    {kOfOvn, "24.03", "removed",
     "`ovn-openflow-probe-interval` is ignored: ovn-controller no longer probes br-int", kNews,
     Where::node_setting, "ovn-openflow-probe-interval"},
    {kOfOvn, "24.09", "removed",
     "`ovn-set-local-ip` is ignored: tunnels always use the encap address as their source", kNews,
     Where::node_setting, "ovn-set-local-ip"},
    {kOfOvn, "24.09", "changed",
     "`ic-route-blacklist` is renamed to `ic-route-denylist`; the old name still works", kNews,
     Where::global_option, "ic-route-blacklist"},
    {kOfOvn, "25.03", "removed",
     "`centralize_routing` on a router port is ignored: OVN centralises routing wherever it is needed",
     kNews},
    {kOfOvn, "25.03", "changed",
     "the databases reject TLS 1.0 and 1.1 unless `--ssl-protocols` lists them; from 25.09 they always "
     "reject them",
     kNews},
    {kOfOvn,
     "25.03",
     "fault",
     "an ovn-controller that connects with a role (RBAC) learns no routes; fixed in 25.03.2 and 25.09.1",
     "commit cfa3f06b3",
     Where::unseen,
     {},
     "26.03"},
    {kOfOvn, "25.09", "removed",
     "this release no longer supports STT tunnels: before you upgrade, switch every chassis to `geneve` or "
     "`vxlan`, then compact the databases",
     kNews, Where::encap_type, "stt"},
    {kOfOvn, "25.09", "removed",
     "`ovn-ofctrl-wait-before-clear` is ignored: ovn-controller determines how long to keep old flows", kNews,
     Where::node_setting, "ovn-ofctrl-wait-before-clear"},
    {kOfOpenvswitch, "3.2", "changed",
     "an older ovsdb-server does not start with a database that this release has converted", kNews},
    {kOfOpenvswitch, "3.4", "changed",
     "IPv6 tunnels of the kernel datapath use UDP checksums, which costs CPU time; set the option "
     "`csum=false` to disable them as before",
     kNews, Where::encap_ip, ":"},
    {kOfOpenvswitch, "3.5", "changed",
     "databases and OpenFlow reject TLS 1.0 and 1.1 unless `--ssl-protocols` lists them; from 3.6 they "
     "always reject them",
     kNews},
    {kOfOpenvswitch, "3.6", "removed", "this release no longer supports LISP and STT tunnels", kNews,
     Where::encap_type, "stt"},
    {kOfOpenvswitch, "4.0", "removed",
     "the out-of-tree Open vSwitch kernel module no longer works, and tunnels need Linux 4.3 or later",
     kNews},
    {kOfOpenvswitch, "4.0", "changed",
     "DPDK ports that are identified by MAC address need `dpdk-probe-at-init = true` in other_config", kNews},
};

bool is_on_the_way(const Note& note, std::string_view from, std::string_view to) {
  const std::vector<int> since = release_of(note.since);
  const std::vector<int> end = release_of(to);
  return release_of(from) < since && since <= end && (note.until.empty() || end < release_of(note.until));
}

/// The first key of the map that begins with the word.
std::optional<std::string> first_key(const ovsdb::Value& map, std::string_view word) {
  for (const auto& [key, value] : map.as_string_map())
    if (key.starts_with(word)) return key;
  return std::nullopt;
}

class Touched {
 public:
  Touched(const Note& note, const Context& context) : note_(note), context_(context) {}

  std::vector<std::string> all() && {
    switch (note_.where) {
      case Where::unseen:
        break;
      case Where::global_option:
        each(global_options_look(),
             [&](const ovsdb::Row& row) { return with_key(row, "options", "NB_Global"); });
        break;
      case Where::port_option:
        each(switch_ports_look(),
             [&](const ovsdb::Row& row) { return with_key(row, "options", "port " + text_in(row, "name")); });
        break;
      case Where::node_setting:
        for (const NodeSpec* node : context_.desired.nodes_in_file_order())
          if (const auto* ids = switch_external_ids(context_.facts, node->name))
            if (auto key = first_key(*ids, note_.word)) found_.push_back(*key + " of " + node->name);
        break;
      case Where::match:
        each(look_of(catalog::acl()),
             [&](const ovsdb::Row& row) { return with_word(row, "match", "ACL " + text_in(row, "match")); });
        break;
      case Where::balancer:
        each(look_of(catalog::load_balancer()),
             [](const ovsdb::Row& row) { return "load balancer " + text_in(row, "name"); });
        break;
      case Where::encap_type:
        each(encaps_look(), [&](const ovsdb::Row& row) {
          return with_word(row, "type", "encap of " + text_in(row, "chassis_name"));
        });
        break;
      case Where::encap_ip:
        each(encaps_look(), [&](const ovsdb::Row& row) {
          return with_word(row, "ip", "encap of " + text_in(row, "chassis_name"));
        });
        break;
    }
    std::ranges::sort(found_, natural_less);
    const auto twice = std::ranges::unique(found_);
    found_.erase(twice.begin(), twice.end());
    return std::move(found_);
  }

 private:
  std::string with_key(const ovsdb::Row& row, const std::string& map, const std::string& whose) const {
    const auto key = first_key(column(row, map), note_.word);
    return key ? *key + " of " + whose : "";
  }
  std::string with_word(const ovsdb::Row& row, const std::string& name, std::string what) const {
    return text_in(row, name).find(note_.word) == std::string::npos ? "" : std::move(what);
  }
  /// `name`: what the row is called, or "" where the note is not about it.
  void each(const RowsLook& look, const auto& name) {
    const auto* seen = context_.facts.seen<RowsSeen>(kCluster, look);
    if (!seen) return;
    for (const auto& [uuid, row] : seen->rows())
      if (std::string called = name(row); !called.empty()) found_.push_back(std::move(called));
  }

  const Note& note_;
  const Context& context_;
  std::vector<std::string> found_;
};

}  // namespace

std::vector<ReleaseNote> release_notes_between(std::string_view component, std::string_view from,
                                               std::string_view to, const Context& context) {
  std::vector<ReleaseNote> notes;
  for (const Note& note : kNotes)
    if (note.component == component && is_on_the_way(note, from, to))
      notes.push_back({fmt::format("{} {}", note.component, note.since), std::string(note.kind),
                       std::string(note.text), std::string(note.source), Touched(note, context).all()});
  return notes;
}

std::vector<ReleaseNote> release_notes(const Context& context) {
  const Upgrade& upgrade = upgrade_in(context);
  const std::string& switches = context.desired.packages.ovs;
  std::vector<std::string> ovn;
  std::vector<std::string> openvswitch;
  for (const HostName& node : upgrade.other) ovn.push_back(upgrade.of(node).version());
  for (const Report& report : upgrade.reports)
    if (!switches.empty() && !report.openvswitch.empty() && !is_of_release(report.openvswitch, switches))
      openvswitch.push_back(report.openvswitch);
  std::vector<ReleaseNote> notes;
  const auto add = [&](std::string_view component, const std::vector<std::string>& from,
                       const std::string& to) {
    if (from.empty()) return;
    const std::string& earliest = *std::ranges::min_element(
        from, {}, [](const std::string& version) { return version_numbers(version); });
    for (ReleaseNote& note : release_notes_between(component, earliest, to, context))
      notes.push_back(std::move(note));
  };
  add(kOfOvn, ovn, upgrade.release);
  add(kOfOpenvswitch, openvswitch, switches);
  return notes;
}

std::string release_notes_page() {
  std::string text;
  std::string_view component;
  for (const Note& note : kNotes) {
    if (note.component != component)
      text +=
          fmt::format("\n### {}\n\n| release | kind | note | source |\n|---|---|---|---|\n", note.component);
    component = note.component;
    text += fmt::format("| {} | {} | {} | {} |\n", note.since, note.kind, note.text, note.source);
  }
  return text;
}

}  // namespace kiln::resources
