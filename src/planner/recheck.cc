#include "planner/recheck.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <unordered_map>

#include "base/text.h"
#include "model/silence.h"
#include "planner/batch_title.h"
#include "planner/canonical.h"
#include "planner/covers.h"
#include "planner/fingerprint.h"
#include "planner/gateways/protection.h"
#include "planner/migration.h"
#include "planner/planner.h"
#include "planner/provider_objects.h"
#include "resources/ids.h"
#include "resources/nb/deployment.h"
#include "resources/provider/provider.h"
#include "resources/resources.h"

namespace kiln::planner {
namespace {

using Value = std::optional<AttributeValue>;

std::string text_of(const Value& value) {
  return value ? kiln::to_text(*value) : "absent";
}

/// The operation, or one for each value of a Mutate: a batch has those of several resources in one.
std::vector<ovsdb::Operation> parts_of(const ovsdb::Operation& operation) {
  const auto* mutate = std::get_if<ovsdb::Mutate>(&operation);
  if (!mutate) return {operation};
  std::vector<ovsdb::Operation> parts;
  const auto add = [&](const ovsdb::Mutation& mutation, ovsdb::Value value) {
    parts.emplace_back(
        ovsdb::Mutate{mutate->table, mutate->where, {{mutation.column, mutation.mutator, std::move(value)}}});
  };
  for (const ovsdb::Mutation& mutation : mutate->mutations) {
    for (const ovsdb::Atom& atom : mutation.value.atoms()) add(mutation, ovsdb::Value::set({atom}));
    for (const auto& [key, value] : mutation.value.pairs())
      add(mutation, ovsdb::Value(ovsdb::Map{{key, value}}));
  }
  return parts;
}

/// The transactions of these steps, by each part of their operations.
std::unordered_map<std::string, const Action*> by_part(const std::vector<Step>& steps) {
  std::unordered_map<std::string, const Action*> actions;
  for (const Step& step : steps)
    for (const Action& action : step.actions)
      if (const auto* transact = std::get_if<Transact>(&action))
        for (const ovsdb::Operation& operation : transact->transaction)
          for (const ovsdb::Operation& part : parts_of(operation))
            actions.emplace(Canonical().add(part).text(), &action);
  return actions;
}

/// What became of one resource of the plan.
struct Verdict {
  std::vector<Stale> stale;
  bool satisfied = true;  ///< as wanted already
};

class Judge {
 public:
  Judge(const Plan& plan, const RunInput& desired, const Facts& facts, Random& random)
      : facts_(facts), random_(random) {
    for (const Step& step : plan.steps)
      for (const ResourceId& resource : step.resources) steps_of_[resource].push_back(&step);
    silent_ = silent_nodes(desired, facts);
    std::vector<std::string> problems;
    const resources::Placement placement = resources::place(desired, facts, problems);
    resources_ = resources::make_resources(desired, placement, facts);
    if (plan.find_change(resources::provider_rows_id(plan.cluster)) != nullptr)
      add_provider_objects({desired, placement, facts}, resources_, deferred_switches(plan), random);
    for (const auto& resource : resources_) by_id_[resource->id()] = resource.get();
    for (Change& change : diff(resources_, facts)) now_[change.id] = std::move(change);
    if (!forget_databases(plan)) return;
    // What else tells of the databases tells of those that the plan has made: they are no lost ones.
    before_desired_ = desired;
    before_desired_.options.new_database = true;
    before_resources_ = resources::make_resources(
        before_desired_, resources::place(before_desired_, before_, problems), before_);
    for (const auto& resource : before_resources_) before_by_id_[resource->id()] = resource.get();
  }

  Verdict judge(const Change& planned) const {
    // As planning does: of a host that is half known what is seen as missing may be there.
    if (std::string why = why_not_looked_at(silent_, planned.host); !why.empty())
      return {{stale(planned, "current state", "known", std::move(why))}, false};
    const auto found = now_.find(planned.id);
    if (found == now_.end()) {
      // What was only needed until the databases are there that this very plan has made.
      if (planned.verb == Verb::remove || before_by_id_.contains(planned.id)) return {};
      // A barrier goes once all have passed it.
      if (planned.id == resources::trust_id(kCluster)) return {};
      return {{stale(planned, "presence in the configuration", "present", "no longer present")}, false};
    }
    const Change& now = found->second;
    if (now.verb == Verb::defer) return {{stale(planned, "current state", "known", now.why)}, false};
    Verdict verdict = judge_attributes(planned, now);
    if (verdict.stale.empty() && !verdict.satisfied) judge_actions(planned, now, verdict);
    return verdict;
  }

