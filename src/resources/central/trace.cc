#include "resources/central/trace.h"

#include <algorithm>
#include <set>

#include "base/text.h"
#include "model/silence.h"
#include "resources/central/client_reset.h"
#include "resources/context.h"
#include "resources/host/mark.h"
#include "resources/nb/roster.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"

namespace kiln::resources {
namespace {

bool holds_member(const Context& context, const std::string& node, Database database) {
  const auto* file = context.facts.seen<DatabaseFileSeen>(node, DatabaseFileLook{database});
  return file && file->clustered;
}

/// A chassis is told of databases when every member of the southbound is there: while a bring-up is under way
/// one of its members is on a node of the file.
std::string told_chassis(const Context& context) {
  for (const auto& [name, node] : context.desired.nodes)
    if (holds_member(context, name, Database::northbound) ||
        holds_member(context, name, Database::southbound))
      return "";
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (const std::string remote = own_remote_of(context, node->name); !remote.empty())
      return node->name + " is a chassis of the databases at " + remote;
  return "";
}

/// What this machine did to nodes that are gone from the file. One that is in it answers for itself: where it
/// has no file it was made anew.
std::string remembered_member(const Context& context, Database database) {
  const auto& nodes = context.desired.nodes;
  for (const std::string& node : context.history.members_of(database))
    if (const auto found = nodes.find(node); found == nodes.end() || found->second.former)
      return "the local journal records " + node + " as a member of " + std::string(schema_name(database)) +
             ", but that node is not in the configuration";
  return "";
}

}  // namespace

std::string own_remote_of(const Context& context, const HostName& node) {
  const auto* options = context.facts.seen<FileSeen>(node, FileLook{controller_environment_path()});
  const bool ours =
      options && options->content.find(file_mark(context.desired.cluster.name)) != std::string::npos;
  const ovsdb::Value* ids = switch_external_ids(context.facts, node);
  return !ours || !ids || ids->at(kCentralsKey) == kOfOthers ? "" : ids->at("ovn-remote").value_or("");
}

std::string trace_of(const Context& context, Database database) {
  std::string trace = remembered_member(context, database);
  if (trace.empty()) trace = told_chassis(context);
  if (trace.empty() && database == Database::northbound) trace = trace_of_use(context, database);
  if (trace.empty() && database == Database::northbound && !roster(context.facts).empty())
    trace = "the database is being served, but no configured node has a database file";
  return trace;
}

std::string warning_of_reinstalled_hosts(const Context& context) {
  if (context.placement.centrals.empty()) return "";
  std::set<HostName> reinstalled;
  for (const auto& [database, members] : context.memberships) {
    if (!members.empty() || !members.unknown.empty() || !why_not_made_anew(context, database).empty())
      return "";
    // A bring-up that was killed is in the journal too, but its hosts have their marks.
    for (const std::string& node : context.history.members_of(database))
      if (context.facts.absent(node, FileLook{kMarkPath})) reinstalled.insert(node);
  }
  if (reinstalled.empty()) return "";
  return "the local journal records an earlier deployment " + context.desired.cluster.name +
         " with databases on " + hosts_in_short({reinstalled.begin(), reinstalled.end()}) +
         ", but no trace of it is left there (reinstalled hosts?): this plan creates new databases; to "
         "recover the old rows, run `kiln restore` with a backup afterwards";
}

std::string why_not_made_anew(const Context& context, Database database) {
  const std::string trace = context.options.new_database ? "" : trace_of(context, database);
  if (trace.empty()) return "";
  return "no new " + std::string(schema_name(database)) + " is created, because " + kMadeBefore + ": " +
         trace + "; " + kPutBack;
}

}  // namespace kiln::resources
