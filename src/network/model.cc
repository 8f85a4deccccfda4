#include "network/model.h"

#include <algorithm>
#include <optional>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "catalog/catalog.h"
#include "model/bgp.h"
#include "network/ports.h"
#include "network/prefetch.h"
#include "network/translations.h"
#include "ovsdb/prefetch.h"
#include "rows/columns.h"

namespace kiln::network {
namespace {

template <typename Value>
const Value& listed_for(const std::map<const Row*, Value>& index, const Row& row) {
  static const Value kNone;
  const auto found = index.find(&row);
  return found == index.end() ? kNone : found->second;
}

template <typename Key, typename Found>
Found* find_sorted(const std::vector<std::pair<Key, Found*>>& index, const Key& key) {
  const auto found = std::ranges::lower_bound(index, key, {}, &std::pair<Key, Found*>::first);
  return found != index.end() && found->first == key ? found->second : nullptr;
}

/// The keys that an ordinary port of a guest has.
bool is_common_key(std::string_view key) {
  return key == "addresses" || key == "port-security" || key == "ip" || key == "mac" ||
         key == "security-groups" || key == "dhcpv4-options" || key == "dhcpv6-options" || key == "dns-name";
}

bool is_special(const Row& port) {
  bool has_mac = false;
  port.for_each("addresses", [&](const std::string& entry) { has_mac = has_mac || entry.contains(':'); });
  if (!has_mac || is_dynamic(port)) return true;
  if (port.columns == nullptr)
    return std::ranges::any_of(port.spec()->values, [](const auto& set) {
      const std::string_view key = set.first->field.name;
      return !is_common_key(key) && set.second != set.first->otherwise;
    });
  return std::ranges::any_of(*port.columns, [](const auto& column) {
    const std::string_view name = column.first;
    if (name != "type" && name != "options" && name != "parent_name" && name != "tag_request" &&
        name != "ha_chassis_group")
      return false;
    const std::string* text = column.second.only_string();
    return text == nullptr ? !column.second.empty() : !text->empty();
  });
}

}  // namespace

struct Model::Table {
  std::vector<Row> rows;
  std::map<const Row*, std::pair<std::size_t, std::size_t>> children;  ///< a range of `rows` for each parent
  std::vector<std::pair<std::string_view, const Row*>> keys;           ///< sorted, as is the next
  std::vector<std::pair<Uuid, const Row*>> uuids;
  std::unordered_map<std::string, const Row*> names;
  bool has_keys = false;
  std::vector<const Row*> special_ports;
};

struct Model::Indexes {
  std::map<const RowKind*, Table> tables;
  std::optional<std::map<const Row*, std::vector<Link>>> links;
  std::optional<std::map<const Row*, std::vector<const Row*>>> localnets;
  std::map<std::tuple<std::string, int, const Row*>, std::vector<const Row*>> segments;
  std::map<const Row*, std::set<const Row*>> group_switches;
  std::map<const Row*, std::multimap<Ip, const Row*>> nat;
  std::optional<std::vector<std::pair<Ip, const Row*>>> addresses;  ///< sorted
  std::optional<Translations> translations;
};

Model::Model(const Desired& desired)
    : is_complete_(false), desired_(&desired), indexes_(std::make_unique<Indexes>()) {}

Model::Model(rows::Overlay rows, const Desired* desired)
    : is_complete_(true), desired_(desired), live_(std::move(rows)), indexes_(std::make_unique<Indexes>()) {}

Model::~Model() = default;

Model::Table& Model::table(const RowKind& kind) const {
  const auto [found, is_new] = indexes_->tables.try_emplace(&kind);
  Table& read = found->second;
  if (!is_new) return read;
  if (is_complete_)
    read_live(kind, read);
  else
    read_configured(kind, read);
  for (std::size_t first = 0, end = 0; kind.parent != nullptr && first < read.rows.size(); first = end) {
    while (end < read.rows.size() && read.rows[end].parent == read.rows[first].parent) ++end;
    read.children[read.rows[first].parent] = {first, end - first};
  }
  if (&kind == &catalog::logical_switch_port())
    for (const Row& port : read.rows) {
      prefetch_at(read.rows, port);
      if (is_special(port)) read.special_ports.push_back(&port);
    }
  return read;
}

void Model::read_configured(const RowKind& kind, Table& table) const {
  const Rows& specs = desired_->rows_of(kind);
  table.rows.reserve(specs.size());
  table.keys.reserve(specs.size());
  table.has_keys = true;
  const std::string* parent_key = nullptr;
  const Row* parent = nullptr;
  for (const auto& [key, spec] : specs) {
    if (kind.parent != nullptr && (parent_key == nullptr || *parent_key != spec.parent)) {
      parent_key = &spec.parent;
      parent = find(kind.parent(), spec.parent);
    }
    if (kind.parent == nullptr || parent != nullptr)
      table.keys.emplace_back(key, &table.rows.emplace_back(spec, parent));
  }
}

void Model::read_live(const RowKind& kind, Table& table) const {
  const auto rows = live_.rows(kind.table);
  if (kind.parent == nullptr) {
    for (const auto& [uuid, row] : rows) table.rows.emplace_back(kind, *row, uuid, nullptr, desired_);
    // The order must not depend on UUIDs, or on whether a transaction has changed a row.
    std::ranges::sort(table.rows, {}, [](const Row& row) { return std::pair(row.name(), row.uuid); });
    return;
  }
  std::size_t count = 0;
  for (const Row& parent : all(kind.parent())) count += parent.column(kind.held_in).atoms().size();
  table.rows.reserve(count);
  for (const Row& parent : all(kind.parent())) {
    std::vector<std::pair<Uuid, const ovsdb::Row*>> held;
    for (const Uuid& uuid : parent.column(kind.held_in).as_uuids())
      if (const ovsdb::Row* row = find_sorted(rows, uuid)) held.emplace_back(uuid, row);
    for (std::size_t at = 0; at < held.size(); ++at) {
      ovsdb::prefetch_at(held, at, [](const auto& each) { return each.second; });
      table.rows.emplace_back(kind, *held[at].second, held[at].first, &parent, desired_);
    }
  }
}

std::span<const Row> Model::all(const RowKind& kind) const {
  return table(kind).rows;
}

std::span<const Row> Model::children(const Row& parent, const RowKind& kind) const {
  const auto [first, count] = listed_for(table(kind).children, parent);
  return all(kind).subspan(first, count);
}

std::vector<const Row*> Model::references(const Row& row, std::string_view key) const {
  const RowKind& kind = row.kind->find_key(key)->refers_to();
  std::vector<const Row*> found;
  if (is_complete_)
    for (const Uuid& uuid : row.value(key).as_uuids()) found.push_back(find(kind, uuid));
  else if (const auto* names = std::get_if<std::vector<std::string>>(&row.spec()->at(key)))
    for (const std::string& name : *names) found.push_back(find(kind, name));
  else
    found.push_back(reference(row, key));
  std::erase(found, nullptr);
  return found;
}

const Row* Model::reference(const Row& row, std::string_view key) const {
  const RowKey& described = *row.kind->find_key(key);
  if (!is_complete_) {
    const auto& name = std::get<std::string>(row.spec()->at(described));
    return name.empty() ? nullptr : find(described.refers_to(), name);
  }
  const std::optional<Uuid> uuid = row.column(described.column).as_uuid();
  return uuid ? find(described.refers_to(), *uuid) : nullptr;
}

const Row* Model::find(const RowKind& kind, std::string_view key) const {
  Table& of = table(kind);
  if (!std::exchange(of.has_keys, true)) {
    for (const Row& row : of.rows)
      if (const std::string_view marked = row.marked_key(); !marked.empty())
        of.keys.emplace_back(marked, &row);
    std::ranges::sort(of.keys);
  }
  return find_sorted(of.keys, key);
}

const Row* Model::find(const RowKind& kind, const Uuid& uuid) const {
  Table& of = table(kind);
  if (of.uuids.empty()) {
    for (const Row& row : of.rows) of.uuids.emplace_back(row.uuid, &row);
    std::ranges::sort(of.uuids);
  }
  return find_sorted(of.uuids, uuid);
}

const Row* Model::named(const RowKind& kind, const std::string& name) const {
  if (name.empty()) return nullptr;
  Table& of = table(kind);
  if (of.names.empty())
    for (const Row& row : of.rows) of.names.emplace(row.name(), &row);
  const auto found = of.names.find(name);
  return found == of.names.end() ? nullptr : found->second;
}

const Row* Model::port_named(const std::string& name) const {
  const Row* port = named(catalog::logical_router_port(), name);
  return port != nullptr ? port : named(catalog::logical_switch_port(), name);
}

std::string Model::global_option(const std::string& name) const {
  for (const auto& [uuid, row] : live_.rows("NB_Global"))
    return ovsdb::column(*row, "options").at(name).value_or("");
  return !is_complete_ && desired_->global.options.contains(name) ? desired_->global.options.at(name) : "";
}

const std::vector<const Row*>& Model::special_ports() const {
  return table(catalog::logical_switch_port()).special_ports;
}

std::span<const std::pair<Ip, const Row*>> Model::ports_in(const Prefix& network) const {
  auto& index = indexes_->addresses;
  if (!index) {
    index.emplace();
    const std::span<const Row> ports = all(catalog::logical_switch_port());
    index->reserve(ports.size());
    for (const Row& port : ports) {
      prefetch_at(ports, port);
      for (const Ip& own : ips_of(port)) index->emplace_back(own, &port);
    }
    std::ranges::sort(*index);
    index->erase(std::ranges::unique(*index).begin(), index->end());
  }
  const auto first =
      std::ranges::lower_bound(*index, network.network().address, {}, &std::pair<Ip, const Row*>::first);
  return {first, std::partition_point(first, index->end(),
                                      [&](const auto& one) { return network.contains(one.first); })};
}

std::vector<const Row*> Model::ports_with(const Ip& ip) const {
  std::vector<const Row*> ports;
  for (const auto& [address, port] : ports_in(Prefix::of(ip))) ports.push_back(port);
  return ports;
}

const std::vector<Link>& Model::links_of(const Row& row) const {
  if (indexes_->links) return listed_for(*indexes_->links, row);
  auto& links = indexes_->links.emplace();
  const auto add = [&](const Link& link) {
    links[link.on].push_back(link);
    links[link.router_port->parent].push_back(link);
  };
  const std::span<const Row> router_ports = all(catalog::logical_router_port());
  if (router_ports.empty()) return listed_for(links, row);
  std::vector<Link> written;
  std::set<std::pair<const Row*, const Row*>> expanded;
  for (const Row* port : special_ports())
    if (const Row* peer = named(catalog::logical_router_port(), peer_of(*port))) {
      written.push_back({peer, port->parent, port});
      expanded.emplace(peer, port->parent);
    }
  for (const Row& port : is_complete_ ? std::span<const Row>() : router_ports)
    if (const Row* on = find(catalog::logical_switch(), port.text("switch"));
        on != nullptr && !expanded.contains({&port, on}))
      add({&port, on, nullptr});
  std::ranges::for_each(written, add);
  return listed_for(links, row);
}

const std::vector<const Row*>& Model::localnets_of(const Row& on) const {
  if (!indexes_->localnets) {
    indexes_->localnets.emplace();
    for (const Row* port : special_ports())
      if (port->text("type") == "localnet") (*indexes_->localnets)[port->parent].push_back(port);
  }
  return listed_for(*indexes_->localnets, on);
}

const std::vector<const Row*>& Model::segment_of(const Row& on) const {
  const auto key_of = [&](const Row& each) -> std::tuple<std::string, int, const Row*> {
    const std::vector<const Row*>& ports = localnets_of(each);
    const std::string physnet =
        ports.size() == 1 && ports.front()->flag("enabled") ? physnet_of(*ports.front()) : "";
    // Each node has its own links for BGP.
    if (physnet.empty() || physnet.starts_with(kBgpPrefix)) return {"", 0, &each};
    return {physnet, vlan_of(*ports.front()), nullptr};
  };
  if (indexes_->segments.empty())
    for (const Row& each : all(catalog::logical_switch())) indexes_->segments[key_of(each)].push_back(&each);
  return indexes_->segments.at(key_of(on));
}

const std::set<const Row*>& Model::switches_of(const Row& group) const {
  const auto [switches, is_new] = indexes_->group_switches.try_emplace(&group);
  if (is_new)
    for (const Row* port : references(group, "ports")) switches->second.insert(port->parent);
  return switches->second;
}

const std::multimap<Ip, const Row*>& Model::nat_of(const Row& router) const {
  const auto [rules, is_new] = indexes_->nat.try_emplace(&router);
  if (is_new)
    for (const Row& rule : children(router, catalog::nat()))
      if (const auto ip = Ip::parse(rule.text("external-ip"))) rules->second.emplace(*ip, &rule);
  return rules->second;
}

std::vector<const Row*> Model::load_balancers_of(const Row& holder) const {
  std::vector<const Row*> balancers = references(holder, "load-balancers");
  for (const Row* group : references(holder, "load-balancer-groups"))
    std::ranges::copy(references(*group, "load-balancers"), std::back_inserter(balancers));
  return balancers;
}

const Translations& Model::translations() const {
  return indexes_->translations ? *indexes_->translations : indexes_->translations.emplace(*this);
}

bool Model::share_router(const Row& one, const Row& other) const {
  return &one == &other || std::ranges::any_of(links_of(one), [&](const Link& link) {
    return std::ranges::count(links_of(other), &link.router(),
                              [](const Link& each) { return &each.router(); }) > 0;
  });
}

}  // namespace kiln::network
