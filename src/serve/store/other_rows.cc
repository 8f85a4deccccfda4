#include "serve/store/other_rows.h"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/number.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "network/ports.h"
#include "serve/networking/pools.h"

namespace kiln::serve {
namespace {

using ovsdb::column;

class OtherRow {
 public:
  OtherRow(const Store& store, const Uuid& uuid, const ovsdb::Row& row)
      : store_(store), uuid_(uuid), row_(row) {}

  std::optional<Object> decode(Type type) {
    doc_ = {{"id", uuid_.text()}, {"project_id", kDefaultProject}};
    if (!read(type)) return std::nullopt;
    add_fallbacks(resource_of(type).attributes, doc_);
    const Origin origin = is_declared() ? Origin::declared : is_ovirts_ ? Origin::ovirt : Origin::foreign;
    return Object{.doc = std::move(doc_), .row = uuid_, .origin = origin};
  }

 private:
  bool is_declared() const { return rows::mark_of(row_) != nullptr && !rows::has_mark_of(row_, kApiOwner); }
  std::optional<std::string> id(const char* key) const { return column(row_, "external_ids").at(key); }
  void copy(const char* attribute, const char* key) {
    if (const std::optional<std::string> value = id(key)) doc_[attribute] = *value;
  }
  std::string parent_id(const RowKind& kind, const Uuid& uuid) const {
    const std::vector<Uuid> parents = store_.parents_of(kind, uuid);
    return parents.empty() ? "" : parents.front().text();
  }
  std::string group_id(const std::string& name) const {
    const std::vector<Uuid> groups = store_.named(catalog::port_group(), name);
    return groups.empty() ? name : groups.front().text();
  }

  bool read(Type type) {
    switch (type) {
      case Type::network:
        return read_network();
      case Type::subnet:
        return read_subnet();
      case Type::port:
        return read_port();
      case Type::router:
        return read_router();
      case Type::security_group:
        return read_group();
      case Type::security_group_rule:
        return read_rule();
      default:
        return false;
    }
  }

  bool read_network() {
    is_ovirts_ = id("ovirt_network_name").has_value();
    doc_["name"] = id("ovirt_network_name").value_or(text_in(row_, "name"));
    doc_["port_security_enabled"] = is_declared() || id("ovirt_port_security") == "True";
    const int mtu = number_in<int>(id("mtu").value_or("")).value_or(0);
    doc_["mtu"] = mtu >= 68 && mtu <= 65535 ? mtu : store_.settings().default_mtu(false);
    if (const DeclaredNetwork* declared = store_.declared(uuid_))
      doc_.update(
          {{"mtu", declared->mtu}, {"shared", declared->shared}, {"router:external", declared->external}});
    if (const std::optional<Uuid> uuid = localnet_of(store_, row_)) {
      const network::Row localnet(catalog::logical_switch_port(),
                                  *store_.row(catalog::logical_switch_port(), *uuid));
      const int tag = vlan_of(localnet);
      doc_["provider:physical_network"] = physnet_of(localnet);
      doc_["provider:network_type"] = tag == 0 ? "flat" : "vlan";
      if (tag != 0) doc_["provider:segmentation_id"] = tag;
    }
    return true;
  }

  bool read_subnet() {
    const std::optional<Prefix> cidr = Prefix::parse(text_in(row_, "cidr"));
    is_ovirts_ = id("ovirt_network_id").has_value();
    if (!is_ovirts_ || !cidr) return false;
    const ovsdb::Value& options = column(row_, "options");
    const std::optional<Ip> gateway = Ip::parse(options.at("router").value_or(id("router").value_or("")));
    copy("network_id", "ovirt_network_id");
    copy("name", "ovirt_name");
    doc_.update({{"cidr", cidr_text(cidr->network())},
                 {"ip_version", cidr->address.v6 ? 6 : 4},
                 {"allocation_pools", default_pools(cidr->network(), gateway)}});
    if (gateway) doc_["gateway_ip"] = gateway->text();
    if (const auto server = Ip::parse(options.at("dns_server").value_or("")))
      doc_["dns_nameservers"] = Json::array({server->text()});
    if (const auto mode = id("ovirt_ipv6_address_mode")) doc_["ipv6_address_mode"] = with_hyphens(*mode);
    return true;
  }

