#include "serve/store/store.h"

#include <algorithm>
#include <functional>
#include <iterator>

#include "catalog/catalog.h"
#include "model/bgp.h"
#include "ovsdb/modify.h"
#include "serve/store/other_rows.h"

namespace kiln::serve {
namespace {

bool is_read_often(Type type) {
  return type == Type::network || type == Type::subnet || type == Type::security_group ||
         type == Type::signing_key;
}

/// Neutron shows the address of a floating IP as a port without a project.
Object as_port(const Object& floating) {
  Json port{{"id", floating.id()},
            {"device_id", floating.id()},
            {"device_owner", kFloatingIpOwner},
            {"network_id", floating.doc.at("floating_network_id")},
            {"mac_address", stable_mac(kApiOwner, floating.id())},
            {"fixed_ips", Json::array({{{"subnet_id", floating.doc.at("subnet_id")},
                                        {"ip_address", floating.doc.at("floating_ip_address")}}})},
            {"port_security_enabled", false},
            {"created_at", floating.doc.at("created_at")},
            {"updated_at", floating.doc.at("created_at")}};
  add_fallbacks(resource_of(Type::port).attributes, port);
  return {.doc = std::move(port), .row = floating.row, .origin = Origin::foreign};
}

bool is_released(const ovsdb::Row& port) {
  const std::string* const chassis = ovsdb::column(port, "options").find("requested-chassis");
  return chassis != nullptr && chassis->contains(',') && ovsdb::column(port, "up").as_bool() != true;
}

}  // namespace

Store::Store(Settings settings, Purpose purpose)
    : RowStore(row_kinds()), purpose_(purpose), own_(std::move(settings)), settings_(own_) {}

const std::vector<const RowKind*>& Store::row_kinds() {
  static const std::vector<const RowKind*> kKinds{&catalog::logical_switch(),
                                                  &catalog::logical_switch_port(),
                                                  &catalog::logical_router(),
                                                  &catalog::logical_router_port(),
                                                  &catalog::static_route(),
                                                  &catalog::nat(),
                                                  &catalog::port_group(),
                                                  &catalog::acl(),
                                                  &catalog::switch_acl(),
                                                  &catalog::dhcp_options(),
                                                  &catalog::dns(),
                                                  &catalog::ha_chassis_group(),
                                                  &catalog::ha_chassis(),
                                                  &catalog::load_balancer()};
  return kKinds;
}

ovsdb::TableColumns Store::monitored() {
  ovsdb::TableColumns tables;
  for (const RowKind* kind : row_kinds()) tables[kind->table];
  return tables;
}

const ovsdb::Row& Store::columns_of(const RowKind& kind, const Uuid& uuid) const {
  static const ovsdb::Row kNoRow;
  const ovsdb::Row* const found = row(kind, uuid);
  return found == nullptr ? kNoRow : *found;
}

void Store::set_own_settings(Settings settings) {
  own_ = std::move(settings);
  changed_[catalog::dns().table].insert(PublishedSettings::row_uuid());
  Store::end_update();
}

void Store::use_current_defaults() {
  Json all = Json::parse(proposal_);
  all[kDefaultsKey] = settings_.defaults = std::max(settings_.defaults, kCurrentDefaults);
  proposal_ = to_text(all);
}

ovsdb::Operation Store::publication(bool is_from_server) const {
  // A server may have started before the first apply.
  return PublishedSettings{.text = is_from_server ? settings_for_server(own_, published_, *this) : proposal_,
                           .written = own_.written,
                           .is_from_server = is_from_server}
      .write(row(catalog::dns(), PublishedSettings::row_uuid()));
}

void Store::follow_settings() {
  published_ = PublishedSettings::read(row(catalog::dns(), PublishedSettings::row_uuid()));
  proposal_ = settings_for_server(own_, published_, *this);
  const std::string& in_force = published_ && purpose_ == Purpose::serving ? published_->text : proposal_;
  if (in_force != settings_.shared) ++settings_changes_;
  settings_ = own_.with_shared(in_force).value_or(own_);
  // An address that the next apply needs must not go to the API meanwhile.
  for (auto& [mark, network] : settings_.declared)
    if (const auto own = own_.declared.find(mark); own != own_.declared.end())
      network.reserved.insert(own->second.reserved.begin(), own->second.reserved.end());
  // Objects without a record are decoded with the settings.
  for (const RowKind* kind : {&catalog::logical_switch(), &catalog::logical_switch_port()})
    for (const auto& [uuid, columns] : rows_of(*kind))
      if (!rows::has_mark_of(columns, kApiOwner)) changed_[kind->table].insert(uuid);
}

std::set<Uuid> Store::holders_of(const ReferenceColumn& column, const Uuid& member) const {
  std::set<Uuid> holders = references_.holders_of(member);
  std::erase_if(holders, [&](const Uuid& holder) { return row(*column.kind, holder) == nullptr; });
  return holders;
}

void Store::put(const std::string& table, const Uuid& uuid, ovsdb::Row row) {
  references_.forget(uuid);
  references_.toggle(table, uuid, row);
  replace(table, uuid, std::move(row));
}

void Store::replace(const std::string& table, const Uuid& uuid, ovsdb::Row row) {
  changed_[table].insert(uuid);
  // The row of a port that moves to another switch does not change.
  if (table == catalog::logical_switch().table) {
    const ovsdb::Row& before = columns_of(catalog::logical_switch(), uuid);
    ovsdb::Set moved;
    std::ranges::set_symmetric_difference(ovsdb::column(row, "ports").atoms(),
                                          ovsdb::column(before, "ports").atoms(), std::back_inserter(moved));
    note_ports(moved);
  }
  RowStore::put(table, uuid, std::move(row));
}

void Store::change(const std::string& table, const Uuid& uuid, const ovsdb::Row& difference,
                   const std::map<std::string, ovsdb::ColumnSchema>& columns) {
  ovsdb::Row rest = difference;
  references_.toggle(table, uuid, rest);
  if (rest.empty()) return;
  if (table == catalog::logical_switch().table) note_ports(ovsdb::column(rest, "ports").atoms());
  if (!change_children(table, uuid, rest, columns)) {
    ovsdb::Row row = *find(table, uuid);
    ovsdb::modify(row, rest, columns);
    return replace(table, uuid, std::move(row));
  }
  // An object that is kept does not depend on its children.
  if (const auto entry = entries_.find(uuid); entry == entries_.end() || !entry->second.object)
    changed_[table].insert(uuid);
}

void Store::note_ports(const ovsdb::Set& ports) {
  for (const ovsdb::Atom& port : ports)
    changed_[catalog::logical_switch_port().table].insert(std::get<Uuid>(port));
}

void Store::note_ports_of_new_domain(const Uuid& network) {
  if (const std::optional<Object> now = decode(Type::network, network);
      now && text(now->doc, "dns_domain") != domain_of(network.text()))
    note_ports(ovsdb::column(*row(catalog::logical_switch(), network), "ports").atoms());
}

std::string Store::domain_of(const std::string& network) const {
  const Object* const found = kept(Type::network, network);
  return found == nullptr ? "" : text(found->doc, "dns_domain");
}

void Store::erase(const std::string& table, const Uuid& uuid) {
  if (table == catalog::logical_switch().table)
    note_ports(ovsdb::column(columns_of(catalog::logical_switch(), uuid), "ports").atoms());
  changed_[table].insert(uuid);
  references_.forget(uuid);
  RowStore::erase(table, uuid);
}

void Store::reset(const ovsdb::Schema& schema) {
  RowStore::reset(schema);
  changed_.clear();
  entries_.clear();
  index_.clear();
  counts_.clear();
  released_.clear();
  addresses_.clear();
  declared_subnets_.clear();
  references_ = {};
  changed_[catalog::dns().table].insert(PublishedSettings::row_uuid());
}

void Store::end_update() {
  if (changed_[catalog::dns().table].contains(PublishedSettings::row_uuid())) follow_settings();
  for (const Uuid& uuid : changed_[catalog::logical_switch().table]) note_ports_of_new_domain(uuid);
  for (const Uuid& uuid : changed_[catalog::dhcp_options().table])
    if (const ovsdb::Row* const set = row(catalog::dhcp_options(), uuid);
        set != nullptr && rows::mark_of(*set) != nullptr && !rows::has_mark_of(*set, kApiOwner))
      ++declared_dhcp_changes_;
  for (const auto& [table, uuids] : changed_)
    for (const Uuid& uuid : uuids) forget(uuid);
  for (const Uuid& uuid : changed_[catalog::logical_switch_port().table]) addresses_.update(uuid);
  for (const Uuid& uuid : changed_[catalog::logical_switch().table]) index_declared_subnets(uuid);
  // In this order, each object follows those that its decoding looks for.
  for (const Resource& resource : all_resources())
    for (const Uuid& uuid : changed_[resource.kind.table]) index(resource.type, uuid);
  changed_.clear();
}

Store::Key Store::key_of(Type type, std::string_view attribute, const std::string& value) {
  const std::vector<Attribute>& attributes = resource_of(type).attributes;
  const auto position = std::ranges::find(attributes, attribute, &Attribute::name) - attributes.begin();
  return Key{static_cast<std::uint8_t>(type)} << 40U | Key{static_cast<std::uint8_t>(position)} << 32U |
         static_cast<std::uint32_t>(std::hash<std::string>{}(value));
}

std::optional<Object> Store::decode_and_check(Type type, const Uuid& uuid) {
  const ovsdb::Row* const found = row(resource_of(type).kind, uuid);
  if (auto expected =
          type == Type::port && found != nullptr ? expected_.extract(uuid) : decltype(expected_)::node_type())
    if (const std::string* const record = ovsdb::column(*found, "external_ids").find(kRecordKey);
        record != nullptr && *record == expected.mapped().first)
      return Object{.doc = std::move(expected.mapped().second), .row = uuid};
  std::optional<Object> object = decode(type, uuid);
  if (object && !is_well_formed(type, object->doc)) object.reset();
  return object;
}

void Store::index(Type type, const Uuid& uuid) {
  std::optional<Object> object = entries_.contains(uuid) ? std::nullopt : decode_and_check(type, uuid);
  if (!object) return;
  Entry entry{.type = type,
              .keys = {key_of(type, "", "")},
              .count = &counts_[{type, text(object->doc, "project_id")}]};
  for (const Attribute& attribute : resource_of(type).attributes)
    if (attribute.has(kIndexed))
      for (const Json& value : member(object->doc, attribute.name))
        if (const std::string key = indexed_text(attribute.name, value); !key.empty())
          entry.keys.push_back(key_of(type, attribute.name, key));
  for (const Key& key : entry.keys) index_.emplace(key, uuid);
  ++*entry.count;
  if (object->origin == Origin::api && type == Type::port &&
      is_released(*row(catalog::logical_switch_port(), uuid)))
    released_.insert(uuid);
  if (object->origin == Origin::api && is_read_often(type)) {
    entry.object = std::make_unique<const Object>(std::move(*object));
  } else if (object->origin == Origin::api && type == Type::port && purpose_ == Purpose::serving &&
             object->id() == uuid.text() && !is_router_port(object->doc)) {
    const std::string domain = domain_of(text(object->doc, "network_id"));
    entry.text =
        std::make_unique<const PortText>(std::move(object->doc), *row(resource_of(type).kind, uuid), domain);
  }
  entries_.emplace(uuid, std::move(entry));
}

void Store::forget(const Uuid& uuid) {
  const auto entry = entries_.extract(uuid);
  if (entry.empty()) return;
  for (const Key& key : entry.mapped().keys) index_.erase({key, uuid});
  --*entry.mapped().count;
  released_.erase(uuid);
}

void Store::index_declared_subnets(const Uuid& network) {
  for (const Uuid& subnet : rows_with(Type::subnet, "network_id", network.text()))
    if (const auto old = declared_subnets_.find(subnet);
        old != declared_subnets_.end() && old->second.at("network_id") == network.text()) {
      declared_subnets_.erase(old);
      forget(subnet);
    }
  const DeclaredNetwork* const known = declared(network);
  if (known == nullptr) return;
  for (Json subnet : known->subnets) {
    const Uuid id = declared_subnet_id(network, subnet);
    subnet.update({{"id", id.text()}, {"network_id", network.text()}, {"project_id", kDefaultProject}});
    add_fallbacks(resource_of(Type::subnet).attributes, subnet);
    declared_subnets_[id] = std::move(subnet);
    index(Type::subnet, id);
  }
}

const DeclaredNetwork* Store::declared(const Uuid& network) const {
  const std::string* const mark = rows::mark_of(columns_of(catalog::logical_switch(), network));
  if (mark == nullptr || mark->starts_with(kApiOwner)) return nullptr;
  const std::string id = network.text();
  const auto named = settings_.declared.find(*mark);
  const DeclaredNetwork* const known = named == settings_.declared.end() ? nullptr : &named->second;
  if (known != nullptr && (known->id.empty() || known->id == id)) return known;
  // An apply has renamed or created the switch, and has yet to publish that.
  for (const auto& [earlier, other] : settings_.declared)
    if (other.id == id) return &other;
  if (known != nullptr) return known;
  return own_.declared.contains(*mark) ? &own_.declared.at(*mark) : nullptr;
}

/// When subnets are merged or split, only one of them can keep its id.
void Store::follow_declared_subnets(Type type, Json& doc) const {
  const Uuid network =
      Uuid::parse(text(doc, type == Type::port ? "network_id" : "floating_network_id")).value_or(Uuid{});
  const DeclaredNetwork* const known = declared(network);
  if (known == nullptr) return;
  const auto follow = [&](Json& holder, const char* address) {
    for (const Json& subnet : known->subnets)
      if (holder.is_object() && prefix_in(subnet, "cidr").contains(ip_in(holder, address)))
        holder["subnet_id"] = declared_subnet_id(network, subnet).text();
  };
  if (type != Type::port) return follow(doc, "floating_ip_address");
  for (Json& fixed : doc["fixed_ips"]) follow(fixed, "ip_address");
}

std::optional<Object> Store::decode(Type type, const Uuid& uuid) const {
  if (const auto subnet = declared_subnets_.find(uuid); subnet != declared_subnets_.end())
    return Object{.doc = subnet->second, .row = uuid, .origin = Origin::declared};
  const ovsdb::Row* const found = row(resource_of(type).kind, uuid);
  if (found == nullptr) return std::nullopt;
  const std::string* const mark = rows::mark_of(*found);
  if (mark == nullptr || !mark->starts_with(kApiOwner)) return decode_other_row(*this, type, uuid, *found);
  std::optional<Json> doc = read_record(type, *found);
  // A port of oVirt's provider has its id as its name, and another UUID.
  const std::string id = type == Type::port ? text_in(*found, "name") : uuid.text();
  if (!doc || text(*doc, "id") != id) return std::nullopt;
  if (settings_.is_ovirt) apply_ovirt_changes(*this, type, uuid, *found, *doc);
  if (type == Type::port || type == Type::floating_ip) follow_declared_subnets(type, *doc);
  return Object{.doc = std::move(*doc), .row = uuid};
}

std::optional<Object> Store::load(Type type, const Uuid& uuid) const {
  const auto entry = entries_.find(uuid);
  if (entry != entries_.end() && type == Type::port && entry->second.type == Type::floating_ip)
    return decode(Type::floating_ip, uuid).transform(as_port);
  if (entry == entries_.end() || entry->second.type != type) return std::nullopt;
  return entry->second.object ? *entry->second.object : decode(type, uuid);
}

const Object* Store::kept(Type type, const std::string& id) const {
  const auto entry = is_read_often(type) ? entries_.find(Uuid::parse(id).value_or(Uuid{})) : entries_.end();
  const Object* const object =
      entry == entries_.end() || entry->second.type != type ? nullptr : entry->second.object.get();
  return object != nullptr && object->id() == id ? object : nullptr;
}

const PortText* Store::port_text(const Uuid& uuid) const {
  const auto entry = entries_.find(uuid);
  return entry == entries_.end() ? nullptr : entry->second.text.get();
}

std::optional<Object> Store::load(Type type, const std::string& id) const {
  const std::optional<Uuid> uuid = Uuid::parse(id);
  if (!uuid) return std::nullopt;
  std::optional<Object> object = load(type, *uuid);
  if (!object && type == Type::port)
    for (const Uuid& port : named(catalog::logical_switch_port(), id)) object = load(type, port);
  if (object && object->id() != id) object.reset();
  return object;
}

std::vector<Uuid> Store::rows_with(Type type, std::string_view attribute, const std::string& value) const {
  const Key key = key_of(type, attribute, value);
  std::vector<Uuid> found;
  for (auto at = index_.lower_bound({key, Uuid{}}); at != index_.end() && at->first == key; ++at)
    found.push_back(at->second);
  return found;
}

std::size_t Store::count(Type type, const std::string& project) const {
  const auto found = counts_.find({type, project});
  return found == counts_.end() ? 0 : found->second;
}

}  // namespace kiln::serve
