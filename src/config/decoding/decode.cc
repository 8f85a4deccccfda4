#include "config/decoding/decode.h"

#include "catalog/catalog.h"
#include "catalog/shorthand_keys.h"
#include "config/decoding/file.h"
#include "config/decoding/map_value.h"
#include "config/decoding/table_reader.h"
#include "config/leaving.h"
#include "config/limits.h"

namespace kiln::config {
namespace {

/// Rows stand in the block of their parent in the file, and beside it after that.
void take_from_blocks(Rows& rows, Desired& desired) {
  for (auto& [key, row] : rows) {
    for (auto& [fresh, below] : row.blocks) {
      for (auto& [name, each] : below) each.parent = row.key();
      take_from_blocks(below, desired);
      if (below.empty()) continue;
      Rows& all = desired.rows[below.begin()->second.kind->name].change();
      while (!below.empty()) {
        auto each = below.extract(below.begin());
        each.key() = each.mapped().key();
        all.insert(all.end(), std::move(each));
      }
    }
    row.blocks = std::vector<RowSpec::Blocks>();
  }
}

/// Removes the keys of [defaults.switch] from the switches on which they would be an error or have no effect.
void drop_unusable_defaults(const Value& defaults, RowSpec& on) {
  const auto drop = [&](const std::string& key) {
    const Entry* inherited = defaults.find(key);
    if (inherited == nullptr || on.places.at(key) != inherited->value.span) return;
    on[key] = RowSpec(*on.kind).at(key);
    on.places.keys.erase(key);
  };
  if (on.texts("subnet").empty())
    for (const char* const key : catalog::kKeysOfSubnets) drop(key);
  if (on.text("physnet").empty()) drop("vlan");
  if (!on.flag("dhcp")) drop("dhcp-options");
  if (!on.flag("dhcp") || on.text("ipv6-mode") == "slaac") drop("dhcpv6-options");
  if (!on.flag("dns"))
    for (const char* const key : {"dns-domain", "dns-authoritative"}) drop(key);
}

/// An empty range names no endpoint, whereas a rule without endpoints would allow all of them.
void drop_empty_endpoints(Decoded& decoded, Diags& diags) {
  const auto names_none = [&](const std::vector<std::string>& texts, const Places& places, const char* key) {
    return texts.empty() && places.has(key) && !decoded.refused.contains(places.at(key));
  };
  for (auto& [name, group] : decoded.desired.security_groups) {
    std::erase_if(group.ingress,
                  [&](const SecurityRule& rule) { return names_none(rule.peers, rule.places, "from"); });
    std::erase_if(group.egress,
                  [&](const SecurityRule& rule) { return names_none(rule.peers, rule.places, "to"); });
  }
  std::erase_if(decoded.desired.checks, [&](const CheckSpec& check) {
    const bool is_from = names_none(check.traffic.from, check.places, "from");
    if (!is_from && !names_none(check.traffic.to, check.places, "to")) return false;
    diags.warning("ignored-setting", check.places.at(is_from ? "from" : "to"),
                  "this range is empty, so the check is left out");
    return true;
  });
}

/// What the file leaves to kiln and what depends on other tables.
void derive(Desired& desired) {
  for (const auto file : {&RemoteSpec::private_key, &RemoteSpec::certificate, &RemoteSpec::ca_cert})
    if ((desired.southbound.*file).empty()) desired.southbound.*file = desired.northbound.*file;
  for (auto& [name, node] : desired.nodes) {
    if (!node.stays()) take_out(node);
  }
  for (const RowKind* kind : catalog::row_kinds())
    if (!kind->parent) take_from_blocks(desired.rows[kind->name].change(), desired);
  for (auto& [key, port] : desired.rows[catalog::logical_switch_port().name].change()) quote_host_name(port);
}

/// `describe_top` visits the top-level keys.
template <typename DescribeTop>
void read_top(const Value& root, Decoded& decoded, Diags& diags, DescribeTop describe_top) {
  std::size_t listed_names = 0;
  TableReader reader(root, "", root.span,
                     {.diags = diags,
                      .references = decoded.references,
                      .refused = decoded.refused,
                      .listed_names = listed_names,
                      .switches = root.find("switches")},
                     nullptr);
  describe_top(reader);
  reader.finish();
}

}  // namespace

Decoded decode(const Value& root, Diags& diags) {
  Decoded decoded;
  decoded.desired.cluster.places.self = root.span;  // where there is no [cluster], the file is to blame
  if (!check_inherited_size(root, diags)) {
    decoded.refused.insert(root.span);  // nothing is decoded, so nothing is reported as missing
    return decoded;
  }
  read_top(root, decoded, diags, [&](TableReader& reader) { describe(reader, decoded.desired); });
  if (const Entry* defaults = root.find_dotted("defaults.switch"))
    for (auto& [name, on] : decoded.desired.rows[catalog::logical_switch().name].change())
      drop_unusable_defaults(defaults->value, on);
  drop_empty_endpoints(decoded, diags);
  derive(decoded.desired);
  return decoded;
}

std::map<std::string, ModuleSpec> decode_instances(const Value& root, Diags& diags) {
  std::map<std::string, ModuleSpec> instances;
  Decoded unused;
  read_top(root, unused, diags, [&](TableReader& reader) { describe_modules(reader, instances); });
  return instances;
}

std::map<std::string, VariableSpec> decode_variables(const Value& root, Diags& diags) {
  std::map<std::string, VariableSpec> variables;
  Decoded unused;
  read_top(root, unused, diags, [&](TableReader& reader) { describe_variables(reader, variables); });
  return variables;
}

}  // namespace kiln::config
