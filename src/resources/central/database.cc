#include <algorithm>
#include <map>

#include "base/text.h"
#include "model/step_role.h"
#include "resources/central/central.h"
#include "resources/central/firewall.h"
#include "resources/central/joining.h"
#include "resources/central/server.h"
#include "resources/central/trace.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/daemon_status.h"
#include "resources/host/authority.h"
#include "resources/host/disk.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/resources.h"
#include "resources/steps.h"
#include "resources/trusted.h"

// Kind `database/<node>/<nb|sb>`: one member of a RAFT cluster. The first is created, the others join, one
// at a time. After that no unit can create, join or convert anything by itself.

namespace kiln::resources {
namespace {

constexpr const char* kLeaveStep = "leave";
constexpr const char* kKeysStep = "keys";
constexpr const char* kConnectStep = "connect";
constexpr const char* kLeads = "leads";
constexpr const char* kStatus = "status";
constexpr const char* kWorks = "works";
constexpr const char* kFailed = "failed";
constexpr const char* kJoins = "joining";
constexpr const char* kClusteredAt = "clustered at ";
bool is_plaintext(const std::string& address) {
  return address.starts_with("tcp:");
}

class DatabaseMember : public Resource {
 public:
  DatabaseMember(const Context& context, const NodeSpec& node, Database database, Membership members)
      : Resource(database_id(node.name, database), node.name, node.places.at("services")),
        database_(database),
        local_address_(ssl_address(node.address, raft_port(database))),
        election_timer_ms_(context.desired.central.election_timer_ms),
        daemon_(server_daemon(context, node, database)),
        members_(std::move(members)),
        hands_over_(is_only_drained(context, node)),
        adopts_(context.desired.cluster.adopt),
        authority_look_(authority_look(context.desired.ca)),
        authority_(authority_in(context)),
        served_{node.address, raft_port(database)} {
    firewalls_ = needs_of_firewalls(context);
    lacks_trust_ = context.facts.seen(node.name, FileLook{kTrustPath}) &&
                   context.facts.absent(node.name, FileLook{server_trust_path(database)});
    state_span_ = node.places.at("state");
    std::vector<std::string> order = context.placement.centrals;
    // A new cluster begins where there are rows.
    if (members_.addresses.empty())
      std::ranges::stable_partition(order,
                                    [&](const auto& name) { return members_.with_rows.contains(name); });
    const auto self = std::ranges::find(order, node.name);
    for (const auto& [member, address] : members_.addresses) {
      if (member == node.name) continue;
      // Those before it in plaintext have joined anew by its turn.
      const bool moves_first = is_plaintext(address) && std::ranges::find(order, member) < self;
      remotes_.push_back(moves_first ? ssl_address(context.node(member).address, raft_port(database))
                                     : address);
      const std::string& at = context.node(member).address;
      if (address == ssl_address(at, raft_port(database)) &&
          context.facts.seen<RaftSeen>(member, RaftLook{database}) && !context.options.scope.excludes(member))
        members_at_[member] = at;
    }
    for (auto earlier = order.begin(); earlier != self; ++earlier)
      if (!members_.addresses.contains(*earlier))
        remotes_.push_back(ssl_address(context.node(*earlier).address, raft_port(database)));
    if (self != order.begin() && self != order.end()) previous_ = *std::prev(self);
    for (const auto& [name, dead] : context.desired.dead) dead_.push_back(database_id(name, database));
    for (const std::string& address : members_.strangers)
      strangers_.push_back(stranger_id(context, members_, address, database));
    for (const auto* nodes : {&context.desired.nodes, &context.desired.dead})
      for (const auto& [name, other] : *nodes)
        if (name != node.name) other_addresses_[ssl_address(other.address, raft_port(database))] = name;
    why_not_moved_ = why_none_may_leave(context, database, members_, node.name);
    why_no_join_ = why_none_may_join(context, database, members_);
    can_connect_ = !lacks_leaving_members(context, database, members_);
    quorum_ = quorum_kept(context, database, members_, {});
    works_ = status(context.facts) == kWorks;
    for (const NodeSpec* other : context.desired.nodes_in_file_order())
      if (other->name != node.name) nobody_.hosts.push_back(other->name);
    nobody_.database = database;
    if (members_join()) return;
    why_not_anew_ = why_not_made_anew(context, database);
    for (const std::string& central : context.placement.centrals) reached_.push_back(reach_id(central));
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes = daemon_.probes(host());
    probes.push_back({host(), DatabaseFileLook{database_}});
    probes.push_back({host(), DatabaseLook{database_}});
    if (hands_over_) probes.push_back({host(), RaftLook{database_}});
    if (adopts_)
      probes.insert(probes.end(), {{host(), served_},
                                   {host(), DatabaseLogLook{database_}},
                                   {host(), HostLook{}},
                                   {kController, authority_look_}});
    return probes;
  }

