#include <algorithm>

#include "base/assert.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "network/ports.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/kinds.h"
#include "resources/nb/rows.h"
#include "resources/ovs/attach_hook.h"
#include "resources/ovs/host_links.h"
#include "resources/ovs/plugged.h"
#include "resources/ovs/port_columns.h"
#include "resources/ovs/port_move.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/stopped_guests.h"
#include "resources/ovs/unwanted_workload.h"
#include "resources/ovs/workload_unit.h"
#include "resources/paths.h"
#include "resources/resources.h"
#include "resources/rows/owned.h"
#include "resources/steps.h"

// Kind `workload/<name>`: an interface in the integration bridge with the iface-id of a logical port. It is a
// veth or an internal port that leads into a network namespace, or an existing interface.

namespace kiln::resources {
namespace {

constexpr const char* kPortPrefix = "port";
constexpr const char* kLinkState = "link";  ///< attribute: of both ends, "up" or "down"
/// An attribute of an attached interface on the userspace datapath: "open" or "closed" (attach_hook.h).
constexpr const char* kSocketState = "socket";
/// An attribute that is seen until kiln has recorded that the interface's owner adds its port.
constexpr const char* kUnrecorded = "port of its owner";

/// What is known of a workload and its port elsewhere.
struct Elsewhere {
  std::vector<const LeftWorkload*> left;  ///< those that have the port, or are this workload, on other hosts
  bool runs = false;           ///< on one of these hosts, which answers: so it is there that the port is up
  std::vector<Silent> silent;  ///< hosts
  std::vector<Uuid> port;      ///< rows of the port in the northbound
  std::string out_of_reach;    ///< why the port may be bound on a host that kiln cannot change, or ""
  const LeftWorkload* same_interface = nullptr;  ///< one that has the interface to attach
};

std::string iface_id_of(const WorkloadSpec& spec, const RowSpec* port) {
  return port ? port->row_name() : spec.iface_id;
}

/// The host from which the workload moves with its port: "" if there is none, and nothing if other
/// workloads or several hosts are involved.
std::optional<HostName> only_holder(const std::string& workload, const std::string& iface_id,
                                    const Elsewhere& elsewhere) {
  if (elsewhere.left.empty()) return HostName();
  const LeftWorkload& left = *elsewhere.left.front();
  // An interrupted release may have deleted the iface-id.
  const bool has_same_port = left.iface_id == iface_id || left.iface_id.empty();
  return elsewhere.left.size() == 1 && left.name == workload && has_same_port ? std::optional(left.node)
                                                                              : std::nullopt;
}

class Workload : public Resource {
 public:
  /// `port` is null if it is not in the configuration.
  Workload(const Context& context, const WorkloadSpec& spec, const RowSpec* port, Elsewhere elsewhere)
      : Resource(workload_id(spec.name), spec.node, spec.places.self),
        unit_{.spec = spec,
              .mac = port ? network::mac_of(*port) : spec.mac,
              .header = file_header(context.desired.cluster.name, id().text()),
              .userspace = context.node(spec.node).integration_datapath() == "netdev"},
        port_(iface_id_of(spec, port)),
        mark_(context.mark(id())),
        drained_(context.node(spec.node).drained()),
        lease_(drained_ ? "" : expected_lease(spec, port)),
        adopts_(context.desired.cluster.adopt),
        switch_stopped_(is_switch_stopped(context, spec.node)),
        elsewhere_(std::move(elsewhere)) {
    const std::map<ResourceId, std::string>& saved = context.input.planning.workload_units;
    if (saved.contains(id()))
      unit_.keep_defaults_of(saved.at(id()));
    else if (const FileSeen* file = unit_file(context.facts))
      unit_.keep_defaults_of(file->content);
    is_stopped_ = lacks_attached_interface(spec, context.facts) && !has_running_predecessor(context.facts);
    if (port)
      move_ = PortMove(context, spec, *port,
                       is_stopped_ ? std::nullopt : only_holder(spec.name, port_, elsewhere_));
    if (const LeftWorkload* previous = std::exchange(elsewhere_.same_interface, nullptr)) {
      inherits_interface_ = true;
      std::erase(elsewhere_.left, previous);
      needs_.push_back({.resource = unwanted_workload_id(previous->name, previous->node),
                        .reason = "an interface can be attached only once",
                        .step = kPlugStep,
                        .until = kRemoveStep});
    }
    for (const LeftWorkload* left : std::exchange(elsewhere_.left, {}))
      needs_.push_back({.resource = unwanted_workload_id(left->name, left->node),
                        .reason = "two hosts with the same iface-id would compete for the port",
                        .step = move_.overlaps() || move_.is_unfinished() ? kFinishStep : kPlugStep,
                        .until = move_.overlaps() ? kRemoveStep : kReleaseStep});
    if (port) needs_.push_back({row_id(*port), "the workload needs its logical switch port"});
    if (uses_hook()) needs_.push_back({attach_hook_id(spec.node), "the hook opens the interface"});
    needs_.push_back({chassis_id(spec.node), "ovn-controller binds the port"});
    needs_.push_back({northd_id_of_any(context), "ovn-northd creates the port's flows", true});
  }

