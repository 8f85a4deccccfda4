#include <algorithm>
#include <utility>

#include "base/address.h"
#include "base/text.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/kinds.h"
#include "resources/nb/rows.h"
#include "resources/ovs/bridge_ports.h"
#include "resources/ovs/bridge_steps.h"
#include "resources/ovs/bridge_unit.h"
#include "resources/ovs/chassis_options.h"
#include "resources/ovs/host_links.h"
#include "resources/ovs/plugged.h"
#include "resources/ovs/port_columns.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/shared_list.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/paths.h"
#include "resources/steps.h"

// Kind `bridge/<node>/<name>`: a bridge of Open vSwitch. Two sorts: the integration bridge of OVN, and
// bridges of the file, such as the one whose address is the tunnel endpoint of the userspace datapath (which
// encapsulates only if the underlay's address sits on a netdev bridge).

namespace kiln::resources {
namespace {

constexpr const char* kJoinedTo = "joined to";
/// The version of the defaults from which the unit does not depend on the port.
constexpr int kTolerantUnits = 3;

class Bridge : public Resource {
 public:
  Bridge(const Context& context, const NodeSpec& node, BridgeSpec spec, bool integration)
      : Resource(bridge_id(node.name, spec.name), node.name, spec.places.self),
        links_(context.facts, node.name),
        spec_(links_.plugged(spec)),
        integration_(integration),
        mark_(context.mark(id())),
        cluster_(context.desired.cluster.name),
        adopts_(context.desired.cluster.adopt),
        switch_stopped_(is_switch_stopped(context, node.name)),
        unit_{.bridge = std::move(spec), .header = file_header(cluster_, id().text())} {
    unit_.joins = links_.joins(unit_.bridge);
    if (!integration) pairs_ = remove_unused_pairs(links_, spec_.name, planned_links(context, node));
    if (!integration && is_adopted(context, host(), spec_.name)) unit_.adopted_with = mark_;
    unit_.isolates = isolates(context.facts);
    const FileSeen* file = unit_file(context.facts);
    const bool is_earlier_plan = context.desired.defaults_version < kTolerantUnits;
    // A network setup that creates a bridge at each boot also gives it a NIC or an address.
    const LinkSeen* link = link_seen(context.facts);
    const bool is_set_up = !links_.nics_of(spec_.name).empty() || (link && !link->addresses.empty());
    restores_mark_ = !unit_.adopted_with.empty() && ((adopts_ && is_set_up && !is_earlier_plan) ||
                                                     (file != nullptr && file->content == unit_.text()));
    const ovsdb::Row* own = row_named(context.facts, host(), bridges_look(), spec_.name);
    // Earlier releases wrote no unit that only restores the mark.
    has_earlier_unit_ = file != nullptr
                            ? unit_.is_earlier_text(file->content)
                            : needs_unit() && spec_.address.empty() && !has_port() && is_of(*own, cluster_);
    const bool is_unattended = context.options.keeps_leftover_flows;
    keeps_unit_ = has_earlier_unit_ && (is_unattended || is_earlier_plan);
    needs_.push_back({openvswitch_id(host()), "Open vSwitch must be running to create the bridge"});
    if (changes_after_drain(node, spec_))
      needs_.push_back({chassis_id(host()), "the gateways move away first", true});
    if (context.facts.seen(host(), FileLook{kGuardPath}))
      needs_.push_back({guard_id(host()), "an earlier rollback timer would undo the change"});
    if (const std::string mapped = mapped_bridge(context.facts, host(), spec_.physnet);
        !spec_.physnet.empty() &&
        std::ranges::count(holders_of_port(context.facts), mapped, &Holder::name) > 0)
      mappings_ = write_bridge_mappings(context, node);
    for (const auto& [name, row] : unwanted_bridges(context, node)) {
      if (!hands_over(context.facts, host(), row, spec_)) continue;
      before_.push_back(name);
      // One that cannot go, such as for a port of somebody's, keeps what it has.
      needs_.push_back({.resource = bridge_id(host(), name),
                        .reason = "the old bridge hands over its port and address",
                        .mutual = true});
    }
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes = {{host(), bridges_look()}, {host(), ports_look()}};
    if (integration_) return probes;  // the file gives it no address
    probes.push_back({host(), interfaces_look()});
    probes.push_back({host(), open_vswitch_look()});
    probes.push_back({host(), HostLook{}});
    probes.push_back({host(), UnitLook{unit()}});
    probes.push_back({host(), FileLook{unit_path(unit())}});
    probes.push_back({host(), outdated_look(unit())});
    probes.push_back({host(), rule()});
    return probes;
  }