  std::optional<State> wanted() const override {
    State state;
    state["database"] = kClusteredAt + local_address_;
    daemon_.add_wanted(state);
    if (!works_) state[kStatus] = std::string(kWorks);
    if (hands_over_) state[kLeads] = std::string("no");
    return state;
  }
  Span span_of(const std::string& attribute) const override {
    return attribute == kLeads ? state_span_ : span();
  }

  std::vector<Need> needs() const override {
    std::vector<Need> needs = {
        {packages_id(host()), "the ovn-central package provides the server's unit and the schema"},
        {certificate_id(host(), certificate_name(database_)), "the database server needs its certificate"}};
    if (lacks_trust_) needs.push_back({trust_id(host()), "the database server needs the trusted CA"});
    needs.insert(needs.end(), firewalls_.begin(), firewalls_.end());
    // Members that are down are started at once: they may need each other for a majority.
    if (members_.stopped.contains(host())) {
      for (const std::string& other : members_.stopped)
        for (const std::string& start : {step_name(StepRole::start), std::string(kKeysStep)})
          if (other != host())
            needs.push_back({.resource = database_id(other, database_),
                             .reason = "the stopped members may need each other for a quorum",
                             .order_only = true,
                             .step = kConnectStep,
                             .until = start,
                             .mutual = true});
      return needs;
    }
    const bool member = members_.addresses.contains(host());
    for (const ResourceId& reach : reached_)
      needs.push_back({reach, "the members must be able to reach each other"});
    for (const ResourceId& stranger : strangers_)
      needs.push_back({stranger, "members that are not configured nodes are removed first", member});
    for (const ResourceId& dead : dead_)
      needs.push_back({dead, "dead members are removed before new ones join", member});
    for (const std::string& stopped : members_.stopped)
      needs.push_back({database_id(stopped, database_), "stopped members are started first", member});
    if (!previous_.empty() && !members_.stopped.contains(previous_))
      needs.push_back({.resource = database_id(previous_, database_),
                       .reason = "RAFT allows one membership change at a time",
                       .order_only = member && !is_plain(),
                       .step = is_plain() ? kLeaveStep : ""});
    for (const auto& [other, address] : members_.addresses)
      if (is_plain() && other != host() && other != previous_ && is_plaintext(address))
        needs.push_back({.resource = database_id(other, database_),
                         .reason = "the other members must accept TLS before this one rejoins",
                         .order_only = true,
                         .step = kLeaveStep,
                         .until = kKeysStep,
                         .mutual = true});
    return needs;
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = facts.unknown(host(), DatabaseFileLook{database_})) return Unknown{*why};
    State state;
    if (auto why = daemon_.add_observed(facts, host(), state)) return Unknown{*why};
    const auto* file = facts.seen<DatabaseFileSeen>(host(), DatabaseFileLook{database_});
    if (!file) {
      // Only the file makes a member. A unit that is said to run without it is started again after that.
      if (daemon_.untouched(state)) return Absent{};
      if (state[daemon_.unit] == AttributeValue("active")) state.erase(daemon_.unit);
      return state;
    }
    if (!file->clustered) return observe_standalone(*file, std::move(state));
    if (const auto other = other_addresses_.find(file->local_address); other != other_addresses_.end())
      return Foreign{std::string(file_path(database_)) + " on " + host() + " belongs to the member at " +
                     file->local_address + ", which is the address of " + other->second};
    if (members_.cluster_ids.size() > 1)
      return Foreign{"the central nodes hold " + std::to_string(members_.cluster_ids.size()) +
                     " different clusters of " + std::string(schema_name(database_)) + ": " +
                     join({members_.cluster_ids.begin(), members_.cluster_ids.end()}, ", ") +
                     "; if a recovery was interrupted, finish it with `kiln recover --db " +
                     std::string(short_name(database_)) +
                     "`; otherwise stop the servers of the cluster whose rows you do not need, and move "
                     "their files away"};
    if (!members_.made_by_kiln)
      if (const std::string why = why_not_taken_over(facts); !why.empty())
        return Foreign{std::string(file_path(database_)) + " on " + host() +
                       " belongs to a cluster that kiln did not create: " + why};
    state["database"] = kClusteredAt + file->local_address;
    if (hands_over_) state[kLeads] = std::string(leads(facts) ? "yes" : "no");
    const bool left = members_.left.contains(host());
    // It was kicked, and has come back: it puts that file aside and joins as a new server.
    if (left) state["database"] = "let go at " + file->local_address;
    if (!file->refused.empty()) state["database"] = refused_value(*file);
    if (left || file->local_address != local_address_) state.erase(daemon_.unit);
    if (!works_) state[kStatus] = std::string(status(facts));
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    std::vector<Step> steps;
    const auto* file = facts.seen<DatabaseFileSeen>(host(), DatabaseFileLook{database_});
    if (file && !file->refused.empty() && !members_.left.contains(host()))
      return fail(ErrorCode::precondition,
                  "ovsdb-server rejects the database file (" + file->refused + "): the member rejoins once " +
                      std::string(schema_name(database_)) +
                      " has quorum; if quorum cannot be restored, run `kiln recover --db " +
                      std::string(short_name(database_)) + "`");
    const bool standalone = file && !file->clustered;
    if (standalone && !members_join() && !members_.unknown.empty())
      return fail(ErrorCode::unreachable,
                  members_.unknown.front() + " did not report whether it has " +
                      std::string(schema_name(database_)) +
                      "; a standalone database is converted to a cluster only when every node is reachable");
    if (!members_join() && !why_not_anew_.empty() && (!file || standalone))
      return hindered(Reason::seems_lost, why_not_anew_);
    // Whoever joins gets all of the database: without room it would be let go for nothing.
    if (const std::string why = why_no_room(facts, host()); !why.empty() && change.touches("database"))
      return fail(ErrorCode::precondition, why + ": free disk space on that node first");
    // Before the options: ovn-ctl(8) with options of a cluster drops a standalone database and joins.
    if (standalone) steps.push_back(members_join() ? put_aside_step(change) : adopt_step(change));
    Step configure = make_step(change, "configure", "configure " + daemon_.unit);
    configure.actions = daemon_.configure(change);
    add_step(steps, std::move(configure));
    const bool needs_keys = is_plain() && !is_alone() && change.touches(daemon_.arguments_path());
    if (needs_keys) add_and_connect(change, keys_step(change), kAgreement, steps);
    // Nobody leaves, or is let go, before all work: the next plan goes on.
    if (is_plain() && !is_alone() && !members_.why_none_may_leave.empty())
      return needs_keys && members_.stopped.contains(host())
                 ? Steps(std::move(steps))
                 : hindered(Reason::not_possible,
                            host() + " stays in plaintext for now: " + members_.why_none_may_leave);
    if (is_plain() && is_alone()) {
      KILN_TRY_ASSIGN(Step anew, anew_step(change, facts));
      steps.push_back(std::move(anew));
    } else if (change.touches("database") && (!standalone || members_join())) {
      // The members still list a server at this address whose file is gone: nobody can take its place.
      if (members_.servers.contains(local_address_) && !members_.addresses.contains(host())) {
        if (facts.seen<RaftSeen>(host(), RaftLook{database_}))
          return fail(ErrorCode::precondition,
                      "the database server is running without its file, and may hold the only copy of the "
                      "rows: run `kiln backup`, and stop the server after the backup succeeds");
        KILN_TRY_ASSIGN(Step kick, kick_step(change, database_, members_, local_address_, quorum_));
        steps.push_back(std::move(kick));
      }
      if (change.verb == Verb::replace) KILN_TRY(add_move(change, facts, steps));
      if (members_.left.contains(host()) || change.verb == Verb::replace)
        steps.push_back(retire_step(change, *file));
      KILN_TRY_ASSIGN(Step enter, enter_cluster(change));
      steps.push_back(std::move(enter));
    }
    Step run = make_step(change, step_name(StepRole::start),
                         "start the " + std::string(schema_name(database_)) + " server");
    const std::string_view now = change.touches(kStatus) ? status(facts) : kWorks;
    const bool fails = now == kFailed;
    if (fails && !why_not_moved_.empty())
      return fail(ErrorCode::precondition,
                  "the database server has failed, and is restarted only when the other members are healthy "
                  "and have quorum: " +
                      why_not_moved_);
    if (fails) run.title = "restart the failed " + std::string(schema_name(database_)) + " server";
    if (standalone) run.actions.push_back(UnitAction{daemon_.unit, UnitVerb::unmask});
    for (Action& action : daemon_.run(change))
      if (!standalone || !(action == Action(UnitAction{daemon_.unit, UnitVerb::unmask})))
        run.actions.push_back(std::move(action));
    // What it has in memory and not in its file is with the others, as long as they are a majority.
    if (fails && run.actions.empty()) run.actions.push_back(UnitAction{daemon_.unit, UnitVerb::restart});
    run.risk = change.verb == Verb::create ? Risk::none : Risk::quorum;
    if (!members_.stopped.contains(host())) run.pool = raft_pool(database_);
    if (change.touches("database") || now == kJoins) add_ways(run);
    // One that does not run is started whatever the others do.
    const Action restart = UnitAction{daemon_.unit, UnitVerb::restart};
    const bool restarts = std::ranges::find(run.actions, restart) != run.actions.end();
    if (restarts && !members_.why_lost.empty()) return fail(ErrorCode::precondition, members_.why_lost);
    if (restarts) run.guards.push_back(guard(others_than(local_address_, !fails)));
    // A run that was killed has started it: who is to leave waits for it.
    if ((!run.actions.empty() || now == kJoins) && (can_connect_ || !members_.stopped.contains(host())))
      add_and_connect(change, std::move(run), Duration{60000}, steps);
    else
      add_step(steps, std::move(run));
    if (change.touches(kLeads) && leads(facts)) {
      KILN_TRY_ASSIGN(Step hand_over, hand_over_step(change));
      steps.push_back(std::move(hand_over));
    }
    return steps;
  }