  /// The step after which another host may release the port.
  const char* ready_step() const {
    if (!move_.overlaps()) return kMakeStep;
    return lease_.empty() ? kHandOverStep : kLeaseStep;
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes{{host(), UnitLook{unit()}},           {host(), FileLook{unit_path(unit())}},
                              {host(), NamespaceLook{spec().name}}, {host(), ports_look()},
                              {host(), interfaces_look()},          {host(), HostLook{}},
                              {host(), outdated_look(unit())},      {kCluster, switch_ports_look()}};
    if (!spec().has_namespace()) probes.push_back({host(), bridges_look()});
    return probes;
  }

  std::optional<State> wanted() const override {
    State state{{"iface-id", port_}, {"protect", spec().protect}};
    // A saved plan is complete when its attributes are as wanted, so the move has to be one of them.
    if (move_.overlaps() || move_.is_unfinished()) state["move"] = std::string("finished");
    if (!spec().has_namespace()) {
      state["attach"] = spec().attach;
      if (unit_.userspace) state[kSocketState] = std::string("open");
      return state;
    }
    state.insert({{"mac", unit_.mac}, {"mtu", std::int64_t{spec().mtu}}, {kLinkState, std::string("up")}});
    if (spec().is_internal()) state["type"] = spec().type;
    if (spec().dhcp) state["dhcp"] = true;
    if (const std::string address = spec().dhcp ? lease_ : join(spec().ips(), ", "); !address.empty())
      state["address"] = address;
    add_unit_wanted(state, unit());
    add_file_wanted(state, unit_path(unit()));
    return state;
  }

