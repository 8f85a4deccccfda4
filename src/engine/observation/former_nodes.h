#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/engine.h"
#include "model/fact.h"
#include "model/run_input.h"

/// Nodes that the file no longer has: the roster in the northbound says where they are. Where the file has
/// lost all that would lead there, this machine's journal does.

namespace kiln::engine {

/// The same with each node that the roster names and the file has not, as `state = "absent"`; one that
/// `way` knows no way to is out of reach. A node of the
/// file that is on the machine of one of them waits (Desired::waiting) until that one has left. Pure. Entries
/// that could be no node of a file are left alone.
RunInput with_former_nodes(const RunInput& desired, const Facts& facts,
                           const WayToNode& way = HistorySource().way_to_former);

/// How a node is reached by an entry of the journal, "192.0.2.14 port=2222", and [ssh]; nothing where a file
/// could not say that.
std::optional<SshSpec> ssh_of(const std::string& way, const SshSpec& defaults);

/// Looks at the nodes of the file, and again as long as that tells of more: all of them, which the transport
/// knows how to reach from then on, and what was seen last. The result has its history.
using LookAt = std::function<Facts(const RunInput& nodes)>;
std::pair<RunInput, Facts> with_all_nodes(const RunInput& desired, Seams& seams, const LookAt& look);

/// The same after a look at the roster alone; the transport knows how to reach them from then on.
RunInput find_former_nodes(const RunInput& desired, Seams& seams, const Limits& limits);

/// True if nodes were added.
bool has_more_nodes(const Desired& whole, const Desired& desired);

/// The nodes that `whole` has and the file has not, to the transport.
void reach_former_nodes(const Desired& whole, transport::Transport& transport);

}  // namespace kiln::engine