  /// A member's address is in the log of its cluster: it cannot be changed in place (ovsdb(7), clustered).
  bool replaces(const AttributeChange& attribute) const override {
    const auto* from = attribute.from ? std::get_if<std::string>(&*attribute.from) : nullptr;
    return attribute.path == "database" && from && from->starts_with(kClusteredAt);
  }

 private:
  /// Why a cluster of others stays as it is, or "". Its members are restarted with certificates of our
  /// authority one by one, and talk to those that are not yet: that authority has to be theirs.
  std::string why_not_taken_over(const Facts& facts) const {
    if (!adopts_) return "set `adopt = true` in [cluster] to adopt it with its rows";
    if (is_plain() || is_alone()) return "";
    const auto authority = authority_->certificate();
    const Result<> trusted =
        authority ? check_served(facts, host(), served_, *authority) : std::unexpected(authority.error());
    if (trusted) return "";
    return "its members would not trust kiln's certificates (" + trusted.error().text() +
           "): configure their CA in [ca] (`mode = \"provided\"`), or convert the database with `ovsdb-tool "
           "cluster-to-standalone`";
  }

  bool is_plain() const {
    return members_.addresses.contains(host()) && is_plaintext(members_.addresses.at(host()));
  }
  bool is_alone() const {
    return members_.addresses.size() < 2 && members_.servers.size() < 2 && members_.left.empty();
  }