  Observation observe(const Facts& facts) const override {
    for (const Probe& probe : probes())
      if (auto why = facts.unknown(host(), probe.look); why && probe.host != kCluster) return Unknown{*why};
    if (switch_stopped_) return Unknown{"its port cannot be inspected until Open vSwitch runs on " + host()};
    State state;
    add_unit_seen(facts, host(), unit(), state);
    add_unit_file_seen(facts, host(), unit(), unit_.text(), state);
    if (settings_seen(facts).dhcp) state["dhcp"] = true;
    // A namespace that no unit of kiln's has created is unmanaged.
    if (!state.empty() || own_row(facts, ports_look()) || adopts_) add_namespace(facts, state);
    if (is_left_to_guest(facts))
      state.insert({{"iface-id", port_}, {"attach", spec().attach}});
    else if (unmanaged_interface(facts))
      return Foreign{"interface " + spec().link() + " on " + host() +
                     " already exists and is not managed by kiln" +
                     (spec().has_namespace() ? "" : ": set its `external_ids:iface-id` to " + port_)};
    if (must_record_owner(facts)) state[kUnrecorded] = std::string("not recorded");
    add_interface(facts, state);
    for (const Silent& other : elsewhere_.silent)
      if (other.name != host() && std::ranges::count(move_.requested(), other.name) > 0)
        return Unknown{"the move of " + port_ + " is unfinished, and " + other.name +
                       " did not report whether the port is still bound there"};
    const auto* port = own_row(facts, ports_look());
    if (!port && state.empty()) return observe_missing(facts);
    if (!elsewhere_.out_of_reach.empty() && state["iface-id"] != AttributeValue(port_))
      return Unknown{elsewhere_.out_of_reach + ": two hosts would compete for the port"};
    state["protect"] = port ? !protection(port->second).empty() : is_left_to_guest(facts) && spec().protect;
    if (port) add_port_columns_seen(port->second, kPortPrefix, state);
    if (const auto* row = own_row(facts, interfaces_look()); uses_hook())
      state[kSocketState] = std::string(row && must_reopen(spec(), row->second, facts) ? "closed" : "open");
    if (move_.is_unfinished()) state["move"] = std::string("unfinished");
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    const bool has_rows = own_row(facts, interfaces_look()) != nullptr;
    const bool replaces = has_rows && (change.touches("type") || change.touches("attach"));
    const bool connects = !is_left_to_guest(facts);
    const bool inserts = connects && (!has_rows || replaces);
    if (inserts || (connects && change.touches("iface-id"))) KILN_TRY(check_connectable(facts, inserts));
    std::vector<Step> steps;
    if (add_reload_step(change, unit(), steps)) return steps;
    if (replaces || (!spec().has_namespace() && unit_file(facts)))
      steps.push_back(unplug_step(change, facts));
    if (change.touches(kUnrecorded)) {
      steps.push_back(make_step(change, "record", "record that the owner connects " + spec().attach));
      steps.back().actions = {Transact{Database::open_vswitch, {record_attachment(spec().attach)}}};
    }
    if (inserts && spec().is_internal()) {
      Step step = make_step(change, "interface", "create internal port " + spec().link());
      step.actions.push_back(Transact{Database::open_vswitch, insert_rows(false)});
      steps.push_back(std::move(step));
    }
    if (spec().has_namespace()) add_step(steps, namespace_step(change, facts, replaces));
    if (move_.overlaps())
      add_step(steps, move_.request_step(change, !inserts && !change.touches("iface-id")));
    else if (move_.is_unfinished())
      steps.push_back(move_.finish_step(change));
    if (connects) add_step(steps, plug_step(change, facts, inserts));
    if (move_.overlaps()) steps.push_back(move_.hand_over_step(change));
    if (!lease_.empty()) {
      Step step = make_step(change, kLeaseStep, "");
      step.gates.push_back(lease_gate(spec(), lease_));
      add_step(steps, std::move(step));
    }
    if (move_.overlaps()) steps.push_back(move_.finish_step(change));
    return steps;
  }

  Span span_of(const std::string& attribute) const override {
    if (attribute == "iface-id" && spec().iface_id.empty()) return spec().places.at("port");
    if (attribute == "address") return spec().places.at("ip");
    if (attribute == kLinkState || attribute == kSocketState) return spec().places.self;
    return spec().places.at(attribute);
  }

 private:
  const WorkloadSpec& spec() const { return unit_.spec; }
  bool uses_hook() const { return unit_.userspace && !spec().has_namespace(); }
  std::string unit() const { return workload_unit(spec().name); }
  const FileSeen* unit_file(const Facts& facts) const {
    return facts.seen<FileSeen>(host(), FileLook{unit_path(unit())});
  }
  /// What the unit on the host configures.
  UnitSettings settings_seen(const Facts& facts) const {
    const FileSeen* file = unit_file(facts);
    return file ? read_workload_unit(file->content) : UnitSettings{};
  }

