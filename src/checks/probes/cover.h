#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace kiln::checks {

/// A greedy set cover whose items can fail. Each item depends on some facts, and may be left out once other
/// items have confirmed them all.
class Cover {
 public:
  using Fact = std::uint32_t;  ///< small numbers

  struct Choice {
    std::size_t item = 0;
    std::vector<Fact> facts = {};  ///< those that this item is to confirm
    bool is_whole = false;         ///< it cannot rely on other items for its further facts
  };

  /// Items are numbered from 0. One without facts is always chosen.
  void add(const std::vector<Fact>& facts);
  std::size_t size() const { return states_.size(); }

  /// The items to try now. It is empty once every item is finished, or has only confirmed facts.
  std::vector<Choice> next();
  void confirm(const std::vector<Fact>& facts);
  /// True if the item has facts, and all of them are confirmed.
  bool is_confirmed(std::size_t item) const;
  /// No other item can confirm these facts, or has done so.
  void refute(const std::vector<Fact>& facts);
  /// The result of this item no longer depends on its facts.
  void finish(std::size_t item) { states_[item] = ItemState::finished; }

 private:
  enum class ItemState : std::uint8_t { waiting, chosen, finished };
  enum class FactState : std::uint8_t { open, confirmed, refuted };

  std::vector<Fact> facts_;             ///< of all items
  std::vector<std::size_t> starts_{0};  ///< in `facts_`, by item
  std::vector<ItemState> states_;
  std::vector<FactState> fact_states_;
  int passes_ = 0;
};

}  // namespace kiln::checks
