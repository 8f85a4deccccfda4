#include "checks/probes/cover.h"

#include <algorithm>
#include <span>
#include <utility>

namespace kiln::checks {
namespace {

/// After so many passes, a fact that is still open is tried with all of its items at once.
constexpr int kSamplingPasses = 3;

}  // namespace

void Cover::add(const std::vector<Fact>& facts) {
  facts_.insert(facts_.end(), facts.begin(), facts.end());
  starts_.push_back(facts_.size());
  states_.push_back(ItemState::waiting);
  for (const Fact fact : facts)
    if (fact >= fact_states_.size()) fact_states_.resize(fact + 1, FactState::open);
}

std::vector<Cover::Choice> Cover::next() {
  const bool is_sampling = ++passes_ <= kSamplingPasses;
  std::vector<bool> is_taken(fact_states_.size());
  std::vector<Choice> choices;
  for (std::size_t item = 0; item < size(); ++item) {
    if (states_[item] == ItemState::finished) continue;
    const auto facts = std::span(facts_).subspan(starts_[item], starts_[item + 1] - starts_[item]);
    const auto is_refuted = [&](Fact fact) { return fact_states_[fact] == FactState::refuted; };
    Choice choice{item};
    choice.is_whole = facts.empty() || !is_sampling || states_[item] == ItemState::chosen ||
                      std::ranges::any_of(facts, is_refuted);
    for (const Fact fact : facts) {
      if (fact_states_[fact] == FactState::confirmed || (is_taken[fact] && !choice.is_whole)) continue;
      is_taken[fact] = true;
      choice.facts.push_back(fact);
    }
    if (choice.facts.empty() && !facts.empty()) continue;
    states_[item] = choice.is_whole ? ItemState::finished : ItemState::chosen;
    choices.push_back(std::move(choice));
  }
  return choices;
}

void Cover::confirm(const std::vector<Fact>& facts) {
  for (const Fact fact : facts)
    if (fact_states_[fact] == FactState::open) fact_states_[fact] = FactState::confirmed;
}

bool Cover::is_confirmed(std::size_t item) const {
  const auto facts = std::span(facts_).subspan(starts_[item], starts_[item + 1] - starts_[item]);
  return !facts.empty() &&
         std::ranges::all_of(facts, [&](Fact fact) { return fact_states_[fact] == FactState::confirmed; });
}

void Cover::refute(const std::vector<Fact>& facts) {
  for (const Fact fact : facts) fact_states_[fact] = FactState::refuted;
}

}  // namespace kiln::checks
