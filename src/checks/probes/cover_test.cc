#include "checks/probes/cover.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <random>
#include <set>
#include <vector>

namespace kiln::checks::cover_test {
namespace {

using Items = std::vector<std::size_t>;
using Facts = std::vector<Cover::Fact>;

Items items_of(const std::vector<Cover::Choice>& choices) {
  Items items;
  items.reserve(choices.size());
  for (const Cover::Choice& choice : choices) items.push_back(choice.item);
  return items;
}

Cover cover_of(const std::vector<Facts>& items) {
  Cover cover;
  for (const Facts& facts : items) cover.add(facts);
  return cover;
}

TEST(Cover, ChoosesOnlyItemsWithNewFactsOrNone) {
  Cover cover = cover_of({{0, 1}, {1}, {}, {1, 2}, {0, 2}});
  const std::vector<Cover::Choice> choices = cover.next();
  EXPECT_EQ(items_of(choices), (Items{0, 2, 3}));
  EXPECT_EQ(choices.back().facts, Facts{2});
  for (const Cover::Choice& choice : choices) cover.confirm(choice.facts);
  EXPECT_TRUE(cover.next().empty());
}

TEST(Cover, TriesAnotherItemForAFactThatStaysOpen) {
  Cover cover = cover_of({{0}, {0}, {0}});
  EXPECT_EQ(items_of(cover.next()), Items{0});
  cover.finish(0);
  EXPECT_EQ(items_of(cover.next()), Items{1});
}

TEST(Cover, ARefutedFactBringsAllItsItems) {
  Cover cover = cover_of({{0}, {0, 1}, {0}, {1}, {0}});
  EXPECT_EQ(items_of(cover.next()), (Items{0, 1}));
  cover.confirm({0, 1});
  cover.finish(1);
  cover.refute({0});
  cover.confirm({0});
  const std::vector<Cover::Choice> choices = cover.next();
  EXPECT_EQ(items_of(choices), (Items{0, 2, 4}));
  EXPECT_TRUE(std::ranges::all_of(choices, &Cover::Choice::is_whole));
  EXPECT_TRUE(cover.next().empty());
}

TEST(Cover, EveryItemEndsUpTriedInFullOrConfirmed) {
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 random(seed);
    std::vector<Facts> items(30);
    for (Facts& facts : items)
      for (auto count = random() % 4; count > 0; --count)
        facts.push_back(static_cast<Cover::Fact>(random() % 12));
    Cover cover = cover_of(items);
    std::set<std::size_t> tried;
    std::set<Cover::Fact> confirmed;
    std::set<Cover::Fact> refuted;
    for (auto choices = cover.next(); !choices.empty(); choices = cover.next())
      for (const Cover::Choice& choice : choices) {
        if (choice.is_whole) tried.insert(choice.item);
        const auto luck = random() % 10;
        if (luck == 0) cover.refute(choice.facts);
        if (luck == 0) refuted.insert(choice.facts.begin(), choice.facts.end());
        if (luck > 3) cover.confirm(choice.facts);
        if (luck > 3) confirmed.insert(choice.facts.begin(), choice.facts.end());
      }
    const auto holds = [&](Cover::Fact fact) { return confirmed.contains(fact) && !refuted.contains(fact); };
    for (std::size_t item = 0; item < items.size(); ++item)
      EXPECT_TRUE(tried.contains(item) || (!items[item].empty() && std::ranges::all_of(items[item], holds)))
          << "seed " << seed << ", item " << item;
  }
}

}  // namespace
}  // namespace kiln::checks::cover_test
