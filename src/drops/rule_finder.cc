#include "drops/rule_finder.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "network/filters.h"
#include "network/model.h"
#include "rows/columns.h"

namespace kiln::drops {
namespace {

bool is_audit_label(const std::string& label) {
  return label.ends_with("/ingress.would-drop") || label.ends_with("/egress.would-drop");
}

std::string log_name_of(const network::Row& acl) {
  return unescaped_name(acl.columns == nullptr ? rows::label_of(*acl.spec()) : acl.name());
}

/// Keeps the rows that fit, unless none does: the ACL may have changed since it logged.
template <typename Fits>
void prefer(std::vector<const network::Row*>& rows, const Fits& fits) {
  if (std::ranges::any_of(rows, fits))
    std::erase_if(rows, [&](const network::Row* row) { return !fits(row); });
}

std::string log_limit_of(const network::Model& model, const network::Row& acl) {
  const network::Row* meter =
      acl.text("meter").empty() ? nullptr : model.named(catalog::meter(), acl.text("meter"));
  if (meter == nullptr) return "";
  std::set<std::int64_t> rates;
  for (const network::Row& band : model.children(*meter, catalog::meter_band()))
    rates.insert(band.number("rate").value_or(0));
  if (rates.empty()) return "";
  return std::to_string(*rates.begin()) + (meter->text("unit") == "kbps" ? " kilobits" : " packets") +
         " a second";
}

RuleStatus status_of(const network::Row& acl) {
  if (acl.spec() != nullptr) return RuleStatus::configured;
  return acl.manager() == network::Manager::configuration ? RuleStatus::removed : RuleStatus::unmanaged;
}

template <typename Value>
void add_once(std::vector<Value>& values, Value value) {
  if (std::ranges::count(values, value) == 0) values.push_back(std::move(value));
}

}  // namespace

std::string_view to_string(RuleStatus status) {
  switch (status) {
    case RuleStatus::configured:
      return "configured";
    case RuleStatus::removed:
      return "removed";
    case RuleStatus::unmanaged:
      return "unmanaged";
    case RuleStatus::deleted:
      return "deleted";
    case RuleStatus::unknown:
      return "unknown";
    case RuleStatus::ambiguous:
      return "ambiguous";
  }
  std::unreachable();
}

RuleFinder::RuleFinder(const network::Model& model) : model_(model) {
  for (const RowKind* kind : {&catalog::acl(), &catalog::switch_acl()})
    for (const network::Row& acl : model.all(*kind)) by_name_[log_name_of(acl)].push_back(&acl);
}

std::optional<Origin> RuleFinder::find(const LoggedPacket& packet, Rows ports) {
  const bool is_drop = network::is_drop(packet.verdict);
  if (!is_drop && (packet.verdict != "allow" || packet.severity != "warning")) return std::nullopt;
  const auto named = by_name_.find(packet.name);
  Rows acls = named == by_name_.end() ? Rows() : named->second;
  std::erase_if(acls, [&](const network::Row* acl) {
    return (acl->text("direction") == "to-lport") != packet.is_ingress ||
           (is_drop ? !network::drops(*acl) : !is_audit_label(acl->label())) ||
           (packet.name.empty() && !acl->flag("log"));
  });
  if (!is_drop && acls.empty() && !is_audit_label(packet.name)) return std::nullopt;
  narrow_by_port(packet.name.empty(), acls, ports);
  prefer(acls, [](const network::Row* acl) { return acl->flag("log"); });
  prefer(acls, [&](const network::Row* acl) { return acl->text("action") == packet.verdict; });
  prefer(acls, [&](const network::Row* acl) {
    return (acl->text("severity").empty() ? "info" : acl->text("severity")) == packet.severity;
  });

  Origin origin{.rule = describe(packet, acls), .port = ports.size() == 1 ? ports.front() : nullptr};
  std::set<const network::Row*> switches;
  for (const network::Row* acl : acls)
    if (acl->kind == &catalog::switch_acl())
      switches.insert(acl->parent);
    else
      switches.insert(model_.switches_of(*acl->parent).begin(), model_.switches_of(*acl->parent).end());
  if (origin.port != nullptr) switches = {origin.port->parent};
  if (switches.size() == 1) origin.on = *switches.begin();
  return origin;
}

bool RuleFinder::applies_to(const network::Row& acl, const network::Row& port) {
  if (acl.kind == &catalog::switch_acl()) return acl.parent == port.parent;
  // The match of a group's ACL may also select other ports of the group's switches.
  return model_.switches_of(*acl.parent).contains(port.parent);
}

void RuleFinder::narrow_by_port(bool is_unnamed, Rows& acls, Rows& ports) {
  const auto is_member = [&](const network::Row* acl, const network::Row* port) {
    if (acl->kind == &catalog::switch_acl()) return applies_to(*acl, *port);
    const auto [members, is_new] = members_.try_emplace(acl->parent);
    if (is_new)
      for (const network::Row* member : model_.references(*acl->parent, "ports"))
        members->second.insert(member);
    return members->second.contains(port);
  };
  const auto narrow = [&](const auto& fits) {
    prefer(acls, [&](const network::Row* acl) {
      return std::ranges::any_of(ports, [&](const network::Row* port) { return fits(acl, port); });
    });
    prefer(ports, [&](const network::Row* port) {
      return std::ranges::any_of(acls, [&](const network::Row* acl) { return fits(acl, port); });
    });
  };
  const auto is_on_switch = [&](const network::Row* acl, const network::Row* port) {
    return applies_to(*acl, *port);
  };
  narrow(is_on_switch);
  // Without a name, nothing but the switch connects the line with an ACL.
  if (is_unnamed && !ports.empty())
    std::erase_if(acls, [&](const network::Row* acl) {
      return std::ranges::none_of(ports, [&](const network::Row* port) { return is_on_switch(acl, port); });
    });
  narrow(is_member);
}

Rule RuleFinder::describe(const LoggedPacket& packet, const Rows& acls) const {
  Rule rule{.label = packet.name.empty() ? "<unnamed>" : packet.name,
            .log_name = packet.name,
            .action = network::is_drop(packet.verdict) ? packet.verdict : "would-drop",
            .is_ingress = packet.is_ingress,
            .status = model_.is_complete() ? RuleStatus::deleted : RuleStatus::unknown};
  if (acls.empty()) {
    if (packet.name.contains('/')) rule.groups = {packet.name.substr(0, packet.name.find('/'))};
    return rule;
  }
  for (const network::Row* acl : acls) {
    add_once(rule.acls, acl->label());
    if (acl->kind == &catalog::acl()) add_once(rule.groups, acl->parent->label());
    if (acl->place().known()) add_once(rule.sources, acl->place());
    if (rule.log_limit.empty()) rule.log_limit = log_limit_of(model_, *acl);
    rule.is_stateless = rule.is_stateless || acl->text("action") == "allow";
  }
  // The model lists a row once for each switch or group that holds it.
  const network::Row& first = *acls.front();
  const bool is_one = std::ranges::all_of(acls, [&](const network::Row* acl) {
    return acl == &first || (acl->columns != nullptr && acl->columns == first.columns);
  });
  rule.status = is_one ? status_of(first) : RuleStatus::ambiguous;
  if (is_one) rule.label = first.label();
  return rule;
}

std::vector<std::string> RuleFinder::names() const {
  std::vector<std::string> names;
  for (const auto& [name, acls] : by_name_) {
    if (!name.empty()) names.push_back(name);
    for (const network::Row* acl : acls) names.push_back(acl->label());
  }
  return names;
}

std::vector<const network::Row*> RuleFinder::dropping_acls() const {
  Rows found;
  for (const auto& [name, acls] : by_name_)
    for (const network::Row* acl : acls)
      if (network::is_drop(acl->text("action")) || is_audit_label(acl->label())) found.push_back(acl);
  return found;
}

}  // namespace kiln::drops
