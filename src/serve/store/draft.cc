#include "serve/store/draft.h"

#include <algorithm>

#include "base/text.h"
#include "catalog/catalog.h"

namespace kiln::serve {
namespace {

bool has_value(const Object& object, std::string_view attribute, const std::string& value) {
  return attribute.empty() || std::ranges::any_of(member(object.doc, attribute), [&](const Json& one) {
           return indexed_text(attribute, one) == value;
         });
}

PortAddresses own_addresses(Type type, const Json& doc) {
  PortAddresses addresses;
  if (type == Type::floating_ip) addresses.ips.push_back(ip_in(doc, "floating_ip_address"));
  for (const Json& fixed : member(doc, "fixed_ips")) addresses.ips.push_back(ip_in(fixed, "ip_address"));
  if (const std::optional<Mac> mac = parse_mac(text(doc, "mac_address"))) addresses.macs.push_back(*mac);
  return addresses;
}

}  // namespace

const Object* Draft::get(Type type, const std::string& id) {
  if (const Object* const kept = store_.kept(type, id); kept != nullptr && !objects_.contains({type, id}))
    return kept;
  const auto [entry, is_new] = objects_.try_emplace({type, id});
  if (is_new) entry->second = store_.load(type, id);
  return entry->second ? &*entry->second : nullptr;
}

std::vector<const Object*> Draft::find(Type type, std::string_view attribute, const std::string& value) {
  std::set<std::string> ids;
  for (const Uuid& uuid : store_.rows_with(type, attribute, value)) {
    if (const std::string row = uuid.text();
        objects_.contains({type, row}) || store_.kept(type, row) != nullptr) {
      ids.insert(row);
    } else if (std::optional<Object> object = store_.load(type, uuid)) {
      const std::string id = object->id();
      ids.insert(id);
      objects_.try_emplace({type, id}, std::move(object));
    }
  }
  for (auto at = changed_.lower_bound({type, ""}); at != changed_.end() && at->first == type; ++at)
    ids.insert(at->second);
  std::vector<const Object*> found;
  for (const std::string& id : ids)
    if (const Object* object = get(type, id); object != nullptr && has_value(*object, attribute, value))
      found.push_back(object);
  return found;
}

const Object* Draft::first(Type type, std::string_view attribute, const std::string& value,
                           bool (*is_wanted)(const Object&)) {
  const auto matches = [&](const Object* object) {
    return object != nullptr && has_value(*object, attribute, value) &&
           (is_wanted == nullptr || is_wanted(*object));
  };
  for (const auto& [changed_type, id] : changed_)
    if (changed_type == type && matches(get(type, id))) return get(type, id);
  for (const Uuid& uuid : store_.rows_with(type, attribute, value))
    if (const std::optional<Object> stored = store_.load(type, uuid);
        stored && !changed_.contains({type, stored->id()}) && matches(&*stored))
      return get(type, stored->id());
  return nullptr;
}

std::size_t Draft::count(Type type, const std::string& project) const {
  const auto added = added_.find({type, project});
  const auto pending = type == Type::port ? std::ranges::count(pending_, project, &PendingPort::project) : 0;
  return store_.count(type, project) + static_cast<std::size_t>(pending) +
         (added == added_.end() ? 0 : added->second);
}

UsedAddresses Draft::addresses_on(const Object& network, const std::string& except) {
  const RowKind& ports = catalog::logical_switch_port();
  std::set<Uuid> replaced;
  std::vector<PortAddresses> drafted;
  for (const Uuid& uuid : store_.named(ports, except)) replaced.insert(uuid);
  for (const auto& [type, id] : changed_) {
    if (type != Type::port && type != Type::floating_ip) continue;
    for (const Uuid& uuid : store_.named(ports, id)) replaced.insert(uuid);
    const Object* object = id == except ? nullptr : get(type, id);
    if (object != nullptr &&
        text(object->doc, type == Type::port ? "network_id" : "floating_network_id") == network.id())
      drafted.push_back(own_addresses(type, object->doc));
  }
  UsedAddresses used = store_.addresses().of_switch(network.row, replaced);
  for (const PortAddresses& addresses : drafted) used.add(addresses);
  for (const PendingPort* port : pending_)
    if (port->network == network.row) used.add(port->addresses);
  if (const DeclaredNetwork* declared = store_.declared(network.row))
    used.add({.ips = {declared->reserved.begin(), declared->reserved.end()}, .macs = {}});
  return used;
}

std::optional<PendingPort> Draft::only_new_port() && {
  if (changed_.size() != 1 || added_.size() != 1 || changed_.begin()->first != Type::port)
    return std::nullopt;
  const Object* const port = get(Type::port, changed_.begin()->second);
  // The rows and checks of these depend on other ports.
  if (port == nullptr || is_router_port(port->doc) || !port->doc.at("allowed_address_pairs").empty() ||
      !text(port->doc, "dns_name").empty())
    return std::nullopt;
  const Object* const network = get(Type::network, text(port->doc, "network_id"));
  if (network == nullptr || !network->is_writable()) return std::nullopt;
  return PendingPort{.network = network->row,
                     .project = text(port->doc, "project_id"),
                     .addresses = own_addresses(Type::port, port->doc),
                     .doc = std::move(objects_.at(*changed_.begin()).value().doc)};
}

const Object& Draft::put(Type type, Json doc) {
  add_fallbacks(resource_of(type).attributes, doc);
  const Id id{type, text(doc, "id")};
  const Object* const before = get(type, id.second);
  if (before == nullptr) ++added_[{type, text(doc, "project_id")}];
  changed_.insert(id);
  std::optional<Object>& object = objects_[id];
  object = Object{.doc = std::move(doc),
                  .row = before == nullptr ? Uuid::parse(id.second).value_or(Uuid{}) : before->row,
                  .origin = Origin::api};
  return *object;
}

void Draft::erase(Type type, const std::string& id) {
  const Id key{type, id};
  changed_.insert(key);
  objects_[key].reset();
}

}  // namespace kiln::serve
