#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "model/run_input.h"
#include "model/state.h"
#include "planner/changes.h"
#include "planner/graph.h"

namespace kiln::planner {

/// "only n1, n2", "all but n3", "renewals of n1, n2"; "" of a whole one.
std::string to_text(const Scope& scope);
/// Of what to_text() made: of a saved plan nothing else tells.
Scope read_scope(const std::string& text);

/// Leaves out (Verb::none) what the scope is not about: of `only` nothing but their changes and those that
/// these need stays, wherever they are; of `but` nothing does, and what needs one of theirs is put off.
/// A renewal rests on nothing but who signs and who is trusted: a host on which packages or options are yet
/// to change has its certificates renewed all the same. Returns how many were left out. `changes` are those
/// of the graph's resources.
std::size_t limit(const Scope& scope, const ResourceGraph& graph, Changes& changes);

}  // namespace kiln::planner
