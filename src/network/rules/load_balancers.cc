#include <algorithm>

#include "base/address.h"
#include "base/number.h"
#include "base/option_flag.h"
#include "base/text.h"
#include "network/rules.h"
#include "network/translations.h"

// Load balancers that are valid, but do nothing or do something else than intended.

namespace kiln::network {
namespace {

/// "[fd00::1]:80" for "fd00::1:80", if the last group of an IPv6 address looks like a port. Otherwise empty.
std::string with_port_brackets(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string::npos || text[colon + 1] == '0') return "";
  const auto address = IpAddress::parse(text.substr(0, colon));
  const int port = number_in<int>(text.substr(colon + 1)).value_or(0);
  const bool usual = port >= 100 || port == 22 || port == 25 || port == 53 || port == 80;
  return address && address->v6 && usual ? address->bracketed() + text.substr(colon) : "";
}

void check_port_brackets(const Row& balancer, const std::string& vip, const std::string& backends,
                         Report& report) {
  const std::string intended = with_port_brackets(vip);
  if (intended.empty()) return;
  std::vector<std::string> targets = split(backends, ',');
  for (std::string& target : targets) target = with_port_brackets(target);
  if (std::ranges::count(targets, std::string()) > 0) return;
  report
      .warning("ambiguous-vip", balancer, "vips." + vip,
               fmt::format("OVN reads `{}` and its backends as IPv6 addresses without ports", vip))
      .fix = fmt::format("for ports, write \"{}\" = \"{}\"", intended, join(targets, ","));
}

/// `ip_src` and `ip_dst` are IPv4 fields, so they add nothing to the hash of an IPv6 packet.
void check_ipv6_selection(const Row& balancer, Report& report) {
  const std::vector<std::string> fields = balancer.texts("selection-fields");
  for (const std::string side : {"src", "dst"}) {
    if (std::ranges::count(fields, "ip_" + side) == 0 || std::ranges::count(fields, "ipv6_" + side) > 0)
      continue;
    report
        .warning("ignored-setting", balancer, "selection-fields",
                 fmt::format("`ip_{}` has no effect on the IPv6 addresses of load balancer `{}`", side,
                             balancer.label()))
        .fix = fmt::format("add \"ipv6_{}\", which needs OVN 25.03 or later", side);
  }
}

}  // namespace

bool is_vip(const std::string& text, const std::string& backends) {
  const auto vip = ServiceAddress::parse(text);
  const auto fits = [&](const std::string& word) {
    const auto backend = ServiceAddress::parse(word);
    return backend && backend->ip.v6 == vip->ip.v6 && (backend->port == 0) == (vip->port == 0);
  };
  return vip && std::ranges::all_of(split(backends, ','), fits);
}

void check_vips(Report& report) {
  for (const Row& balancer : report.model.all(catalog::load_balancer())) {
    // Each chassis fills in the variables of a template.
    if (report.model.is_complete() && turns_on(balancer.option("template"))) continue;
    for (auto [text, backends] : balancer.map("vips")) {
      if (report.model.is_complete()) std::erase(backends, ' ');
      if (!is_vip(text, backends))
        report
            .error("bad-address", balancer, "vips." + text,
                   '`' + text +
                       "` and its backends must be IP addresses of one family, either all with a port or all "
                       "without")
            .fix = "write \"203.0.113.80:80\" = \"172.16.255.11:80,172.16.255.22:80\"";
    }
  }
}

void check_load_balancers(Report& report) {
  for (const Row& balancer : report.model.all(catalog::load_balancer())) {
    if (!report.model.translations().is_attached(balancer) && balancer.spec() != nullptr)
      report
          .warning("ignored-setting", balancer, "",
                   balancer.subject() + " is not attached to any switch or router in the configuration")
          .fix = fmt::format("add load-balancers = [\"{}\"] to the switches of its clients, or to a router",
                             balancer.label());
    for (const auto& [vip, backends] : balancer.map("vips"))
      check_port_brackets(balancer, vip, backends, report);
    const auto is_ipv6 = [](const Translation& vip) { return vip.outer.ip.v6; };
    if (balancer.is_set("selection-fields") && std::ranges::any_of(vips_of(balancer), is_ipv6))
      check_ipv6_selection(balancer, report);
  }
}

}  // namespace kiln::network
