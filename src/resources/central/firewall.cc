#include "resources/central/firewall.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/address.h"
#include "base/number.h"
#include "base/text.h"
#include "resources/central/central.h"
#include "resources/central/rbac.h"
#include "resources/kinds.h"
#include "resources/steps.h"

// Kind `firewall/<node>`: one table of nftables on a central, which names the ports of the databases and no
// other.

namespace kiln::resources {
namespace {

constexpr const char* kFirewallUnit = "kiln-firewall.service";
constexpr const char* kTable = "table inet kiln";
constexpr const char* kLoaded = "loaded";

/// It flushes all tables whenever it starts, reloads or stops.
constexpr const char* kNftablesUnit = "nftables.service";
constexpr const char* kLoadAgain = R"([Service]
ExecStartPost=-/usr/sbin/nft -f {0}
ExecReload=-/usr/sbin/nft -f {0}
ExecStopPost=-/usr/sbin/nft -f {0}
)";
constexpr const char* kFirewallUnitText = R"([Unit]
Description=kiln: who reaches the databases of OVN
DefaultDependencies=no
After=local-fs.target nftables.service
Before=ovn-ovsdb-server-nb.service ovn-ovsdb-server-sb.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c '{0}'
ExecReload=/bin/sh -c '{0}'
ExecStop=-/usr/sbin/nft delete table inet kiln

[Install]
WantedBy=multi-user.target
)";
constexpr const char* kLoadRules = "nft -f {0} && nft list table inet kiln | cat - {0} >/run/kiln-firewall";

ResourceId firewall_id(const HostName& node) {
  return {"firewall", node};
}

/// What somebody may reach; each has what those before it have.
enum class Rank { chassis, client, member };

void admit(Admitted& to, const std::string& address, Rank rank) {
  to[client_port(Database::southbound)].insert(address);
  if (rank >= Rank::client)
    for (const int port : {client_port(Database::northbound), kUnrestrictedPort}) to[port].insert(address);
  if (rank == Rank::member)
    for (const Database database : kClustered) to[raft_port(database)].insert(address);
}

Admitted admitted_by_file(const Context& context) {
  Admitted all;
  for (const std::string& network : context.desired.firewall.chassis) admit(all, network, Rank::chassis);
  for (const std::string& network : context.desired.firewall.clients) admit(all, network, Rank::client);
  for (const auto& [name, node] : context.desired.nodes) {
    if (context.placement.has(name, "chassis")) admit(all, node.address, Rank::chassis);
    if (node.stays() && node.client) admit(all, node.address, Rank::client);
    if (context.placement.has(name, "central")) admit(all, node.address, Rank::member);
  }
  return all;
}

bool is_among(const IpAddress& peer, const std::set<std::string>& listed) {
  return listed.contains(peer.text) || std::ranges::any_of(listed, [&](const std::string& text) {
           const auto network = IpInterface::parse(text);
           return network && network->contains(peer);
         });
}

class Firewall : public Resource {
 public:
  Firewall(const Context& context, const NodeSpec& node)
      : Resource(firewall_id(node.name), node.name, context.desired.firewall.places.at("manage")),
        admitted_(admitted(context)),
        centrals_(context.placement.centrals) {
    const std::string header = file_header(context.desired.cluster.name, id().text());
    rules_ = header + firewall_rules(admitted_);
    drop_in_ = header + fmt::format(kLoadAgain, kRulesPath);
    unit_ = header + fmt::format(kFirewallUnitText, fmt::format(kLoadRules, kRulesPath));
  }

