#include <algorithm>

#include "base/text.h"
#include "catalog/catalog.h"
#include "resources/bgp/bgp.h"
#include "resources/bgp/seen.h"
#include "resources/central/rollout.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/ids.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/removal.h"
#include "resources/steps.h"

// Kind `bgp-daemon/<node>/<bird|frr>`: its whole configuration, and that it runs with it.

namespace kiln::resources {
namespace {

constexpr const char* kPassword = "password";
const std::string kAsReferred = "the file's";

/// So that a plan shows those that change.
std::set<std::string> each_line(const std::vector<std::string>& lines) {
  std::set<std::string> trimmed;
  for (const std::string& line : lines)
    if (!line.empty()) trimmed.emplace(trim(line));
  return trimmed;
}

class BgpDaemon : public Resource {
 public:
  BgpDaemon(const Context& context, const NodeSpec& node, std::int64_t asn)
      : Resource(bgp_daemon_id(node.name, node.bgp.daemon), node.name, node.bgp.places.self),
        daemon_(node.bgp.daemon),
        unit_(daemon_ + ".service"),
        path_("/etc/" + daemon_ + '/' + daemon_ + ".conf"),
        password_(node.bgp.password.text()),
        package_{bgp_package(node, context.facts)},
        header_(file_header(context.desired.cluster.name, id().text())),
        adopts_(context.desired.cluster.adopt),
        is_drained_(node.drained()) {
    text_ = bgp_configuration(context.desired.cluster.name, node, asn,
                              upstream_version(context.facts, host(), package_.package));
    if (const auto* last = context.facts.seen<FileSeen>(host(), last_bgp_configuration(daemon_)))
      text_ = keep_deployed_text(std::move(text_), node.bgp, last->content);
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes{{host(), BgpLook{daemon_}},
                              {host(), UnitLook{unit_}},
                              {host(), package_},
                              {host(), last_bgp_configuration(daemon_)},
                              {host(), bgp_daemon_mark(daemon_)}};
    if (!password_.empty()) probes.push_back({kController, SecretLook{password_}});
    return probes;
  }

  std::vector<Need> needs() const override {
    return {{asn_id(host()), "the AS number is recorded first"},
            {bgp_ports_id(host()), "the BGP daemon reaches its peers through these ports"},
            {guard_id(host()), "an earlier rollback timer would undo the change"},
            {bgp_daemon_id(host(), other()), "only one daemon can listen on the BGP port"}};
  }

  std::optional<State> wanted() const override {
    State state{{path_, each_line(split(text_, '\n'))}, {"mode", "640 " + daemon_}};
    add_unit_wanted(state, unit_);
    if (!password_.empty()) state[kPassword] = kAsReferred;
    return state;
  }

  Observation observe(const Facts& facts) const override {
    for (const Probe& probe : probes())
      if (auto why = facts.unknown(host(), probe.look); why && probe.host == host()) return Unknown{*why};
    if (facts.absent(host(), package_))
      return Unknown{"the version of " + package_.package + " is known only after it is installed"};
    const BgpSeen seen = bgp_on(facts, host(), daemon_).value_or(BgpSeen{});
    if (facts.absent(host(), bgp_daemon_mark(daemon_))) {
      if (adopts_ || !routes_for_others(seen)) return Absent{};
      return Foreign{path_ + " on " + host() +
                     " is not managed by kiln: set `daemon = \"none\"` to keep it, or `adopt = true` in "
                     "[cluster] to replace it"};
    }
    State state{{path_, each_line(seen.lines)}, {"mode", seen.file}};
    add_unit_seen(facts, host(), unit_, state);
    if (seen.unread) state["runs with"] = std::string("another configuration");
    // Who lacks the secret plans all else, and is warned.
    if (!password_.empty()) state[kPassword] = kAsReferred;
    if (const auto* digest = facts.seen<TextSeen>(kController, SecretLook{password_});
        digest && digest->text != seen.password)
      state[kPassword] = std::string("another one");
    for (const BgpSession& session : seen.sessions)
      if (session.state == "Down" && !session.is_over_limit())
        state["session on " + session.veth] = std::string("disabled");
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (auto why = facts.unknown(kController, SecretLook{password_}); why && !password_.empty())
      return hindered(Reason::unknown, *why);
    Step step =
        make_step(change, "configure", daemon_ == "frr" ? "configure and restart FRR" : "configure BIRD");
    step.actions.push_back(ConfigureBgp{daemon_, header_ + text_, password_});
    const BgpSeen seen = bgp_on(facts, host(), daemon_).value_or(BgpSeen{});
    // The host may be reached by its routes.
    if (change.verb == Verb::create && routes_for_others(seen))
      arm(step, {.unit = unit_,
                 .files = {path_, path_ + ".kiln-former", "/etc/" + daemon_ + "/daemons",
                           "/etc/" + daemon_ + "/daemons.kiln-former", last_bgp_configuration(daemon_).path,
                           "/etc/kiln/" + daemon_ + ".running", "/etc/kiln/" + daemon_ + ".loading",
                           bgp_daemon_mark(daemon_).path},
                 .links = {},
                 .within_s = 60});
    if (is_drained_ ||
        (!has_session(facts, host(), daemon_) && !facts.seen(host(), bgp_daemon_mark(other()))))
      return only(std::move(step));
    // What cuts one node from its peers does not come to the next.
    step.gates.push_back({host(), BgpEstablished{daemon_}, Duration{45000}});
    step.pool = "bgp";
    step.pool_limits.max_failed = 0;
    step.risk = Risk::data_plane;
    return only(std::move(step));
  }

