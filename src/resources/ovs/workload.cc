#include <algorithm>

#include "base/assert.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/kinds.h"
#include "resources/nb/rows.h"
#include "resources/ovs/plugged.h"
#include "resources/ovs/port_columns.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "resources/resources.h"
#include "resources/rows/owned.h"
#include "resources/steps.h"

// Kind `workload/<name>`: a network namespace wired to a logical port, by a unit of its own so that it is
// there again after a reboot. A veth and not an internal port: a tap moved into a namespace dies with
// ovs-vswitchd.

namespace kiln::resources {
namespace {

constexpr const char* kInnerLink = "eth0";
constexpr int kDefaultVethMtu = 1500;
constexpr const char* kPortPrefix = "port";
constexpr const char* kGiveAddress = "address replace ";

/// Steps that wait for each other where a workload moves: its namespace is made on the new host, then the old
/// host lets the port go, then it is plugged on the new one.
constexpr const char* kMakeStep = "namespace";
constexpr const char* kReleaseStep = "release";
constexpr const char* kPlugStep = "port";

/// What is known of a workload and its port elsewhere.
struct Elsewhere {
  std::vector<Need> lets_go;   ///< of those that have the port, or this workload, on other hosts
  bool runs = false;           ///< on one of these hosts, which answers: so it is there that the port is up
  std::vector<Silent> silent;  ///< hosts
  std::vector<Uuid> port;      ///< rows of the port in the northbound
  std::string out_of_reach;    ///< why somebody may have the port where it cannot be taken from him, or ""
};

constexpr const char* kLinkState = "link";  ///< attribute: of both ends, "up" or "down"

class Workload : public Resource {
 public:
  Workload(const Context& context, const WorkloadSpec& spec, const RowSpec& port, Elsewhere elsewhere)
      : Resource(workload_id(spec.name), spec.node, spec.places.self),
        spec_(spec),
        port_(port.row_name()),
        mac_(mac_of(port)),
        mark_(context.mark(id())),
        cluster_(context.desired.cluster.name),
        drained_(context.node(spec.node).drained()),
        userspace_(context.node(spec.node).integration_datapath() == "netdev"),
        adopts_(context.desired.cluster.adopt),
        switch_stopped_(is_switch_stopped(context, spec.node)),
        elsewhere_(std::move(elsewhere)),
        needs_(elsewhere_.lets_go) {
    needs_.push_back({row_id(port), "the workload needs its logical switch port"});
    needs_.push_back({chassis_id(spec.node), "ovn-controller binds the port"});
    needs_.push_back({northd_id_of_any(context), "ovn-northd creates the port's flows", true});
  }

  std::vector<Probe> probes() const override {
    return {{host(), UnitLook{unit()}},          {host(), FileLook{unit_path(unit())}},
            {host(), NamespaceLook{spec_.name}}, {host(), ports_look()},
            {host(), interfaces_look()},         {host(), HostLook{}},
            {kCluster, switch_ports_look()}};
  }

  std::optional<State> wanted() const override {
    State state{{"iface-id", port_},
                {"mac", mac_},
                {"mtu", std::int64_t{spec_.mtu}},
                {kLinkState, std::string("up")},
                {"protect", spec_.protect}};
    if (!spec_.ip.empty()) state["address"] = spec_.ip;
    state[unit()] = std::string("active");
    add_enabled(state, unit());
    add_file_wanted(state, unit_path(unit()));
    return state;
  }
  std::vector<Need> needs() const override { return needs_; }