  std::vector<Probe> probes() const override {
    return {{host(), FileLook{kRulesPath}},
            {host(), FileLook{unit_path(kFirewallUnit)}},
            {host(), FileLook{drop_in_path(kNftablesUnit)}},
            {host(), UnitLook{kFirewallUnit}},
            {host(), FirewallLook{}}};
  }
  std::vector<Need> needs() const override {
    return {{packages_id(host()), "they bring nft", true},
            {guard_id(host()), "it would take the change back"}};
  }
  std::optional<State> wanted() const override {
    State state{{kTable, std::string(kLoaded)},
                {kFirewallUnit, std::string("active")},
                {kRulesPath, lines_of_rules(rules_)}};
    add_enabled(state, kFirewallUnit);
    add_file_wanted(state, drop_in_path(kNftablesUnit));
    add_file_wanted(state, unit_path(kFirewallUnit));
    return state;
  }
  Observation observe(const Facts& facts) const override {
    for (const Probe& probe : probes())
      if (auto why = facts.unknown(host(), probe.look)) return Unknown{*why};
    const auto* rules = facts.seen<FileSeen>(host(), FileLook{kRulesPath});
    if (!rules) return Absent{};
    State state{{kRulesPath, lines_of_rules(rules->content)}};
    for (const auto& words : told(facts, host(), "table", 2)) state[kTable] = words[1];
    if (const auto* unit = facts.seen<UnitSeen>(host(), UnitLook{kFirewallUnit}))
      state[kFirewallUnit] = unit->active_state;
    if (auto why = add_enabled_seen(facts, host(), kFirewallUnit, state)) return Unknown{*why};
    if (auto why = add_file_seen(facts, host(), drop_in_path(kNftablesUnit), drop_in_, state))
      return Unknown{*why};
    if (auto why = add_unit_file_seen(facts, host(), kFirewallUnit, unit_, state)) return Unknown{*why};
    return state;
  }
  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (change.verb == Verb::create)
      for (const HostName& central : centrals_) KILN_TRY(check_sessions(facts, central));
    Step step = make_step(change, "load", "let to the databases only who needs them");
    step.actions = {WriteFile{kRulesPath, rules_, 0644},
                    WriteFile{unit_path(kFirewallUnit), unit_, 0644},
                    WriteFile{drop_in_path(kNftablesUnit), drop_in_, 0644},
                    DaemonReload{},
                    UnitAction{kFirewallUnit, UnitVerb::enable},
                    UnitAction{kFirewallUnit, UnitVerb::start},
                    UnitAction{kFirewallUnit, UnitVerb::reload}};
    step.risk = Risk::control_plane;
    arm(step, {.unit = kFirewallUnit,
               .files = {kRulesPath, unit_path(kFirewallUnit), drop_in_path(kNftablesUnit)},
               .links = {},
               .within_s = 60});
    return only(std::move(step));
  }

 private:
  /// So that a plan shows those that change.
  static std::set<std::string> lines_of_rules(const std::string& rules) {
    std::set<std::string> lines;
    for (const std::string& line : split(rules, '\n')) lines.emplace(trim(line));
    return lines;
  }

  /// Lines of the look that begin so, and have so many words.
  static std::vector<std::vector<std::string>> told(const Facts& facts, const HostName& central,
                                                    const char* first, std::size_t count) {
    std::vector<std::vector<std::string>> lines;
    const auto* seen = facts.seen<TextSeen>(central, FirewallLook{});
    for (const std::string& line : split(seen ? seen->text : "", '\n'))
      if (auto words = split(line, ' '); words.size() == count && words[0] == first)
        lines.push_back(std::move(words));
    return lines;
  }

  /// Whoever works with the databases now, and is not listed, was forgotten. He may come here after the next
  /// election.
  Result<> check_sessions(const Facts& facts, const HostName& central) const {
    for (const auto& words : told(facts, central, "session", 3)) {
      const auto listed = admitted_.find(number_in<int>(words[1]).value_or(0));
      const auto peer = IpAddress::parse(words[2]);
      if (listed == admitted_.end() || !peer || is_among(*peer, listed->second) ||
          is_among(*peer, {"127.0.0.0/8", "::1"}))
        continue;
      return fail(ErrorCode::precondition,
                  fmt::format("{} has a session on port {} of {}, and would be shut out: end it, or add it "
                              "to `clients` or `chassis` in [firewall]",
                              peer->text, listed->first, central));
    }
    return {};
  }

  Admitted admitted_;
  std::vector<HostName> centrals_;
  std::string rules_;
  std::string unit_;
  std::string drop_in_;
};

/// Its rules go last: by them a run that was killed is found.
class UnwantedFirewall : public Resource {
 public:
  UnwantedFirewall(const NodeSpec& node, bool goes_first)
      : Resource(firewall_id(node.name), node.name, node.places.self), goes_first_(goes_first) {}
  std::vector<Probe> probes() const override { return marks_of_firewall(host()); }
  std::optional<State> wanted() const override { return std::nullopt; }
  std::vector<Need> needs() const override {
    std::vector<Need> needs{{guard_id(host()), "it would take the change back"}};
    if (!goes_first_)
      for (const Database database : kClustered)
        needs.push_back({database_id(host(), database), "the servers go first"});
    return needs;
  }
  Observation observe(const Facts&) const override { return State{{kRulesPath, std::string("there")}}; }
  Steps steps(const Change& change, const Facts&, Random&) const override {
    Step step = make_step(change, "remove", "remove kiln's table of nftables");
    step.actions = {UnitAction{kFirewallUnit, UnitVerb::disable},
                    UnitAction{kFirewallUnit, UnitVerb::stop},
                    RemoveFile{unit_path(kFirewallUnit)},
                    RemoveFile{drop_in_path(kNftablesUnit)},
                    DaemonReload{},
                    RemoveFile{"/run/kiln-firewall"},
                    RemoveFile{kRulesPath}};
    return only(std::move(step));
  }

