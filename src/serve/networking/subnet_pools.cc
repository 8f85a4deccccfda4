#include "serve/networking/subnet_pools.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "serve/networking/addresses.h"

// A subnet pool hands out prefixes that do not overlap. It has no effect on traffic.

namespace kiln::serve {
namespace {

constexpr auto kLengthAttributes = std::to_array({"min_prefixlen", "default_prefixlen", "max_prefixlen"});

/// The fewest prefixes with the same addresses, in ascending order.
std::vector<Prefix> compact_prefixes(const Json& pool) {
  std::set<Prefix> sorted;
  for (const Json& prefix : pool.at("prefixes"))
    sorted.insert(Prefix::parse(text(prefix)).value_or(Prefix{}));
  std::vector<Prefix> compact;
  for (Prefix next : sorted) {
    if (!compact.empty() && compact.back().includes(next)) continue;
    while (!compact.empty() && next.length > 0 && compact.back().length == next.length &&
           Prefix{next.address, next.length - 1}.contains(compact.back().address)) {
      next = {compact.back().address, next.length - 1};
      compact.pop_back();
    }
    compact.push_back(next);
  }
  return compact;
}

bool pool_has(const std::vector<Prefix>& prefixes, const Prefix& part) {
  return std::ranges::any_of(prefixes, [&](const Prefix& prefix) { return prefix.includes(part); });
}

Outcome<> check_prefix_lengths(Json& pool, bool v6) {
  if (pool["min_prefixlen"].is_null()) pool["min_prefixlen"] = v6 ? 64 : 8;
  if (pool["max_prefixlen"].is_null()) pool["max_prefixlen"] = v6 ? 128 : 32;
  if (pool["default_prefixlen"].is_null()) pool["default_prefixlen"] = pool["min_prefixlen"];
  int least = 0;
  for (const char* name : kLengthAttributes) {
    if (number(pool, name) < least || number(pool, name) > (v6 ? 128 : 32))
      return bad_input(
          name, "min_prefixlen, default_prefixlen and max_prefixlen must ascend, and fit the IP version");
    least = number(pool, name);
  }
  return {};
}

const Object* default_subnet_pool(Call& call, int ip_version) {
  for (const Object* pool : call.draft.find(Type::subnet_pool))
    if (flag(pool->doc, "is_default") && number(pool->doc, "ip_version") == ip_version) return pool;
  return nullptr;
}

Outcome<> check_subnet_pool(Call& call, Revision& pool) {
  Json& doc = pool.doc;
  const std::vector<Prefix> prefixes = compact_prefixes(doc);
  if (prefixes.empty() || prefixes.front().address.v6 != prefixes.back().address.v6)
    return bad_input("prefixes", "it needs at least one prefix, and all of one IP version");
  for (const Prefix& old : pool.is_new() ? std::vector<Prefix>() : compact_prefixes(*pool.before))
    if (!pool_has(prefixes, old)) return bad_input("prefixes", "they must still include " + cidr_text(old));
  doc["prefixes"] = Json::array();
  for (const Prefix& prefix : prefixes) doc["prefixes"].push_back(cidr_text(prefix));
  doc["ip_version"] = prefixes.front().address.v6 ? 6 : 4;
  if (const Object* other =
          flag(doc, "is_default") ? default_subnet_pool(call, number(doc, "ip_version")) : nullptr;
      other != nullptr && other->id() != pool.id())
    return bad_input("is_default", "subnet pool " + other->id() + " is the default for this IP version");
  return check_prefix_lengths(doc, prefixes.front().address.v6);
}

Outcome<> release_subnet_pool(Call& call, const Json& pool) {
  if (!call.draft.has(Type::subnet, "subnetpool_id", text(pool, "id"))) return {};
  return refuse(400, "SubnetPoolDeleteError", "Unable to delete subnet pool: it still has subnets.");
}

void present_subnet_pool(Call& /*call*/, const Object& pool, Json& shown) {
  shown["address_scope_id"] = nullptr;
  // Neutron sends these as strings.
  for (const char* name : kLengthAttributes) shown[name] = std::to_string(number(pool.doc, name));
}

/// `used` is sorted.
std::optional<Prefix> lowest_free_prefix(const std::vector<Prefix>& prefixes, const std::set<Prefix>& used,
                                         int length) {
  for (const Prefix& prefix : prefixes) {
    Prefix next{prefix.address, length};
    for (const Prefix& taken : used)
      if (overlap(taken, next)) {
        const Prefix& larger = taken.length < length ? taken : next;
        next.address.value = (larger.address.value | low_bits(larger.address.width() - larger.length)) + 1;
      }
    // The sum is 0 after the last IPv6 address, and beyond the IPv4 addresses after the last of those.
    if (next.address >= prefix.address && next.address.value <= low_bits(next.address.width()) &&
        prefix.includes(next) &&
        std::ranges::none_of(used, [&](const Prefix& taken) { return overlap(taken, next); }))
      return next;
  }
  return std::nullopt;
}

/// A quota counts IPv4 addresses, and IPv6 networks of length 64.
double quota_units(const Prefix& prefix) {
  return std::ldexp(1.0, (prefix.address.v6 ? 64 : 32) - prefix.length);
}

Outcome<> allocate_prefix(Call& call, const Json& pool, Revision& subnet) {
  std::optional<Prefix> cidr = Prefix::parse(text(subnet.doc, "cidr"));
  const int length =
      cidr ? cidr->length : number(subnet.given, "prefixlen", number(pool, "default_prefixlen"));
  if (length < number(pool, "min_prefixlen") || length > number(pool, "max_prefixlen"))
    return bad_input(cidr ? "cidr" : "prefixlen",
                     fmt::format("the pool allows lengths from {} to {}", number(pool, "min_prefixlen"),
                                 number(pool, "max_prefixlen")));
  std::set<Prefix> used;
  double units = 0;
  for (const Object* other : call.draft.find(Type::subnet, "subnetpool_id", text(pool, "id"))) {
    used.insert(prefix_in(other->doc, "cidr"));
    if (text(other->doc, "project_id") == subnet.project())
      units += quota_units(prefix_in(other->doc, "cidr"));
  }
  const std::vector<Prefix> prefixes = compact_prefixes(pool);
  if (!cidr) cidr = lowest_free_prefix(prefixes, used, length);
  if (!cidr || !pool_has(prefixes, *cidr) ||
      std::ranges::any_of(used, [&](const Prefix& taken) { return overlap(taken, *cidr); }))
    return conflict("SubnetAllocationError", "Failed to allocate subnet: the pool has no such free prefix.");
  if (const int quota = number(pool, "default_quota"); quota > 0 && units + quota_units(*cidr) > quota)
    return conflict("SubnetPoolQuotaExceeded", "The project's quota of the subnet pool is exceeded.");
  subnet.doc["cidr"] = cidr_text(*cidr);
  return {};
}

}  // namespace

Outcome<> take_from_subnet_pool(Call& call, Revision& subnet) {
  Json& doc = subnet.doc;
  const int version = number(doc, "ip_version");
  doc.erase("prefixlen");
  doc.erase("use_default_subnetpool");
  if (flag(subnet.given, "use_default_subnetpool")) {
    const Object* const pool = default_subnet_pool(call, version);
    if (pool == nullptr || !doc["subnetpool_id"].is_null())
      return bad_input("use_default_subnetpool", pool == nullptr
                                                     ? "there is no default subnet pool for this IP version"
                                                     : "it excludes subnetpool_id");
    doc["subnetpool_id"] = pool->id();
  }
  if (!doc["cidr"].is_null() && !member(subnet.given, "prefixlen").is_null())
    return bad_input("prefixlen", "it excludes cidr");
  for (const Object* other : call.draft.find(Type::subnet, "network_id", text(doc, "network_id")))
    if (number(other->doc, "ip_version") == version && other->doc.at("subnetpool_id") != doc["subnetpool_id"])
      return refuse(400, "NetworkSubnetPoolAffinityError",
                    "The subnets of one network and IP version must come from the same subnet pool.");
  if (doc["subnetpool_id"].is_null()) {
    if (doc["cidr"].is_null()) return bad_request("A subnet needs a cidr or a subnetpool_id.");
    return {};
  }
  // Every project may use the default pool.
  const Object* pool = call.draft.get(Type::subnet_pool, text(doc, "subnetpool_id"));
  if (pool == nullptr || !flag(pool->doc, "is_default")) {
    KILN_TRY_ASSIGN(pool, call.visible(Type::subnet_pool, text(doc, "subnetpool_id")));
  }
  if (number(pool->doc, "ip_version") != version)
    return bad_input("ip_version", "it differs from that of the subnet pool");
  return allocate_prefix(call, pool->doc, subnet);
}

Handlers subnet_pool_handlers() {
  return {.check = check_subnet_pool,
          .release = release_subnet_pool,
          .present = present_subnet_pool,
          .add_rows = add_record_row};
}

}  // namespace kiln::serve
