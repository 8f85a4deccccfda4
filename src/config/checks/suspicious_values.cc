#include "config/checks/suspicious_values.h"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "config/sugar/range.h"
#include "config/syntax/string_places.h"
#include "model/places.h"
#include "model/row.h"
#include "model/security_group.h"
#include "model/spec.h"
#include "network/ports.h"

namespace kiln::config {
namespace {

void warn_about_literal_ranges(const Desired& desired, Diags& diags) {
  for (const RowKind* kind : catalog::row_kinds())
    for (const auto& [key, row] : desired.rows_of(*kind))
      if (row.name.contains('[') && is_range(row.name))
        diags
            .warning(
                "literal-range", row.places.self,
                fmt::format("{} is the name of one {}, not a range", in_backticks(row.name), kind->called))
            .help = "to define several, put the table in a module and give its instances the range";
}

/// `0.0.0.0` and `::` stand for every address in many other programs.
void warn_about_zero_address(const std::vector<std::string>& texts, const Places& places, const char* key,
                             Diags& diags) {
  for (const std::string& text : texts) {
    if (text.find_first_not_of("0.:") != std::string::npos || !Ip::parse(text)) continue;
    diags
        .warning("suspicious-value", places.at(key),
                 fmt::format("`{}` in `{}` is one address, not every address", text, key))
        .help = fmt::format("write \"{}/0\" for every address", text);
  }
}

void warn_about_rule(const SecurityRule& rule, const char* peers_key, Diags& diags) {
  warn_about_zero_address(rule.peers, rule.places, peers_key, diags);
  warn_about_zero_address(rule.except, rule.places, "except", diags);
  for (const auto& [number, key, ports] : {std::tuple(6, "tcp", &rule.tcp), std::tuple(17, "udp", &rule.udp),
                                           std::tuple(132, "sctp", &rule.sctp)})
    if (rule.protocol == number && !ports->empty())
      diags
          .warning(
              "suspicious-value", rule.places.at("protocol"),
              fmt::format("protocol = {} allows every {} port, not only those in `{}`", number, key, key))
          .help = "remove `protocol`";
  if (rule.protocol == 0)
    diags
        .warning("suspicious-value", rule.places.at("protocol"),
                 "protocol = 0 allows IP protocol number 0, not every protocol")
        .help = "to allow every protocol, name none";
}

void warn_about_chassis_list(const std::string& name, const Span& place, const char* help, Diags& diags) {
  if (name.contains(','))
    diags.warning("suspicious-value", place, in_backticks(name) + " is the name of one chassis, not a list")
        .help = help;
}

void warn_about_routers(const Desired& desired, Diags& diags) {
  for (const auto& [key, router] : desired.rows_of(catalog::logical_router()))
    for (const UplinkSpec& uplink : router.uplinks) {
      warn_about_zero_address(uplink.inbound, uplink.places, "inbound", diags);
      warn_about_zero_address(uplink.outbound, uplink.places, "outbound", diags);
      for (const std::string& node : uplink.nodes)
        warn_about_chassis_list(node, uplink.places.at("nodes"), R"(write an array, such as ["n1", "n2"])",
                                diags);
    }
  for (const auto& [key, route] : desired.rows_of(catalog::static_route()))
    warn_about_zero_address({route.text("ip-prefix")}, route.places, "ip-prefix", diags);
  for (const RowKind* kind : {&catalog::gateway_chassis(), &catalog::ha_chassis()})
    for (const auto& [key, row] : desired.rows_of(*kind))
      warn_about_chassis_list(row.text("chassis-name"), row.places.at("chassis-name"),
                              "give each chassis its own table", diags);
}

void warn_about_full_dns_names(const Desired& desired, const SourceTexts& sources, Diags& diags) {
  StringPlaces places(sources);
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) {
    for (const std::string& name : port.texts("dns-name")) {
      if (!name.contains('.')) continue;
      const RowSpec& on = *desired.find(catalog::logical_switch(), port.parent);
      const std::string domain =
          on.text("dns-domain").empty() ? with_hyphens(on.name) + ".internal" : on.text("dns-domain");
      // The normal form has no final dot, so only the file shows it.
      const Span& place = port.places.at("dns-name");
      const std::string absolute = name + '.';
      const bool has_final_dot = places.part_of(place, absolute, name.size(), absolute.size()) != place;
      if (has_final_dot || ('.' + name).ends_with('.' + domain))
        diags
            .warning("suspicious-value", place,
                     fmt::format("the domain of the switch is appended to `dns-name`, which gives {}.{}",
                                 name, domain))
            .help = "write only the part before the domain, or put a full name in a [dns] table";
    }
  }
  for (const auto& [key, balancer] : desired.rows_of(catalog::load_balancer()))
    for (const std::string& name : balancer.texts("dns-name"))
      if (name.contains('.'))
        diags
            .warning("suspicious-value", balancer.places.at("dns-name"),
                     "the domain of a switch is appended to " + in_backticks(name))
            .help = "write only the part before the domain, or put a full name in a [dns] table";
}

}  // namespace

void warn_about_suspicious_values(const Desired& desired, const SourceTexts& sources, Diags& diags) {
  warn_about_literal_ranges(desired, diags);
  for (const auto& [name, group] : desired.security_groups) {
    for (const SecurityRule& rule : group.ingress) warn_about_rule(rule, "from", diags);
    for (const SecurityRule& rule : group.egress) warn_about_rule(rule, "to", diags);
  }
  for (const auto& [name, set] : desired.rows_of(catalog::address_set()))
    warn_about_zero_address(network::address_entries(set), set.places, "addresses", diags);
  warn_about_routers(desired, diags);
  warn_about_full_dns_names(desired, sources, diags);
}

}  // namespace kiln::config
