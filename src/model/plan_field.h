#pragma once

#include <utility>
#include <variant>

/// Actions (model/action.h) and conditions (model/condition.h) are told once: beside its members each has
/// `kType`, its word in plans, and `fields(visit, it)`, which calls the visitor for each of them. A saved
/// plan, its schema, how it is read and the plan's id come from that.
///
/// A visitor has operator()(const PlanField&, member). A member is a text, a number, a flag, a mode of a file
/// (unsigned), an enumeration, an operation of OVSDB, a struct with `fields` of its own, or a vector of
/// these.

namespace kiln {

struct PlanField {
  const char* name;
  const char* doc = "";     ///< for the schema, where the name does not say it
  bool many_lines = false;  ///< a text that may have line ends
};

/// Calls `visit` with a fresh value of every type of the variant, in their order.
template <typename Variant>
void for_each_type(auto&& visit) {
  [&]<std::size_t... kIndex>(std::index_sequence<kIndex...>) {
    (visit(std::variant_alternative_t<kIndex, typename Variant::Variant>{}), ...);
  }(std::make_index_sequence<std::variant_size_v<typename Variant::Variant>>());
}

}  // namespace kiln
