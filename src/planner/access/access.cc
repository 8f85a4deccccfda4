#include "planner/access/access.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/uuid.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/row.h"
#include "model/state.h"
#include "network/model.h"
#include "ovsdb/value.h"
#include "planner/access/parts.h"
#include "resources/nb/rows.h"
#include "resources/rows/owned.h"

namespace kiln::planner {
namespace {

// An attribute that is in neither list counts as one that affects access.
constexpr std::string_view kNeutralAttributes[] = {
    "bfd",   "bfd_sessions", "copp",  "dhcp_relay", "dhcpv4_options",  "dhcpv6_options",
    "label", "liveness",     "log",   "mac",        "dns_records",     "ha_chassis_group",
    "name",  "protect",      "meter", "severity",   "selection_fields"};
constexpr std::string_view kNeutralPrefixes[] = {"kiln-",
                                                 "ip_port_mappings:",
                                                 "ipv6_ra_configs:",
                                                 "options:affinity_timeout",
                                                 "options:always_learn_from_arp_request",
                                                 "options:chassis",
                                                 "options:exclude-lb-vips-from-garp",
                                                 "options:gateway_mtu",
                                                 "options:hostname",
                                                 "options:log-related",
                                                 "options:mac_binding_age_threshold",
                                                 "options:nat-addresses",
                                                 "options:qos_",
                                                 "options:requested-",
                                                 "options:reside-on-redirect-chassis",
                                                 "other_config:exclude_ips",
                                                 "other_config:fdb_age_threshold",
                                                 "other_config:ipv6_prefix",
                                                 "other_config:mac_only",
                                                 "other_config:mcast_",
                                                 "other_config:requested-",
                                                 "other_config:subnet"};

std::vector<std::string> elements_only_in(const std::optional<AttributeValue>& one,
                                          const std::optional<AttributeValue>& other) {
  using Set = std::set<std::string>;
  const Set* own = one ? std::get_if<Set>(&*one) : nullptr;
  const Set* others = other ? std::get_if<Set>(&*other) : nullptr;
  if (own == nullptr) return {};
  if (others == nullptr) return {own->begin(), own->end()};
  std::vector<std::string> only;
  std::ranges::set_difference(*own, *others, std::back_inserter(only));
  return only;
}

}  // namespace

std::vector<AccessChange> access_changes(const Plan& plan, const resources::Context& context) {
  AccessReview review{.plan = plan, .context = context};
  add_group_access(review);
  add_address_set_access(review);
  add_dangling_filters(review);
  add_row_access(review);
  return std::move(review.found);
}

std::span<const Change> AccessReview::changes_of(std::string_view kind) const {
  return std::ranges::equal_range(plan.changes, kind, {},
                                  [](const Change& change) { return std::string_view(change.id.kind); });
}

Verb AccessReview::verb_of(const RowKind& kind, std::string_view key) const {
  const auto id_of = [](const Change& change) {
    return std::pair<std::string_view, std::string_view>(change.id.kind, change.id.name);
  };
  const std::pair<std::string_view, std::string_view> id(kind.name, key);
  const auto change = std::ranges::lower_bound(plan.changes, id, {}, id_of);
  return change != plan.changes.end() && id_of(*change) == id ? change->verb : Verb::none;
}

std::optional<ChangedRow> AccessReview::rows_of(const RowKind& kind, const Change& change) const {
  if (change.verb == Verb::defer) return std::nullopt;
  ChangedRow row{.change = &change, .before = std::nullopt, .after = std::nullopt};
  const RowsSeen* seen = resources::rows_seen(context.facts, kind);
  std::optional<Uuid> uuid;
  if (change.verb == Verb::remove) {
    if (seen == nullptr) return std::nullopt;
    const std::vector<Uuid> owned = seen->owned(context.mark(change.id));
    if (owned.empty()) return std::nullopt;
    uuid = owned.front();
  } else {
    const RowSpec* spec = context.desired.find(kind, change.id.name);
    if (spec == nullptr) return std::nullopt;
    row.after.emplace(*spec);
    if (change.verb != Verb::create && seen != nullptr) uuid = resources::row_of(context, *spec);
  }
  if (!uuid) return row;
  row.before.emplace(kind, seen->rows().at(*uuid), *uuid, nullptr, &context.desired);
  if (renamed.empty() || kind.find_key("match") == nullptr) return row;
  const std::string match = renamed.in_match(row.before->text("match"));
  if (match == row.before->text("match")) return row;
  ovsdb::Row& columns = renamed_rows.emplace_back(seen->rows().at(*uuid));
  columns["match"] = match;
  row.before.emplace(kind, columns, *uuid, nullptr, &context.desired);
  row.follows_rename = row.after && match_covers(match, row.after->text("match")) &&
                       match_covers(row.after->text("match"), match);
  return row;
}

bool AccessReview::drops_by_default() const {
  return drops_or_will_by_default(resources::live_model(context));
}

AccessChange& AccessReview::add(std::string subject, std::string key, const Span& span) {
  AccessChange& change = found.emplace_back();
  change.subject = std::move(subject);
  change.key = std::move(key);
  change.span = span;
  return change;
}

bool affects_access(std::string_view path) {
  return std::ranges::count(kNeutralAttributes, path) == 0 &&
         std::ranges::none_of(kNeutralPrefixes,
                              [&](std::string_view start) { return path.starts_with(start); });
}

std::vector<std::string_view> access_attributes(const ChangedRow& row) {
  std::vector<std::string_view> paths;
  for (const AttributeChange& attribute : row.change->attributes)
    if (affects_access(attribute.path) && !(row.follows_rename && attribute.path == "match"))
      paths.emplace_back(attribute.path);
  return paths;
}

std::vector<std::string> lost_elements(const AttributeChange& attribute) {
  return elements_only_in(attribute.from, attribute.to);
}

std::vector<std::string> gained_elements(const AttributeChange& attribute) {
  return elements_only_in(attribute.to, attribute.from);
}

std::string access_subject(const RowKind& kind, const ResourceId& id) {
  return kind.parent == nullptr ? kind.one + (' ' + id.name)
                                : kind.parent().one + (' ' + std::string(id.parent()));
}

std::string access_key(const RowKind& kind, const Change& change) {
  if (kind.parent == nullptr) return "";
  const std::string block(kind.block.name);
  return change.shorthand.empty() ? block + '.' + std::string(change.id.own_name()) : block;
}

}  // namespace kiln::planner