  std::optional<State> wanted() const override {
    // An empty datapath_type is the kernel's (ovs-vswitchd.conf.db(5), Bridge).
    State state{{"datapath_type", spec_.datapath}, {kOwnerKey, mark_}};
    if (integration_) state["fail_mode"] = std::string("secure");
    if (has_port()) state["port"] = spec_.port_name();
    if (spec_.has_bond()) add_bond_attributes(spec_.bond, state);
    if (spec_.mtu) state["mtu"] = std::int64_t{*spec_.mtu};
    if (!needs_unit()) return state;
    if (!spec_.address.empty()) state["address"] = spec_.address;
    add_unit_wanted(state, unit());
    add_file_wanted(state, unit_path(unit()));
    if (has_port()) add_file_wanted(state, rule().path);
    if (unit_.joins) state[kJoinedTo] = unit_.bridge.port;
    return state;
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    if (switch_stopped_)
      return Unknown{"the bridge cannot be inspected until Open vSwitch runs on " + host()};
    State state;
    const auto* rows = facts.seen<RowsSeen>(host(), bridges_look());
    const auto row = rows ? find(*rows) : std::nullopt;
    if (row) {
      const ovsdb::Row& bridge = rows->rows().at(*row);
      const auto mark = column(bridge, "external_ids").at(kOwnerKey);
      // ovn-controller makes the integration bridge if it comes first: the same thing, so it is adopted.
      if (mark && mark != mark_)
        return Foreign{"bridge " + spec_.name + " on " + host() +
                       " already exists and is not managed by kiln"};
      if (!mark && !integration_ && !adopts_)
        return Foreign{
            "bridge " + spec_.name + " on " + host() +
            " already exists and is not managed by kiln: set `adopt = true` in [cluster] to adopt it"};
      if (mark) state[kOwnerKey] = *mark;
      const std::string datapath = column(bridge, "datapath_type").as_string().value_or("");
      state["datapath_type"] = datapath.empty() ? "system" : datapath;
      if (const auto mode = column(bridge, "fail_mode").as_string()) state["fail_mode"] = *mode;
      std::vector<std::string> ports;
      for (const auto& [name, port] : held_ports(facts, bridge)) {
        ports.push_back(name);
        if (spec_.has_bond() && name == spec_.port_name())
          add_bond_attributes(read_bond(facts, host(), port_row(facts, port)), state);
      }
      if (!integration_) add_mtu_seen(facts, host(), spec_, state);
      if (!ports.empty()) state["port"] = join(ports, ", ");
      for (const auto& [name, port] : marked_ports(facts, bridge))
        add_port_columns_seen(port_row(facts, port), name, state);
    }
    if (needs_unit() || unit_file(facts)) {
      if (const std::string address = address_seen(facts); !address.empty()) state["address"] = address;
      add_unit_seen(facts, host(), unit(), state);
      add_unit_file_seen(facts, host(), unit(), unit_.text(), state);
      if (const std::string joined = links_.joined_by(spec_.port); !joined.empty()) state[kJoinedTo] = joined;
    }
    if (!integration_) add_file_seen(facts, host(), rule().path, unit_.rule(), state);
    if (has_earlier_unit_) {
      std::vector<std::string> outdated{unit_path(unit())};
      if (has_port() && !state.contains(rule().path)) outdated.push_back(rule().path);
      if (!unit_file(facts)) outdated.insert(outdated.end(), {unit(), at_boot(unit())});
      for (const std::string& path : outdated)
        state[path] = keeps_unit_ ? wanted()->at(path) : AttributeValue(std::string(kFromEarlierRelease));
    }
    return state.empty() ? Observation(Absent{}) : Observation(state);
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    std::vector<Step> steps;
    if (add_reload_step(change, unit(), steps)) return steps;
    if (only_updates_files(change)) {
      Step update = make_step(change, "files", "update the unit of " + spec_.name + " for the next boot");
      update.actions = write_files(change, facts);
      update.actions.push_back(RemoveFile{outdated_look(unit()).path});
      if (change.touches(unit()))
        append(update.actions, {UnitAction{unit(), UnitVerb::enable}, UnitAction{unit(), UnitVerb::start}});
      steps.push_back(std::move(update));
      return steps;
    }
    const std::vector<Holder> holders = holders_of_port(facts);
    Step rows = rows_step(change, facts, holders);
    if (integration_) {
      add_step(steps, std::move(rows));
      return steps;
    }
    if (const std::string old = old_address(facts); !old.empty() && is_way_in(facts, old))
      return fail(ErrorCode::precondition, why_way_in_stays({old, spec_.name}, host()));
    // The host's network setup may restore an address on the bridge itself when its link is recreated.
    if (const auto cut = links_.ssh_cut_by(links_.with(unit_.bridge));
        cut && (cut->link != spec_.name || !change.touches("datapath_type")))
      return fail(ErrorCode::precondition, why_way_in_stays(*cut, host()));
    Step address = address_step(change, facts);
    const bool is_below_ssh = links_.may_carry_ssh(unit_.bridge);
    // An address that changes bridges works on neither until both steps are done.
    const bool moves_address = !holders.empty() && !before_.empty() && !spec_.address.empty();
    if (!rows.actions.empty() && (is_below_ssh || moves_address)) {
      rows.actions.insert(rows.actions.begin(), guarded_rows(facts, holders));
      rows.actions.emplace_back(AwaitSwitch{});
      append(rows.actions, std::exchange(address.actions, {}));
      for (Gate& gate : std::exchange(address.gates, {})) rows.gates.push_back(std::move(gate));
      rows.risk = Risk::data_plane;
      guard(rows);
    } else if (!address.actions.empty() && (is_below_ssh || may_cut_off(facts))) {
      guard(address);
    }
    add_step(steps, std::move(rows));
    add_step(steps, std::move(address));
    return steps;
  }

