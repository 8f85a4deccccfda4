#include <algorithm>

#include "base/number.h"
#include "catalog/port_security.h"
#include "network/rules.h"

// Settings of a switch port that need each other, and requested tunnel keys.

namespace kiln::network {
namespace {

/// OVN skips each entry of `port_security` that it cannot parse. With no entry left, it filters nothing.
void check_port_security(Report& report, const Row& port) {
  constexpr const char* kHelp = "write the MAC and IP addresses in `addresses`, or set port-security = false";
  if (!port.is_set("port-security") || !port.text("type").empty()) return;
  const std::vector<std::string> entries =
      (port.columns == nullptr ? catalog::port_security(*port.spec()) : port.value("port-security"))
          .as_strings();
  if (std::ranges::any_of(entries, [](const std::string& entry) { return entry.contains("dynamic"); }))
    report
        .doubt("dynamic-port-security", port, "port-security",
               fmt::format("OVN cannot enforce `port-security` for the dynamic address of port `{}`",
                           port.label()))
        .note("the port's addresses are set here", port, "addresses")
        .advise(kHelp);
  else if (std::ranges::none_of(entries, [](const std::string& entry) { return entry.contains(':'); }))
    report
        .warning("ignored-setting", port, "port-security",
                 fmt::format("port `{}` has no MAC address, so `port-security` allows every source address",
                             port.label()))
        .advise(kHelp);
}

void check_type_options(Report& report, const Row& port) {
  const std::string& type = port.text("type");
  for (const auto& [owner, option] :
       {std::pair("router", "router-port"), std::pair("localnet", "network_name"),
        std::pair("virtual", "virtual-ip"), std::pair("virtual", "virtual-parents")}) {
    const bool has_option = !port.option(option).empty();
    if (has_option == (type == owner) || (type == "l2gateway" && std::string_view(owner) == "localnet"))
      continue;
    report
        .warning("ignored-setting", port, has_option ? std::string("options.") + option : "type",
                 has_option ? fmt::format("OVN ignores `{}` of port `{}`, because its type is not `{}`",
                                          option, port.label(), owner)
                            : fmt::format("port `{}` of type `{}` is not connected without the option `{}`",
                                          port.label(), owner, option))
        .advise(fmt::format("set type = \"{}\" and options.{} together", owner, option));
  }
  if (type != "localnet" && type != "l2gateway" && port.text("parent-name").empty() &&
      port.number("tag-request"))
    report
        .warning("ignored-setting", port, "tag-request",
                 fmt::format("OVN ignores `tag-request` of port `{}`, because its type is not `localnet`",
                             port.label()))
        .advise("set type = \"localnet\" or `parent-name`, or remove `tag-request`");
}

void check_required_keys(Report& report, const Row& port) {
  const auto warn = [&](const char* key, const char* problem, const char* help) {
    report.warning("ignored-setting", port, key, fmt::format("port `{}` {}", port.label(), problem))
        .advise(help);
  };
  if (!port.texts("allowed-addresses").empty() && !port.is_set("port-security"))
    warn("allowed-addresses", "has no `port-security`, so it may already send from every address",
         "set port-security = true, or remove `allowed-addresses`");
  if (!port.text("parent-name").empty() && !port.number("tag-request") && vlan_of(port) == 0)
    warn("parent-name", "has no VLAN, so its traffic cannot be told from that of its parent",
         "set `tag-request`");
  if (port.text("type") == "localnet" && port.number("tag-request") == 0 && port.spec() != nullptr)
    warn("tag-request", "is not a container, so OVN does not choose a VLAN for it",
         "write the VLAN, or remove `tag-request`");
  const bool is_external = port.text("type") == "external";
  if (is_external != port.is_set("ha-chassis-group"))
    warn(is_external ? "type" : "ha-chassis-group", "is not served by any HA chassis group",
         "set type = \"external\" and `ha-chassis-group` together");
}

}  // namespace

void check_switch_ports(Report& report) {
  for (const Row* port : report.model.special_ports()) {
    check_port_security(report, *port);
    check_type_options(report, *port);
    check_required_keys(report, *port);
  }
}

/// `requested-tnl-key` must be unique among all switches and routers, and among the ports of each one.
void check_tunnel_keys(Report& report) {
  std::map<std::pair<const Row*, int>, const Row*> used;
  const auto map_of = [](const Row& row) -> std::string {
    return row.kind == &catalog::logical_switch() ? "other-config" : "options";
  };
  const auto claim = [&](const Row& row) {
    const auto number = number_in<int>(row.entry(map_of(row), "requested-tnl-key"));
    const Row* first = number ? used.try_emplace({row.parent, *number}, &row).first->second : &row;
    if (first == &row) return;
    report
        .warning("ignored-setting", row, map_of(row) + ".requested-tnl-key",
                 fmt::format("`{}` and `{}` both request tunnel key {}; OVN gives one of them another key",
                             first->label(), row.label(), *number))
        .note("first requested here", *first, map_of(*first) + ".requested-tnl-key")
        .advise("request a different key for each");
  };
  for (const RowKind* kind :
       {&catalog::logical_switch(), &catalog::logical_router(), &catalog::logical_router_port()})
    for (const Row& row : report.model.all(*kind)) claim(row);
  for (const Row* port : report.model.special_ports()) claim(*port);
}

}  // namespace kiln::network
