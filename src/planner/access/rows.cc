#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "base/text.h"
#include "base/toml_string.h"
#include "catalog/catalog.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/state.h"
#include "network/model.h"
#include "network/ports.h"
#include "network/recipes/security_acls.h"
#include "network/row.h"
#include "network/translations.h"
#include "planner/access/address_owners.h"
#include "planner/access/parts.h"
#include "planner/access/rule_text.h"
#include "resources/nb/global_options.h"
#include "resources/nb/rows.h"
#include "resources/rows/exclusive.h"

// The rows that connect networks and publish addresses, and the settings of switches, routers and ports.

namespace kiln::planner {
namespace {

/// A kind that is missing here, such as a new one, counts as one that affects access.
bool is_neutral_kind(const RowKind& kind) {
  for (const RowKind* neutral :
       {&catalog::meter(), &catalog::meter_band(), &catalog::copp(), &catalog::dhcp_options(),
        &catalog::dhcp_relay(), &catalog::dns(), &catalog::bfd(), &catalog::ha_chassis_group(),
        &catalog::ha_chassis(), &catalog::gateway_chassis(), &catalog::health_check(), &catalog::qos()})
    if (&kind == neutral) return true;
  return false;
}

/// The key of the configuration for an attribute: "other-config.mcast_snoop".
std::string key_of_attribute(const RowKind* kind, const std::string& path) {
  const std::size_t colon = std::min(path.find(':'), path.size());
  std::string key = path.substr(0, colon);
  for (const RowKey& each : kind == nullptr ? std::span<const RowKey>() : kind->keys)
    if (key == each.column) key = each.field.name;
  if (colon == path.size()) return key;
  const std::string entry = path.substr(colon + 1);
  return key + '.' + (entry.find_first_of(".:") == std::string::npos ? entry : toml_string(entry));
}

std::vector<std::string> side_of_attribute(const std::optional<AttributeValue>& value) {
  if (!value) return {};
  const auto* text = std::get_if<std::string>(&*value);
  return {text == nullptr ? kiln::to_text(*value) : toml_string(*text)};
}

/// The backends of a virtual address as a set; any other value as it is.
AttributeChange with_backend_sets(AttributeChange attribute) {
  for (std::optional<AttributeValue>* value : {&attribute.from, &attribute.to})
    if (*value && attribute.path.starts_with("vips:")) {
      const std::vector<std::string> backends = split(kiln::to_text(**value), ',');
      *value = std::set<std::string>(backends.begin(), backends.end());
    }
  return attribute;
}

bool is_set_attribute(const AttributeChange& attribute) {
  return std::holds_alternative<std::set<std::string>>(attribute.to ? *attribute.to : *attribute.from);
}

/// A port's own addresses follow from its name and its subnet, unless the user writes them.
bool opens_port(const AttributeChange& attribute, const RowSpec& port, bool has_filters) {
  const std::vector<std::string> gained = gained_elements(attribute);
  if (attribute.path == "addresses")
    return std::ranges::count(gained, "unknown") > 0 ||
           (has_filters && !gained.empty() && (port.places.has("ip") || port.places.has("addresses")));
  const auto* entries = attribute.to ? std::get_if<std::set<std::string>>(&*attribute.to) : nullptr;
  if (entries == nullptr || entries->empty()) return true;
  if (lost_elements(attribute).empty() && gained.size() == entries->size()) return false;  // It is turned on.
  // An entry without an IP address allows all of them.
  const std::vector<std::string> own = network::address_entries(port);
  return std::ranges::any_of(gained, [&](const std::string& entry) {
    return std::ranges::count(own, entry) == 0 || !entry.contains(' ');
  });
}

class RowReview {
 public:
  explicit RowReview(AccessReview& review) : review_(review), desired_(review.context.desired) {}

  void add() {
    add_uplinks();
    for (const RowKind* kind : catalog::row_kinds()) {
      if (is_neutral_kind(*kind) || kind == &catalog::acl() || kind == &catalog::address_set()) continue;
      for (const Change& change : review_.changes_of(kind->name)) add_change(*kind, change);
    }
    for (const Change& change : review_.changes_of(resources::kGlobalOptionsKind))
      for (const AttributeChange& attribute : change.attributes) {
        const bool closes = attribute.path == "options:default_acl_drop" &&
                            attribute.to == AttributeValue(std::string("true"));
        if (attribute.path.contains("acl") || attribute.path.contains("_ct_"))
          add_attribute(nullptr, "global", attribute).effect =
              closes ? AccessChange::Effect::closes : AccessChange::Effect::opens;
      }
  }