  /// Adds a step that starts the server, and the wait for its connection. Of several stopped members, each
  /// waits in a separate step after all have started, because a run may take only one step at a time.
  void add_and_connect(const Change& change, Step start, Duration limit, std::vector<Step>& steps) const {
    Step connect = make_step(change, kConnectStep, "");
    const bool is_one_of_several = members_.stopped.contains(host()) && members_.stopped.size() > 1;
    (is_one_of_several ? connect : start).gates.push_back({host(), DatabaseConnected{database_}, limit});
    add_step(steps, std::move(start));
    add_step(steps, std::move(connect));
  }

  /// Its address stays what its file says.
  Step keys_step(const Change& change) const {
    Step step = make_step(
        change, kKeysStep,
        "restart " + std::string(schema_name(database_)) + " with a key and certificate, still in plaintext");

    step.actions.push_back(UnitAction{daemon_.unit, UnitVerb::restart});
    step.risk = Risk::quorum;
    if (members_.stopped.contains(host())) return step;  // it may need others that are stopped, too
    step.guards.push_back(guard(others_than(members_.addresses.at(host()))));
    step.pool = raft_pool(database_);
    return step;
  }

  /// The only member has nobody to join. Its log has to say that it is: the others may be off, or not in the
  /// file.
  Result<Step> anew_step(const Change& change, const Facts& facts) const {
    const auto* log = facts.seen<DatabaseLogSeen>(host(), DatabaseLogLook{database_});
    if (!log || log->members.size() != 1 || members_.cluster_ids.empty())
      return fail(ErrorCode::precondition, std::string("cannot verify that this is the only member: ") +
                                               (adopts_ ? "" : "set `adopt = true` in [cluster], and ") +
                                               "make sure that every member is a configured, reachable node");
    Step step = make_step(change, "recreate",
                          "recreate " + std::string(schema_name(database_)) +
                              " from its rows with TLS (the cluster id changes and clients reconnect)");
    step.actions = {
        UnitAction{daemon_.unit, UnitVerb::stop},
        RecreateDatabase{database_, *members_.cluster_ids.begin(), local_address_, election_timer_ms_}};
    step.risk = Risk::quorum;
    step.irreversible = true;
    step.pool = raft_pool(database_);
    return step;
  }