  /// The workload's Port or Interface, or null.
  const ovsdb::Table::value_type* own_row(const Facts& facts, const RowsLook& look) const {
    const auto* rows = facts.seen<RowsSeen>(host(), look);
    const auto owned = rows ? rows->owned(mark_) : std::vector<Uuid>{};
    return owned.empty() ? nullptr : &*rows->rows().find(owned.front());
  }

  /// The row of the workload's interface if it belongs to neither this workload nor its predecessor, or null.
  const ovsdb::Row* unmanaged_interface(const Facts& facts) const {
    const ovsdb::Row* row = row_named(facts, host(), interfaces_look(), spec().link());
    if (!row || inherits_interface_) return nullptr;
    return column(*row, "external_ids").at(kOwnerKey) == mark_ ? nullptr : row;
  }

  /// True if connecting the workload would disconnect another interface that exists.
  bool has_running_predecessor(const Facts& facts) const {
    const auto* seen = facts.seen<HostSeen>(host(), HostLook{});
    const auto* own = own_row(facts, interfaces_look());
    return std::ranges::any_of(elsewhere_.left, &LeftWorkload::has_link) ||
           (own && facts.seen<NamespaceSeen>(host(), NamespaceLook{spec().name}) && unit_file(facts)) ||
           (own && seen && seen->find_link(text_in(own->second, "name")));
  }

  /// True if an attached interface needs no rows from kiln: its owner has connected it to the port, or will
  /// do so. libvirt, for example, can add the rows when a VM starts and delete them when it stops.
  bool is_left_to_guest(const Facts& facts) const {
    if (spec().has_namespace() || inherits_interface_ || own_row(facts, interfaces_look())) return false;
    const ovsdb::Row* row = unmanaged_interface(facts);
    // Another tool may create the port of `iface-id` only when the guest starts.
    const bool awaits_port = !spec().iface_id.empty() && !facts.unknown(kCluster, switch_ports_look()) &&
                             !row_named(facts, kCluster, switch_ports_look(), port_);
    if (is_stopped_) return row || awaits_port || !may_add_in_advance(facts, host(), spec().attach);
    return row && column(*row, "external_ids").at("iface-id") == port_;
  }

  bool must_record_owner(const Facts& facts) const {
    const ovsdb::Row* row = is_left_to_guest(facts) ? unmanaged_interface(facts) : nullptr;
    return row && !column(*row, "external_ids").at(kOwnerKey) &&
           !is_attachment_recorded(facts, host(), spec().attach);
  }

  static ResourceId northd_id_of_any(const Context& context) {
    const auto centrals = context.nodes_with("central");
    return northd_id(centrals.empty() ? "" : centrals.front()->name);
  }

  /// Some chassis has bound the port (ovn-nb(5), Logical_Switch_Port.up).
  bool may_be_up(const Facts& facts) const {
    if (facts.unknown(kCluster, switch_ports_look())) return true;
    const auto* rows = facts.seen<RowsSeen>(kCluster, switch_ports_look());
    if (!rows) return false;
    std::vector<Uuid> port = elsewhere_.port;
    // A port that is not managed yet has no mark.
    if (const auto named = rows->names().find(port_); named != rows->names().end())
      port.push_back(named->second);
    return std::ranges::any_of(port, [&](const Uuid& uuid) {
      const auto row = rows->rows().find(uuid);
      return row != rows->rows().end() && column(row->second, "up").as_bool().value_or(false);
    });
  }

  Observation observe_missing(const Facts& facts) const {
    if (spec().has_namespace() && !adopts_ && facts.seen<NamespaceSeen>(host(), NamespaceLook{spec().name}))
      return Foreign{"network namespace " + spec().name + " already exists on " + host() +
                     " and is not managed by kiln: rename the workload, or set `adopt = true` in [cluster] "
                     "to adopt the namespace"};
    for (const Silent& other : elsewhere_.silent)
      if (other.name != host() && (other.starts || (!elsewhere_.runs && may_be_up(facts))))
        return Unknown{
            port_ + " may be up, and " + other.name +
            " did not report whether the port is bound there: two hosts would compete for the port"};
    return Absent{};
  }