  /// True if the change still has to be made, and can be made. Only then can its steps be planned.
  bool is_pending(const Change& planned) const {
    const auto now = now_.find(planned.id);
    if (now == now_.end() || now->second.verb == Verb::defer ||
        !why_not_looked_at(silent_, planned.host).empty())
      return false;
    const Verdict verdict = judge_attributes(planned, now->second);
    return verdict.stale.empty() && !verdict.satisfied;
  }

  /// The current form of a pending change, if all that it adds to the planned one is missing quotes.
  const Change* with_missing_quotes(const Change& planned) const {
    const Change& now = now_.at(planned.id);
    const auto is_planned = [&](const AttributeChange& attribute) {
      return std::ranges::count(planned.attributes, attribute.path, &AttributeChange::path) > 0;
    };
    const auto is_expected = [&](const AttributeChange& attribute) {
      return is_planned(attribute) || (attribute.path.starts_with("options:") &&
                                       only_adds_quotes(text_of(attribute.from), text_of(attribute.to)));
    };
    return !std::ranges::all_of(now.attributes, is_planned) &&
                   std::ranges::all_of(now.attributes, is_expected)
               ? &now
               : nullptr;
  }

  /// What planning makes of the changes that the plan shows and the step is for.
  std::vector<Step> made_for(const Step& step, const std::map<ResourceId, const Change*>& shown) const {
    std::vector<Step> made;
    for (const ResourceId& resource : step.resources)
      if (const auto change = shown.find(resource); change != shown.end()) add_made(*change->second, made);
    return made;
  }

  /// Which action of the step planning would not make: null for none.
  static const Action* foreign_action(const Step& step, const std::vector<Step>& made) {
    const auto is_made = [&](const Action& action) {
      return std::ranges::any_of(made, [&](const Step& fresh) {
        return std::ranges::any_of(fresh.actions, [&](const Action& one) {
          return covers(one, action) || (std::holds_alternative<UnitAction>(action) && covers(action, one));
        });
      });
    };
    const auto likely = by_part(made);  // a search for each row of a batch would take quadratic time
    const auto foreign = std::ranges::find_if(step.actions, [&](const Action& action) {
      if (is_gateway_precaution(action)) return false;
      const auto* transact = std::get_if<Transact>(&action);
      if (!transact) return !is_made(action);
      return !std::ranges::all_of(transact->transaction, [&](const ovsdb::Operation& operation) {
        return std::ranges::all_of(parts_of(operation), [&](const ovsdb::Operation& part) {
          const Action alone = Transact{transact->database, {part}};
          const auto found = likely.find(Canonical().add(part).text());
          return (found != likely.end() && covers(*found->second, alone)) || is_made(alone);
        });
      });
    });
    return foreign == step.actions.end() ? nullptr : &*foreign;
  }

 private:
  /// What planning makes of the change: as it is now, and, for what an earlier run of the same plan has done,
  /// as it was.
  void add_made(const Change& planned, std::vector<Step>& made) const {
    const auto now = now_.find(planned.id);
    if (now == now_.end()) return;
    const auto add = [&](const resources::Resource& resource, const Change& change, const Facts& facts) {
      auto steps = resource.steps(change, facts, random_);
      if (steps) std::ranges::move(*steps, std::back_inserter(made));
    };
    const resources::Resource& resource = *by_id_.at(planned.id);
    add(resource, now->second, facts_);
    if (planned.verb == now->second.verb) add(resource, planned, facts_);
    if (planned.verb != Verb::create) return;
    add(resource, planned, facts_);
    add(resource, planned, Facts());
    if (const auto before = before_by_id_.find(planned.id); before != before_by_id_.end())
      add(*before->second, planned, before_);
  }

  /// The facts without the databases that an earlier run of the plan has made, as who makes one and who joins
  /// it is told by them; false if there are none.
  bool forget_databases(const Plan& plan) {
    before_ = facts_;
    bool any = false;
    for (const Change& change : plan.changes) {
      const auto resource = by_id_.find(change.id);
      if (change.verb != Verb::create || resource == by_id_.end()) continue;
      for (const Probe& probe : resource->second->probes()) {
        const bool of_database = std::holds_alternative<DatabaseFileLook>(probe.look) ||
                                 std::holds_alternative<DatabaseLogLook>(probe.look) ||
                                 std::holds_alternative<DatabaseLook>(probe.look) ||
                                 std::holds_alternative<RaftLook>(probe.look);
        if (!of_database || !facts_.seen(probe.host, probe.look)) continue;
        before_.set(probe, Absent{});
        any = true;
      }
    }
    return any;
  }