 private:
  bool goes_first_;
};

bool has_rules(const Context& context, const HostName& node) {
  return context.facts.seen(node, FileLook{kRulesPath});
}

bool wants_rules(const Context& context, const HostName& node) {
  return context.desired.firewall.manage != "none" && context.placement.has(node, "central");
}

/// A table that is no longer wanted stays as long as the servers of a central that leaves, unless it would
/// keep out one that joins.
bool goes_first(const Context& context, const HostName& node) {
  return context.placement.has(node, "central") ||
         std::ranges::any_of(context.nodes_with("central"), [&](const NodeSpec* central) {
           return std::ranges::any_of(context.memberships, [&](const auto& of) {
             return !of.second.has(*central, of.first) && !of.second.put_off.contains(central->name);
           });
         });
}

}  // namespace

Admitted admitted(const Context& context) {
  Admitted all = admitted_by_file(context);
  // Any node may say that it is a member: that keeps it in, and gets nobody in.
  std::set<std::string> inside;
  for (const HostName& central : context.placement.centrals)
    if (const auto* rules = context.facts.seen<FileSeen>(central, FileLook{kRulesPath}))
      inside.merge(admitted_in(rules->content)[raft_port(Database::northbound)]);
  const auto keep = [&](const std::string& server) {
    for (const std::string& address : addresses_in(server))
      if (inside.empty() || inside.contains(address)) admit(all, address, Rank::member);
  };
  for (const auto& [database, members] : context.memberships) {
    for (const auto& [server, id] : members.servers) keep(server);
    for (const auto& [node, server] : members.addresses) keep(server);
  }
  for (const auto& [name, node] : context.desired.nodes)
    if (context.facts.seen(name, FileLook{controller_environment_path()}))
      admit(all, node.address, Rank::chassis);
  return all;
}

bool admits_for_now(const Context& context) {
  return !context.placement.centrals.empty() && wants_rules(context, context.placement.centrals.front()) &&
         admitted(context) != admitted_by_file(context);
}

std::string firewall_rules(const Admitted& admitted) {
  std::string text = fmt::format("{0}\ndelete {0}\n{0} {{\n  chain input {{\n", kTable) +
                     "    type filter hook input priority filter; policy accept;\n    iifname lo accept\n";
  for (const auto& [port, peers] : admitted) {
    std::map<std::string, std::vector<std::string>> by_family;
    for (const std::string& peer : peers) by_family[peer.contains(':') ? "ip6" : "ip"].push_back(peer);
    for (const auto& [family, listed] : by_family)
      text += fmt::format("    tcp dport {} {} saddr {{ {} }} accept\n", port, family, join(listed, ", "));
    text += fmt::format("    tcp dport {} drop\n", port);
  }
  return text + "  }\n}\n";
}

Admitted admitted_in(const std::string& rules) {
  Admitted all;
  for (const std::string& line : split(rules, '\n')) {
    const std::vector<std::string> words = split(trim(line), ' ');
    // tcp dport PORT ip saddr { A, B } accept
    for (std::size_t at = 6; at + 2 < words.size() && words[0] == "tcp"; ++at)
      all[number_in<int>(words[2]).value_or(0)].insert(words[at].substr(0, words[at].find(',')));
  }
  return all;
}

std::vector<Need> needs_of_firewalls(const Context& context) {
  std::set<HostName> nodes(context.placement.centrals.begin(), context.placement.centrals.end());
  for (const auto& [database, members] : context.memberships)
    for (const auto& [node, server] : members.addresses) nodes.insert(node);
  std::vector<Need> needs;
  for (const HostName& node : nodes)
    if (wants_rules(context, node) || (has_rules(context, node) && goes_first(context, node)))
      needs.push_back({firewall_id(node), "it is let in first", !has_rules(context, node)});
  return needs;
}

std::vector<Probe> marks_of_firewall(const HostName& node) {
  return {{node, FileLook{kRulesPath}}};
}

void make_firewalls(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
    if (wants_rules(context, node->name))
      resources.push_back(std::make_unique<Firewall>(context, *node));
    else if (has_rules(context, node->name))
      resources.push_back(std::make_unique<UnwantedFirewall>(*node, goes_first(context, node->name)));
  }
}

}  // namespace kiln::resources