  void add_interface(const Facts& facts, State& state) const {
    const auto* row = own_row(facts, interfaces_look());
    if (!row) return;
    const ovsdb::Value& ids = column(row->second, "external_ids");
    if (const auto iface_id = ids.at("iface-id")) state["iface-id"] = *iface_id;
    if (const auto type = ids.at(kLinkTypeKey); type == kAttached)
      state["attach"] = column(row->second, "name").as_string().value_or("");
    else if (type)
      state["type"] = *type;
    // After a change to the kernel datapath, no hook opens the row again.
    if (state.contains("attach") && !unit_.userspace && is_closed_by_hook(row->second))
      state["type"] = std::string("closed");
  }

  void add_namespace(const Facts& facts, State& state) const {
    const auto* seen = facts.seen<NamespaceSeen>(host(), NamespaceLook{spec().name});
    if (!seen || !spec().has_namespace()) return;
    const auto link = std::ranges::find(seen->links, inner_link(spec()), &LinkSeen::name);
    if (link == seen->links.end()) return;
    state["mac"] = link->mac;
    state["mtu"] = std::int64_t{link->mtu};
    const auto* seen_host = facts.seen<HostSeen>(host(), HostLook{});
    const LinkSeen* outer = seen_host ? seen_host->find_link(spec().link()) : nullptr;
    if (outer && unit_.sets_outer_mtu && link->mtu == spec().mtu && outer->mtu != spec().mtu &&
        outer->mtu != outer_mtu(spec()))
      state["mtu"] = std::to_string(outer->mtu) + " on " + outer->name;
    // If the host has an internal port too, Open vSwitch has recreated it and the namespace's is stale.
    const bool is_connected = spec().is_internal() ? !outer : outer && outer->up;
    state[kLinkState] = std::string(link->up && is_connected ? "up" : "down");
    if (const std::string address = link->up ? address_seen(*link, facts) : ""; !address.empty())
      state["address"] = address;
  }

  /// Only addresses that kiln assigns, or has assigned, count: a workload may get more from elsewhere.
  std::string address_seen(const LinkSeen& link, const Facts& facts) const {
    if (spec().dhcp) {
      const auto is_lease = [&](const std::string& address) { return address.starts_with(lease_ + '/'); };
      return std::ranges::any_of(link.addresses, is_lease) ? lease_ : "";
    }
    std::vector<std::string> own = spec().ips();
    for (const std::string& given : settings_seen(facts).ips)
      if (std::ranges::count(own, given) == 0) own.push_back(given);
    std::erase_if(own, [&](const std::string& ip) { return std::ranges::count(link.addresses, ip) == 0; });
    return own.empty() && !spec().ip.empty() && !link.addresses.empty() ? link.addresses.front()
                                                                        : join(own, ", ");
  }

  /// kiln creates neither a port that it knows only by name, nor an attached interface.
  Result<> check_connectable(const Facts& facts, bool inserts) const {
    if (!spec().iface_id.empty()) {
      if (auto why = facts.unknown(kCluster, switch_ports_look())) return fail(ErrorCode::precondition, *why);
      if (!row_named(facts, kCluster, switch_ports_look(), port_))
        return fail(ErrorCode::precondition,
                    "logical switch port " + port_ + " does not exist: create it, or correct `iface-id`");
    }
    const auto* seen = facts.seen<HostSeen>(host(), HostLook{});
    if (spec().has_namespace() || !inserts || !seen || is_stopped_) return {};
    const std::string what = "interface " + spec().attach + " on " + host();
    const LinkSeen* link = seen->find_link(spec().attach);
    if (!link) return fail(ErrorCode::precondition, what + " does not exist: create it, or correct `attach`");
    std::string use;
    if (!link->master.empty() && link->master != "ovs-system") use = "is a port of " + link->master;
    if (!link->addresses.empty()) use = "has the address " + link->addresses.front();
    if (HostLinks(facts, host()).below(seen->ssh_address).contains(link->name))
      use = "carries kiln's SSH connection";
    if (use.empty()) return {};
    return fail(ErrorCode::precondition, what + ' ' + use + ", so it cannot be attached to a logical port");
  }