 private:
  /// A new uplink is one change, not one for each of its rows. So are its first `outbound`, and the first BGP
  /// link of a node.
  void add_uplinks() {
    for (const Change& port : review_.changes_of(catalog::logical_router_port().name)) {
      if (port.verb != Verb::create || port.id.own_name() != "uplink") continue;
      const RowSpec* router = desired_.find(catalog::logical_router(), std::string(port.id.parent()));
      if (router == nullptr || router->uplinks.empty()) continue;
      const UplinkSpec& uplink = router->uplinks.front();
      summaries_[uplink.places.self] = review_.found.size();
      for (const auto& [key, place] : uplink.places.keys) summaries_[place] = review_.found.size();
      review_.add("router " + router->name, "uplink", uplink.places.self).after = {
          inline_table(written_values(uplink))};
    }
    for (const auto& [name, router] : desired_.rows_of(catalog::logical_router()))
      for (const UplinkSpec& uplink : router.uplinks)
        if (const Span& place = uplink.places.at("outbound");
            review_.verb_of(catalog::switch_acl(), "uplink." + name + "/inbound.replies") == Verb::create &&
            summaries_.emplace(place, review_.found.size()).second)
          review_.add("router " + name, "uplink.outbound", place).after = uplink.outbound;
    for (const auto& [name, node] : desired_.nodes)
      if (review_.verb_of(catalog::logical_router(), "bgp." + name) == Verb::create &&
          !node.bgp.interfaces.empty()) {
        const Span& place = node.bgp.places.at("interfaces");
        summaries_.emplace(place, review_.found.size());
        review_.add("node " + name, "bgp.interfaces", place).after = node.bgp.interfaces;
      }
    summaries_.erase(Span());
  }

  void add_change(const RowKind& kind, const Change& change) {
    const bool is_filter = &kind == &catalog::switch_acl() || &kind == &catalog::router_policy();
    // Those rows only repeat the rules of the security groups.
    if (change.verb == Verb::defer || network::is_against_dns_bypass(change.id.name)) return;
    if (const auto summary = summaries_.find(change.span);
        change.verb == Verb::create && summary != summaries_.end()) {
      if (is_filter) review_.found[summary->second].resources.push_back(change.id);
      return;
    }
    if (is_filter)
      add_filter(kind, change);
    else if (change.verb == Verb::remove)
      add_deletion(kind, change);
    else if (change.verb != Verb::create || &kind == &catalog::load_balancer())
      add_attributes(kind, change);
    else if (creation_opens(kind, change))
      add_creation(kind, change);
    else if (&kind == &catalog::static_route())
      add_discard(change);
    else if (&kind == &catalog::logical_switch_port())
      add_unsecured_port(change);
  }

  Verb verb_of_parent(const RowKind& kind, const Change& change) const {
    return review_.verb_of(kind.parent(), change.id.parent());
  }

  void add_filter(const RowKind& kind, const Change& change) {
    const Verb of_parent = verb_of_parent(kind, change);
    const std::optional<ChangedRow> row =
        of_parent == Verb::remove ? std::nullopt : review_.rows_of(kind, change);
    if (!row) return;
    if (change.shorthand.empty())
      add_filter_change(review_, *row, access_subject(kind, change.id), access_key(kind, change));
    else if (of_parent != Verb::create || allows(row->any()))
      add_generated_filter_change(review_, *row, change.shorthand, std::string(change.id.own_name()));
  }

  /// True if the traffic of a deleted route may follow another one.
  bool has_other_route(const network::Row& route, const std::string& router) const {
    const std::optional<Prefix> network = Prefix::parse(route.text("ip-prefix"));
    const auto takes_over = [&](const network::Row& other) {
      const std::optional<Prefix> wider = Prefix::parse(other.text("ip-prefix"));
      const bool is_by_source = route.text("policy") == "src-ip" || other.text("policy") == "src-ip";
      return other.text("nexthop") != "discard" &&
             (!network || !wider || is_by_source || wider->includes(*network));
    };
    const RowKind& kind = catalog::static_route();
    if (const RowSpec* spec = desired_.find(kind.parent(), router))
      if (std::ranges::any_of(desired_.rows_in(*spec, kind),
                              [&](const RowSpec* other) { return takes_over(*other); }))
        return true;
    const network::Model& live = resources::live_model(review_.context);
    const network::Row* holder = live.find(kind.parent(), router);
    return holder != nullptr &&
           std::ranges::any_of(live.children(*holder, kind), [&](const network::Row& other) {
             return other.manager() != network::Manager::configuration && takes_over(other);
           });
  }

  /// True if the text has the address of a port, or the subnet of a switch, that remains.
  bool names_remaining_port(const std::string& text) const {
    if (!owners_) owners_.emplace(desired_);
    return std::ranges::any_of(addresses_in(text), [&](std::string_view address) {
      return !owners_->selector_of(*Prefix::parse(address)).empty();
    });
  }

