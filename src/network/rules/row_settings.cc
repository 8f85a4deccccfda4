#include "network/rules.h"

// Keys of one row that must agree with each other, or with a row that it refers to or names.

namespace kiln::network {
namespace {

void check_own_router_port(Report& report, const Row& row, const char* key) {
  const Row* port = report.model.reference(row, key);
  if (port == nullptr || port->parent == row.parent) return;
  report
      .error("wrong-port", row, key, fmt::format("`{}` of {} belongs to another router", key, row.subject()))
      .advise(fmt::format("use a port of router `{}`", row.parent->label()));
}

void check_nat_settings(Report& report, const Row& rule) {
  check_own_router_port(report, rule, "gateway-port");
  if (!rule.is_set("allowed-ext-ips") || !rule.is_set("exempted-ext-ips")) return;
  report
      .error("conflicting-settings", rule, "exempted-ext-ips",
             rule.subject() + " has both `allowed-ext-ips` and `exempted-ext-ips`; OVN would ignore the rule")
      .advise("remove one of them");
}

/// ovn-northd has a flow of its own at that priority, which matches all packets.
void check_lowest_priority(Report& report, const Row& rule) {
  if (rule.number("priority").value_or(0) != 0) return;
  report.warning("zero-priority", rule, "priority", rule.subject() + " has priority 0, so OVN may ignore it")
      .advise("set priority = 1 or higher");
}

void check_jump(Report& report, const Row& policy) {
  const std::string& chain = policy.text("jump-chain");
  if (policy.text("action") != "jump" || chain.empty() ||
      may_have_unmanaged_parts(report.model, *policy.parent))
    return;
  for (const Row& other : report.model.children(*policy.parent, catalog::router_policy()))
    if (other.text("chain") == chain) return;
  report
      .warning(
          "ignored-setting", policy, "jump-chain",
          fmt::format(
              "{} jumps to chain `{}`, which has no policies, so OVN ignores it or skips the other policies",
              policy.subject(), chain))
      .advise(fmt::format("set chain = \"{}\" in a policy of the same router", chain));
}

void check_policy_settings(Report& report, const Row& policy) {
  check_jump(report, policy);
  if (policy.text("action") != "allow" || !policy.option("pkt_mark").empty())
    check_lowest_priority(report, policy);
  check_own_router_port(report, policy, "output-port");
  if ((policy.text("action") == "jump") != policy.text("jump-chain").empty()) return;
  report.warning("ignored-setting", policy, "jump-chain", policy.subject() + " does not jump to any chain")
      .advise("set action = \"jump\" and `jump-chain` together");
}

void check_route_monitor(Report& report, const Row& route) {
  const Row* session = report.model.reference(route, "bfd");
  if (session == nullptr || Ip::parse(session->text("dst-ip")) == Ip::parse(route.text("nexthop"))) return;
  report
      .warning("ignored-setting", route, "bfd",
               fmt::format("{} monitors {}, which is not the next hop of {}", session->subject(),
                           session->text("dst-ip"), route.subject()))
      .advise(fmt::format("use a session with dst-ip = \"{}\"", route.text("nexthop")));
}

void require_ip_address(Report& report, const Row& row, const char* key, bool may_be_ipv6) {
  if (const auto address = Ip::parse(row.text(key)); address && (may_be_ipv6 || !address->v6)) return;
  const char* const expected = may_be_ipv6 ? "an IP address" : "an IPv4 address";
  report
      .error("bad-address", row, key,
             fmt::format("`{}` of {} is `{}`; expected {}", key, row.subject(), row.text(key), expected))
      .advise(fmt::format("write {}", expected));
}

void check_meter(Report& report, const Row& row, const std::string& key, const std::string& name,
                 std::set<Span>& reported) {
  const Model& model = report.model;
  if (name.empty() || model.named(catalog::meter(), name) != nullptr ||
      (!model.is_complete() && !reported.insert(row.place(key)).second))
    return;
  std::vector<std::string> names;
  if (report.may_search(model.all(catalog::meter()).size()))
    for (const Row& meter : model.all(catalog::meter())) names.push_back(meter.name());
  report
      .missing("unknown-meter", row, key,
               fmt::format("{} uses meter `{}`, which {}{}the rate is not limited", row.subject(), name,
                           report.is_absent(), report.so()),
               "")
      .about(name)
      .advise(did_you_mean(nearest(name, names), fmt::format("define it as [meters.{}]", name)));
}

}  // namespace

void check_nat_addresses(Report& report) {
  for (const Row& rule : report.model.all(catalog::nat())) {
    const auto outer = Prefix::parse(rule.text("external-ip"));
    const auto inner = Prefix::parse(rule.text("logical-ip"));
    // A database may spell one address as a network of one.
    const bool is_network = report.model.is_complete() ? inner && *inner != Prefix::of(inner->address)
                                                       : rule.text("logical-ip").contains('/');
    if (outer &&
        (!inner || inner->address.v6 != outer->address.v6 || (is_network && rule.text("type") != "snat")))
      report
          .error("bad-address", rule, "logical-ip",
                 "`logical-ip` must be an address of the same IP family as `external-ip`")
          .advise("use one address of that family; a network is allowed only with type = \"snat\"");
  }
}

void check_row_settings(Report& report) {
  const Model& model = report.model;
  for (const Row& rule : model.all(catalog::nat())) check_nat_settings(report, rule);
  for (const Row& policy : model.all(catalog::router_policy())) check_policy_settings(report, policy);
  for (const Row& rule : model.all(catalog::qos())) check_lowest_priority(report, rule);
  for (const Row& route : model.all(catalog::static_route())) check_route_monitor(report, route);
  for (const Row& mirror : model.all(catalog::mirror()))
    if (mirror.text("type") == "gre" || mirror.text("type") == "erspan")
      require_ip_address(report, mirror, "sink", true);
  for (const Row& relay : model.all(catalog::dhcp_relay()))
    require_ip_address(report, relay, "servers", false);
  for (const Row& group : model.all(catalog::forwarding_group()))
    require_ip_address(report, group, "vip", false);
}

void check_rate_limits(Report& report) {
  std::set<Span> reported;
  for (const RowKind* kind : {&catalog::acl(), &catalog::switch_acl()})
    for (const Row& acl : report.model.all(*kind))
      // Kubernetes names its meter in every ACL, but OVN uses it only for logging.
      if (!report.model.is_complete() || acl.flag("log"))
        check_meter(report, acl, "meter", acl.text("meter"), reported);
  for (const Row& policy : report.model.all(catalog::copp()))
    for (const auto& [protocol, meter] : policy.map("meters"))
      check_meter(report, policy, "meters." + protocol, meter, reported);
  for (const Row& rule : report.model.all(catalog::qos()))
    if (rule.is_set("bandwidth") ? !rule.map("bandwidth").contains("rate") : !rule.is_set("action"))
      report
          .warning("ignored-setting", rule, "bandwidth",
                   rule.subject() + " has no `rate`, so it limits nothing")
          .advise("add bandwidth = { rate = <kbit/s> }, or set only `action`");
}

}  // namespace kiln::network