  /// Removes the interface that the workload had before it got another `type` or `attach`. The rows go last,
  /// because the next plan compares those.
  Step unplug_step(const Change& change, const Facts& facts) const {
    Step step = make_step(change, "unplug", "remove the previous interface of " + spec().name);
    step.risk = Risk::data_plane;
    if (unit_file(facts))
      step.actions = {UnitAction{unit(), UnitVerb::disable}, UnitAction{unit(), UnitVerb::stop},
                      RemoveFile{unit_path(unit())}, DaemonReload{}};
    if (const auto* port = own_row(facts, ports_look());
        port && (change.touches("type") || change.touches("attach"))) {
      ovsdb::Transaction remove{
          ovsdb::Mutate{"Bridge", {}, {{"ports", "delete", ovsdb::Value(port->first)}}}};
      if (const std::string& link = text_in(port->second, "name");
          is_attachment_recorded(facts, host(), link))
        remove.push_back(forget_attachment(link));
      step.actions.push_back(Transact{Database::open_vswitch, std::move(remove)});
    }
    return step;
  }

  /// Once the unit is rewritten, nothing else shows that an address or the DHCP client is to be removed.
  bool must_stop_first(const Change& change, const Facts& facts) const {
    if (!unit_file(facts)) return false;
    const std::vector<std::string> given = settings_seen(facts).ips;
    const auto is_given = [&](const std::string& ip) { return std::ranges::count(given, ip) > 0; };
    return change.touches("dhcp") || (change.touches("address") && given.size() > spec().ips().size() &&
                                      std::ranges::all_of(spec().ips(), is_given));
  }

  Step namespace_step(const Change& change, const Facts& facts, bool is_unplugged) const {
    const std::string path = unit_path(unit());
    Step step = make_step(change, kMakeStep, "set up network namespace " + spec().name);
    if (!is_unplugged && must_stop_first(change, facts))
      step.actions.push_back(UnitAction{unit(), UnitVerb::stop});
    if (is_unplugged || change.touches(path))
      append(step.actions, {WriteFile{path, unit_.text(), 0644}, DaemonReload{}});
    if (is_unplugged || change.touches(at_boot(unit())))
      step.actions.push_back(UnitAction{unit(), UnitVerb::enable});
    const std::vector<std::string> restarting{"address", "mac", "mtu", kLinkState, "type", path, unit()};
    if (is_unplugged ||
        std::ranges::any_of(restarting, [&](const std::string& one) { return change.touches(one); }))
      step.actions.push_back(
          UnitAction{unit(), change.verb == Verb::create ? UnitVerb::start : UnitVerb::restart});
    if (!step.actions.empty()) step.gates.push_back({host(), UnitActive{unit()}, Duration{20000}});
    step.risk = change.verb == Verb::create ? Risk::none : Risk::data_plane;
    return step;
  }

  /// The binding follows iface-id at once, so it is written when MAC and address are right.
  Step plug_step(const Change& change, const Facts& facts, bool inserts) const {
    Step step = make_step(change, kPlugStep, "connect " + spec().name + " to port " + port_);
    const auto add = [&](ovsdb::Transaction transaction) {
      step.actions.push_back(Transact{Database::open_vswitch, std::move(transaction)});
    };
    if (inserts)
      add(spec().is_internal() ? set_iface_id(new_uuid("#interface")) : insert_rows(true));
    else if (change.touches("iface-id"))
      add(set_iface_id(own_row(facts, interfaces_look())->first));
    if (const auto* port = inserts ? nullptr : own_row(facts, ports_look())) {
      if (change.touches("protect"))
        add({ovsdb::Mutate{"Port", ovsdb::by_uuid(port->first), set_protection(spec().protect)}});
      ovsdb::Transaction empty;
      empty_port_columns(change, port->first, kPortPrefix, empty);
      if (!empty.empty()) add(std::move(empty));
    }
    if (uses_hook() && (inserts || change.touches(kSocketState))) add_attach_hook_run(spec(), step);
    // In maintenance nobody binds the port. An attached interface may be gone by the time this step runs, so
    // the health checks after the last step wait for its port instead.
    if (move_.overlaps())
      step.gates.push_back({host(), PortBound{port_, false}, Duration{30000}});
    else if (!drained_ && spec().has_namespace())
      step.gates.push_back({kCluster, PortUp{port_}, Duration{30000}});
    step.risk = change.verb == Verb::create ? Risk::none : Risk::data_plane;
    return step;
  }