  void read_fixed_ips() {
    const PortAddresses own = store_.addresses().of_port(uuid_);
    if (!own.macs.empty()) doc_["mac_address"] = mac_text(own.macs.front());
    doc_["fixed_ips"] = Json::array();
    for (const Uuid& uuid : store_.rows_with(Type::subnet, "network_id", text(doc_, "network_id"))) {
      const std::optional<Object> subnet = store_.load(Type::subnet, uuid);
      for (const Ip& ip : std::set(own.ips.begin(), own.ips.end()))
        if (subnet && prefix_in(subnet->doc, "cidr").contains(ip))
          doc_["fixed_ips"].push_back({{"subnet_id", subnet->id()}, {"ip_address", ip.text()}});
    }
  }

  bool read_port() {
    is_ovirts_ = id("ovirt_nic_name").has_value();
    if ((!is_ovirts_ && !is_declared()) || text_in(row_, "type") == "localnet") return false;
    if (!is_declared()) doc_["id"] = text_in(row_, "name");
    doc_["name"] = id("ovirt_nic_name").value_or(text_in(row_, "name"));
    doc_["network_id"] = parent_id(catalog::logical_switch_port(), uuid_);
    doc_["admin_state_up"] = column(row_, "enabled").as_bool().value_or(true);
    doc_["port_security_enabled"] = !column(row_, "port_security").empty();
    const std::string chassis = column(row_, "options").at("requested-chassis").value_or("");
    doc_["binding:host_id"] = is_declared() ? chassis : chassis.substr(chassis.rfind(',') + 1);
    copy("device_id", "ovirt_device_id");
    copy("device_owner", "ovirt_device_owner");
    for (const Uuid& peer : store_.named(catalog::logical_router_port(),
                                         network::peer_of({catalog::logical_switch_port(), row_}))) {
      doc_["device_id"] = parent_id(catalog::logical_router_port(), peer);
      if (!is_router_port(doc_)) doc_["device_owner"] = kInterfaceOwner;
    }
    std::set<std::string> groups;
    for (const std::string& group : split(id("ovirt_security_groups").value_or(""), ' '))
      if (const std::string found = group_id(group); Uuid::parse(found)) groups.insert(found);
    doc_["security_groups"] = groups;
    read_fixed_ips();
    return true;
  }

  /// oVirt's provider lists the gateway's default route in `routes`, where a user may replace it.
  bool is_route_of_gateway(const Json& route, const Object& port) const {
    if (prefix_in(route, "destination").length > 0) return false;
    return std::ranges::any_of(port.doc.at("fixed_ips"), [&](const Json& fixed) {
      const std::optional<Object> subnet = store_.load(Type::subnet, text(fixed, "subnet_id"));
      return subnet && subnet->doc.at("gateway_ip") == route.at("nexthop");
    });
  }

  bool read_router() {
    // oVirt's provider does not mark its routers, but it names their ports after the switch ports.
    is_ovirts_ = store_.settings().is_ovirt && column(row_, "ports").empty();
    for (const Uuid& uuid : column(row_, "ports").as_uuids())
      if (const ovsdb::Row* port = store_.row(catalog::logical_router_port(), uuid))
        is_ovirts_ = is_ovirts_ || (text_in(*port, "name").starts_with("lrp") &&
                                    Uuid::parse(text_in(*port, "name").substr(3)));
    doc_["name"] = text_in(row_, "name");
    doc_["admin_state_up"] = column(row_, "enabled").as_bool().value_or(true);
    const std::optional<Object> gateway = store_.load(Type::port, id("ovirt_gateway_port").value_or(""));
    if (gateway)
      doc_["external_gateway_info"] = {{"network_id", gateway->doc.at("network_id")}, {"enable_snat", false}};
    std::set<Json> routes;
    for (const auto& [uuid, route] : plain_routes_of(store_, row_))
      if (rows::mark_of(*store_.row(catalog::static_route(), uuid)) == nullptr &&
          (!gateway || !is_route_of_gateway(route, *gateway)))
        routes.insert(route);
    doc_["routes"] = routes;
    return true;
  }