  Observation observe(const Facts& facts) const override {
    for (const Probe& probe : probes())
      if (auto why = facts.unknown(host(), probe.look); why && probe.host != kCluster) return Unknown{*why};
    if (switch_stopped_) return Unknown{"its port cannot be inspected until Open vSwitch runs on " + host()};
    State state;
    if (const auto* seen = facts.seen<UnitSeen>(host(), UnitLook{unit()})) state[unit()] = seen->active_state;
    if (auto why = add_enabled_seen(facts, host(), unit(), state)) return Unknown{*why};
    if (auto why = add_unit_file_seen(facts, host(), unit(), unit_text(), state)) return Unknown{*why};
    // One that no unit of kiln's has made is somebody's.
    if (!state.empty() || port_row(facts) || adopts_) add_namespace(facts, state);
    if (const auto* rows = facts.seen<RowsSeen>(host(), interfaces_look())) {
      const auto named = rows->names().find(workload_link(spec_.name));
      if (named != rows->names().end()) {
        const ovsdb::Value& ids = column(rows->rows().at(named->second), "external_ids");
        if (ids.at(kOwnerKey) != mark_)
          return Foreign{"interface " + workload_link(spec_.name) + " on " + host() +
                         " already exists and is not managed by kiln"};
        if (const auto iface_id = ids.at("iface-id")) state["iface-id"] = *iface_id;
      }
    }
    if (const ovsdb::Row* port = port_row(facts); port || !state.empty()) {
      if (!elsewhere_.out_of_reach.empty() && state["iface-id"] != AttributeValue(port_))
        return Unknown{elsewhere_.out_of_reach + ": two hosts would compete for the port"};
      state["protect"] = port && !protection(*port).empty();
      if (port) add_port_columns_seen(*port, kPortPrefix, state);
      return state;
    }
    if (!adopts_ && facts.seen<NamespaceSeen>(host(), NamespaceLook{spec_.name}))
      return Foreign{"network namespace " + spec_.name + " already exists on " + host() +
                     " and is not managed by kiln: rename the workload, or set `adopt = true` in [cluster] "
                     "to adopt the namespace"};
    for (const Silent& other : elsewhere_.silent)
      if (other.name != host() && (other.starts || (!elsewhere_.runs && may_be_up(facts))))
        return Unknown{
            port_ + " may be up, and " + other.name +
            " did not report whether the port is bound there: two hosts would compete for the port"};
    return Absent{};
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    const std::string path = unit_path(unit());
    std::vector<Step> steps;
    Step link = make_step(change, kMakeStep, "set up network namespace " + spec_.name);
    // The unit as it was tells which address goes: it ends with that before there is another.
    if (spec_.ip.empty() && change.touches("address"))
      link.actions.push_back(UnitAction{unit(), UnitVerb::stop});
    if (change.touches(path)) {
      link.actions.push_back(WriteFile{path, unit_text(), 0644});
      link.actions.push_back(DaemonReload{});
    }
    if (change.touches(at_boot(unit()))) link.actions.push_back(UnitAction{unit(), UnitVerb::enable});
    const bool again =
        std::ranges::any_of(std::initializer_list<const char*>{"address", "mac", "mtu", kLinkState},
                            [&](const char* attribute) { return change.touches(attribute); });
    if (again || change.touches(path) || change.touches(unit()))
      link.actions.push_back(
          UnitAction{unit(), change.verb == Verb::create ? UnitVerb::start : UnitVerb::restart});
    if (!link.actions.empty()) link.gates.push_back({host(), UnitActive{unit()}, Duration{20000}});
    link.risk = change.verb == Verb::create ? Risk::none : Risk::data_plane;
    add_step(steps, std::move(link));

    // The binding follows iface-id at once, so it is written when MAC and address are right.
    Step wire = make_step(change, kPlugStep, "connect " + spec_.name + " to port " + port_);
    if (change.touches("iface-id")) wire.actions.push_back(Transact{Database::open_vswitch, plug(facts)});
    const auto* ports = facts.seen<RowsSeen>(host(), ports_look());
    const auto owned = ports ? ports->owned(mark_) : std::vector<Uuid>{};
    if (change.touches("protect") && !owned.empty())
      wire.actions.push_back(
          Transact{Database::open_vswitch,
                   {ovsdb::Mutate{"Port", ovsdb::by_uuid(owned.front()), set_protection(spec_.protect)}}});
    if (touches_port_columns(change, kPortPrefix) && !owned.empty()) {
      ovsdb::Transaction empty;
      empty_port_columns(change, owned.front(), kPortPrefix, empty);
      wire.actions.push_back(Transact{Database::open_vswitch, std::move(empty)});
    }
    // In maintenance nobody binds the port.
    if (!drained_) wire.gates.push_back({kCluster, PortUp{port_}, Duration{30000}});
    wire.risk = change.verb == Verb::create ? Risk::none : Risk::data_plane;
    add_step(steps, std::move(wire));
    return steps;
  }