  /// The value of kLinkTypeKey.
  std::string link_type() const {
    if (!spec().has_namespace()) return kAttached;
    return spec().is_internal() ? spec().type : "";
  }

  /// Each type and name has its own rows, so that deleting the previous ones twice does no harm.
  Uuid new_uuid(const char* table) const {
    return row_uuid(mark_ + table + (link_type().empty() ? "" : '/' + link_type() + '/' + spec().link()));
  }

  ovsdb::Transaction set_iface_id(const Uuid& interface) const {
    return {ovsdb::Mutate{
        "Interface",
        ovsdb::by_uuid(interface),
        {{"external_ids", "delete", ovsdb::Value("iface-id")},
         {"external_ids", "insert", ovsdb::Value::string_map({{kOwnerKey, mark_}, {"iface-id", port_}})}}}};
  }

  ovsdb::Transaction insert_rows(bool with_iface_id) const {
    std::map<std::string, std::string> ids{{kOwnerKey, mark_}};
    if (with_iface_id) ids["iface-id"] = port_;
    if (!link_type().empty()) ids[kLinkTypeKey] = link_type();
    ovsdb::Row interface{{"name", spec().link()}, {"external_ids", ovsdb::Value::string_map(ids)}};
    if (spec().is_internal()) interface["type"] = spec().type;
    ovsdb::Transaction rows{ovsdb::Insert{"Interface", interface, new_uuid("#interface"), {}},
                            ovsdb::Insert{"Port",
                                          {{"name", spec().link()},
                                           {"interfaces", ovsdb::Value(new_uuid("#interface"))},
                                           {"external_ids", marked(mark_, spec().protect)}},
                                          new_uuid("#port"),
                                          {}},
                            // By name: a host has few bridges, and this one may be made earlier in the plan.
                            ovsdb::Mutate{"Bridge",
                                          {{"name", "==", kIntegrationBridge}},
                                          {{"ports", "insert", ovsdb::Value(new_uuid("#port"))}}}};
    if (!spec().has_namespace()) rows.push_back(record_attachment(spec().attach));
    return rows;
  }