  Span span_of(const std::string& attribute) const override {
    if (attribute == "datapath_type") return spec_.places.at("datapath");
    return spec_.places.at(attribute == "port" ? spec_.interfaces_key() : attribute);
  }

 private:
  bool has_port() const { return !spec_.port_name().empty(); }
  const ovsdb::Row& port_row(const Facts& facts, const Uuid& port) const {
    return facts.seen<RowsSeen>(host(), ports_look())->rows().at(port);
  }
  /// Nobody else brings its links up: not when they are made, and not after a reboot.
  bool needs_unit() const {
    return !integration_ && (!spec_.address.empty() || has_port() || restores_mark_);
  }
  std::string unit() const { return bridge_unit(spec_.name); }

  FileLook rule() const { return bridge_rule_look(spec_.name); }

  /// Only a bridge that kiln has created keeps the host off its network, and only from the time when it is
  /// new or loses its address. The host may use the other ones.
  bool isolates(const Facts& facts) const {
    if (!spec_.address.empty()) return false;
    const auto* rows = facts.seen<RowsSeen>(host(), bridges_look());
    const auto row = rows ? find(*rows) : std::nullopt;
    if (!row || unit_isolates(facts, host(), spec_.name)) return true;
    const std::string old = address_in_unit(facts, host(), spec_.name);
    const LinkSeen* link = link_seen(facts);
    return unit_.adopted_with.empty() && (!unit_file(facts) || !old.empty()) &&
           (!link || std::ranges::count(link->addresses, old) == std::ssize(link->addresses));
  }

  /// The unit as it is on the host, if kiln has written it for this bridge.
  const FileSeen* unit_file(const Facts& facts) const {
    const auto* file = facts.seen<FileSeen>(host(), FileLook{unit_path(unit())});
    return file && file->content.starts_with(file_header(cluster_, id().text())) ? file : nullptr;
  }

  const LinkSeen* link_seen(const Facts& facts) const {
    const auto* seen = facts.seen<HostSeen>(host(), HostLook{});
    return seen ? seen->find_link(spec_.name) : nullptr;
  }