  /// Where several are in maintenance they would hand it to each other: to whom it goes is up to RAFT.
  static bool is_only_drained(const Context& context, const NodeSpec& node) {
    const auto centrals = context.nodes_with("central");
    return node.drained() && centrals.size() > 1 && std::ranges::count_if(centrals, &NodeSpec::drained) == 1;
  }

  /// One that could not write its file stops taking part, and serves nothing any more: "entering failure mode
  /// due to I/O error". Only a start makes it work again, or says that its file is no good (facts). Of one
  /// that does not run, or does not answer, others tell.
  const char* status(const Facts& facts) const {
    const auto* file = facts.seen<DatabaseFileSeen>(host(), DatabaseFileLook{database_});
    if (!is_active(facts, host(), daemon_.unit) || members_.left.contains(host())) return kWorks;
    if (!file || !file->clustered || !file->refused.empty() || file->local_address != local_address_)
      return kWorks;
    if (const auto* raft = facts.seen<RaftSeen>(host(), RaftLook{database_}))
      return raft->status == "failed" ? kFailed : raft->status == "joining cluster" ? kJoins : kWorks;
    const auto why = facts.unknown(host(), RaftLook{database_});
    return why && why->find(kUnknownCluster) != std::string::npos ? kFailed : kWorks;
  }

  bool leads(const Facts& facts) const {
    const auto* raft = facts.seen<RaftSeen>(host(), RaftLook{database_});
    return raft && raft->role == "leader";
  }

  Result<Step> hand_over_step(const Change& change) const {
    const std::string name(schema_name(database_));
    const std::string why =
        members_.addresses.size() < 2 ? "it is the only member" : members_.why_none_may_leave;
    if (!why.empty())
      return fail(ErrorCode::precondition,
                  host() + " cannot transfer the leadership of " + name + ": " + why);
    return resources::hand_over_step(change, database_);
  }