  WorkloadUnit unit_;
  std::string port_;  ///< its name in the northbound
  std::string mark_;
  bool drained_;       ///< its node is in maintenance
  std::string lease_;  ///< expected_lease()
  bool adopts_;
  bool switch_stopped_;
  bool inherits_interface_ = false;  ///< from a workload that this plan deletes
  bool is_stopped_ = false;          ///< its attached interface is missing, and no other one has its place
  Elsewhere elsewhere_;
  PortMove move_;
};

/// For each of `left`, the workload that takes over from it, or "". Notes them in `elsewhere`, by workload.
std::vector<std::string> find_successors(const Desired& desired, const std::vector<LeftWorkload>& left,
                                         std::map<std::string, Elsewhere>& elsewhere) {
  std::map<std::string, std::string> by_port;
  if (!left.empty())
    for (const auto& [name, spec] : desired.workloads)
      by_port[iface_id_of(spec, desired.find(catalog::logical_switch_port(), spec.port))] = name;
  std::map<std::pair<HostName, std::string>, std::string> by_interface;
  if (!left.empty())
    for (const auto& [name, spec] : desired.workloads)
      if (!spec.has_namespace()) by_interface[{spec.node, spec.attach}] = name;
  std::vector<std::string> successors;
  for (const LeftWorkload& one : left) {
    if (const auto heir = by_interface.find({one.node, one.link}); heir != by_interface.end())
      elsewhere[heir->second].same_interface = &one;
    std::vector<std::string> next;
    if (desired.workloads.contains(one.name)) next.push_back(one.name);
    if (const auto heir = by_port.find(one.iface_id); heir != by_port.end()) {
      if (heir->second != one.name) next.push_back(heir->second);
      if (one.has_link) elsewhere[heir->second].runs = true;
    }
    for (const std::string& workload : next) elsewhere[workload].left.push_back(&one);
    successors.push_back(next.empty() ? "" : next.front());
  }
  return successors;
}

std::unique_ptr<Workload> make_workload(const Context& context, const WorkloadSpec& spec,
                                        const std::vector<Silent>& silent, Elsewhere elsewhere) {
  const RowSpec* port = context.desired.find(catalog::logical_switch_port(), spec.port);
  KILN_ASSERT(port != nullptr || !spec.iface_id.empty());  // config/ refuses a reference to nothing
  elsewhere.silent = silent;
  if (port) {
    const OwnedRows& rows = rows_in(context, *port->kind);
    if (const auto row = rows.wanted().find(port->key()); row != rows.wanted().end())
      elsewhere.port.assign(row->second.begin(), row->second.end());
  }
  const std::map<std::string, std::string>& held = ports_in_use(context).out_of_reach;
  const bool is_here = silent.size() == 1 && silent.front().name == spec.node;
  if (const auto in_use = held.find(iface_id_of(spec, port)); in_use != held.end() && !is_here)
    elsewhere.out_of_reach = in_use->second;
  return std::make_unique<Workload>(context, spec, port, std::move(elsewhere));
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
  const std::vector<LeftWorkload> left = left_workloads(context);
  std::map<std::string, Elsewhere> elsewhere;
  const std::vector<std::string> successors = find_successors(context.desired, left, elsewhere);
  std::map<std::string, std::unique_ptr<Workload>> wanted;
  if (manages_rows(context.desired, context.placement)) {  // otherwise nobody binds their ports
    const std::vector<Silent> silent = silent_hosts(context);
    for (const auto& [name, spec] : context.desired.workloads)
      if (context.desired.nodes.contains(spec.node))  // otherwise its node waits for its machine
        wanted[name] = make_workload(context, spec, silent, std::move(elsewhere[name]));
    make_abandoned_moves(context, resources);
  }
  for (std::size_t at = 0; at < left.size(); ++at) {
    const auto next = wanted.find(successors[at]);
    make_unwanted_workload(left[at], successors[at],
                           next == wanted.end() ? kMakeStep : next->second->ready_step(), resources);
  }
  for (auto& [name, workload] : wanted) resources.push_back(std::move(workload));
}

std::vector<std::string> warnings_of_workloads(const Desired& desired, const Facts& facts) {
  std::vector<std::string> warnings;
  for (const auto& [name, spec] : desired.workloads) {
    if (!spec.has_default_ips || spec.ip.empty() || spec.dhcp) continue;
    const auto* file = facts.seen<FileSeen>(spec.node, FileLook{unit_path(workload_unit(name))});
    if (file && predates_default_addresses(file->content))
      warnings.push_back("workload " + name +
                         " was created without addresses and stays as it is; set `ip = \"" + spec.ip +
                         "\"` to recreate it with that address, or `ip = []` to keep it");
  }
  std::vector<std::string> missing;
  for (const auto& [name, spec] : desired.workloads)
    if (lacks_attached_interface(spec, facts))
      missing.push_back(name + " (" + spec.attach + " on " + spec.node + ')');
  if (!missing.empty())
    warnings.push_back("these workloads are down, because their interfaces do not exist: " +
                       names_in_short(std::move(missing)));
  return warnings;
}

}  // namespace kiln::resources