  /// A route is a filter if it discards, or if it keeps traffic from another route. A translation is one if
  /// it hides an address.
  bool hides_traffic(const network::Row& row, const Change& change) const {
    if (row.kind == &catalog::static_route())
      return row.text("nexthop") == "discard" || has_other_route(row, std::string(change.id.parent()));
    if (row.kind == &catalog::nat())
      return names_remaining_port(row.text(row.text("type") == "snat" ? "logical-ip" : "external-ip"));
    return std::ranges::any_of(vips_of(row), [&](const auto& vip) { return names_remaining_port(vip.name); });
  }

  void add_deletion(const RowKind& kind, const Change& change) {
    const bool is_in_router = &kind == &catalog::static_route() || &kind == &catalog::nat();
    if (is_in_router ? verb_of_parent(kind, change) == Verb::remove : &kind != &catalog::load_balancer())
      return;
    if (const std::optional<ChangedRow> row = review_.rows_of(kind, change);
        row && hides_traffic(*row->before, change))
      review_.add(access_subject(kind, change.id), access_key(kind, change), {}).before = {
          inline_table(written_values(*row->before))};
  }

  bool has_routers() const {
    const RowsSeen* routers = resources::rows_seen(review_.context.facts, catalog::logical_router());
    return routers != nullptr && !routers->rows().empty();
  }

  /// A new switch, router or plain port opens nothing until other rows connect it.
  bool creation_opens(const RowKind& kind, const Change& change) const {
    const auto value = [&](std::string_view path) {
      const auto found = std::ranges::find(change.attributes, path, &AttributeChange::path);
      return found == change.attributes.end() || !found->to ? "" : kiln::to_text(*found->to);
    };
    if (&kind == &catalog::logical_switch_port()) {
      const std::string type = value("type");
      if (type == "router")
        return verb_of_parent(kind, change) != Verb::create || (change.shorthand.empty() && has_routers());
      return type == "localnet" || type == "l2gateway" || type == "vtep";
    }
    if (&kind == &catalog::logical_router_port()) return change.shorthand.empty() && change.touches("peer");
    if (&kind == &catalog::static_route()) return value("nexthop") != "discard";
    return &kind != &catalog::logical_switch() && &kind != &catalog::logical_router() &&
           &kind != &catalog::port_group() && &kind != &catalog::load_balancer_group();
  }

  void add_creation(const RowKind& kind, const Change& change) {
    const RowSpec* spec = desired_.find(kind, change.id.name);
    if (spec == nullptr) return;
    if (&kind != &catalog::static_route() || change.shorthand.empty()) {
      review_.add(access_subject(kind, change.id), access_key(kind, change), change.span).after = {
          inline_table(written_values(*spec))};
      return;
    }
    // The routes of a peering differ only in their networks.
    const auto [routes, is_new] = routes_.try_emplace(change.shorthand, review_.found.size());
    if (is_new) review_.add(change.shorthand, "routes", change.span);
    review_.found[routes->second].after.push_back(spec->text("ip-prefix"));
  }

  void add_discard(const Change& change) {
    const RowKind& kind = catalog::static_route();
    if (verb_of_parent(kind, change) == Verb::create || !change.shorthand.empty() ||
        desired_.find(kind, change.id.name) == nullptr)
      return;
    add_creation(kind, change);
    review_.found.back().effect = AccessChange::Effect::closes;
  }

  /// A new port that may use the addresses of the ports that are there already.
  void add_unsecured_port(const Change& change) {
    const RowKind& kind = catalog::logical_switch_port();
    const RowSpec* port =
        verb_of_parent(kind, change) == Verb::create ? nullptr : desired_.find(kind, change.id.name);
    if (port == nullptr) return;
    const std::string subject = "port " + change.id.name;
    if (change.touches("port_security")) {
      if (port->places.has("allowed-addresses"))
        review_.add(subject, "allowed-addresses", port->places.at("allowed-addresses")).after =
            port->texts("allowed-addresses");
    } else if (port->places.has("port-security") ||
               std::ranges::count(network::address_entries(*port), "unknown") > 0) {
      review_.add(subject, "port-security", port->places.at("port-security")).after = {"false"};
    }
  }

  /// True for the generated group of a router if the virtual addresses in it are new, and so listed already.
  bool has_only_new_balancers(const std::string& name) const {
    const RowSpec* group = desired_.find(catalog::load_balancer_group(), name);
    return group != nullptr && !group->origin.empty() &&
           std::ranges::all_of(group->texts("load-balancers"), [&](const std::string& balancer) {
             return review_.verb_of(catalog::load_balancer(), balancer) == Verb::create;
           });
  }