  /// The address that the unit gives to the link, which has it, and that the file no longer has; or "". The
  /// unit is the only one to tell which of the link's addresses is kiln's.
  std::string old_address(const Facts& facts) const {
    const LinkSeen* link = link_seen(facts);
    std::string address = address_in_unit(facts, host(), spec_.name);
    if (!link || address.empty() || address == spec_.address) return {};
    const bool has = std::ranges::find(link->addresses, address) != link->addresses.end();
    return has ? address : std::string();
  }

  /// The one that has to go, else the one that is wanted, else any that is there instead.
  std::string address_seen(const Facts& facts) const {
    if (std::string old = old_address(facts); !old.empty()) return old;
    const LinkSeen* link = link_seen(facts);
    if (spec_.address.empty() || !link || link->addresses.empty()) return {};
    const bool has = std::ranges::find(link->addresses, spec_.address) != link->addresses.end();
    return has ? spec_.address : link->addresses.front();
  }

  bool is_way_in(const Facts& facts, const std::string& address) const {
    const auto* seen = facts.seen<HostSeen>(host(), HostLook{});
    return seen && !seen->ssh_address.empty() && address.starts_with(seen->ssh_address + '/');
  }

  /// Its network has kiln in it, or is part of the one by which kiln comes, and of its router: answers may
  /// take the new route.
  bool may_cut_off(const Facts& facts) const {
    const auto* seen = facts.seen<HostSeen>(host(), HostLook{});
    const auto wanted = IpInterface::parse(spec_.address);
    const auto peer = seen ? IpAddress::parse(seen->ssh_peer) : std::nullopt;
    if (!wanted || !peer) return false;
    const auto overlaps = [&](const std::string& text) {
      const auto there = IpInterface::parse(text);
      return there && (there->contains(wanted->address) || wanted->contains(there->address));
    };
    const LinkSeen* way_in = seen->link_of(seen->ssh_address);
    return wanted->contains(*peer) || (way_in && std::ranges::any_of(way_in->addresses, overlaps));
  }

  std::optional<Uuid> find(const RowsSeen& rows) const {
    const auto found = rows.names().find(spec_.name);
    return found == rows.names().end() ? std::nullopt : std::optional(found->second);
  }

  bool has_link(const Facts& facts) const { return link_seen(facts); }

  /// Ports of the bridge that the file has, or had: the one that is wanted, and those with the bridge's mark.
  /// What others have put into it is theirs.
  std::map<std::string, Uuid> held_ports(const Facts& facts, const ovsdb::Row& bridge) const {
    std::map<std::string, Uuid> held;
    const auto* ports = facts.seen<RowsSeen>(host(), ports_look());
    for (const Uuid& uuid : column(bridge, "ports").as_uuids()) {
      const ovsdb::Row* port = find_row(ports, uuid);
      if (!port) continue;
      const std::string name = text_in(*port, "name");
      const bool marked = column(*port, "external_ids").at(kOwnerKey) == mark_;
      const bool is_wanted = name == spec_.port_name() || std::ranges::count(spec_.bond.interfaces, name) > 0;
      if (name != spec_.name && (marked || is_wanted)) held.emplace(name, uuid);
    }
    return held;
  }

  /// Those that are kiln's own rows, the bridge's local port among them.
  std::map<std::string, Uuid> marked_ports(const Facts& facts, const ovsdb::Row& bridge) const {
    std::map<std::string, Uuid> marked;
    const auto* ports = facts.seen<RowsSeen>(host(), ports_look());
    if (!ports) return marked;
    const std::vector<Uuid> its = column(bridge, "ports").as_uuids();
    for (const Uuid& uuid : ports->owned(mark_))
      if (std::ranges::find(its, uuid) != its.end())
        marked.emplace(column(ports->rows().at(uuid), "name").as_string().value_or(""), uuid);
    return marked;
  }

  /// Another bridge of ours that has the port which this one is to have: in the file or not.
  struct Holder {
    std::string name;
    Uuid row;
    Uuid port;
  };
  std::vector<Holder> holders_of_port(const Facts& facts) const {
    std::vector<Holder> holders;
    const auto* rows = facts.seen<RowsSeen>(host(), bridges_look());
    if (!rows) return holders;
    for (const auto& [name, row] : rows->names()) {
      if (name == spec_.name || !is_of(rows->rows().at(row), cluster_)) continue;
      for (const std::string& interface : spec_.interfaces())
        if (const auto port = port_of_bridge(facts, host(), row, interface);
            port && std::ranges::count(holders, *port, &Holder::port) == 0)
          holders.push_back({name, row, *port});
    }
    return holders;
  }

