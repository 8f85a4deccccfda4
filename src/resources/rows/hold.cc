#include "resources/rows/hold.h"

#include <set>

#include "catalog/catalog.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/ovs/plugged.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_workload.h"
#include "resources/rows/owned.h"
#include "rows/owner.h"

namespace kiln::resources {

std::string why_it_keeps_its_name(const Context& context, const RowSpec& spec, const std::string& now,
                                  bool by_the_file) {
  const std::string name = spec.row_name();
  if (spec.kind != &catalog::logical_switch_port() || now == name) return "";
  const PortsInUse& in_use = ports_in_use(context);
  // One that somebody gave another name gets its own back, whoever answers.
  if (const auto kept = in_use.names_kept.find(spec.key()); by_the_file && kept != in_use.names_kept.end())
    return kept->second;
  const auto& held = in_use.out_of_reach;
  if (const auto own = held.find(now); own != held.end())
    return own->second + ": renaming the port would disconnect it";
  const auto other = held.find(name);
  return other == held.end() ? "" : other->second + ": the name is still in use";
}

std::string why_it_stays(const Context& context, const RowKind& kind, const std::string& name) {
  if (&kind != &catalog::logical_switch_port()) return "";
  const auto& held = ports_in_use(context).out_of_reach;
  const auto found = held.find(name);
  return found == held.end() ? "" : found->second + ": deleting the port would disconnect it";
}

std::vector<Uuid> protected_ports(const Context& context) {
  const RowKind& kind = catalog::logical_switch_port();
  const RowsSeen* rows = rows_seen(context.facts, kind);
  const RowsSeen* switches = rows_seen(context.facts, kind.parent());
  std::vector<Uuid> ports;
  if (rows == nullptr || switches == nullptr || rows_in(context, kind).unwanted.empty()) return ports;
  std::set<Uuid> of_protected;
  for (const auto& [key, uuid] : rows_in(context, kind.parent()).unwanted)
    if (const ovsdb::Row& on = switches->rows().at(uuid); rows::is_protected(on))
      for (const Uuid& port : column(on, kind.held_in).as_uuids()) of_protected.insert(port);
  for (const LeftWorkload& left : left_workloads(context))
    if (const auto port = rows->names().find(left.iface_id);
        port != rows->names().end() && !context.desired.workloads.contains(left.name) &&
        rows::is_protected(context.facts.seen<RowsSeen>(left.node, ports_look())->rows().at(left.port)))
      of_protected.insert(port->second);
  for (const auto& [key, uuid] : rows_in(context, kind).unwanted)
    if (rows::is_protected(rows->rows().at(uuid)) || of_protected.contains(uuid)) ports.push_back(uuid);
  return ports;
}

std::map<Uuid, std::string> ports_that_stay(const Context& context) {
  const RowKind& kind = catalog::logical_switch_port();
  const RowsSeen* rows = rows_seen(context.facts, kind);
  std::map<Uuid, std::string> ports;
  if (rows == nullptr) return ports;
  for (const auto& [key, uuid] : rows_in(context, kind).unwanted)
    if (std::string why = why_it_stays(context, kind, text_in(rows->rows().at(uuid), "name")); !why.empty())
      ports[uuid] = std::move(why);
  for (const Uuid& port : protected_ports(context))
    ports.emplace(port, "port " + text_in(rows->rows().at(port), "name") + " is protected");
  return ports;
}

namespace {

/// The unwanted rows that filter a port of ports_that_stay(), with the reason.
struct FilteringRows {
  std::map<Uuid, std::string> why;

  explicit FilteringRows(const Context& context) {
    const std::map<Uuid, std::string> ports = ports_that_stay(context);
    if (ports.empty()) return;
    for (const RowKind* kind : {&catalog::port_group(), &catalog::logical_switch()})
      for (const auto& [uuid, row] : unwanted_rows(context, *kind))
        for (const Uuid& port : column(*row, "ports").as_uuids())
          if (ports.contains(port)) {
            keep_with_acls(context, uuid, *row, ports.at(port) + ", so its filters stay too");
            break;
          }
  }

 private:
  static std::map<Uuid, const ovsdb::Row*> unwanted_rows(const Context& context, const RowKind& kind) {
    std::map<Uuid, const ovsdb::Row*> found;
    if (const RowsSeen* rows = rows_seen(context.facts, kind))
      for (const auto& [key, uuid] : rows_in(context, kind).unwanted) found[uuid] = &rows->rows().at(uuid);
    return found;
  }

  void keep_with_acls(const Context& context, const Uuid& holder, const ovsdb::Row& row,
                      const std::string& reason) {
    why[holder] = reason;
    const RowsSeen* acls = rows_seen(context.facts, catalog::acl());
    std::string matches;
    for (const Uuid& acl : column(row, "acls").as_uuids()) {
      why[acl] = reason;
      if (const ovsdb::Row* seen = find_row(acls, acl)) matches += text_in(*seen, "match") + ' ';
    }
    // OVN ignores an ACL whose match names a missing set. A longer name with the same start only keeps more.
    for (const RowKind* kind : {&catalog::address_set(), &catalog::port_group()})
      for (const auto& [uuid, set] : unwanted_rows(context, *kind))
        if (const std::string name = column(*set, "name").as_string().value_or("");
            matches.contains('$' + name) || matches.contains('@' + name))
          why.emplace(uuid, reason);
  }
};

}  // namespace

std::string why_filter_stays(const Context& context, const RowKind& kind, const Uuid& uuid) {
  if (&kind != &catalog::port_group() && &kind != &catalog::address_set() && !catalog::is_acl(kind))
    return "";
  const auto rows = context.cached<FilteringRows>([&] { return FilteringRows(context); });
  const auto own = rows->why.find(uuid);
  return own == rows->why.end() ? "" : own->second;
}

std::vector<Uuid> groups_of_new_row(const Context& context, const RowSpec& spec) {
  if (spec.kind != &catalog::logical_switch_port()) return {};
  struct FilteringGroups {
    boost::unordered_flat_map<std::string_view, boost::container::small_vector<Uuid, 1>,
                              std::hash<std::string_view>>
        of_port;
  };
  const auto groups = context.cached<FilteringGroups>([&] {
    FilteringGroups found;
    for (const auto& [name, group] : context.desired.rows_of(catalog::port_group())) {
      if (context.desired.rows_in(group, catalog::acl()).empty()) continue;
      const Uuid uuid = uuid_of(context, group);
      for (const std::string& port : group.texts("ports")) found.of_port[port].push_back(uuid);
    }
    return found;
  });
  const auto own = groups->of_port.find(spec.key());
  if (own == groups->of_port.end()) return {};
  return {own->second.begin(), own->second.end()};
}

/// Before OVN 26.03.2, a port keeps its `tag`, and stays in the VLAN, when only `tag_request` is cleared.
const char* column_filled_from(const RowKind& kind, std::string_view column) {
  return &kind == &catalog::logical_switch_port() && column == "tag_request" ? "tag" : nullptr;
}

}  // namespace kiln::resources