  /// The addresses of a peering's link are derived from the names of its routers.
  bool follows_rename(const Change& change, const AttributeChange& attribute) const {
    if (review_.renamed.empty() || !attribute.from || !attribute.to) return false;
    if (attribute.path == "peer" || attribute.path == "options:router-port")
      return review_.renamed.port(kiln::to_text(*attribute.from)) == kiln::to_text(*attribute.to);
    return !change.shorthand.empty() && change.id.own_name().starts_with("peer.") &&
           (attribute.path == "networks" || attribute.path == "nexthop");
  }

  bool loses_hiding_balancer(const Change& change, const AttributeChange& attribute) const {
    if (!attribute.path.starts_with("load_balancer")) return false;
    std::vector<std::string> balancers;
    for (const std::string& name : lost_elements(attribute))
      if (attribute.path == "load_balancer")
        balancers.push_back(name);
      else if (const RowSpec* group = desired_.find(catalog::load_balancer_group(), name))
        std::ranges::copy(group->texts("load-balancers"), std::back_inserter(balancers));
    return std::ranges::any_of(balancers, [&](const std::string& name) {
      const RowSpec* balancer = desired_.find(catalog::load_balancer(), name);
      return balancer != nullptr && hides_traffic(*balancer, change);
    });
  }

  bool attribute_opens(const RowKind& kind, const Change& change, const AttributeChange& attribute) const {
    if (attribute.path == resources::kUnmanagedAcls) return true;
    if (&kind == &catalog::port_group()) return false;  // add_group_access() has its ports.
    if (follows_rename(change, attribute)) return false;
    if (attribute.path == "enabled") return attribute.to != AttributeValue(false);
    if (&kind == &catalog::logical_switch_port() &&
        (attribute.path == "addresses" || attribute.path == "port_security")) {
      const RowSpec* port = desired_.find(kind, change.id.name);
      const bool has_filters = std::ranges::any_of(
          catalog::kinds_with_match(), [&](const RowKind* each) { return !desired_.rows_of(*each).empty(); });
      return port != nullptr && opens_port(attribute, *port, has_filters);
    }
    if (loses_hiding_balancer(change, attribute)) return true;
    if (&kind == &catalog::logical_switch() && attribute.path == "load_balancer_group")
      return !std::ranges::all_of(gained_elements(attribute),
                                  [&](const std::string& name) { return has_only_new_balancers(name); });
    if (attribute.path.starts_with("vips:"))
      return attribute.to ? !gained_elements(with_backend_sets(attribute)).empty()
                          : names_remaining_port(attribute.path.substr(std::string_view("vips:").size()));
    return change.verb != Verb::create &&
           (!is_set_attribute(attribute) || !gained_elements(attribute).empty());
  }

  void add_attributes(const RowKind& kind, const Change& change) {
    std::size_t described = 0;
    for (const AttributeChange& attribute : change.attributes) {
      if (!affects_access(attribute.path) || !attribute_opens(kind, change, attribute)) continue;
      AccessChange& added =
          add_attribute(&kind, kind.one + (' ' + change.id.name), with_backend_sets(attribute));
      const RowSpec* spec =
          attribute.path.starts_with("vips:") ? desired_.find(kind, change.id.name) : nullptr;
      if (spec != nullptr && !spec->text("protocol").empty() && spec->text("protocol") != "tcp")
        added.key += " (" + spec->text("protocol") + ')';
      if (++described == change.attributes.size() && change.verb == Verb::update)
        added.resources = {change.id};
    }
  }

  AccessChange& add_attribute(const RowKind* kind, const std::string& subject,
                              const AttributeChange& attribute) {
    AccessChange& change = review_.add(subject, key_of_attribute(kind, attribute.path), attribute.span);
    const bool is_set = is_set_attribute(attribute);
    change.before = is_set ? lost_elements(attribute) : side_of_attribute(attribute.from);
    change.after = is_set ? gained_elements(attribute) : side_of_attribute(attribute.to);
    if (attribute.path == "port_security" && attribute.to == AttributeValue(std::set<std::string>())) {
      change.before = {"true"};
      change.after = {"false"};
    }
    return change;
  }

  AccessReview& review_;
  const Desired& desired_;
  mutable std::optional<OwnerIndex> owners_;
  // Positions in AccessReview::found.
  std::map<Span, std::size_t> summaries_;      ///< by the place that generates the rows
  std::map<std::string, std::size_t> routes_;  ///< by shorthand
};

}  // namespace

void add_row_access(AccessReview& review) {
  RowReview(review).add();
}

}  // namespace kiln::planner
