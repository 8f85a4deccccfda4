#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "config/checks/topology.h"
#include "model/row.h"
#include "model/spec.h"

// Settings of a switch port that need each other.

namespace kiln::config {
namespace {

/// OVN skips each entry of `port_security` that it cannot parse. With no entry left, it filters nothing.
void check_port_security(const RowSpec& port, Diags& diags) {
  if (!port.flag("port-security") || !port.text("type").empty()) return;
  const Span& place = port.places.at("port-security");
  if (std::ranges::any_of(port.texts("addresses"),
                          [](const std::string& entry) { return entry.contains("dynamic"); })) {
    Diag& diag = diags.error(
        "dynamic-port-security", place,
        fmt::format("OVN cannot enforce `port-security` for the dynamic address of port `{}`", port.key()));
    diag.notes.push_back({.text = "the port's addresses are set here", .span = port.places.at("addresses")});
    diag.help = "write the MAC and IP addresses in `addresses`, or set port-security = false";
  } else if (mac_of(port).empty()) {
    diags
        .warning("ignored-setting", place,
                 fmt::format("port `{}` has no MAC address, so `port-security` allows every source address",
                             port.key()))
        .help = "write the MAC and IP addresses in `addresses`, or set port-security = false";
  }
}

void check_type_options(const RowSpec& port, Diags& diags) {
  const std::string& type = port.text("type");
  for (const auto& [owner, option] :
       {std::pair("router", "router-port"), std::pair("localnet", "network_name"),
        std::pair("virtual", "virtual-ip"), std::pair("virtual", "virtual-parents")}) {
    const bool has_option = !map_entry(port, "options", option).empty();
    if (has_option == (type == owner)) continue;
    diags
        .warning("ignored-setting", port.places.at(has_option ? std::string("options.") + option : "type"),
                 has_option ? fmt::format("OVN ignores `{}` of port `{}`, because its type is not `{}`",
                                          option, port.key(), owner)
                            : fmt::format("port `{}` of type `{}` is not connected without the option `{}`",
                                          port.key(), owner, option))
        .help = fmt::format("set type = \"{}\" and options.{} together", owner, option);
  }
  if (type != "localnet" && port.text("parent-name").empty() && number_of(port.at("tag-request")))
    diags
        .warning("ignored-setting", port.places.at("tag-request"),
                 fmt::format("OVN ignores `tag-request` of port `{}`, because its type is not `localnet`",
                             port.key()))
        .help = "set type = \"localnet\" or `parent-name`, or remove `tag-request`";
}

void check_required_keys(const RowSpec& port, Diags& diags) {
  const auto warn = [&](const char* key, const char* problem, const char* help) {
    diags.warning("ignored-setting", port.places.at(key), fmt::format("port `{}` {}", port.key(), problem))
        .help = help;
  };
  if (!port.texts("allowed-addresses").empty() && !port.flag("port-security"))
    warn("allowed-addresses", "has no `port-security`, so it may already send from every address",
         "set port-security = true, or remove `allowed-addresses`");
  if (!port.text("parent-name").empty() && !number_of(port.at("tag-request")))
    warn("parent-name", "has no VLAN, so its traffic cannot be told from that of its parent",
         "set `tag-request`");
  if (port.text("type") == "localnet" && number_of(port.at("tag-request")) == 0)
    warn("tag-request", "is not a container, so OVN does not choose a VLAN for it",
         "write the VLAN, or remove `tag-request`");
  const bool is_external = port.text("type") == "external";
  if (is_external == port.text("ha-chassis-group").empty())
    warn(is_external ? "type" : "ha-chassis-group", "is not served by any HA chassis group",
         "set type = \"external\" and `ha-chassis-group` together");
}

}  // namespace

void check_switch_ports(const Desired& desired, Diags& diags) {
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) {
    // Each of these checks is about a key other than `addresses`.
    if (port.values.size() == 1 && port.values.front().first->field.name == "addresses") continue;
    check_port_security(port, diags);
    check_type_options(port, diags);
    check_required_keys(port, diags);
  }
}

}  // namespace kiln::config