  bool read_group() {
    const std::string name = text_in(row_, "name");
    is_ovirts_ = name != "DropAll" && id("ovirt_sec_group_name");
    doc_["name"] = id("ovirt_sec_group_name").value_or(name);
    copy("description", "ovirt_description");
    copy("created_at", "ovirt_created_at");
    copy("updated_at", "ovirt_updated_at");
    doc_["revision_number"] =
        std::max(1, number_in<int>(id("ovirt_revision_number").value_or("")).value_or(1));
    return is_ovirts_ || is_declared();
  }

  bool read_rule() {
    is_ovirts_ = id("ovirt_port_group_id") && text_in(row_, "action") != "drop";
    if (!is_ovirts_) return false;
    doc_["security_group_id"] = parent_id(catalog::acl(), uuid_);
    doc_["direction"] = text_in(row_, "direction") == "to-lport" ? "ingress" : "egress";
    if (id("ovirt_ethertype") == "IPv6") doc_["ethertype"] = "IPv6";
    copy("protocol", "ovirt_protocol");
    copy("description", "description");
    copy("description", "ovirt_rule_description");
    if (const auto prefix = Prefix::parse(id("ovirt_ip_prefix").value_or("")))
      doc_["remote_ip_prefix"] = cidr_text(prefix->network());
    if (const std::string remote = group_id(id("ovirt_remote_group_id").value_or("")); Uuid::parse(remote))
      doc_["remote_group_id"] = remote;
    for (const auto& [attribute, key] :
         {std::pair("port_range_min", "ovirt_min_port"), std::pair("port_range_max", "ovirt_max_port")})
      if (const std::optional<int> port = number_in<int>(id(key).value_or(""))) doc_[attribute] = *port;
    return true;
  }

  const Store& store_;
  const Uuid& uuid_;
  const ovsdb::Row& row_;
  Json doc_;
  bool is_ovirts_ = false;
};

bool list_has(const Json& list, const Json& element) {
  return std::ranges::count(list, element) > 0;
}

/// Tells a change by oVirt's provider from damage. Each rule describes the rows that a request to it leaves.
struct ChangedObject {
  const Store& store;
  const Uuid& uuid;
  const ovsdb::Row& row;
  const Json& record;
  const Json& seen;  ///< what oVirt's provider shows for the rows

