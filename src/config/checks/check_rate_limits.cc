#include <fmt/format.h>

#include <set>
#include <string>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "config/checks/suggestions.h"
#include "model/row.h"
#include "model/spec.h"

// QoS rules, and the meters that ACLs and control plane policies name.

namespace kiln::config {
namespace {

struct MeterNameChecker {
  const Desired& desired;
  Diags& diags;
  Suggestions suggestions = {};
  std::set<Span> reported = {};

  void check(const RowSpec& row, const std::string& key, const std::string& name) {
    const Rows& meters = desired.rows_of(catalog::meter());
    if (name.empty() || meters.contains(name) || !reported.insert(row.places.at(key)).second) return;
    std::vector<std::string> names;
    if (suggestions.may_search(meters.size()))
      for (const auto& [known, meter] : meters) names.push_back(known);
    const std::string near = Suggestions::nearest(name, names);
    diags
        .warning("unknown-meter", row.places.at(key),
                 fmt::format(
                     "{} `{}` uses meter `{}`, which is not in the configuration; unless it exists in OVN, "
                     "the rate is not limited",
                     row.kind->one, row.key(), name))
        .help = near.empty() ? fmt::format("define it as [meters.{}]", name)
                             : fmt::format("did you mean `{}`?", near);
  }
};

void check_qos_rule(const RowSpec& rule, Diags& diags) {
  const auto& bandwidth = std::get<TextMap>(rule.at("bandwidth"));
  if (bandwidth.contains("rate") || (bandwidth.empty() && !std::get<TextMap>(rule.at("action")).empty()))
    return;
  diags
      .warning("ignored-setting", rule.places.at("bandwidth"),
               fmt::format("QoS rule `{}` has no `rate`, so it limits nothing", rule.key()))
      .help = "add bandwidth = { rate = <kbit/s> }, or set only `action`";
}

}  // namespace

void check_rate_limits(const Desired& desired, Diags& diags) {
  MeterNameChecker meters{.desired = desired, .diags = diags};
  for (const RowKind* kind : {&catalog::acl(), &catalog::switch_acl()})
    for (const auto& [key, acl] : desired.rows_of(*kind)) meters.check(acl, "meter", acl.text("meter"));
  for (const auto& [name, policy] : desired.rows_of(catalog::copp()))
    for (const auto& [protocol, meter] : std::get<TextMap>(policy.at("meters")))
      meters.check(policy, "meters." + protocol, meter);
  for (const auto& [key, rule] : desired.rows_of(catalog::qos())) check_qos_rule(rule, diags);
}

}  // namespace kiln::config