  Step rows_step(const Change& change, const Facts& facts, const std::vector<Holder>& holders) const {
    Step step = make_step(change, "rows", rows_title(change, holders));
    ovsdb::Transaction transaction = row_operations(change, facts);
    if (change.touches("mtu") || (spec_.mtu && !transaction.empty()))
      set_mtu(facts, host(), spec_, transaction);
    transaction.insert(transaction.end(), mappings_.begin(), mappings_.end());
    const bool told = !transaction.empty();
    // A pair goes before its row, by which the next run would find it.
    if (change.touches("port")) step.actions = pairs_;
    if (told) step.actions.push_back(Transact{Database::open_vswitch, std::move(transaction)});
    // The rows may be there and the daemon not have made the link yet, if kiln was killed in between.
    if (told || (needs_unit() && !has_link(facts)))
      step.gates.push_back({host(), LinkPresent{spec_.name}, Duration{20000}});
    const bool is_harmless =
        change.verb == Verb::create && holders.empty() && links_.cut_by(links_.with(unit_.bridge)).empty();
    step.risk = is_harmless ? Risk::none : Risk::data_plane;
    return step;
  }

  /// The rows that the transaction may change.
  GuardRows guarded_rows(const Facts& facts, const std::vector<Holder>& holders) const {
    std::set<std::string> bridges{spec_.name};
    std::set<std::string> ports;
    if (has_port()) ports.insert(spec_.port_name());
    if (const ovsdb::Row* row = row_named(facts, host(), bridges_look(), spec_.name))
      for (const auto& [name, port] : held_ports(facts, *row)) ports.insert(name);
    for (const Holder& holder : holders) {
      bridges.insert(holder.name);
      ports.insert(text_in(port_row(facts, holder.port), "name"));
    }
    GuardRows rows{{bridges.begin(), bridges.end()}, {ports.begin(), ports.end()}, {}};
    if (!mappings_.empty()) rows.keys = {kBridgeMappings, "kiln-bridge-mappings"};
    return rows;
  }

  void guard(Step& step) const {
    std::vector<std::string> links = spec_.interfaces();
    links.insert(links.end(), before_.begin(), before_.end());
    guard_bridge(step, spec_.name, links, links_);
  }

  std::string rows_title(const Change& change, const std::vector<Holder>& holders) const {
    if (!holders.empty())
      return "move " + join(spec_.interfaces(), " and ") + " from " + holders.front().name + " to bridge " +
             spec_.name;
    return (change.verb == Verb::create ? "create bridge " : "update bridge ") + spec_.name;
  }

  std::map<std::string, std::string> mark() const { return {{kOwnerKey, mark_}}; }

  Uuid insert_interface(ovsdb::Transaction& transaction, const std::string& name,
                        const std::string& type) const {
    const Uuid interface = row_uuid(mark_ + "#interface/" + name);
    ovsdb::Row row{{"name", name}, {"external_ids", ovsdb::Value::strings(mark())}};
    if (!type.empty()) row["type"] = type;
    transaction.push_back(ovsdb::Insert{"Interface", std::move(row), interface, {}});
    return interface;
  }

  /// The bridge must refer to the row in the same transaction, because Port is not a root table.
  Uuid insert_port(ovsdb::Transaction& transaction, const std::string& name, ovsdb::Row row) const {
    const Uuid port = row_uuid(mark_ + "#port/" + name);
    row["name"] = name;
    row["external_ids"] = ovsdb::Value::strings(mark());
    transaction.push_back(ovsdb::Insert{"Port", std::move(row), port, {}});
    return port;
  }

  ovsdb::Transaction row_operations(const Change& change, const Facts& facts) const {
    const auto* rows = facts.seen<RowsSeen>(host(), bridges_look());
    const auto uuid = rows ? find(*rows) : std::nullopt;
    return uuid ? update(change, facts, *uuid) : insert(facts);
  }

