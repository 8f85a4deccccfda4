#include <fmt/format.h>

#include <algorithm>

#include "base/quote.h"
#include "catalog/catalog.h"
#include "resources/bgp/bgp.h"
#include "resources/bgp/seen.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/ids.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/removal.h"
#include "resources/shell.h"
#include "resources/steps.h"

// Kind `vrf/<node>`. It is kiln's and not ovn-controller's, which would take it away whenever it stops.

namespace kiln::resources {
namespace {

constexpr const char* kLinksUnit = "kiln-bgp-links.service";
constexpr const char* kLinksUnitText = R"([Unit]
Description=kiln: VRF and veths for BGP
Before=ovn-controller.service bird.service frr.service

[Service]
ExecStartPre=/bin/sh {0} up
ExecStart=/bin/sh {0} ask_neighbours
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target ovn-controller.service
)";

/// OVN answers for the same address, so duplicate address detection would fail.
std::string address_command(const BgpLink& link, const std::string& address) {
  return "; ip address replace" + quote_words({address, "dev", link.veth}) +
         (address.contains(':') ? " nodad" : "");
}

/// With a numbered link, `ask_neighbours` also covers global next hops, and those without a neighbour entry:
/// `ip -batch` exits when it cannot delete one. Other nodes keep the script that released plans contain.
std::string links_functions(const std::vector<BgpLink>& links) {
  constexpr std::pair<std::string_view, std::string_view> kForNumberedLinks[] = {
      {"*' fe80:'*-bgp*", "*' via '*:*-bgp*"},
      {"'fe80:[0-9a-f:]* dev [^ ]*'", "'[0-9a-f]*:[0-9a-f:]* dev [^ ]*-bgp'"},
      {"neighbour delete", "neighbour flush to"}};
  std::string text = shell::bgp_links;
  if (std::ranges::any_of(links, &BgpLink::is_numbered))
    for (const auto& [from, to] : kForNumberedLinks) text.replace(text.find(from), from.size(), to);
  return text;
}

void add_veth_addresses(const BgpLink& link, const std::vector<std::string>& addresses, State& state) {
  if (link.is_numbered())
    state[link.veth + " addresses"] = std::set<std::string>(addresses.begin(), addresses.end());
}

class Vrf : public Resource {
 public:
  Vrf(const Context& context, const NodeSpec& node)
      : Resource(vrf_id(node.name), node.name, node.bgp.places.at("interfaces")),
        look_{*node.bgp.vrf},
        links_(bgp_links(context.desired.cluster.name, node)) {
    const std::string header = file_header(context.desired.cluster.name, id().text());
    unit_ = header + fmt::format(kLinksUnitText, kBgpLinksPath);
    script_ =
        header + "set -e\n" + links_functions(links_) + "up() { links_up " + std::to_string(look_.table);
    for (const BgpLink& link : links_)
      script_ += quote_words({link.veth + '/' + link.veth_peer + '/' + link.mac});
    for (const BgpLink& link : links_)
      for (const std::string& address : link.addresses) script_ += address_command(link, address);
    script_ += "; }\n\"$1\"\n";
    // A new script is not worth a restart of the unit.
    if (const auto* file = context.facts.seen<FileSeen>(host(), FileLook{kBgpLinksPath});
        file && file->content == earlier_links_script(script_))
      script_ = file->content;
  }

  std::vector<Probe> probes() const override {
    return {{host(), look_},
            {host(), HostLook{}},
            {host(), UnitLook{kLinksUnit}},
            {host(), FileLook{kBgpLinksPath}},
            {host(), outdated_look(kLinksUnit)},
            {host(), FileLook{unit_path(kLinksUnit)}}};
  }
  std::vector<Need> needs() const override {
    return {{packages_id(host()), "ethtool must be installed first"}};
  }

  std::optional<State> wanted() const override {
    State state{{"table", std::to_string(look_.table)}, {"rule l3mdev", true}};
    for (const BgpLink& link : links_) {
      state[link.veth] = link.mac + ", up in " + kVrf;
      add_veth_addresses(link, link.addresses, state);
    }
    add_unit_wanted(state, kLinksUnit);
    add_file_wanted(state, kBgpLinksPath);
    add_file_wanted(state, unit_path(kLinksUnit));
    return state;
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    const auto* text = facts.seen<TextSeen>(host(), look_);
    const auto* there = facts.seen<HostSeen>(host(), HostLook{});
    if (!text || !there) return Absent{};
    if (facts.absent(host(), FileLook{kBgpLinksPath})) {
      for (const BgpLink& link : links_)
        if (const LinkSeen* veth = there->find_link(link.veth); veth && veth->mac != link.mac)
          return Foreign{"interface " + link.veth + " on " + host() +
                         " already exists and is not managed by kiln"};
      return Absent{};
    }
    const VrfSeen vrf = read_vrf(text->text);
    const auto is_up = [&](const std::string& name) {
      return there->find_link(name) && there->find_link(name)->up;
    };
    State state{{"rule l3mdev", vrf.rules >= 2}};
    if (vrf.tables.contains(kVrf)) state["table"] = vrf.tables.at(kVrf) + (is_up(kVrf) ? "" : ", down");
    for (const BgpLink& link : links_)
      if (const LinkSeen* veth = there->find_link(link.veth)) {
        state[link.veth] = veth->mac + (veth->up && is_up(link.veth_peer) ? ", up in " : ", down in ") +
                           (veth->master.empty() ? "no VRF" : veth->master);
        add_veth_addresses(link, veth->addresses, state);
      }
    add_unit_seen(facts, host(), kLinksUnit, state);
    add_file_seen(facts, host(), kBgpLinksPath, script_, state);
    add_unit_file_seen(facts, host(), kLinksUnit, unit_, state);
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (std::vector<Step> steps; add_reload_step(change, kLinksUnit, steps)) return steps;
    Step step = make_step(change, "links", "set up the BGP VRF and its veths");
    // Stopped first: a run that is killed leaves no new script that has not run.
    step.actions = {UnitAction{kLinksUnit, UnitVerb::stop}, WriteFile{kBgpLinksPath, script_, 0644},
                    WriteFile{unit_path(kLinksUnit), unit_, 0644}, UnitAction{kLinksUnit, UnitVerb::enable},
                    UnitAction{kLinksUnit, UnitVerb::start}};
    for (const BgpLink& link : links_)
      for (const std::string& address : stale_addresses(link, facts))
        step.actions.insert(step.actions.begin() + 1, RemoveAddress{link.veth, address});
    step.risk = change.verb == Verb::create ? Risk::none : Risk::data_plane;
    return only(std::move(step));
  }