  Span span_of(const std::string& attribute) const override {
    if (attribute == "iface-id") return spec_.places.at("port");
    if (attribute == "address") return spec_.places.at("ip");
    if (attribute == kLinkState) return spec_.places.self;
    return spec_.places.at(attribute);
  }

 private:
  std::string unit() const { return workload_unit(spec_.name); }
  std::string inside() const { return "ExecStart=/usr/sbin/ip -n " + spec_.name + ' '; }

  /// The host's end of the veth drops frames that exceed its own MTU. It keeps its default where that is
  /// enough.
  int outer_mtu() const { return std::max(spec_.mtu, kDefaultVethMtu); }

  const ovsdb::Row* port_row(const Facts& facts) const {
    const auto* rows = facts.seen<RowsSeen>(host(), ports_look());
    const auto owned = rows ? rows->owned(mark_) : std::vector<Uuid>{};
    return owned.empty() ? nullptr : &rows->rows().at(owned.front());
  }

  /// Some chassis has bound the port (ovn-nb(5), Logical_Switch_Port.up).
  bool may_be_up(const Facts& facts) const {
    if (facts.unknown(kCluster, switch_ports_look())) return true;
    const auto* rows = facts.seen<RowsSeen>(kCluster, switch_ports_look());
    if (!rows) return false;
    std::vector<Uuid> port = elsewhere_.port;
    // One that is nobody's yet has no mark.
    if (const auto named = rows->names().find(port_); named != rows->names().end())
      port.push_back(named->second);
    return std::ranges::any_of(port, [&](const Uuid& uuid) {
      const auto row = rows->rows().find(uuid);
      return row != rows->rows().end() && column(row->second, "up").as_bool().value_or(false);
    });
  }

  static ResourceId northd_id_of_any(const Context& context) {
    const auto centrals = context.nodes_with("central");
    return northd_id(centrals.empty() ? "" : centrals.front()->name);
  }

  void add_namespace(const Facts& facts, State& state) const {
    const auto* seen = facts.seen<NamespaceSeen>(host(), NamespaceLook{spec_.name});
    if (!seen) return;
    const auto link = std::ranges::find(seen->links, kInnerLink, &LinkSeen::name);
    if (link == seen->links.end()) return;
    state["mac"] = link->mac;
    state["mtu"] = std::int64_t{link->mtu};
    const auto* seen_host = facts.seen<HostSeen>(host(), HostLook{});
    const LinkSeen* outer = seen_host ? seen_host->find_link(workload_link(spec_.name)) : nullptr;
    if (outer && link->mtu == spec_.mtu && outer->mtu != spec_.mtu && outer->mtu != outer_mtu())
      state["mtu"] = std::to_string(outer->mtu) + " on " + outer->name;
    state[kLinkState] = std::string(link->up && outer && outer->up ? "up" : "down");
    if (!link->up) return;
    const auto has = [&](const std::string& address) {
      return std::ranges::find(link->addresses, address) != link->addresses.end();
    };
    // Without one in the file the workload may get it from elsewhere, such as OVN's DHCP: only what kiln has
    // given it is to go.
    const std::string given = spec_.ip.empty() ? given_address(facts) : spec_.ip;
    if (has(given))
      state["address"] = given;
    else if (!spec_.ip.empty() && !link->addresses.empty())
      state["address"] = link->addresses.front();
  }