  /// The member at the old address goes. On one machine it cannot join anew before that.
  std::expected<void, Hindrance> add_move(const Change& change, const Facts& facts,
                                          std::vector<Step>& steps) const {
    const std::string name(schema_name(database_));
    const std::string& old = members_.addresses.at(host());
    if (members_.addresses.size() < 2 && is_plain())
      return fail(ErrorCode::precondition, host() + " switches to TLS after the other member has rejoined");
    if (members_.addresses.size() < 2)
      return hindered(Reason::last_central, host() + " cannot move to its new address: " + kOnlyCentral);
    if (members_.moved.front() != host() && !is_plain())
      return fail(ErrorCode::precondition,
                  "the members of " + name + " move one at a time: " + members_.moved.front() + " is first");
    if (!why_not_moved_.empty())
      return fail(ErrorCode::precondition, host() + " cannot move to its new address: " + why_not_moved_);
    const auto* raft = facts.seen<RaftSeen>(host(), RaftLook{database_});
    const bool leaves = raft && raft->works() && members_.servers.contains(old);
    if (!leaves) {
      // Nobody reaches it where it was, nor does it reach the others: they let it go.
      Step stop = make_step(change, "stop", "stop the " + name + " server at its old address " + old);
      stop.guards.push_back(guard(others_than(old)));
      stop.actions.push_back(UnitAction{daemon_.unit, UnitVerb::stop});
      steps.push_back(std::move(stop));
      Membership others = members_;
      others.why_none_may_leave.clear();
      others.addresses.erase(host());
      KILN_TRY_ASSIGN(Step kick, kick_step(change, database_, others, old, others_than(old)));
      steps.push_back(std::move(kick));
      return {};
    }
    Step leave =
        make_step(change, kLeaveStep, "leave the " + name + " cluster at " + old + ", in order to rejoin");
    leave.guards.push_back(guard(others_than(old)));
    leave.actions.push_back(LeaveDatabase{database_});
    for (const auto& [node, address] : members_.addresses)
      if (node != host()) leave.gates.push_back({node, MemberGone{database_, old}, kAgreement});
    leave.risk = Risk::quorum;
    leave.irreversible = true;
    leave.pool = raft_pool(database_);
    steps.push_back(std::move(leave));
    return {};
  }

  /// What is on a host before kiln: its package has started it. Never touched unless the file says so.
  Observation observe_standalone(const DatabaseFileSeen& file, State state) const {
    const std::string name(schema_name(database_));
    const std::string where =
        "a standalone database exists in " + std::string(file_path(database_)) + " on " + host();
    if (!adopts_)
      return Foreign{
          where + ": set `adopt = true` in [cluster] to keep its rows, or move the file away to start empty"};
    if (file.used && !members_.addresses.empty())
      return Foreign{where + " and has rows, but " + members_.addresses.begin()->first +
                     " is already a member of a cluster: two databases cannot be merged; move the file away "
                     "to join the cluster"};
    if (file.used && members_.with_rows.size() > 1)
      return Foreign{join({members_.with_rows.begin(), members_.with_rows.end()}, ", ") +
                     " each have a standalone " + name + " with rows: choose one to keep, and move " +
                     std::string(file_path(database_)) + " away on the other nodes"};
    state["database"] = std::string(file.used ? "standalone, with rows" : "standalone, without rows");
    if (state[daemon_.unit] != AttributeValue("masked")) state.erase(daemon_.unit);
    return state;
  }

  /// There is somebody to join, or there will be before this member's turn comes.
  bool members_join() const { return !members_.addresses.empty() || !previous_.empty(); }

  /// While it is neither a member nor has kiln's options, nothing may start the unit: not even a boot.
  std::vector<Action> hold() const {
    return {UnitAction{daemon_.unit, UnitVerb::stop}, UnitAction{daemon_.unit, UnitVerb::mask}};
  }

  /// The guard of a step that touches this member alone.
  QuorumKept others_than(const std::string& address, bool mends = false) const {
    QuorumKept others = quorum_;
    others.but = {address};
    others.mends = mends;
    return others;
  }

  Step adopt_step(const Change& change) const {
    Step step = make_step(change, step_name(StepRole::adopt),
                          "convert the standalone " + std::string(schema_name(database_)) +
                              " to a one-member cluster, keeping its rows");
    step.guards.push_back({kCluster, nobody_, kAgreement});
    step.actions = hold();
    step.actions.push_back(AdoptDatabase{database_, local_address_, election_timer_ms_});
    step.why.push_back("only this node's database has data; kiln keeps a copy of the old database file");
    step.risk = Risk::quorum;
    step.irreversible = true;
    step.pool = raft_pool(database_);
    return step;
  }