  /// The columns of the port or bond. An interface has one row: those in `existing` are reused, and another
  /// bridge releases its own in the same transaction.
  ovsdb::Row take_interfaces(const Facts& facts, const std::map<std::string, Uuid>& existing,
                             ovsdb::Transaction& transaction) const {
    for (const Holder& holder : holders_of_port(facts))
      transaction.push_back(ovsdb::Mutate{
          "Bridge", ovsdb::by_uuid(holder.row), {{"ports", "delete", ovsdb::Value(holder.port)}}});
    std::vector<ovsdb::Atom> interfaces;
    for (const std::string& name : spec_.interfaces())
      interfaces.emplace_back(existing.contains(name) ? existing.at(name)
                                                      : insert_interface(transaction, name, ""));
    ovsdb::Row row = spec_.has_bond() ? bond_columns(spec_.bond) : ovsdb::Row();
    row["interfaces"] = ovsdb::Value::set(interfaces);
    return row;
  }

  ovsdb::Transaction insert(const Facts& facts) const {
    ovsdb::Transaction transaction;
    const Uuid local = insert_interface(transaction, spec_.name, "internal");
    std::vector<ovsdb::Atom> ports{
        insert_port(transaction, spec_.name, {{"interfaces", ovsdb::Value(local)}})};
    if (has_port())
      ports.emplace_back(
          insert_port(transaction, spec_.port_name(), take_interfaces(facts, {}, transaction)));
    ovsdb::Row row = columns();
    row["name"] = spec_.name;
    row["ports"] = ovsdb::Value::set(ports);
    row["external_ids"] = ovsdb::Value::strings(mark());
    transaction.push_back(ovsdb::Insert{"Bridge", std::move(row), row_uuid(mark_), {}});
    // Open_vSwitch is one row (ovs-vswitchd.conf.db(5)): no condition is needed to find it.
    transaction.push_back(
        ovsdb::Mutate{"Open_vSwitch", {}, {{"bridges", "insert", ovsdb::Value(row_uuid(mark_))}}});
    return transaction;
  }

  ovsdb::Transaction update(const Change& change, const Facts& facts, const Uuid& uuid) const {
    ovsdb::Transaction transaction;
    const ovsdb::Where where = ovsdb::by_uuid(uuid);
    if (change.touches("datapath_type") || change.touches("fail_mode")) {
      ovsdb::Row row = columns();
      // In secure mode a bridge without a controller has no flow (ovs-vswitchd.conf.db(5), Bridge,
      // fail_mode).
      if (!integration_ && change.touches("fail_mode")) row["fail_mode"] = ovsdb::Value::set({});
      transaction.push_back(ovsdb::Update{"Bridge", where, std::move(row)});
    }
    if (change.touches(kOwnerKey))
      transaction.push_back(ovsdb::Mutate{"Bridge", where, set_record(kOwnerKey, mark_)});
    const ovsdb::Row& bridge = facts.seen<RowsSeen>(host(), bridges_look())->rows().at(uuid);
    for (const auto& [name, port] : marked_ports(facts, bridge))
      empty_port_columns(change, port, name, transaction);
    if (change.touches("port") || touches_bond(change)) update_port(facts, uuid, transaction);
    return transaction;
  }

  void update_port(const Facts& facts, const Uuid& bridge, ovsdb::Transaction& transaction) const {
    const ovsdb::Where where = ovsdb::by_uuid(bridge);
    std::map<std::string, Uuid> held =
        held_ports(facts, facts.seen<RowsSeen>(host(), bridges_look())->rows().at(bridge));
    std::map<std::string, Uuid> existing;
    for (const auto& [name, port] : held)
      existing.merge(interfaces_of_port(facts, host(), port_row(facts, port)));
    const auto kept = held.extract(spec_.port_name());
    if (kept && spec_.has_bond()) {
      ovsdb::Row row = take_interfaces(facts, existing, transaction);
      transaction.push_back(ovsdb::Update{"Port", ovsdb::by_uuid(kept.mapped()), std::move(row)});
    } else if (!kept && has_port()) {
      const Uuid port =
          insert_port(transaction, spec_.port_name(), take_interfaces(facts, existing, transaction));
      transaction.push_back(ovsdb::Mutate{"Bridge", where, {{"ports", "insert", ovsdb::Value(port)}}});
    }
    // Two ports that lead to one network would be a loop.
    for (const auto& [name, port] : held)
      transaction.push_back(ovsdb::Mutate{"Bridge", where, {{"ports", "delete", ovsdb::Value(port)}}});
  }