  static Stale stale(const Change& planned, std::string fact, std::string was, std::string is) {
    return {planned.id, planned.host, std::move(fact), std::move(was), std::move(is), {}};
  }

  /// A state of a unit that it leaves by itself (systemctl(1), ActiveState), as after a run that was killed:
  /// where it arrives the actions tell whether they still fit.
  static bool moves_on(const Value& value) {
    const auto* state = value ? std::get_if<std::string>(&*value) : nullptr;
    return state && (*state == "activating" || *state == "deactivating" || *state == "reloading");
  }

  /// Each must be what it was, or what it is to become. What else drifted since is not this plan's.
  static Verdict judge_attributes(const Change& planned, const Change& now) {
    Verdict verdict;
    for (const AttributeChange& attribute : planned.attributes) {
      const auto differs = std::ranges::find(now.attributes, attribute.path, &AttributeChange::path);
      const Value value = differs == now.attributes.end() ? attribute.to : differs->from;
      if (value == attribute.to) continue;
      verdict.satisfied = false;
      // What was not there may be half made by this very plan: its actions tell whether they still fit.
      if (value != attribute.from && attribute.from && !moves_on(attribute.from))
        verdict.stale.push_back(stale(planned, attribute.path, text_of(attribute.from), text_of(value)));
    }
    if (planned.attributes.empty()) verdict.satisfied = now.verb == Verb::none;
    return verdict;
  }

  /// What would be done now must be part of what the plan does: a member that was to be created must not have
  /// become one that joins, and a row must still be the same row.
  void judge_actions(const Change& planned, const Change& now, Verdict& verdict) const {
    const auto steps = by_id_.at(planned.id)->steps(now, facts_, random_);
    if (!steps) {
      verdict.stale.push_back(stale(planned, "feasibility", "possible", steps.error().why));
      return;
    }
    for (const Step& fresh : *steps)
      for (const Action& action : fresh.actions)
        if (!planned_somewhere(planned.id, fresh.id, action) && !is_optional_overlap(planned, now, fresh))
          verdict.stale.push_back(stale(planned, "required actions", titles_of(planned.id),
                                        fresh.title + ": " + describe(action)));
  }

  /// c310742 moved a workload without binding its port on both hosts. That is still safe, if the plan
  /// releases the port on the old host and no other move has begun.
  bool is_optional_overlap(const Change& planned, const Change& now, const Step& fresh) const {
    if (planned.id.kind != kWorkloadKind || fresh.host != kCluster || planned.touches("move")) return false;
    const auto move = std::ranges::find(now.attributes, "move", &AttributeChange::path);
    return move != now.attributes.end() && !move->from &&
           std::ranges::all_of(by_id_.at(planned.id)->needs(), [&](const auto& need) {
             return need.resource.kind != kWorkloadKind || steps_of_.contains(need.resource);
           });
  }

  /// In the step of this id; rows may be in a batch, whose transaction says what is written.
  bool planned_somewhere(const ResourceId& resource, const std::string& step_id, const Action& action) const {
    return std::ranges::any_of(steps_of(resource), [&](const Step* step) {
      const bool batch = step->resources.size() > 1;
      return (batch || step->id == step_id) &&
             std::ranges::any_of(step->actions, [&](const Action& other) { return covers(other, action); });
    });
  }

  std::string titles_of(const ResourceId& resource) const {
    std::vector<std::string> titles;
    for (const Step* step : steps_of(resource)) titles.push_back(step->title);
    return join(titles, "; ");
  }

  const std::vector<const Step*>& steps_of(const ResourceId& resource) const {
    static const std::vector<const Step*> kNone;
    const auto found = steps_of_.find(resource);
    return found == steps_of_.end() ? kNone : found->second;
  }

