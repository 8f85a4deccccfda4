#include "serve/networking/security_groups.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "config/sugar/security_acls.h"

// A security group is a port group with default drops, as in the configuration. Its rules are objects of
// their own.

namespace kiln::serve {
namespace {

/// Holds the ports that have port security, but no group with its own drops.
constexpr const char* kClosedGroup = "kiln_api_closed";

const char* default_group_name(const Call& call) {
  return call.settings.is_ovirt ? "Default" : "default";
}

bool is_default_name(const std::string& name) {
  return name == "default" || name == "Default";
}

std::string own_port_group_name(const std::string& id) {
  std::string name = "sg_" + id;
  std::ranges::replace(name, '-', '_');
  return name;
}

void add_first_rules(Call& call, const Json& group, bool admits_members) {
  for (const char* direction : {"egress", "ingress"})
    for (const char* ethertype : {"IPv4", "IPv6"}) {
      const bool is_ingress = std::string_view(direction) == "ingress";
      if (is_ingress && !admits_members) continue;
      Json rule = call.fresh(Type::security_group_rule, text(group, "project_id"));
      rule.update({{"security_group_id", group.at("id")},
                   {"direction", direction},
                   {"ethertype", ethertype},
                   {"remote_group_id", is_ingress ? group.at("id") : Json()}});
      call.draft.put(Type::security_group_rule, std::move(rule));
    }
}

Outcome<> check_security_group(Call& call, Revision& group) {
  const bool was_default = !group.is_new() && is_default_name(text(*group.before, "name"));
  if (!flag(group.doc, "stateful")) return bad_input("stateful", "only stateful groups are supported");
  if (call.settings.is_ovirt && group.is_new() && !group.given.contains("name"))
    return bad_request("Mandatory data name is missing");
  if (was_default && group.changes("name"))
    return call.in_use("SecurityGroupCannotUpdateDefault", "Updating default security group not allowed.");
  if (group.changes("name") && is_default_name(text(group.doc, "name")))
    return call.in_use("SecurityGroupDefaultAlreadyExists", "Default security group already exists.");
  if (group.is_new()) add_first_rules(call, group.doc, false);
  return {};
}

Outcome<> release_security_group(Call& call, const Json& group) {
  const std::string& id = text(group, "id");
  if (const Object* port = call.draft.first(Type::port, "security_groups", id))
    return call.in_use("SecurityGroupInUse", "Security Group " + id + " in use by port " + port->id());
  if (is_default_name(text(group, "name")) && (call.settings.is_ovirt || !call.caller.is_admin()))
    return call.in_use("SecurityGroupCannotRemoveDefault",
                       "Cannot delete the '" + text(group, "name") + "' security group");
  // OVN would reject the match of a rule that names a missing group.
  for (const char* attribute : {"remote_group_id", "security_group_id"})
    for (const Object* rule : call.draft.find(Type::security_group_rule, attribute, id))
      call.draft.erase(Type::security_group_rule, rule->id());
  return {};
}

void present_security_group(Call& call, const Object& group, Json& shown) {
  Json& rules = shown["security_group_rules"] = Json::array();
  for (const Object* rule : call.draft.find(Type::security_group_rule, "security_group_id", group.id()))
    rules.push_back(present(call, Type::security_group_rule, *rule));
}

/// DHCP broadcasts pass, and so does neighbour discovery, which OVN never filters. dhcp_exceptions.h has the
/// exceptions that depend on the network.
void add_default_drops(const std::string& name, const Uuid& group, RowSet& rows) {
  for (const bool is_ingress : {true, false})
    rows.add(catalog::acl(), rows.uuid_for(is_ingress ? "ingress.drop" : "egress.drop"),
             config::security_acl(name, is_ingress, config::kDropPriority, "ip", "drop"), {}, group);
  rows.add(
      catalog::acl(), rows.uuid_for("egress.dhcp"),
      config::security_acl(name, false, config::kInfrastructurePriority, config::dhcp_requests({}), "allow"),
      {}, group);
}

/// The groups of oVirt's provider have no drops.
bool has_own_drops(const Call& call, const Object& group) {
  return port_group_name(call, group) == own_port_group_name(group.id());
}

void add_security_group_rows(Call& call, const Object* /*before*/, const Object* after, RowSet& rows) {
  if (after == nullptr) return;
  rows.add_main(*after, {}, {{"name", own_port_group_name(after->id())}});
  if (has_own_drops(call, *after)) add_default_drops(own_port_group_name(after->id()), after->row, rows);
}

/// `seed`, with a number if a configuration has taken over the port group that it stands for.
std::string free_seed(const Store& store, const std::string& seed) {
  for (int turn = 1;; ++turn) {
    std::string numbered = turn == 1 ? seed : seed + '_' + std::to_string(turn);
    const ovsdb::Row* row = store.row(catalog::port_group(), derived_uuid(numbered));
    if (row == nullptr || rows::Owner(kApiOwner).owns(*row)) return numbered;
  }
}

std::set<Uuid> port_groups_of(Call& call, const Json& port) {
  std::set<Uuid> groups;
  if (!flag(port, "port_security_enabled") || is_router_port(port)) return groups;
  bool is_closed = false;
  for (const Json& id : port.at("security_groups"))
    if (const Object* group = call.draft.get(Type::security_group, text(id))) {
      groups.insert(group->row);
      is_closed = is_closed || has_own_drops(call, *group);
    }
  if (!is_closed) groups.insert(derived_uuid(free_seed(call.draft.store(), kClosedGroup)));
  return groups;
}

}  // namespace

std::string ensure_default_group(Call& call, const std::string& project) {
  std::string id = derived_uuid(free_seed(call.draft.store(), "default security group of " + project)).text();
  if (call.draft.get(Type::security_group, id) != nullptr) return id;
  if (project == kDefaultProject)
    for (const Uuid& uuid : call.draft.store().named(catalog::port_group(), "Default"))
      if (const Object* group = call.draft.get(Type::security_group, uuid.text());
          group != nullptr && group->is_writable())
        return group->id();
  Json group = call.fresh(Type::security_group, project);
  group.update({{"id", id}, {"name", default_group_name(call)}, {"description", "Default security group"}});
  add_first_rules(call, group, true);
  return call.draft.put(Type::security_group, std::move(group)).id();
}

std::string port_group_name(const Call& call, const Object& group) {
  const ovsdb::Row* row = call.draft.store().row(catalog::port_group(), group.row);
  return row == nullptr ? own_port_group_name(group.id())
                        : ovsdb::column(*row, "name").as_string().value_or("");
}

void add_memberships(Call& call, const Object* before, const Object* after, RowSet& rows) {
  const Store& store = call.draft.store();
  const Object* const port = after == nullptr ? before : after;
  if (port == nullptr) return;
  std::set<Uuid> former = store.holders_of(group_ports(), port->row);
  std::erase_if(former, [&](const Uuid& group) {
    const ovsdb::Row& row = *store.row(catalog::port_group(), group);
    return !rows::has_mark_of(row, kApiOwner) &&
           ovsdb::column(row, "external_ids").find("ovirt_sec_group_name") == nullptr;
  });
  rows.set_holders(group_ports(), port->row,
                   after == nullptr ? std::set<Uuid>() : port_groups_of(call, after->doc), former);
}

std::map<Uuid, std::string> closed_groups(const Store& store) {
  const std::string name = free_seed(store, kClosedGroup);
  return {{derived_uuid(name), name}};
}

void add_closed_group_rows(Call& /*call*/, const std::string& name, const RowPlan& earlier, RowSet& rows) {
  const Uuid group = derived_uuid(name);
  if (!earlier.has_members(group)) return;
  rows.add(catalog::port_group(), group, {}, {{"name", name}});
  add_default_drops(name, group, rows);
}

Handlers security_group_handlers() {
  return {.check = check_security_group,
          .release = release_security_group,
          .present = present_security_group,
          .add_rows = add_security_group_rows};
}

}  // namespace kiln::serve
