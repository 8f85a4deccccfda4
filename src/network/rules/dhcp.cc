#include <algorithm>

#include "base/address.h"
#include "base/text.h"
#include "catalog/dhcp_option_types.h"
#include "match/lexer.h"
#include "network/host_settings.h"
#include "network/prefetch.h"
#include "network/rules.h"

// DHCP option sets and the ports that use them. One option that OVN cannot parse stops all replies for the
// set.

namespace kiln::network {
namespace {

/// The constants of a value in OVN's syntax, or nothing if the syntax is wrong.
std::optional<std::vector<match::Constant>> dhcp_constants(std::string_view text) {
  match::Lexer lexer(text);
  match::Token token = lexer.next();
  const bool braces = token.is("{");
  if (braces) token = lexer.next();
  std::vector<match::Constant> constants;
  do {
    if (token.kind != match::Token::Kind::constant) return std::nullopt;
    constants.push_back(token.constant);
    token = lexer.next();
    if (braces && token.is(",")) token = lexer.next();
  } while (braces && !token.is("}"));
  if (braces) token = lexer.next();
  if (token.kind != match::Token::Kind::end) return std::nullopt;
  return constants;
}

/// Describes the expected value if `text` is not valid for this type. Otherwise returns an empty string.
std::string expected_dhcp_value(catalog::DhcpType type, bool v6, const std::string& text) {
  using Kind = match::Constant::Kind;
  const std::vector<match::Constant> values = dhcp_constants(text).value_or(std::vector<match::Constant>());
  const auto count = [&](Kind kind) {
    return static_cast<std::size_t>(std::ranges::count(values, kind, &match::Constant::kind));
  };
  if (count(Kind::variable) > 0) return "";
  const auto all = [&](Kind kind) { return !values.empty() && count(kind) == values.size(); };
  const auto one = [&](Kind kind) { return values.size() == 1 && all(kind); };
  const auto unless = [](bool valid, const std::string& expected) { return valid ? "" : expected; };
  const auto number = [&](int bits) {
    return unless(one(Kind::integer) && values.front().width() <= bits,
                  fmt::format("an integer from 0 to {}", (1ULL << bits) - 1));
  };
  switch (type) {
    using enum catalog::DhcpType;
    case address:
      return unless(one(Kind::ipv4), "an IPv4 address");
    case addresses:
      return unless(all(v6 ? Kind::ipv6 : Kind::ipv4),
                    v6 ? "one or more IPv6 addresses" : "one or more IPv4 addresses");
    case routes:
      return unless(all(Kind::ipv4) && values.size() % 2 == 0, "pairs of an IPv4 network and its next hop");
    case mac:
      return unless(normal_mac(trim(text)).has_value(), "a MAC address");
    case string:
    case domains:
      return unless(one(Kind::string), "one string, without inner quotes or braces");
    case host:
      return unless(one(Kind::ipv4) || one(Kind::string), "an IPv4 address or a host name");
    case word:
      return unless(with_hyphens(text) == "true" || with_hyphens(text) == "false", "`true` or `false`");
    case flag:
      return number(1);
    case uint8:
      return number(8);
    case uint16:
      return number(16);
    case uint32:
      return number(32);
  }
  return "";
}

void check_dhcp_value(const Row& row, const catalog::DhcpOption& option, bool v6, const std::string& text,
                      Report& report) {
  const std::string expected = expected_dhcp_value(option.type, v6, text);
  if (expected.empty()) return;
  report
      .doubt("bad-value", row, fmt::format("options.{}", option.name),
             fmt::format("DHCP option `{}` of `{}` is `{}`; expected {}", option.name, row.label(), text,
                         expected))
      .fix = "correct or remove the option; OVN would send a wrong reply or none";
}

void check_dhcp_options(const Row& set, bool v6, Report& report) {
  const bool knows_options =
      !v6 && report.environment != nullptr && !report.environment->dhcp_options.empty();
  for (const auto& [name, text] : set.map("options")) {
    const catalog::DhcpOption* option = catalog::find_dhcp_option(name, v6);
    if (option != nullptr) check_dhcp_value(set, *option, v6, text, report);
    if (knows_options ? name == "server_mac" || report.environment->dhcp_options.contains(name)
                      : option != nullptr)
      continue;
    std::vector<std::string> names;
    for (const catalog::DhcpOption& known : catalog::dhcp_option_types(v6)) names.emplace_back(known.name);
    RowFinding& finding =
        report
            .warning(
                "unknown-option", set, "options." + name,
                fmt::format("unknown DHCPv{} option `{}` in `{}`; unless your OVN knows it, OVN sends no "
                            "replies for this set",
                            v6 ? 6 : 4, name, set.label()))
            .advise(
                did_you_mean(nearest(name, names), "use an option that ovn-nb(5) lists under DHCP_Options"));
    if (knows_options)
      finding.unhealthy(
          "this OVN does not know the DHCP option `" + name + "`, so DHCP requests get no reply",
          "correct or remove the option; `ovn-sbctl list DHCP_Options` shows the known ones");
  }
}

/// OVN sends the mask of `cidr` as well, and a client may take either.
void check_netmask(const Row& set, Report& report) {
  const std::optional<Ip> mask = Ip::parse(set.option("netmask"));
  const std::optional<Prefix> subnet = mask ? Prefix::parse(set.text("cidr")) : std::nullopt;
  if (!mask || !subnet || mask->value == (subnet->mask() & low_bits(subnet->address.width()))) return;
  report
      .warning("conflicting-netmask", set, "options.netmask",
               fmt::format("`netmask` is {}, but the subnet is {}; OVN sends both masks", mask->text(),
                           cidr_text(*subnet)))
      .advise("remove `netmask`, or change the subnet");
}

/// A client that gets classless routes ignores the option `router` (RFC 3442).
void check_default_route(const Row& set, Report& report) {
  if (set.option("classless_static_route").empty()) return;
  const Offer offer = dhcp_offer(set);
  // Some write the default route as its two halves.
  const auto is_default = [](const HostRoute& route) { return route.prefix.length <= 1; };
  if (!offer.router || std::ranges::any_of(offer.routes, is_default)) return;
  report
      .warning(
          "no-default-route", set, "options.classless_static_route",
          fmt::format("guests that get the classless routes of `{}` ignore its gateway {}, and so have no "
                      "default route",
                      set.label(), offer.router->text()))
      .advise(fmt::format("add \"0.0.0.0/0, {}\" to the routes", offer.router->text()));
}

/// An incomplete set does no harm until a port uses it.
void check_required_dhcp_options(const Row& set, bool v6, bool used, Report& report) {
  const TextMap required = v6 ? TextMap{{"server_id", "\"02:00:00:00:00:01\""}}
                              : TextMap{{"server_id", "\"<an address in " + set.text("cidr") + ">\""},
                                        {"server_mac", "\"02:00:00:00:00:01\""},
                                        {"lease_time", "3600"}};
  std::vector<std::string> missing;
  std::vector<std::string> examples;
  for (const auto& [name, example] : required) {
    if (!set.entry("options", name).empty()) continue;
    missing.push_back('`' + name + '`');
    examples.push_back(name + " = " + example);
  }
  if (missing.empty()) return;
  const std::string message = fmt::format("DHCP option set `{}` has no {}, so OVN sends no replies",
                                          set.label(), join(missing, " and no "));
  // Neutron keeps an empty set for each subnet without DHCP.
  if (!used && set.manager() != Manager::configuration) return;
  (used ? report.doubt("incomplete-dhcp", set, "options", message)
        : report.warning("ignored-setting", set, "options", message))
      .fix = "add to `options`: " + join(examples, ", ");
}

const char* dhcp_key(bool v6) {
  return v6 ? "dhcpv6-options" : "dhcpv4-options";
}

/// The ports that get their option set from the same line, through a range or [defaults.port].
struct DhcpClients {
  const Row* first_outside = nullptr;
  bool some_inside = false;
};

void report_outside_cidr(const Row& port, bool v6, bool serves_others, Report& report) {
  const Row& set = *report.model.reference(port, dhcp_key(v6));
  const std::string message = fmt::format(
      "port `{}` has no IPv{} address in {}, the `cidr` of DHCP option set `{}`, so it gets no DHCP reply",
      port.label(), v6 ? 6 : 4, set.text("cidr"), set.label());
  // A default that suits other ports may have reached a port with a static address.
  (serves_others ? report.warning("ignored-setting", port, dhcp_key(v6), message)
                 : report.doubt("outside-dhcp-network", port, dhcp_key(v6), message))
      .note("the network is set here", set, "cidr")
      .advise("give the port an address in that network, or use an option set for the port's network");
}

/// The ports that use option sets of one IP version.
class DhcpUsers {
 public:
  DhcpUsers(bool v6, Report& report) : v6_(v6), report_(report) {}