  ovsdb::Row columns() const {
    ovsdb::Row row{{"datapath_type", spec_.datapath == "system" ? "" : spec_.datapath}};
    if (integration_) row["fail_mode"] = "secure";
    return row;
  }

  std::string address_title(const std::string& old) const {
    if (!spec_.address.empty()) return "set the address of " + spec_.name;
    if (!old.empty()) return "remove the address of " + spec_.name;
    if (!needs_unit()) return "remove " + unit();
    if (!has_port()) return "update " + unit();
    if (unit_.joins) return "join " + spec_.name + " to " + unit_.bridge.port;
    return "bring up " + join(spec_.interfaces(), " and ") + " on " + spec_.name;
  }

  /// The unit goes last, because the next plan recognises one of an earlier release by its text.
  std::vector<Action> write_files(const Change& change, const Facts& facts) const {
    std::vector<Action> actions;
    const std::string path = unit_path(unit());
    if (has_port() && (change.touches(rule().path) || change.touches(path)))
      actions.emplace_back(WriteFile{rule().path, unit_.rule(), 0644});
    if (!has_port() && facts.seen(host(), rule())) actions.emplace_back(RemoveFile{rule().path});
    if (needs_unit() && change.touches(path))
      append(actions, {WriteFile{path, unit_.text(), 0644}, DaemonReload{}});
    return actions;
  }

  /// The address that was goes first: as long as the unit tells of it, a run that was killed is finished.
  Step address_step(const Change& change, const Facts& facts) const {
    const std::string old = old_address(facts);
    Step step = make_step(change, "address", address_title(old));
    step.risk = change.verb == Verb::create ? Risk::none : Risk::data_plane;
    if (!old.empty()) step.actions.push_back(RemoveAddress{spec_.name, old});
    // Packets to its network would take the link that had it first.
    if (change.touches("address") && !spec_.address.empty())
      for (const std::string& bridge : before_) step.actions.push_back(RemoveAddress{bridge, spec_.address});
    append(step.actions, write_files(change, facts));
    const std::string path = unit_path(unit());
    if (!needs_unit()) {
      if (change.touches(path))
        append(step.actions, {UnitAction{unit(), UnitVerb::disable}, UnitAction{unit(), UnitVerb::stop},
                              RemoveFile{path}, DaemonReload{}});
      return step;
    }
    if (change.touches(at_boot(unit()))) step.actions.push_back(UnitAction{unit(), UnitVerb::enable});
    if (change.touches(path) || change.touches(unit()) || change.touches("address") ||
        change.touches("port") || change.touches("datapath_type") || change.touches(kJoinedTo))
      step.actions.push_back(
          UnitAction{unit(), change.verb == Verb::create ? UnitVerb::start : UnitVerb::restart});
    if (!step.actions.empty()) step.gates.push_back({host(), UnitActive{unit()}, Duration{20000}});
    return step;
  }

  HostLinks links_;
  BridgeSpec spec_;  ///< with the port that Open vSwitch gets
  bool integration_;
  std::string mark_;
  std::string cluster_;
  bool adopts_;
  bool switch_stopped_;  ///< the bridge may exist, but its rows cannot be read
  BridgeUnit unit_;
  std::vector<Action> pairs_;  ///< delete the veth pairs that it no longer needs
  bool restores_mark_ = false;
  bool has_earlier_unit_ = false;
  bool keeps_unit_ = false;          ///< the watcher and earlier saved plans leave that unit as it is
  std::vector<std::string> before_;  ///< bridges out of the file that have its port or address
  ovsdb::Transaction mappings_;      ///< if its physical network comes along with its port
};

}  // namespace

void make_bridges(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.nodes_with("switch")) {
    for (const auto& [name, spec] : node->bridges)
      resources.push_back(std::make_unique<Bridge>(context, *node, spec, false));
    if (!context.placement.has(node->name, "chassis")) continue;
    BridgeSpec integration;
    integration.name = kIntegrationBridge;
    integration.datapath = node->integration_datapath();
    integration.places.self = node->places.at("datapath");
    resources.push_back(std::make_unique<Bridge>(context, *node, integration, true));
  }
  make_unwanted_bridges(context, resources);
}

}  // namespace kiln::resources