  std::map<ResourceId, std::vector<const Step*>> steps_of_;  ///< of the plan, in its order
  const Facts& facts_;
  Random& random_;
  resources::Resources resources_;
  std::map<ResourceId, const resources::Resource*> by_id_;
  std::map<ResourceId, Change> now_;
  std::map<HostName, std::string> silent_;
  RunInput before_desired_;
  Facts before_;
  resources::Resources before_resources_;
  std::map<ResourceId, const resources::Resource*> before_by_id_;
};

/// The steps of the resource and, one after the other, those that need them.
std::vector<std::string> voided(const Plan& plan, const ResourceId& resource) {
  std::vector<std::string> steps;
  for (const Step& step : plan.steps) {  // needs come before
    const bool own = std::ranges::find(step.resources, resource) != step.resources.end();
    const bool needs = std::ranges::any_of(
        step.needs, [&](const StepNeed& need) { return std::ranges::find(steps, need.step) != steps.end(); });
    if (own || needs) steps.push_back(step.id);
  }
  return steps;
}

/// A batch is one transaction: all of its rows are written, or none.
void judge_batches(const Plan& plan, const std::map<ResourceId, Verdict>& verdicts, Recheck& result) {
  for (const Step& step : plan.steps) {
    const auto is_satisfied = [&](const ResourceId& id) {
      const auto verdict = verdicts.find(id);
      return verdict != verdicts.end() && verdict->second.satisfied;
    };
    const auto satisfied = static_cast<std::size_t>(std::ranges::count_if(step.resources, is_satisfied));
    if (!step.resources.empty() && satisfied == step.resources.size()) {
      result.satisfied.insert(step.id);
    } else if (satisfied > 0) {
      const ResourceId& done = *std::ranges::find_if(step.resources, is_satisfied);
      result.stale.push_back(
          {done, step.host, "pending write", "part of " + step.id,
           "already up to date, so the step that would write it together with other rows no longer applies",
           voided(plan, done)});
    }
  }
}

/// What planning would call the step, with where and at what risk it is done.
std::string said_of(const std::string& title, const HostName& host, Risk risk, bool irreversible) {
  return title + " on " + host + (risk == Risk::none ? "" : " [" + std::string(to_string(risk)) + "]") +
         (irreversible ? " [irreversible]" : "");
}

/// Guards are of the facts that there are when they are made; what they are about, and where, is not.
bool same_guards(const Step& step, const Step& fresh) {
  return std::ranges::equal(step.guards, fresh.guards, [](const Gate& one, const Gate& other) {
    return one.host == other.host && one.condition.index() == other.condition.index();
  });
}

/// Which member lets another go is whoever leads.
bool is_kick(const Step& step) {
  return std::ranges::any_of(step.actions,
                             [](const Action& action) { return std::holds_alternative<KickMember>(action); });
}

/// What a step says of itself, and where it is done, if planning says something else of it: nothing if not.
/// `made` is what planning makes for its resources.
std::optional<std::string> said_otherwise(const Step& step, const std::vector<Step>& made,
                                          const std::vector<Change>& changes) {
  const auto* transact = step.actions.size() == 1 ? std::get_if<Transact>(&step.actions.front()) : nullptr;
  if (step.resources.size() > 1 && transact) {
    Risk risk = Risk::none;
    bool irreversible = false;
    for (const Step& fresh : made) {
      risk = std::max(risk, fresh.risk);
      irreversible = irreversible || fresh.irreversible;
    }
    const bool has_title = is_batch_title(step.title, *transact, step.resources, changes);
    const std::string said =
        said_of(has_title ? step.title : batch_title(step.resources, changes), kCluster, risk, irreversible);
    return said == said_of(step.title, step.host, step.risk, step.irreversible) ? std::nullopt
                                                                                : std::optional(said);
  }
  std::optional<std::string> otherwise;
  for (const Step& fresh : made) {
    if (fresh.id != step.id) continue;
    const HostName& host = is_kick(step) ? step.host : fresh.host;
    const std::string said = said_of(fresh.title, host, fresh.risk, fresh.irreversible);
    if (said == said_of(step.title, step.host, step.risk, step.irreversible) && same_guards(step, fresh))
      return std::nullopt;
    otherwise =
        said +
        (same_guards(step, fresh) ? "" : ", with " + std::to_string(fresh.guards.size()) + " preconditions");
  }
  return otherwise;
}

std::map<ResourceId, const Change*> shown_changes(const Plan& plan) {
  std::map<ResourceId, const Change*> shown;
  for (const Change& change : plan.changes)
    if (change.verb != Verb::none && change.verb != Verb::defer) shown[change.id] = &change;
  return shown;
}

/// What is shown is what is done: nothing else than planning makes of the changes, by the name it has there.
void judge_content(const Plan& plan, const Desired& desired, const Judge& judge, Recheck& result) {
  const std::map<ResourceId, const Change*> shown = shown_changes(plan);
  for (const Step& step : plan.steps) {
    if (result.satisfied.contains(step.id)) continue;
    const auto node = desired.nodes.find(step.host);
    const bool wipes = step.resources.empty() && step.actions == std::vector<Action>{RemoveKept{}} &&
                       node != desired.nodes.end() && !node->second.stays();
    if (wipes) continue;
    const auto add = [&](std::string fact, std::string planned, std::string now) {
      const ResourceId resource =
          step.resources.empty() ? ResourceId{"plan", plan.id} : step.resources.front();
      result.stale.push_back(
          {resource, step.host, std::move(fact), std::move(planned), std::move(now), {step.id}});
    };
    const std::vector<Step> made = judge.made_for(step, shown);
    if (const Action* foreign = Judge::foreign_action(step, made))
      add("actions of step " + step.id, describe(*foreign), "not needed for any change in the plan");
    else if (auto otherwise = said_otherwise(step, made, plan.changes))
      add("description of step " + step.id, said_of(step.title, step.host, step.risk, step.irreversible),
          *std::move(otherwise));
  }
}

/// A plan that records its commit rests on the one before by that change; one that does not, on its own.
void judge_commit(const Plan& plan, const Desired& desired, const Facts& facts, Recheck& result) {
  const ResourceId id = resources::deployment_id(plan.cluster);
  const std::string live = resources::commit_record(facts, desired.key_scope());
  const bool found_its_own =
      plan.left_out == 0 &&
      std::ranges::find(plan.hindrances, Reason::older_commit, &Hindrance::reason) == plan.hindrances.end() &&
      std::ranges::find(plan.changes, id, &Change::id) == plan.changes.end();
  if (found_its_own && !plan.revision.empty() && !live.empty() && live != plan.revision)
    result.stale.push_back({id, kCluster, "last applied commit", plan.revision, live, {}});
}

/// What planning has found and the plan rests on: the uuid that it draws for the deployment, and who stays.
RunInput as_planned(RunInput desired, const Plan& plan) {
  desired.planning.staying = staying(plan);
  for (const Step& step : plan.steps)
    for (const Action& action : step.actions)
      if (const auto* write = std::get_if<WriteFile>(&action);
          write && !step.resources.empty() && step.resources.front().kind == kWorkloadKind)
        desired.planning.workload_units[step.resources.front()] = write->content;
  for (const Change& change : plan.changes)
    for (const AttributeChange& attribute : change.attributes)
      if (const auto* id = attribute.to ? std::get_if<std::string>(&*attribute.to) : nullptr;
          id && change.id.kind == kMarkKind)
        desired.planning.fresh_id = *id;
  return desired;
}

}  // namespace

Recheck recheck(const Plan& plan, const RunInput& wanted, const Facts& facts, Random& random) {
  const RunInput desired = as_planned(wanted, plan);
  const Judge judge(plan, desired, facts, random);
  Recheck result;
  std::map<ResourceId, Verdict> verdicts;
  for (const Change& change : plan.changes) {
    if (change.verb == Verb::none || change.verb == Verb::defer) continue;
    Verdict& verdict = verdicts[change.id] = judge.judge(change);
    for (Stale& stale : verdict.stale) {
      stale.voids = voided(plan, change.id);
      result.stale.push_back(stale);
    }
  }
  judge_batches(plan, verdicts, result);
  judge_commit(plan, desired, facts, result);
  if (result.stale.empty()) judge_content(plan, desired, judge, result);
  return result;
}

Plan migrated(Plan plan, const RunInput& wanted, const Facts& facts, Random& random) {
  const RunInput desired = as_planned(wanted, plan);
  const Judge judge(plan, desired, facts, random);
  std::map<ResourceId, const Change*> shown = shown_changes(plan);
  std::erase_if(shown, [&](const auto& entry) { return !judge.is_pending(*entry.second); });
  std::map<ResourceId, const Change*> unquoted;
  for (const auto& [id, change] : shown)
    if (const Change* now = judge.with_missing_quotes(*change)) unquoted[id] = now;
  for (Step& step : plan.steps) {
    add_option_writes(step, judge.made_for(step, unquoted));
    migrate_step(step, judge.made_for(step, shown), plan.changes);
  }
  return plan;
}

std::vector<Stale> edited(const Plan& plan) {
  const std::string id = fingerprint(plan);
  if (id == plan.id) return {};
  std::vector<std::string> all;
  for (const Step& step : plan.steps) all.push_back(step.id);
  return {{{"plan", plan.id},
           kCluster,
           "content",
           "plan " + plan.id,
           "plan " + id + ": the plan file was edited",
           all}};
}

Plan without(Plan plan, const std::set<std::string>& steps) {
  std::erase_if(plan.steps, [&](const Step& step) { return steps.contains(step.id); });
  for (Step& step : plan.steps)
    std::erase_if(step.needs, [&](const StepNeed& need) { return steps.contains(need.step); });
  return plan;
}

std::set<ResourceId> resources_of(const Plan& plan) {
  std::set<ResourceId> ids;
  for (const Change& change : plan.changes)
    if (change.verb != Verb::none && change.verb != Verb::defer) ids.insert(change.id);
  return ids;
}

}  // namespace kiln::planner