  bool is_by_ovirt(Type type, std::string_view attribute) const {
    // It never deletes or empties a key or a name, and raises the revision of a group with each update.
    static const std::map<std::pair<Type, std::string_view>, const char*> kKeys{
        {{Type::network, "name"}, "ovirt_network_name"},
        {{Type::network, "port_security_enabled"}, "ovirt_port_security"},
        {{Type::port, "name"}, "ovirt_nic_name"},
        {{Type::port, "device_id"}, "ovirt_device_id"},
        {{Type::port, "device_owner"}, "ovirt_device_owner"},
        {{Type::security_group, "name"}, "ovirt_sec_group_name"},
        {{Type::security_group, "description"}, "ovirt_description"},
        {{Type::security_group, "updated_at"}, "ovirt_updated_at"},
        {{Type::security_group, "revision_number"}, "ovirt_revision_number"}};
    const Json& value = member(seen, attribute);
    if ((value.is_string() && text(value).empty()) ||
        (type == Type::security_group && seen.at("revision_number") <= record.at("revision_number")))
      return false;
    if (const auto key = kKeys.find({type, attribute}); key != kKeys.end())
      return column(row, "external_ids").at(key->second) == (value == true       ? "True"
                                                             : value == false    ? "False"
                                                             : value.is_number() ? to_text(value)
                                                                                 : text(value));
    if (attribute.starts_with("provider:")) return has_whole_localnet();
    if (attribute == "mtu") return has_mtu_everywhere();
    // It can enable a port, but not disable it.
    if (attribute == "admin_state_up")
      return column(row, "enabled").as_bool() == (type == Type::port || value == true);
    if (attribute == "binding:host_id") return column(row, "options").at("requested-chassis") == text(value);
    if (attribute == "port_security_enabled")
      return text_in(row, "type") != "router" && value == groups().contains("DropAll");
    if (attribute == "security_groups") return groups_follow_list();
    if (attribute == "fixed_ips") return has_new_addresses();
    if (attribute == "external_gateway_info") return has_new_gateway();
    return type == Type::router && (attribute == "name" || attribute == "routes");
  }

  /// It adds or deletes the whole port, or sets its physical network and `tag`. It never sets `tag_request`.
  bool has_whole_localnet() const {
    const std::optional<Uuid> localnet = localnet_of(store, row);
    for (const Uuid& own : store.marked(catalog::logical_switch_port(), *rows::mark_of(row)))
      if (own != localnet) return false;
    if (!localnet) return true;
    const auto request =
        column(*store.row(catalog::logical_switch_port(), *localnet), "tag_request").as_integer();
    return !text(seen, "provider:physical_network").empty() &&
           (!request || record.at("provider:segmentation_id") == *request);
  }

  /// It changes the MTU of the network and of one subnet together.
  bool has_mtu_everywhere() const {
    std::set<std::optional<std::string>> of_subnets;
    for (const auto& [id, set] : store.rows_of(catalog::dhcp_options()))
      if (column(set, "external_ids").at("ovirt_network_id") == uuid.text())
        of_subnets.insert({column(set, "options").at("mtu"), column(set, "external_ids").at("mtu")});
    const std::string mtu = to_text(seen.at("mtu"));
    return column(row, "external_ids").at("mtu") == mtu && (of_subnets.empty() || of_subnets.contains(mtu));
  }

  /// The ids of the port groups that have the port, by name.
  TextMap groups() const {
    TextMap ids;
    for (const Uuid& group : store.holders_of(group_ports(), uuid))
      ids[text_in(*store.row(catalog::port_group(), group), "name")] = group.text();
    return ids;
  }

  /// It changes the list and the port groups together. Only `Default` may keep a port that no longer lists
  /// it.
  bool groups_follow_list() const {
    Json missing = seen.at("security_groups");
    for (const auto& [name, id] : groups())
      if (std::erase(missing.get_ref<Json::array_t&>(), id) == 0 && name != "Default" &&
          list_has(record.at("security_groups"), id))
        return false;
    return std::ranges::all_of(missing,
                               [&](const Json& id) { return list_has(record.at("security_groups"), id); });
  }

  /// It may have let OVN allocate the address, or deleted a subnet that is not configured.
  bool has_new_addresses() const {
    const std::string addresses = join(network::address_entries({catalog::logical_switch_port(), row}), " ");
    if (addresses.ends_with(" dynamic") && !seen.at("fixed_ips").empty()) return true;
    const std::optional<Object> network = store.load(Type::network, text(record, "network_id"));
    if (!network || network->origin == Origin::declared) return false;
    return addresses != "router" && std::ranges::any_of(record.at("fixed_ips"), [&](const Json& fixed) {
             return !store.load(Type::subnet, text(fixed, "subnet_id"));
           });
  }

