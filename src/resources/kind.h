#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "resources/resource.h"

namespace kiln::resources {

struct Context;

/// Which databases have to have a majority before something of a kind can be changed: those that it is
/// written to, or whose members it is told.
enum class Majority {
  none,
  northbound,
  southbound,
  both,
  its_own  ///< of the database that its id names: "listener/nb"
};

/// A kind of resource: all that has to be known of it outside its own file.
struct Kind {
  std::string name;   ///< what ids begin with: "chassis"
  std::string ids;    ///< the form of its ids: "chassis/NODE"
  std::string what;   ///< one sentence
  std::string from;   ///< tables and keys of the file
  std::string holds;  ///< rows, keys, files and units that it manages
  /// Adds its resources: those of the file, and those that the file no longer wants.
  std::function<void(const Context& context, Resources& resources)> make;
  /// Looks at a node that tell what of the kind is there, also where the file no longer has it. Null where
  /// the looks of another kind do, or nothing of it outlives its node's others.
  std::vector<Probe> (*marks_on)(const HostName& node) = nullptr;
  /// The same in the databases of OVN.
  std::function<std::vector<RowsLook>()> marks_in_databases = nullptr;
  /// Its resources, of which there may be 100,000, look at nothing but what such looks of all kinds tell.
  bool seen_by_marks = false;
  /// Those whose going is no loss; of all others [safety] max-delete may go at once. Null: there is none.
  bool (*no_loss)(const ResourceId& id) = nullptr;
  /// It is a loss where the file no longer has its node: nobody has said that it is to leave.
  bool loss_with_node = false;
  /// Attributes that tell most of a new one, whose name says little.
  std::vector<std::string> telling = {};
  Majority majority = Majority::none;
};

/// Every kind, in the order in which they are made.
const std::vector<Kind>& kinds();
/// Null if there is no such kind.
const Kind* find_kind(std::string_view name);

/// docs/reference/kinds.md.
std::string kinds_page();

}  // namespace kiln::resources