  /// The address that the unit, as it is on the host, gives; or "".
  std::string given_address(const Facts& facts) const {
    const auto* file = facts.seen<FileSeen>(host(), FileLook{unit_path(unit())});
    if (!file) return {};
    const std::string begin = inside() + kGiveAddress;
    const std::string end = std::string(" dev ") + kInnerLink;
    for (const std::string& line : split(file->content, '\n'))
      if (line.starts_with(begin) && line.ends_with(end))
        return line.substr(begin.size(), line.size() - begin.size() - end.size());
    return {};
  }

  /// Names, MAC and address hold nothing that systemd or ip(8) would read in another way: config/ checks
  /// them.
  std::string unit_text() const {
    const std::string outer = workload_link(spec_.name);
    std::string text =
        file_header(cluster_, id().text()) + "[Unit]\nDescription=kiln: workload " + spec_.name +
        "\nAfter=network-pre.target ovs-vswitchd.service\n\n[Service]\nType=oneshot\nRemainAfterExit=yes\n";
    text += "ExecStart=-/usr/sbin/ip link delete " + outer + '\n';
    text += "ExecStart=-/usr/sbin/ip netns add " + spec_.name + '\n';
    text += "ExecStart=/usr/sbin/ip link add " + outer + " type veth peer name " + kInnerLink + " netns " +
            spec_.name + " address " + mac_ + '\n';
    text += inside() + "link set dev lo up\n";
    text += inside() + "link set dev " + kInnerLink + " mtu " + std::to_string(spec_.mtu) + " up\n";
    if (!spec_.ip.empty()) text += inside() + kGiveAddress + spec_.ip + " dev " + kInnerLink + '\n';
    if (!spec_.gateway.empty()) text += inside() + "route add default via " + spec_.gateway + '\n';
    // The userspace datapath reads raw frames: a checksum left to hardware would never be filled in, and TCP
    // would hang while ping works.
    if (userspace_)
      text += "ExecStart=/usr/sbin/ip netns exec " + spec_.name + " /usr/sbin/ethtool -K " + kInnerLink +
              " tx off\n";
    text += "ExecStart=/usr/sbin/ip link set dev " + outer +
            (outer_mtu() == kDefaultVethMtu ? "" : " mtu " + std::to_string(outer_mtu())) + " up\n";
    // The userspace datapath keeps the socket of the link that was; it opens a link again when its type
    // changes.
    if (userspace_)
      for (const char* type : {"none", "system"})
        text += "ExecStartPost=-/usr/bin/ovs-vsctl --timeout=10 --if-exists set Interface " + outer +
                " type=" + type + '\n';
    text += "ExecStop=-/usr/sbin/ip link delete " + outer + '\n';
    text += "ExecStop=-/usr/sbin/ip netns delete " + spec_.name + '\n';
    return text + "\n[Install]\nWantedBy=multi-user.target\n";
  }

  ovsdb::Transaction plug(const Facts& facts) const {
    const auto* rows = facts.seen<RowsSeen>(host(), interfaces_look());
    const ovsdb::Row ids{
        {"external_ids", ovsdb::Value::string_map({{kOwnerKey, mark_}, {"iface-id", port_}})}};
    if (rows)
      if (const auto owned = rows->owned(mark_); !owned.empty())
        return {ovsdb::Mutate{"Interface",
                              ovsdb::by_uuid(owned.front()),
                              {{"external_ids", "delete", ovsdb::Value("iface-id")},
                               {"external_ids", "insert", column(ids, "external_ids")}}}};
    ovsdb::Row interface = ids;
    interface["name"] = workload_link(spec_.name);
    const Uuid interface_uuid = row_uuid(mark_ + "#interface");
    const Uuid port_uuid = row_uuid(mark_ + "#port");
    return {
        ovsdb::Insert{"Interface", interface, interface_uuid, {}},
        ovsdb::Insert{"Port",
                      {{"name", workload_link(spec_.name)},
                       {"interfaces", ovsdb::Value(interface_uuid)},
                       {"external_ids", marked(mark_, spec_.protect)}},
                      port_uuid,
                      {}},
        // By name: a host has few bridges, and this one may be made earlier in the plan.
        ovsdb::Mutate{"Bridge", {{"name", "==", "br-int"}}, {{"ports", "insert", ovsdb::Value(port_uuid)}}}};
  }

