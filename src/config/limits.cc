#include "config/limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "config/syntax/value.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/ports.h"

namespace kiln::config {
namespace {

/// Approximates the memory that a value takes once it is decoded.
std::size_t decoded_size(const Value& value) {
  constexpr std::size_t kValueBytes = 64;
  constexpr std::size_t kTableBytes = 256;
  std::size_t size = (value.is(Value::Type::table) ? kTableBytes : kValueBytes) + value.text.size();
  for (const Value& item : value.items) size += decoded_size(item);
  for (const Entry& entry : value.entries) size += entry.key.size() + decoded_size(entry.value);
  return size;
}

std::size_t entries_in(const Value& table, std::string_view key) {
  const Entry* entry = table.find(key);
  return entry ? entry->value.entries.size() : 0;
}

/// A table whose settings every node or every port gets.
struct InheritedTable {
  const char* name;
  const Entry* entry;  ///< null if the configuration does not have it
  std::size_t copies;
  const char* heirs;

  std::size_t bytes() const { return entry ? copies * decoded_size(entry->value) : 0; }
};

/// An upper bound for the rows that the uplink of `router` generates on the node with these settings.
std::size_t uplink_rows(const RowSpec& router, const BgpSpec& bgp, const Desired& desired) {
  constexpr std::size_t kRowsPerGateway = 20;  // with those for failover
  std::size_t rows = kRowsPerGateway;
  if (bgp.advertises("connected"))
    for (const RowSpec* port : desired.rows_in(router, catalog::logical_router_port()))
      rows += network::networks_of(*port).size();
  if (bgp.advertises("nat")) rows += desired.rows_in(router, catalog::nat()).size();
  if (bgp.advertises("static")) rows += desired.rows_in(router, catalog::static_route()).size();
  if (bgp.advertises("lb"))
    for (const std::string& name : router.texts("load-balancers"))
      if (const RowSpec* balancer = desired.find(catalog::load_balancer(), name))
        rows += std::get<TextMap>(balancer->at("vips")).size();
  return rows;
}

/// Makes the finding about an exceeded limit a warning if loading may continue, and returns whether it may.
bool tolerate_excess(Diag& diag, std::size_t size, std::size_t limit, bool strict) {
  const bool is_tolerated = !strict && size <= kToleratedExcess * limit;
  diag.severity = is_tolerated ? Severity::warning : Severity::error;
  return is_tolerated;
}

}  // namespace

bool drop_long_keys(Value& table, Diags& diags) {
  const auto too_long = [](const Entry& entry) { return entry.key.size() > kLongestKey; };
  bool fits = true;
  for (Value& item : table.items) fits = drop_long_keys(item, diags) && fits;
  for (Entry& entry : table.entries) {
    if (too_long(entry))
      diags
          .error("bad-name", entry.key_span,
                 fmt::format("the key {} has {} bytes; at most {} are allowed", in_backticks(entry.key),
                             entry.key.size(), kLongestKey))
          .help = "use a shorter name";
    else
      fits = drop_long_keys(entry.value, diags) && fits;
  }
  return std::erase_if(table.entries, too_long) == 0 && fits;
}

bool check_inherited_size(const Value& root, Diags& diags) {
  const std::size_t nodes = entries_in(root, "nodes");
  std::size_t ports = 0;
  if (const Entry* switches = root.find("switches"))
    for (const Entry& one : switches->value.entries) ports += entries_in(one.value, "ports");
  const std::vector<InheritedTable> tables = {
      {"defaults.port", root.find_dotted("defaults.port"), ports, "ports"},
      {"defaults.switch", root.find_dotted("defaults.switch"), entries_in(root, "switches"), "switches"},
      {"defaults.node", root.find_dotted("defaults.node"), nodes, "nodes"},
      {"ssh", root.find("ssh"), nodes, "nodes"},
      {"bgp", root.find("bgp"), nodes, "nodes"},
      {"logging", root.find("logging"), nodes, "nodes"}};
  std::size_t total = 0;
  for (const InheritedTable& table : tables) total += table.bytes();
  if (total <= kMostInheritedBytes) return true;
  const InheritedTable& largest = *std::ranges::max_element(tables, {}, &InheritedTable::bytes);
  Diag& diag = diags.error(
      "expansion-too-large", largest.entry->place(),
      fmt::format("[{}] is copied to {} {}, so inherited settings take {} MiB; the limit is {} MiB",
                  largest.name, largest.copies, largest.heirs, ((total - 1) >> 20U) + 1,
                  kMostInheritedBytes >> 20U));
  diag.help = fmt::format("set large values only in the {} that need them", largest.heirs);
  const Entry* strict = root.find_dotted("safety.strict");
  return tolerate_excess(diag, total, kMostInheritedBytes, strict != nullptr && strict->value.boolean);
}

bool check_generated_rows(const Desired& desired, Diags& diags) {
  constexpr std::size_t kRowsPerInterface = 5;
  std::size_t rows = 0;
  Diag* excess = nullptr;
  const auto count = [&](std::size_t more, const Span& place, const char* kind, const std::string& name) {
    rows += more;
    if (rows <= kMostGeneratedRows) return true;
    if (excess == nullptr) {
      excess = &diags.error(
          "expansion-too-large", place,
          fmt::format("BGP interfaces and uplinks need more than {} generated rows, counting up to {} {}",
                      kMostGeneratedRows, kind, in_backticks(name)));
      excess->help = "use fewer gateway nodes or interfaces, or advertise fewer addresses";
    }
    return tolerate_excess(*excess, rows, kMostGeneratedRows, desired.safety.strict);
  };
  for (const auto& [name, node] : desired.nodes)
    if (node.bgp.is_on() && !count(1 + kRowsPerInterface * node.bgp.interfaces.size(),
                                   node.bgp.places.at("interfaces"), "node", name))
      return false;
  for (const auto& [name, router] : desired.rows_of(catalog::logical_router())) {
    if (router.uplinks.empty()) continue;
    const UplinkSpec& uplink = router.uplinks.front();
    for (const std::string& node : uplink.bgp)
      if (!count(uplink_rows(router, desired.nodes.at(node).bgp, desired), uplink.places.at("bgp"), "router",
                 name))
        return false;
  }
  return true;
}

}  // namespace kiln::config
