#include <fmt/format.h>

#include <algorithm>

#include "base/number.h"
#include "base/text.h"
#include "resources/central/firewall.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/paths.h"
#include "resources/steps.h"

// Kind `firewalld/<node>`: one policy, which comes before the zones and is wholly kiln's.

namespace kiln::resources {
namespace {

constexpr const char* kFirewalld = "firewalld.service";
constexpr const char* kInForce = "rules in force";

class Policy : public Resource {
 public:
  Policy(const Context& context, const NodeSpec& node, Filter filter)
      : Resource({"firewalld", node.name}, node.name, context.desired.firewall.places.at("manage")),
        filter_(std::move(filter)) {
    const std::string& zone = context.desired.firewall.zone;
    text_ = fmt::format(
        "<policy target=\"CONTINUE\" priority=\"-10\">\n  <description>{}</description>\n  <ingress-zone "
        "name=\"{}\"/>\n  <egress-zone name=\"HOST\"/>\n",
        trim(file_header(context.desired.cluster.name, id().text())), zone.empty() ? "ANY" : zone);
    for (const auto& [port, peers] : filter_.admitted) add_rules(port, peers);
    if (node.bgp.is_on()) {  // others may speak BGP elsewhere
      std::set<std::string> peers{"fe80::/10"};
      for (const auto& [interface, link] : node.bgp.links)
        for (const BgpPeerSpec& peer : link.peers) peers.insert(peer.address);
      for (const std::string& peer : peers) {
        add_peer(peer, R"(port port="179" protocol="tcp")");
        add_peer(peer, R"(port port="3784" protocol="udp")");
      }
    }
    text_ += "</policy>\n";
    zone_ = zone;
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes = filter_.probes;
    probes.insert(probes.end(), {{host(), FileLook{kPolicyPath}}, {host(), FirewalldLook{}}});
    return probes;
  }
  std::vector<Need> needs() const override { return filter_.needs; }

  std::optional<State> wanted() const override {
    if (filter_.admitted.empty()) return std::nullopt;
    State state{{kInForce, rules_}};
    add_file_wanted(state, kPolicyPath);
    return state;
  }

  Observation observe(const Facts& facts) const override {
    if (filter_.admitted.empty()) return State{{kPolicyPath, std::string("there")}};
    for (const Probe& probe : probes())
      if (auto why = facts.unknown(probe.host, probe.look); why && probe.host == host()) return Unknown{*why};
    const auto* seen = facts.seen<TextSeen>(host(), FirewalldLook{});
    const std::vector<std::string> lines = split(seen ? seen->text : "", '\n');
    if (lines.empty())
      return Foreign{"firewalld is not running on " + host() + ", and kiln does not start it",
                     Reason::not_possible};
    if (!zone_.empty() && std::ranges::count(split(lines.front(), ' '), zone_) == 0)
      return Foreign{"firewalld on " + host() + " has no zone " + zone_ + "; it has " + lines.front(),
                     Reason::not_possible};
    if (facts.absent(host(), FileLook{kPolicyPath})) return Absent{};
    State state{{kInForce, std::set<std::string>(lines.begin() + 1, lines.end())}};
    add_file_seen(facts, host(), kPolicyPath, text_, state);
    return state;
  }

  Steps steps(const Change& change, const Facts&, Random&) const override {
    if (!filter_.why_not.empty()) return fail(ErrorCode::precondition, filter_.why_not);
    const bool goes = filter_.admitted.empty();
    Step step = make_step(change, "load",
                          goes ? "delete kiln's firewalld policy" : "restrict access to the OVN ports");
    step.actions = {LoadPolicy{kPolicyPath, goes ? "" : text_}};
    step.risk = Risk::control_plane;
    if (!goes) arm(step, {.unit = kFirewalld, .files = {kPolicyPath}, .links = {}, .within_s = 60});
    return only(std::move(step));
  }

 private:
  /// Of one priority, what drops comes first (firewalld.richlanguage(5)).
  void add_rules(int port, const std::set<std::string>& peers) {
    const std::string to = fmt::format(R"(port port="{}" protocol="{}")", port, protocol_of(port));
    for (const std::string& peer : peers) add_peer(peer, to);
    text_ += fmt::format("  <rule priority=\"1\"><{}/><drop/></rule>\n", to);
    rules_.insert(fmt::format(R"(rule priority="1" {} drop)", to));
  }

  void add_peer(const std::string& peer, const std::string& to) {
    const char* const family = peer.contains(':') ? "ipv6" : "ipv4";
    text_ += fmt::format("  <rule family=\"{}\"><source address=\"{}\"/><{}/><accept/></rule>\n", family,
                         peer, to);
    rules_.insert(fmt::format(R"(rule family="{}" source address="{}" {} accept)", family, peer, to));
  }

  Filter filter_;
  std::string zone_;
  std::string text_;
  std::set<std::string> rules_;  ///< as firewall-cmd(1) lists them
};

}  // namespace

std::unique_ptr<const Resource> make_policy(const Context& context, const NodeSpec& node, Filter filter) {
  return std::make_unique<Policy>(context, node, std::move(filter));
}

}  // namespace kiln::resources
