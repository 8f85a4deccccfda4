#include "engine/safety/unattended.h"

#include <algorithm>

#include "base/text.h"
#include "base/time_span.h"
#include "model/lease.h"

namespace kiln::engine {
namespace {

constexpr std::size_t kMostMended = 2;

/// "chassis/n2 external_ids:ovn-encap-ip"; what is made or removed is one.
std::vector<std::string> fields_of_change(const Change& change) {
  if (change.verb != Verb::update) return {change.id.text()};
  std::vector<std::string> fields;
  for (const AttributeChange& attribute : change.attributes)
    fields.push_back(change.id.text() + ' ' + attribute.path);
  return fields;
}

/// Where a package is wanted at a release it is at another one; an update is wanted by its whole version.
std::optional<ChangeClass> class_of_packages(const Change& change, const PackagesSpec& packages) {
  const bool of_switch = change.id.kind == kOpenVswitchPackageKind;
  if (!of_switch && change.id.kind != kPackagesKind) return std::nullopt;
  if (change.verb == Verb::remove) return ChangeClass::other;
  bool updates = of_switch;  // or its daemons have yet to run one
  for (const AttributeChange& attribute : change.attributes) {
    if (attribute_kind(attribute.path) != AttributeKind::package) continue;
    if (!attribute.from || attribute.to == AttributeValue(of_switch ? packages.ovs : packages.ovn))
      return ChangeClass::other;
    updates = true;
  }
  return updates ? std::optional(ChangeClass::updates) : std::nullopt;
}

ChangeClass class_of(const Change& change, const Desired& desired, bool settled,
                     const std::set<ResourceId>& for_good) {
  if (change.verb == Verb::defer) return ChangeClass::unknown;
  if (change.verb == Verb::update && change.touches(kRenewal)) return ChangeClass::renew;
  if (const auto of = class_of_packages(change, desired.packages)) return *of;
  const bool founds =
      change.verb == Verb::create &&
      (change.id.kind == kDatabaseKind || change.id.kind == kAuthorityKind || change.id.kind == kMarkKind);
  const bool loses =
      change.verb == Verb::remove || change.verb == Verb::replace || for_good.contains(change.id);
  return !settled || founds || loses ? ChangeClass::other : ChangeClass::drift;
}

/// As the program that an ovn-northd is to run.
std::set<std::string> updates_in(const Plan& plan, const PackagesSpec& packages) {
  std::set<std::string> versions;
  for (const Change& change : plan.changes)
    if (class_of_packages(change, packages) == ChangeClass::updates)
      for (const AttributeChange& attribute : change.attributes)
        if (attribute.to && attribute_kind(attribute.path) == AttributeKind::package)
          versions.insert("OVN " + kiln::to_text(*attribute.to));
  return versions;
}

/// The node that failed differs no more, and the next one would get the same.
std::string why_halted(const std::vector<RunRecord>& runs, const std::string& commit) {
  for (const RunRecord& run : runs) {
    if (run.commit != commit) break;
    if (run.result == "failed") return "a step failed (" + run.at + "); run `kiln apply` by hand to resume";
    if (run.command != kWatchCommand) break;
  }
  return "";
}

std::string why_not_unattended(const Judged& one, const WatchSpec& watch, const WatchMemory& memory,
                               TimePoint now) {
  if (one.of == ChangeClass::unknown) return one.change.why;
  if (one.is_contested)
    return "it drifted for the third time within an hour, so the watcher no longer reverts it: fix the "
           "cause, then run `kiln apply`";
  if (one.of == ChangeClass::other && !watch.applies("everything"))
    return memory.settled ? "it needs a manual `kiln apply`"
                          : "commit " + memory.commit + " was never fully applied: run `kiln apply`";
  if (!watch.applies(to_string(one.of)))
    return "`apply` in [watch] does not include `" + std::string(to_string(one.of)) + '`';
  if (one.of == ChangeClass::updates && !is_within_hours(watch.hours, now).value_or(false))
    return "the current time is outside the `hours` set in [watch]";
  return "";
}

}  // namespace

std::string_view to_string(ChangeClass of) {
  constexpr std::string_view kWords[] = {"drift", "renew", "updates", "other", "unknown"};
  return kWords[static_cast<int>(of)];
}

std::vector<Judged> judge_unattended(const Plan& plan, const Desired& desired,
                                     const std::vector<RunRecord>& runs, WatchMemory& memory, TimePoint now) {
  std::erase_if(memory.mended,
                [&](const auto& field) { return now - field.second >= std::chrono::hours(1); });
  if (plan.changes.empty()) memory.settled = true;
  for (auto run = runs.begin(); run != runs.end() && run->commit == memory.commit; ++run)
    if (run->applied_everything()) memory.settled = true;
  const std::string halted = why_halted(runs, memory.commit);
  const std::set<std::string> versions = updates_in(plan, desired.packages);
  const bool is_well = plan.troubles.empty() && plan.deferred() == 0;
  std::set<ResourceId> for_good;
  for (const Step& step : plan.steps)
    if (step.irreversible) for_good.insert(step.resources.begin(), step.resources.end());
  // What is not seen may differ still.
  std::set<std::string> contested = plan.deferred() > 0 ? memory.contested : std::set<std::string>{};
  std::vector<Judged> all;
  for (const Change& change : plan.changes) {
    Judged one{change, class_of(change, desired, memory.settled, for_good), {}};
    // ovn-northd is restarted for one.
    if (change.verb == Verb::update &&
        std::ranges::all_of(change.attributes, [&](const AttributeChange& each) {
          return each.to && versions.contains(kiln::to_text(*each.to));
        }))
      one.of = ChangeClass::updates;
    for (const std::string& field : fields_of_change(change))
      if ((one.of == ChangeClass::drift || one.of == ChangeClass::other) &&
          (memory.contested.contains(field) || memory.mended.count(field) >= kMostMended)) {
        one.is_contested = true;
        contested.insert(field);
      }
    one.why_not = why_not_unattended(one, desired.watch, memory, now);
    if (one.why_not.empty() && (one.of == ChangeClass::updates || one.of == ChangeClass::other))
      one.why_not = halted;
    if (one.why_not.empty() && one.of == ChangeClass::updates && !is_well)
      one.why_not = "package updates are postponed until all hosts are reachable and healthy";
    all.push_back(std::move(one));
  }
  memory.contested = std::move(contested);
  return all;
}

RunInput narrowed(RunInput desired, const std::vector<Judged>& judged) {
  const bool everything = desired.watch.applies("everything");
  bool updates = false;
  for (const Judged& one : judged) {
    const bool may = one.why_not.empty();
    updates = updates || (may && one.of == ChangeClass::updates);
    if (may && !everything) desired.options.scope.unattended.insert(one.change.id);
    // Without updates these do not differ, and keep nothing back.
    const bool passes = one.of == ChangeClass::updates && one.change.id.kind != kOpenVswitchPackageKind;
    if (!may && everything && one.of != ChangeClass::unknown && !passes)
      desired.options.scope.but.push_back(one.change.id.text());
  }
  if (updates) {
    desired.rollout.batch = 1;
    desired.rollout.max_failed = 0;
  } else {
    desired.packages.updates = "hold";
  }
  return desired;
}

void WatchMemory::turn_to(const std::string& revision) {
  if (std::exchange(commit, revision) == revision) return;
  settled = false;
  mended.clear();
  contested.clear();
}

void WatchMemory::note_mended(const Change& change, TimePoint now) {
  for (const std::string& field : fields_of_change(change)) mended.emplace(field, now);
}

std::string WatchMemory::text() const {
  std::string lines =
      "commit " + commit + "\ntold " + told + "\nplanned " + planned_at + '\n' + (settled ? "settled\n" : "");
  const auto add = [&](const std::string& word, const std::string& field) {
    if (!field.contains('\n')) lines += word + ' ' + field + '\n';
  };
  if (!refused.empty()) add("refused", refused);
  for (const auto& [field, time] : mended) add(format_utc(time), field);
  for (const std::string& field : contested) add("contested", field);
  return lines;
}

WatchMemory WatchMemory::read(const std::string& text) {
  WatchMemory memory;
  for (const std::string& line : split(text, '\n')) {
    const std::string word = line.substr(0, line.find(' '));
    const std::string rest = line.substr(std::min(line.size(), word.size() + 1));
    if (word == "commit") memory.commit = rest;
    if (word == "told") memory.told = rest;
    if (word == "planned") memory.planned_at = rest;
    if (word == "refused") memory.refused = rest;
    if (word == "settled") memory.settled = true;

    if (word == "contested") memory.contested.insert(rest);
    if (const auto time = read_utc(word)) memory.mended.emplace(rest, *time);
  }
  return memory;
}

}  // namespace kiln::engine