 private:
  const char* other() const { return daemon_ == "bird" ? "frr" : "bird"; }

  /// More than a package's own has.
  static bool routes_for_others(const BgpSeen& seen) {
    return std::ranges::any_of(seen.lines, [](const std::string& line) {
      for (const char* word : {"bgp", "ospf", "rip", "babel", "isis", "route ", "include "})
        if (line.substr(0, line.find('#')).contains(word)) return true;
      return false;
    });
  }

  std::string daemon_;
  std::string unit_;
  std::string path_;
  std::string password_;  ///< its reference, or ""
  PackageLook package_;
  std::string header_;
  std::string text_;
  bool adopts_;
  bool is_drained_;  ///< its sessions pass through br-int, and so they end
};

/// `successor`: the package of the daemon that takes its place, or "".
Removal unwanted_bgp_daemon(const Facts& facts, const NodeSpec& node, const std::string& daemon,
                            const std::string& successor, std::vector<Need> needs) {
  std::optional<Hindrance> hindrance;
  if (!successor.empty() && facts.absent(node.name, PackageLook{successor}))
    hindrance.emplace(Reason::unknown, daemon + " keeps running until " + successor + " is installed");
  return {.id = bgp_daemon_id(node.name, daemon),
          .host = node.name,
          .span = node.places.self,
          .probes = {{node.name, bgp_daemon_mark(daemon)}},
          .seen = {{"daemon", daemon}},
          .needs = std::move(needs),
          .step = "release",
          .title = "close the BGP sessions of " + daemon + " and restore its previous configuration",
          .actions = {ReleaseBgp{daemon}},
          .risk = Risk::data_plane,
          .hindrance = std::move(hindrance)};
}

/// Peers usually pass on what the other gateways advertise. Without `import` those routes count towards
/// `max-prefixes`, even where the node's own route wins.
void warn_of_prefix_limits(const Desired& desired, std::set<std::string>& warnings) {
  std::map<std::string, std::set<HostName>> advertisers;  // by prefix
  for (const NodeSpec* node : bgp_nodes(desired))
    if (const RowSpec* gateway = desired.find(catalog::logical_router(), bgp_router(node->name)))
      for (const RowSpec* route : desired.rows_in(*gateway, catalog::static_route()))
        if (route->text("policy") != "src-ip") advertisers[route->text("ip-prefix")].insert(node->name);
  for (const NodeSpec* node : bgp_nodes(desired)) {
    if (node->bgp.daemon == "none" || !node->bgp.import.empty()) continue;
    int ipv4 = 0;
    int ipv6 = 0;
    for (const auto& [prefix, nodes] : advertisers)
      if (nodes.size() > nodes.count(node->name)) ++(prefix.contains(':') ? ipv6 : ipv4);
    if (const int most = std::max(ipv4, ipv6); most >= node->bgp.max_prefixes)
      warnings.insert(
          "other gateways advertise " + count_of(static_cast<std::size_t>(most), "prefix", "prefixes") +
          ", and `max-prefixes` of " + node->name + " is " + std::to_string(node->bgp.max_prefixes) +
          ": if a peer passes them on, this node may exceed the limit and shut the session down; set "
          "`import` or raise `max-prefixes`");
  }
}

}  // namespace

std::string bgp_package(const NodeSpec& node, const Facts& facts) {
  if (node.bgp.daemon == "bird") return facts.seen(node.name, PackageLook{"bird2"}) ? "bird2" : "bird3";
  return node.bgp.daemon == "frr" ? "frr" : "";
}

std::set<std::string> warnings_of_bgp(const Context& context) {
  std::set<std::string> warnings;
  for (const NodeSpec* node : bgp_nodes(context.desired))
    if (const std::string password = node->bgp.password.text();
        !password.empty() && node->bgp.daemon != "none")
      if (const auto why = context.facts.unknown(kController, SecretLook{password}))
        warnings.insert("the BGP password is neither compared nor changed: " + *why);
  warn_of_prefix_limits(context.desired, warnings);
  return warnings;
}

void make_bgp_daemons(const Context& context, Resources& resources) {
  for (const auto& [node, asn] : asns_of(context.desired, context.facts))
    resources.push_back(std::make_unique<BgpDaemon>(context, context.node(node), asn));
  std::vector<Need> earlier;
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    for (const char* daemon : kBgpDaemons) {
      if ((node->bgp.is_on() && node->bgp.daemon == daemon) ||
          !context.facts.seen(node->name, bgp_daemon_mark(daemon)))
        continue;
      const std::string successor = node->bgp.is_on() ? bgp_package(*node, context.facts) : "";
      resources.push_back(make_removal(unwanted_bgp_daemon(
          context.facts, *node, daemon, successor, successor.empty() ? std::vector<Need>{} : earlier)));
      if (!successor.empty())
        earlier = {{bgp_daemon_id(node->name, node->bgp.daemon),
                    "nodes switch their BGP daemon one at a time", true}};
    }
}

}  // namespace kiln::resources
