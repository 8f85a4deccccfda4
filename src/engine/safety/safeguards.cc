#include "engine/safety/safeguards.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <ranges>

#include "base/quote.h"
#include "base/text.h"
#include "base/visible_text.h"
#include "catalog/catalog.h"
#include "engine/credentials/authority_store.h"
#include "model/revision.h"
#include "network/finding.h"
#include "planner/budget.h"
#include "resources/nb/deployment.h"

namespace kiln::engine {
namespace {

bool signs(const Plan& plan) {
  return has_action<CreateAuthority, WriteTrust, IssueCertificate>(plan);
}

std::optional<Refusal> refusal_for(const Plan& plan, Reason reason) {
  const auto found = std::ranges::find(plan.hindrances, reason, &Hindrance::reason);
  if (found == plan.hindrances.end()) return std::nullopt;
  return Refusal{Ending::refused, found->why};
}

}  // namespace

std::optional<Refusal> check_last_central(const Plan& plan) {
  for (const Change& change : plan.changes)
    if (!change.waits && (change.is_put_off(Reason::last_central) || change.is_put_off(Reason::seems_lost)))
      return Refusal{Ending::refused, change.why};
  return std::nullopt;
}

std::optional<Refusal> check_budget(const Plan& plan, const Desired& desired, std::size_t allowed) {
  const planner::Deletions found = planner::deletions(plan, desired);
  if (!found.over() || found.lost.size() <= allowed) return std::nullopt;
  constexpr std::size_t kShown = 10;
  std::string text = "the plan " + planner::to_text(found) + ':';
  for (std::size_t at = 0; at < std::min(kShown, found.lost.size()); ++at)
    text += "\n  - " + found.lost[at].text();
  if (found.lost.size() > kShown) text += fmt::format("\n  and {} more", found.lost.size() - kShown);
  return Refusal{.ending = Ending::refused, .text = text, .deletions = found.lost.size()};
}

std::optional<Refusal> check_losses(const Plan& plan) {
  if (auto refusal = refusal_for(plan, Reason::harmful)) {
    refusal->text = "the saved plan must not change " + refusal->text + "\nrun `kiln plan` again";
    return refusal;
  }
  constexpr std::size_t kShown = 10;
  std::vector<std::string> lines;
  std::vector<std::string> subjects;
  for (const Loss& loss : plan.losses) {
    if (loss.status != Loss::Status::refused) continue;
    if (lines.size() < kShown) lines.push_back(loss.text());
    subjects.push_back(loss.subject);
  }
  if (subjects.size() > kShown) lines.push_back(fmt::format("and {} more", subjects.size() - kShown));
  std::optional<Refusal> refusal =
      refusal_with(lines, "the plan has " + count_of(subjects.size(), "loss that is", "losses that are") +
                              " not accepted");
  if (refusal) refusal->losses = std::move(subjects);
  return refusal;
}

void tell_unknown_subjects(const Planned& planned, const std::vector<Loss>& losses, Observer& observer) {
  const RunInput& desired = planned.desired;
  std::vector<std::string> subjects;
  std::ranges::transform(losses, std::back_inserter(subjects), &Loss::subject);
  // A port without a loss can still be released from the checks.
  const bool guards_connections =
      desired.safety.refuses_losses() && desired.safety.guards_changes() && !desired.checks.empty();
  for (const std::string& pattern : desired.options.allowed_losses) {
    const auto is_named = [&](const std::string& subject) { return names_subject(pattern, subject); };
    if (pattern == "*" || std::ranges::any_of(subjects, is_named) ||
        (guards_connections &&
         std::ranges::any_of(desired.rows_of(catalog::logical_switch_port()) | std::views::keys, is_named)))
      continue;
    const std::string near = network::nearest(pattern, subjects);
    observer.tell(visible_text("warning: --allow-loss " + quote(pattern) +
                               " accepts nothing, because no loss has that subject" +
                               (near.empty() ? "" : "; did you mean " + near + '?')));
  }
}

std::optional<Refusal> check_history(const Plan& plan) {
  return refusal_for(plan, Reason::older_commit);
}

std::optional<Refusal> check_committed(const Desired& desired, const Facts& facts) {
  const std::string live = resources::last_applied_commit(desired, facts);
  if (!is_dirty(desired.revision) || !is_committed(live)) return std::nullopt;
  return Refusal{
      Ending::invalid,
      fmt::format("the configuration has uncommitted changes ({}), and the last apply was from the "
                  "clean commit {}: commit the files, or set CI=false to apply them as they are",
                  desired.revision, live)};
}

std::optional<Refusal> check_authority(const Plan& plan, AuthorityStore& authority) {
  // It signs, or makes hosts trust who signs: key and certificate have to fit each other before that.
  if (!signs(plan)) return std::nullopt;
  const Result<> ready = authority.check_ready();
  return ready ? std::nullopt : std::optional(Refusal{Ending::failed, ready.error().text()});
}

std::optional<Refusal> check_replacement(const Plan& plan, const RunInput& desired, Observer& observer) {
  if (!desired.options.new_authority) return std::nullopt;
  if (auto refusal = refusal_for(plan, Reason::cannot_sign)) return refusal;
  if (!signs(plan))
    observer.tell(
        "--new-authority has no effect: the hosts already trust the CA in `[ca] dir`. To replace that CA, "
        "first move its ca.pem and ca.key away");
  return std::nullopt;
}

std::optional<Refusal> check_approved(const Plan& plan, const Policy& policy, Observer& observer) {
  return policy.approved || observer.approves(plan) ? std::nullopt : std::optional(Refusal{Ending::refused});
}

std::optional<Refusal> check_loss_accepted(const Plan& plan, const Policy& policy, Observer& observer) {
  return policy.loss_approved || observer.accepts_loss(plan) ? std::nullopt
                                                             : std::optional(Refusal{Ending::refused});
}

std::optional<Refusal> refusal_with(const std::vector<std::string>& reasons, const std::string& heading,
                                    Ending ending) {
  if (reasons.empty()) return std::nullopt;
  std::string text = heading + ':';
  for (const std::string& why : reasons) text += "\n  - " + visible_text(why);
  return Refusal{ending, text};
}

bool makes_databases(const Plan& plan) {
  return has_action<CreateDatabase, AdoptDatabase>(plan);
}

bool waits_for_members(const Plan& plan) {
  return std::ranges::any_of(plan.changes, [](const Change& change) {
    return change.verb == Verb::defer &&
           (change.id.kind == kSchemaKind || change.reason == Reason::gate_closed);
  });
}

const Change* refused_change(const Plan& plan) {
  const auto found = std::ranges::find_if(plan.changes, [](const Change& change) {
    return !change.waits && (change.is_put_off(Reason::seems_lost) || change.is_put_off(Reason::cannot_sign));
  });
  return found == plan.changes.end() ? nullptr : &*found;
}

}  // namespace kiln::engine