  WorkloadSpec spec_;
  std::string port_;  ///< its name in the northbound
  std::string mac_;   ///< of the port
  std::string mark_;
  std::string cluster_;
  bool drained_;  ///< its node is in maintenance
  bool userspace_;
  bool adopts_;
  bool switch_stopped_;
  Elsewhere elsewhere_;
  std::vector<Need> needs_;
};

/// A workload of ours on a host where the file no longer has it.
class UnwantedWorkload : public Resource {
 public:
  /// `next`: the same workload where it moves, else who gets its port, or "".
  UnwantedWorkload(const std::string& name, const HostName& node, Uuid port, const std::string& next)
      : Resource(unwanted_workload_id(name, node), node, {}),
        name_(name),
        port_(port),
        next_(next),
        moves_(next == name) {}
  std::vector<Probe> probes() const override { return {{host(), ports_look()}, {host(), bridges_look()}}; }
  std::optional<State> wanted() const override { return std::nullopt; }
  std::vector<Need> needs() const override {
    if (next_.empty()) return {};
    // One that moves stays where it is while it cannot come to its new place.
    return {{.resource = workload_id(next_),
             .reason = "the new namespace is prepared before the old one releases the port",
             .order_only = !moves_,
             .step = kReleaseStep,
             .until = kMakeStep,
             .mutual = true}};
  }
  Observation observe(const Facts& facts) const override {
    for (const Probe& probe : probes())
      if (auto why = facts.unknown(host(), probe.look)) return Unknown{*why};
    const auto* rows = facts.seen<RowsSeen>(host(), ports_look());
    if (!rows || !rows->rows().contains(port_)) return Absent{};
    const ovsdb::Row& row = rows->rows().at(port_);
    if (std::string why = protection(row); !why.empty() && !moves_) return Foreign{std::move(why)};
    return State{{"port", column(row, "name").as_string().value_or("")}};
  }
  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    // The unit goes first and the row last: while the row is there, a killed run is found and finished. The
    // unit's end removes the link, and OVN unbinds the port.
    Step release = make_step(change, kReleaseStep, "stop workload " + name_);
    release.risk = Risk::data_plane;
    release.actions = {UnitAction{workload_unit(name_), UnitVerb::disable},
                       UnitAction{workload_unit(name_), UnitVerb::stop}};
    Step step = make_step(change, "remove", "delete workload " + name_);
    step.actions = {RemoveFile{unit_path(workload_unit(name_))}, DaemonReload{}};
    const auto* bridges = facts.seen<RowsSeen>(host(), bridges_look());
    for (const auto& [uuid, row] : bridges ? bridges->rows() : ovsdb::Table{}) {
      const auto ports = column(row, "ports").as_uuids();
      if (std::ranges::find(ports, port_) != ports.end())
        step.actions.push_back(Transact{
            Database::open_vswitch,
            {ovsdb::Mutate{"Bridge", ovsdb::by_uuid(uuid), {{"ports", "delete", ovsdb::Value(port_)}}}}});
    }
    return std::vector<Step>{release, step};
  }

