#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "resources/central/central.h"
#include "resources/central/upgrade.h"
#include "resources/context.h"
#include "resources/kinds.h"
#include "resources/steps.h"

// Kind `schema/<nb|sb>`: the schema of a database that is served. It follows the packages of the centrals,
// once every member has reported that it understands the next one.

namespace kiln::resources {
namespace {

constexpr const char* kSchema = "schema";

/// While a server converts it answers nobody: 5 s for 87 MB where nothing else runs, and far longer where
/// much does. With [central] election-timer-ms as it is where the file does not say no other member stands
/// for election meanwhile; a shorter one is raised for a database from this size on.
constexpr std::int64_t kCalmTimer_ms = 16000;
constexpr std::int64_t kLarge = 4 << 20;

/// So much longer a file of this size may take on a busy host.
Duration extra(std::int64_t bytes) {
  return Duration{bytes / 1000};
}

class Schema : public Resource {
 public:
  Schema(const Context& context, Database database)
      : Resource(schema_id(database), kCluster, context.desired.packages.places.at("ovn")),
        database_(database),
        upgrade_(upgrade_in(context)),
        leader_(context.memberships.at(database).leader),
        centrals_(upgrade_.centrals()),
        timer_ms_(context.desired.central.election_timer_ms) {
    needs_ = context.needs_of_members(database, "every member must be running before the conversion");
    needs_.push_back({election_timer_id(database), "the configured election timer is set first", true});
    for (const Report& report : upgrade_.reports) {
      needs_.push_back({packages_id(report.node), "every node's packages must support the new schema", true});
      if (const auto file = report.bytes.find(database); file != report.bytes.end())
        bytes_ = std::max(bytes_, file->second);
    }
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes;
    for (const Report& report : upgrade_.reports)
      for (Probe& probe : probes_of_report(report.node)) probes.push_back(std::move(probe));
    for (const HostName& central : centrals_) probes.push_back({central, DatabaseLook{database_}});
    return probes;
  }
  std::optional<State> wanted() const override { return State{{kSchema, wanted_schema()}}; }

  Observation observe(const Facts& facts) const override {
    if (std::string schema = served_schema(centrals_, database_, facts); !schema.empty())
      return State{{kSchema, std::move(schema)}};
    return Unknown{"no member reports the schema of " + std::string(schema_name(database_))};
  }

  Steps steps(const Change& change, const Facts&, Random&) const override {
    if (std::string why = upgrade_.why_not_converted(database_); !why.empty())
      return hindered(Reason::gate_closed, std::move(why));
    const std::string schema = wanted_schema();
    Step step =
        make_step(change, "convert", fmt::format("convert {} to schema {}", schema_name(database_), schema));
    step.host = converter(schema);
    step.guards.push_back(
        {step.host,
         MembersUnderstand{
             .database = database_, .schema = schema, .centrals = centrals_, .others = upgrade_.others()}});
    step.actions.push_back(ConvertDatabase{database_, schema});
    for (const HostName& central : centrals_)
      step.gates.push_back({central, SchemaServed{database_, schema}, kAgreement + extra(bytes_)});
    step.risk = Risk::control_plane;
    step.irreversible = true;
    step.pool = raft_pool(database_);
    step.deadline = Duration{600000} + 5 * extra(bytes_);  // it is copied, converted and copied again
    if (bytes_ < kLarge || timer_ms_ >= kCalmTimer_ms || leader_.empty()) return only(std::move(step));
    std::vector<Step> steps = election_timer_steps(change, database_, leader_, timer_ms_, kCalmTimer_ms);
    steps.push_back(std::move(step));
    std::ranges::move(election_timer_steps(change, database_, leader_, kCalmTimer_ms, timer_ms_),
                      std::back_inserter(steps));
    return steps;
  }

 private:
  /// While packages are yet to come nobody knows what they bring, and those that go back bring nothing.
  std::string wanted_schema() const {
    const auto goes_back = [&](const Report& report) { return upgrade_.goes_back(report); };
    std::vector<Report> reports = upgrade_.reports;
    std::erase_if(reports, goes_back);
    const std::string& served = upgrade_.served.at(database_);
    const std::string next = next_schema(reports, database_, served);
    const bool all_go_back = std::ranges::all_of(
        upgrade_.other, [&](const HostName& node) { return goes_back(upgrade_.of(node)); });
    return next != served || all_go_back ? next : "that of OVN " + upgrade_.release;
  }

  /// Who has the schema's file: the leader, if it does.
  HostName converter(const std::string& schema) const {
    const auto has = [&](const HostName& node) {
      const Schemas& brings = upgrade_.of(node).brings;
      const auto found = brings.find(database_);
      return found != brings.end() && found->second == schema;
    };
    return has(leader_) ? leader_ : *std::ranges::find_if(centrals_, has);
  }

  Database database_;
  Upgrade upgrade_;
  HostName leader_;
  std::vector<HostName> centrals_;
  std::int64_t timer_ms_;   ///< as the file wants it
  std::int64_t bytes_ = 0;  ///< of the largest of the servers' files
};

}  // namespace

void make_schemas(const Context& context, Resources& resources) {
  for (const auto& [database, served] : upgrade_in(context).served)
    resources.push_back(std::make_unique<Schema>(context, database));
}

}  // namespace kiln::resources