  Step put_aside_step(const Change& change) const {
    Step step = make_step(change, step_name(StepRole::retire),
                          "archive the empty standalone database that the package created");
    step.actions = hold();
    step.actions.push_back(RetireDatabase{database_});
    step.risk = Risk::quorum;
    step.pool = raft_pool(database_);
    return step;
  }

  Step retire_step(const Change& change, const DatabaseFileSeen& file) const {
    const bool is_refused = !file.refused.empty();
    Step step = make_step(change, step_name(StepRole::retire),
                          is_refused ? "archive the database file that ovsdb-server rejects"
                                     : "archive the file of a server that was removed from the " +
                                           std::string(schema_name(database_)) + " cluster");
    if (is_refused) step.why.push_back("ovsdb-server reports: " + file.refused);
    step.guards.push_back(guard(without(quorum_, file)));
    step.actions = {UnitAction{daemon_.unit, UnitVerb::stop}, RetireDatabase{database_}};
    return step;
  }

  /// Who joins a cluster and its members connect to each other. A firewall that keeps one of them out is told
  /// as that, and not as a member that does not connect. (Before the first member there is kind `reach`.)
  void add_ways(Step& run) const {
    const int port = raft_port(database_);
    for (const auto& [name, address] : members_at_) {
      run.gates.push_back({host(), PortsReached{name, address, {port}}, kReached});
      run.gates.push_back({name, PortsReached{host(), served_.address, {port}}, kReached});
    }
  }

  /// Create or join. A database is created only when every central has answered and none has one.
  Result<Step> enter_cluster(const Change& change) const {
    const std::string name(schema_name(database_));
    const bool creates = members_.addresses.empty() && previous_.empty();
    if (!creates && !members_.why_lost.empty()) return fail(ErrorCode::precondition, members_.why_lost);
    if (members_.addresses.empty() && !members_.unknown.empty())
      return fail(ErrorCode::unreachable,
                  members_.unknown.front() + " did not report whether it has " + name +
                      "; a database is created only when every node is reachable and none has it");
    if (!creates && !why_no_join_.empty())
      return fail(ErrorCode::precondition, host() + " cannot join " + name + " yet: " + why_no_join_);
    Step step = make_step(change, step_name(creates ? StepRole::create : StepRole::join),
                          creates ? "create the " + name + " cluster" : "join the " + name + " cluster");
    step.guards.push_back(creates ? Gate{kCluster, nobody_, kAgreement} : guard(others_than(local_address_)));
    if (creates)
      step.actions.push_back(CreateDatabase{database_, local_address_, election_timer_ms_});
    else
      step.actions.push_back(JoinDatabase{database_, local_address_, remotes_});
    step.why.push_back(creates ? "every node is reachable and none has a database"
                               : "the cluster exists, or is created earlier in this plan");
    step.risk = creates ? Risk::none : Risk::quorum;
    step.irreversible = true;
    step.pool = raft_pool(database_);
    return step;
  }

  Database database_;
  std::string local_address_;
  int election_timer_ms_;
  Daemon daemon_;
  Membership members_;
  QuorumKept quorum_;
  NoDatabase nobody_;
  bool works_ = true;
  bool can_connect_ = true;   ///< false if this run cannot restore a majority
  bool lacks_trust_ = false;  ///< of its own, on a node that trusts somebody

  bool hands_over_;  ///< it is not to lead: its node is in maintenance
  Span state_span_;
  std::vector<std::string> remotes_;
  std::map<HostName, std::string> members_at_;  ///< addresses of the others that run
  std::string previous_;
  std::string why_not_moved_;
  std::string why_not_anew_;
  std::string why_no_join_;
  std::map<std::string, std::string> other_addresses_;  ///< of members on other nodes, with the node
  std::vector<ResourceId> reached_;                     ///< of the first member
  std::vector<Need> firewalls_;
  std::vector<ResourceId> dead_;
  std::vector<ResourceId> strangers_;
  bool adopts_;
  FileLook authority_look_;
  std::shared_ptr<const KnownAuthority> authority_;
  ServedCertificateLook served_;  ///< by itself, to its peers
};

}  // namespace

void make_databases(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.nodes_with("central"))
    for (const auto& [database, members] : context.memberships)
      resources.push_back(std::make_unique<DatabaseMember>(context, *node, database, members));
  make_unwanted_databases(context, resources);
}

}  // namespace kiln::resources