  /// It adds or deletes the gateway's port together with the router's key that names it.
  bool has_new_gateway() const {
    const Json& network = member(seen.at("external_gateway_info"), "network_id");
    if (network == member(record.at("external_gateway_info"), "network_id")) return false;
    for (const Uuid& port : store.rows_with(Type::port, "device_id", uuid.text()))
      if (const auto found = store.load(Type::port, port);
          found && text(found->doc, "device_owner") == kGatewayOwner)
        return column(row, "external_ids").at("ovirt_gateway_port") == found->id();
    return !column(row, "external_ids").at("ovirt_gateway_port");
  }
};

}  // namespace

std::optional<Object> decode_other_row(const Store& store, Type type, const Uuid& uuid,
                                       const ovsdb::Row& row) {
  return OtherRow(store, uuid, row).decode(type);
}

bool has_ovirt_keys(const Store& store, const ovsdb::Row& row) {
  return store.settings().is_ovirt && column(row, "external_ids").find(kOvirtKeysKey) != nullptr;
}

void apply_ovirt_changes(const Store& store, Type type, const Uuid& uuid, const ovsdb::Row& row,
                         Json& record) {
  if (type == Type::subnet || type == Type::security_group_rule || !has_ovirt_keys(store, row)) return;
  std::optional<Object> seen = decode_other_row(store, type, uuid, row);
  if (!seen) return;
  // It adds and deletes routes, but changes none.
  for (const Json& route : member(record, "routes"))
    if (store.row(catalog::static_route(), derived_uuid(*rows::mark_of(row) + '#' + to_text(route))) !=
            nullptr &&
        !list_has(seen->doc["routes"], route))
      seen->doc["routes"].push_back(route);
  const ChangedObject object{.store = store, .uuid = uuid, .row = row, .record = record, .seen = seen->doc};
  Json changes = Json::object();
  for (const Attribute& attribute : resource_of(type).attributes) {
    const Json& before = member(record, attribute.name);
    const Json& now = member(seen->doc, attribute.name);
    if (before == now || (now.is_array() && std::ranges::is_permutation(before, now))) continue;
    if (const Outcome<Json> value = decode_value(attribute, now);
        value && object.is_by_ovirt(type, attribute.name))
      changes[attribute.name] = *value;
  }
  record.update(changes);
}

std::optional<Uuid> localnet_of(const Store& store, const ovsdb::Row& network) {
  for (const Uuid& uuid : column(network, "ports").as_uuids())
    if (text_in(store.columns_of(catalog::logical_switch_port(), uuid), "type") == "localnet") return uuid;
  return std::nullopt;
}

std::map<Uuid, Json> plain_routes_of(const Store& store, const ovsdb::Row& router) {
  constexpr std::size_t kMostRoutes = 100;
  const auto is_routers_own = [&](const ovsdb::Row& route) {
    const std::string* const mark = rows::mark_of(route);
    return mark == nullptr || (rows::has_mark_of(router, kApiOwner) && *mark == *rows::mark_of(router));
  };
  std::map<Uuid, Json> routes;
  for (const Uuid& uuid : column(router, "static_routes").as_uuids()) {
    const ovsdb::Row* route = store.row(catalog::static_route(), uuid);
    if (route == nullptr || !is_routers_own(*route)) continue;
    const auto is_set = [&](const char* name) { return !column(*route, name).empty(); };
    const bool is_plain =
        rows::mark_of(*route) != nullptr ||
        (text_in(*route, "policy") != "src-ip" &&
         std::ranges::none_of(std::array{"output_port", "route_table", "bfd", "options"}, is_set));
    const std::optional<Prefix> to = Prefix::parse(text_in(*route, "ip_prefix"));
    const std::optional<Ip> hop = Ip::parse(text_in(*route, "nexthop"));
    if (to && hop && routes.size() < kMostRoutes && is_plain)
      routes[uuid] = {{"destination", cidr_text(to->network())}, {"nexthop", hop->text()}};
  }
  return routes;
}

}  // namespace kiln::serve