  /// `network` is that of the port's option set.
  void check(const Row& port, const std::optional<Prefix>& network) {
    if (const std::string& hostname = port.option("hostname"); !v6_ && !hostname.empty())
      check_dhcp_value(port, *catalog::find_dhcp_option("hostname", false), false, hostname, report_);
    const std::vector<Ip> ips = ips_of(port);
    if (ips.empty() || is_dynamic(port) || !network) return;
    const bool is_inside =
        std::ranges::any_of(ips, [&](const Ip& ip) { return ip.v6 == v6_ && network->contains(ip); });
    if (report_.model.is_complete()) {
      if (!is_inside)
        report_outside_cidr(port, v6_, port.manager() == Manager::other && !first_ip(port, v6_), report_);
      return;
    }
    DhcpClients& sharing = clients_[port.place(dhcp_key(v6_))];
    sharing.some_inside = sharing.some_inside || is_inside;
    if (!is_inside && sharing.first_outside == nullptr) sharing.first_outside = &port;
  }

  void finish() const {
    for (const auto& [place, sharing] : clients_)
      if (sharing.first_outside != nullptr)
        report_outside_cidr(*sharing.first_outside, v6_, sharing.some_inside, report_);
  }

 private:
  bool v6_;
  Report& report_;
  std::map<Span, DhcpClients> clients_;
};

}  // namespace

void check_dhcp(Report& report) {
  if (report.model.all(catalog::dhcp_options()).empty()) return;
  std::map<const Row*, std::optional<Prefix>> used;
  DhcpUsers of_ipv4(false, report);
  std::vector<std::pair<const Row*, const Row*>> with_ipv6;  // each port with its option set
  const auto network_of = [&](const Row* set) -> const std::optional<Prefix>& {
    const auto [network, is_new] = used.try_emplace(set);
    if (is_new) network->second = Prefix::parse(set->text("cidr"));
    return network->second;
  };
  const std::span<const Row> ports = report.model.all(catalog::logical_switch_port());
  for (const Row& port : ports) {
    prefetch_at(ports, port);
    if (const Row* set = report.model.reference(port, dhcp_key(false))) of_ipv4.check(port, network_of(set));
    if (const Row* set = report.model.reference(port, dhcp_key(true))) with_ipv6.emplace_back(&port, set);
  }
  of_ipv4.finish();
  DhcpUsers of_ipv6(true, report);
  for (const auto& [port, set] : with_ipv6) of_ipv6.check(*port, network_of(set));
  of_ipv6.finish();
  for (const Row& set : report.model.all(catalog::dhcp_options())) {
    const bool v6 = set.text("cidr").contains(':');
    check_dhcp_options(set, v6, report);
    if (!v6) check_netmask(set, report);
    if (!v6) check_default_route(set, report);
    check_required_dhcp_options(set, v6, used.contains(&set), report);
  }
}

}  // namespace kiln::network