 private:
  /// An unnumbered link loses only the addresses that the installed script gave it.
  std::vector<std::string> stale_addresses(const BgpLink& link, const Facts& facts) const {
    const auto* there = facts.seen<HostSeen>(host(), HostLook{});
    const auto* script = facts.seen<FileSeen>(host(), FileLook{kBgpLinksPath});
    const LinkSeen* veth = there ? there->find_link(link.veth) : nullptr;
    if (!veth) return {};
    std::vector<std::string> stale = veth->addresses;
    std::erase_if(stale, [&](const std::string& address) {
      return link.is_numbered() ? std::ranges::count(link.addresses, address) > 0
                                : !script || !script->content.contains(address_command(link, address));
    });
    return stale;
  }

  VrfLook look_;
  std::vector<BgpLink> links_;
  std::string unit_;
  std::string script_;
};

/// The unit's last run takes the links away. The script goes last: by it a run that was killed is found.
Removal unwanted_vrf(const NodeSpec& node) {
  std::vector<Need> needs{{bgp_ports_id(node.name), "the veths are removed from Open vSwitch first"},
                          {{catalog::logical_router().name, bgp_router(node.name)},
                           "the router must stop writing to the VRF's table first",
                           true}};
  for (const char* daemon : kBgpDaemons)
    needs.push_back({bgp_daemon_id(node.name, daemon), "the BGP daemon closes its sessions first"});
  const std::string last_unit = fmt::format(
      "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh {} links_down\n", kBgpLinksPath);
  return {.id = vrf_id(node.name),
          .host = node.name,
          .span = node.places.self,
          .probes = {{node.name, FileLook{kBgpLinksPath}}},
          .seen = {{"vrf", std::string(kVrf)}},
          .needs = std::move(needs),
          .title = "delete the BGP VRF and its veths",
          .actions = {UnitAction{kLinksUnit, UnitVerb::disable}, UnitAction{kLinksUnit, UnitVerb::stop},
                      WriteFile{unit_path(kLinksUnit), last_unit, 0644}, DaemonReload{},
                      UnitAction{kLinksUnit, UnitVerb::start}, UnitAction{kLinksUnit, UnitVerb::stop},
                      RemoveFile{unit_path(kLinksUnit)}, DaemonReload{}, RemoveFile{kBgpLinksPath}},
          .risk = Risk::data_plane};
}

}  // namespace

std::string earlier_links_script(std::string script) {
  const auto replace = [&](std::string_view first, std::string_view last, std::string_view earlier) {
    if (const std::size_t at = script.find(first); at != std::string::npos)
      script.replace(at, script.find(last, at) + last.size() - at, earlier);
  };
  replace("vrf=$([", R"("$vrf" ])", R"(ip -d link show kilnvrf 2>/dev/null | grep -q "vrf table $1 ")");
  replace("mac=$([", R"("$mac")", R"sh(if [ "$(cat "/sys/class/net/$1/address" 2>/dev/null)")sh");
  replace("cd /sys/class/net", "done",
          R"(ip -o link show type veth | sed -En 's/^[0-9]+: ([^@]+)@.* alias kiln-bgp$/\1/p')");
  return script;
}

std::vector<const NodeSpec*> bgp_nodes(const Desired& desired) {
  std::vector<const NodeSpec*> nodes = desired.nodes_in_file_order();
  std::erase_if(nodes, [](const NodeSpec* node) { return !node->bgp.is_on(); });
  return nodes;
}

std::vector<Probe> marks_of_bgp(const HostName& node) {
  std::vector<Probe> probes{{node, FileLook{kBgpLinksPath}}};
  for (const char* daemon : kBgpDaemons) probes.push_back({node, bgp_daemon_mark(daemon)});
  return probes;
}

void make_vrfs(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (node->bgp.is_on())
      resources.push_back(std::make_unique<Vrf>(context, *node));
    else if (context.facts.seen(node->name, FileLook{kBgpLinksPath}))
      resources.push_back(make_removal(unwanted_vrf(*node)));
}

}  // namespace kiln::resources
