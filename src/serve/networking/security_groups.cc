#include "serve/networking/security_groups.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "network/recipes/security_acls.h"
#include "serve/networking/quotas.h"

// A security group is a port group with default drops, as in the configuration. Its rules are objects of
// their own.

namespace kiln::serve {
namespace {

/// Holds the ports that have port security, but no group with its own drops.
constexpr const char* kClosedGroup = "kiln_api_closed";
/// The port groups that oVirt's provider finds by name. The first has the same purpose.
constexpr const char* kOvirtClosedGroup = "DropAll";
constexpr const char* kOvirtDefaultGroup = "Default";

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

/// A default group admits its members, and no quota stops it.
Outcome<> add_first_rules(Call& call, const Json& group, bool is_default) {
  for (const char* direction : {"egress", "ingress"})
    for (const char* ethertype : {"IPv4", "IPv6"}) {
      const bool is_ingress = std::string_view(direction) == "ingress";
      if (is_ingress && !is_default) continue;
      if (!is_default) KILN_TRY(check_quota(call, Type::security_group_rule, text(group, "project_id")));
      Json rule = call.fresh(Type::security_group_rule, text(group, "project_id"));
      rule.update({{"security_group_id", group.at("id")},
                   {"direction", direction},
                   {"ethertype", ethertype},
                   {"remote_group_id", is_ingress ? group.at("id") : Json()}});
      call.draft.put(Type::security_group_rule, std::move(rule));
    }
  return {};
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
  return group.is_new() ? add_first_rules(call, group.doc, false) : Outcome<>();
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
void add_default_drops(const Call& call, const std::string& name, const Uuid& group, RowSet& rows) {
  for (const bool is_ingress : {true, false})
    rows.add(catalog::acl(), rows.uuid_for(is_ingress ? "ingress.drop" : "egress.drop"),
             network::security_acl(name, is_ingress, network::kDropPriority, "ip", "drop"), {}, group);
  const auto allow = [&](bool is_ingress, const std::string& match) {
    rows.add(catalog::acl(), rows.uuid_for(is_ingress ? "ingress.dhcp" : "egress.dhcp"),
             network::security_acl(name, is_ingress, network::kInfrastructurePriority, match, "allow"), {},
             group);
  };
  if (call.settings.defaults > kFirstDefaults) return allow(false, network::dhcp_requests({}));
  allow(false, "((ip4 && udp.src == 68 && udp.dst == 67) || (ip6 && udp.src == 546 && udp.dst == 547))");
  allow(true, "((ip4 && udp.src == 67 && udp.dst == 68) || (ip6 && udp.src == 547 && udp.dst == 546))");
}

void add_security_group_rows(Call& call, const Object* /*before*/, const Object* after, RowSet& rows) {
  if (after == nullptr) return;
  rows.add_main(*after, {}, {{"name", port_group_name(call, *after)}});
  if (is_like_ovirts(call, *after)) return;
  const std::string name = own_port_group_name(after->id());
  add_default_drops(call, name, after->row, rows);
  // A group without rules gets no replies, and has no other ACL that makes its switches stateful.
  if (call.draft.first(Type::security_group_rule, "security_group_id", after->id()) == nullptr) return;
  const Uuid replies = rows.uuid_for(network::kRouterRepliesRole);
  if (call.settings.defaults < 4 && call.draft.store().row(catalog::acl(), replies) == nullptr) return;
  rows.add(catalog::acl(), replies,
           network::security_acl(name, true, network::kInfrastructurePriority,
                                 std::string(network::kRouterReplies), "allow-related"),
           {}, after->row);
}

/// `seed`, with a number if a configuration has taken over the port group that it stands for.
std::string free_seed(const Store& store, const std::string& seed) {
  for (int turn = 1;; ++turn) {
    std::string numbered = turn == 1 ? seed : seed + '_' + std::to_string(turn);
    const ovsdb::Row* row = store.row(catalog::port_group(), derived_uuid(numbered));
    if (row == nullptr || rows::Owner(kApiOwner).owns(*row)) return numbered;
  }
}

std::optional<Uuid> port_group_named(const Store& store, const char* name) {
  const std::vector<Uuid> found = store.named(catalog::port_group(), name);
  return found.empty() ? std::nullopt : std::optional(found.front());
}

Uuid ovirt_closed_group(const Store& store) {
  return port_group_named(store, kOvirtClosedGroup)
      .value_or(derived_uuid(free_seed(store, kOvirtClosedGroup)));
}

std::set<Uuid> port_groups_of(Call& call, const Json& port) {
  std::set<Uuid> groups;
  if (is_router_port(port)) return groups;
  bool is_closed = !flag(port, "port_security_enabled");
  for (const Json& id : port.at("security_groups"))
    if (const Object* group = call.draft.get(Type::security_group, text(id))) {
      groups.insert(group->row);
      is_closed = is_closed || !is_like_ovirts(call, *group);
    }
  const Store& store = call.draft.store();
  if (!is_closed)
    groups.insert(call.settings.defaults > kFirstDefaults && (call.settings.is_ovirt || !groups.empty())
                      ? ovirt_closed_group(store)
                      : derived_uuid(free_seed(store, kClosedGroup)));
  return groups;
}

/// With oVirt's provider, a port stays in its groups when it loses port security, and stays in `Default`
/// until a request takes that off its list. Other ports admit its traffic because of that.
bool stays_in_group(Call& call, const Json* before, const Json& after, const Uuid& row) {
  const Object* const group = call.draft.get(Type::security_group, row.text());
  if (group == nullptr || is_router_port(after)) return false;
  const bool is_secured = flag(after, "port_security_enabled");
  const bool was_listed =
      before != nullptr && std::ranges::count(before->at("security_groups"), Json(group->id())) > 0;
  const bool loses_security = before != nullptr && !is_secured && flag(*before, "port_security_enabled");
  if (was_listed) return loses_security && after.at("security_groups").empty();
  const bool has_new_list =
      before != nullptr && !loses_security && before->at("security_groups") != after.at("security_groups");
  return !is_secured ? !has_new_list : text(group->doc, "name") == kOvirtDefaultGroup;
}

}  // namespace

std::string ensure_default_group(Call& call, const std::string& own_project) {
  // oVirt's provider has one default group, and the engine logs in as an admin.
  const bool is_common =
      call.settings.is_ovirt && call.caller.is_admin() && own_project == call.caller.project;
  const std::string project = is_common ? kDefaultProject : own_project;
  std::string id = derived_uuid(free_seed(call.draft.store(), "default security group of " + project)).text();
  if (const std::optional<Uuid> ovirts = project == kDefaultProject
                                             ? port_group_named(call.draft.store(), kOvirtDefaultGroup)
                                             : std::nullopt)
    if (const Object* group = call.draft.get(Type::security_group, ovirts->text());
        group != nullptr && group->is_writable() &&
        (call.settings.is_ovirt || call.draft.get(Type::security_group, id) == nullptr))
      return group->id();
  if (call.draft.get(Type::security_group, id) != nullptr) return id;
  if (const std::string earlier = derived_uuid("default security group of " + own_project).text();
      is_common && call.draft.get(Type::security_group, earlier) != nullptr &&
      call.draft.get(Type::security_group, earlier)->is_writable())
    return earlier;
  Json group = call.fresh(Type::security_group, project);
  group.update({{"id", id}, {"name", default_group_name(call)}, {"description", "Default security group"}});
  static_cast<void>(add_first_rules(call, group, true));
  return call.draft.put(Type::security_group, std::move(group)).id();
}

std::string port_group_name(const Call& call, const Object& group) {
  const Store& store = call.draft.store();
  if (const ovsdb::Row* row = store.row(catalog::port_group(), group.row)) return text_in(*row, "name");
  const bool is_common = call.settings.writes_like_ovirt() && text(group.doc, "name") == kOvirtDefaultGroup &&
                         text(group.doc, "project_id") == kDefaultProject;
  return is_common && !port_group_named(store, kOvirtDefaultGroup) ? kOvirtDefaultGroup
                                                                   : own_port_group_name(group.id());
}

bool is_like_ovirts(const Call& call, const Object& group) {
  return call.settings.writes_like_ovirt() || port_group_name(call, group) != own_port_group_name(group.id());
}

RowValues in_stage_of(bool is_ovirts, RowValues acl) {
  for (auto& [key, value] : acl)
    if (is_ovirts && std::string_view(key) == "options") value = TextMap();
  return acl;
}

void add_memberships(Call& call, const Object* before, const Object* after, RowSet& rows) {
  const Store& store = call.draft.store();
  const Object* const port = after == nullptr ? before : after;
  if (port == nullptr) return;
  const bool is_ovirt = call.settings.writes_like_ovirt() && after != nullptr;
  std::set<Uuid> former = store.holders_of(group_ports(), port->row);
  std::erase_if(former, [&](const Uuid& group) {
    const ovsdb::Row& row = *store.row(catalog::port_group(), group);
    const bool is_foreign = !rows::has_mark_of(row, kApiOwner) &&
                            ovsdb::column(row, "name").as_string() != kOvirtClosedGroup &&
                            ovsdb::column(row, "external_ids").find("ovirt_sec_group_name") == nullptr;
    return is_foreign ||
           (is_ovirt && stays_in_group(call, before == nullptr ? nullptr : &before->doc, after->doc, group));
  });
  std::set<Uuid> groups = after == nullptr ? std::set<Uuid>() : port_groups_of(call, after->doc);
  if (is_ovirt && before == nullptr && joins_default_group(after->doc))
    groups.insert(
        call.draft.get(Type::security_group, ensure_default_group(call, text(after->doc, "project_id")))
            ->row);
  rows.set_holders(group_ports(), port->row, groups, former);
}

bool joins_default_group(const Json& port) {
  return flag(port, "port_security_enabled") && text(port, "device_owner") == "oVirt";
}

std::map<Uuid, std::string> closed_groups(const Store& store) {
  const std::string name = free_seed(store, kClosedGroup);
  return {{derived_uuid(name), name}, {ovirt_closed_group(store), kOvirtClosedGroup}};
}

void add_closed_group_rows(Call& call, const std::string& name, const RowPlan& earlier, RowSet& rows) {
  const Store& store = call.draft.store();
  const bool is_ovirts = name == kOvirtClosedGroup;
  const Uuid group = is_ovirts ? ovirt_closed_group(store) : derived_uuid(name);
  const ovsdb::Row* const row = store.row(catalog::port_group(), group);
  if (!earlier.has_members(group) || (row != nullptr && !rows::has_mark_of(*row, kApiOwner))) return;
  rows.add(catalog::port_group(), group, {}, {{"name", name}});
  if (!is_ovirts) return add_default_drops(call, name, group, rows);
  rows.set_keys(group, "external_ids", {{"ovirt_sec_group_name", name}, {"ovirt_revision_number", "1"}});
  for (const bool is_ingress : {true, false})
    rows.add(catalog::acl(), rows.uuid_for(is_ingress ? "ingress.drop" : "egress.drop"),
             in_stage_of(true, network::security_acl(name, is_ingress, network::kDropPriority, "ip", "drop")),
             {}, group);
}

Handlers security_group_handlers() {
  return {.check = check_security_group,
          .release = release_security_group,
          .present = present_security_group,
          .add_rows = add_security_group_rows};
}

}  // namespace kiln::serve