 private:
  std::string name_;
  Uuid port_;
  std::string next_;
  bool moves_;  ///< the file has it on another node
};

/// The iface-id of each workload of ours on a host, by the workload's name.
std::map<std::string, std::string> claims_of(const Context& context, const HostName& host) {
  std::map<std::string, std::string> claims;
  if (const auto* rows = context.facts.seen<RowsSeen>(host, interfaces_look()))
    for (const auto& [name, uuid] : owned_names(*rows, context.desired.cluster.name, kWorkloadKind))
      if (const auto iface_id = column(rows->rows().at(uuid), "external_ids").at("iface-id"))
        claims.emplace(name, *iface_id);
  return claims;
}

/// The workloads of the file by the iface-id that they are to have.
std::map<std::string, std::string> workloads_by_port(const Desired& desired) {
  std::map<std::string, std::string> workloads;
  for (const auto& [name, workload] : desired.workloads)
    if (const RowSpec* port = desired.find(catalog::logical_switch_port(), workload.port))
      workloads[port->row_name()] = name;
  return workloads;
}

bool has_link(const Facts& facts, const HostName& host, const std::string& workload) {
  const auto* seen = facts.seen<HostSeen>(host, HostLook{});
  return seen && seen->find_link(workload_link(workload));
}

/// Makes those of a node that the file no longer has there, and notes in `elsewhere`, by workload, who comes
/// after them.
void make_unwanted_workloads(const Context& context, const HostName& node,
                             const std::map<std::string, std::string>& by_port, Resources& resources,
                             std::map<std::string, Elsewhere>& elsewhere) {
  const auto* ports = context.facts.seen<RowsSeen>(node, ports_look());
  if (!ports) return;
  std::map<std::string, std::string> claims = claims_of(context, node);
  for (const auto& [name, port] : owned_names(*ports, context.desired.cluster.name, kWorkloadKind)) {
    const auto wanted = context.desired.workloads.find(name);
    const bool moves = wanted != context.desired.workloads.end();
    if (moves && wanted->second.node == node) continue;
    std::vector<std::string> next;
    if (moves) next.push_back(name);
    if (const auto heir = by_port.find(claims[name]); heir != by_port.end()) {
      if (heir->second != name) next.push_back(heir->second);
      if (has_link(context.facts, node, name)) elsewhere[heir->second].runs = true;
    }
    auto lost = std::make_unique<UnwantedWorkload>(name, node, port, next.empty() ? "" : next.front());
    for (const std::string& workload : next)
      elsewhere[workload].lets_go.push_back(
          {.resource = lost->id(),
           .reason = "two hosts with the same iface-id would compete for the port",
           .step = kPlugStep,
           .until = kReleaseStep});
    resources.push_back(std::move(lost));
  }
}

}  // namespace

bool moves(const ResourceId& removed, const Desired& desired) {
  return desired.workloads.contains(workload_of(removed));
}

/// Of an Open vSwitch that does not run its file tells that there may be some.
std::vector<Probe> marks_of_workloads(const HostName& node) {
  return {{node, ports_look()}, {node, interfaces_look()}, {node, DatabaseFileLook{Database::open_vswitch}}};
}

void make_workloads(const Context& context, Resources& resources) {
  const std::map<std::string, std::string> by_port = workloads_by_port(context.desired);
  std::map<std::string, Elsewhere> elsewhere;
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    make_unwanted_workloads(context, node->name, by_port, resources, elsewhere);
  if (!manages_rows(context.desired, context.placement)) return;  // nobody binds their ports
  const std::vector<Silent> silent = silent_hosts(context);
  const std::map<std::string, std::string>& held = ports_in_use(context).out_of_reach;
  for (const auto& [name, spec] : context.desired.workloads) {
    if (!context.desired.nodes.contains(spec.node)) continue;  // its node waits for its machine
    const RowSpec* port = context.desired.find(catalog::logical_switch_port(), spec.port);
    KILN_ASSERT(port != nullptr);  // config/ refuses a reference to nothing
    Elsewhere& of = elsewhere[name];
    of.silent = silent;
    const OwnedRows& rows = rows_in(context, *port->kind);
    if (const auto row = rows.wanted.find(port->key()); row != rows.wanted.end()) of.port = row->second;
    const bool is_here = silent.size() == 1 && silent.front().name == spec.node;
    if (const auto in_use = held.find(port->row_name()); in_use != held.end() && !is_here)
      of.out_of_reach = in_use->second;
    resources.push_back(std::make_unique<Workload>(context, spec, *port, std::move(of)));
  }
}

}  // namespace kiln::resources
