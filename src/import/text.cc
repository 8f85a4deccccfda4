#include "import/text.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/seams.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/paths.h"
#include "config/writing/toml_values.h"
#include "config/writing/writer.h"
#include "import/import.h"
#include "model/id.h"
#include "model/row.h"
#include "model/secret_reference.h"
#include "model/spec.h"

namespace kiln::importer {
namespace {

void add_adoption_comments(const ClusterSpec& cluster, config::Comments& comments) {
  if (cluster.adopt)
    comments["cluster.adopt"] = {"Take over the existing objects that this file lists, with their data.",
                                 "Remove `adopt` after the first apply."};
  if (cluster.adopt_api)
    comments["cluster.adopt-api"] = {
        "Take over the objects of `kiln serve`. Traffic is not affected, but clients of the API lose them:",
        "they leave their projects, and their names, subnets and floating IPs are no longer listed."};
}

/// Adds what the hosts do not record: how they are reached, and where the CA is.
void add_access_to_hosts(const SshSpec& ssh, Desired& desired, config::Comments& comments) {
  desired.ssh = ssh;
  for (auto& [name, node] : desired.nodes) {
    const std::string host = node.ssh.host;
    node.ssh = ssh;
    node.ssh.host = host;
  }
  desired.ca.places.keys.try_emplace("dir");
  if (desired.ca.is_kilns()) desired.ca.passphrase = SecretReference::parse("env:KILN_CA_PASSPHRASE");
  comments["ca.passphrase"] = {
      "Where to read the passphrase of the CA key: env, file or command. This value is a guess."};
  std::vector<std::string>& on_ca = comments["ca"];
  if (desired.cluster.adopt && desired.ca.is_kilns())
    on_ca.insert(on_ca.end(),
                 {"kiln creates a new CA in `dir`, relative to this file. To keep the existing CA, set",
                  "mode = \"provided\" and copy its ca.pem and ca.key to `dir`."});
  else
    on_ca.emplace_back(
        "The existing CA's ca.pem and ca.key must be in `dir`, which is relative to this file.");
}

/// "switches.ls1.ports.vm1"
std::string table_path(const RowKind& kind, const std::string& key) {
  const ResourceId id{kind.name, key};
  return (kind.parent ? table_path(kind.parent(), std::string(id.parent())) + '.' : "") +
         std::string(kind.block.name) + '.' + config::toml_key(std::string(id.own_name()));
}

}  // namespace

std::string import_text(const Imported& imported, const SshSpec& ssh) {
  Desired desired = imported.desired;
  config::Comments comments = imported.notes;
  add_adoption_comments(desired.cluster, comments);
  if (!desired.connects_directly()) add_access_to_hosts(ssh, desired, comments);
  if (desired.mode() == Mode::sandbox) desired.northbound = {};  // its socket is temporary
  if (desired.firewall.manage == "none") desired.firewall = {};
  return "# Written by `kiln import` from an existing deployment. `kiln plan` shows what apply would "
         "change.\n\n" +
         config::configuration_text(desired, comments) + config::toml_comment(comments[""]);
}

bool leave_out_invalid_rows(Imported& imported, const std::string& text, const Diags& diags) {
  std::map<std::string, ResourceId> by_header;
  for (const ResourceId& id : imported.adopted)
    by_header.emplace('[' + table_path(*catalog::find_row_kind(id.kind), id.name) + ']', id);
  const std::vector<std::string> lines = split(text, '\n');
  std::vector<std::pair<ResourceId, std::string>> invalid;
  for (const Diag& diag : diags.all()) {
    if (diag.severity != Severity::error) continue;
    std::size_t line = std::min(static_cast<std::size_t>(diag.span.line), lines.size());
    while (line > 0 && !lines[line - 1].starts_with('[')) --line;
    const auto row = line > 0 ? by_header.find(lines[line - 1]) : by_header.end();
    if (row != by_header.end()) invalid.emplace_back(row->second, diag.message);
  }
  // The error of a port may be that of its DHCP option set, so ports go only if nothing else does.
  const auto is_port = [](const auto& row) { return row.first.kind == catalog::logical_switch_port().name; };
  if (!std::ranges::all_of(invalid, is_port)) std::erase_if(invalid, is_port);
  for (const auto& [id, why] : invalid)
    if (imported.adopted.contains(id)) leave_unmanaged(imported, id, why);
  return !invalid.empty();
}

std::string import_next_steps(const Desired& imported, const std::string& file, const FileIo& files) {
  const std::string directory = config::beside(imported.ca.dir, file) + '/';
  std::vector<std::string> missing;
  for (const char* const name : {"ca.pem", "ca.key"})
    if (!files.is_there(directory + name)) missing.emplace_back(name);
  std::string text = "Next:\n  read the comments in " + file + '\n';
  if (imported.mode() == Mode::sandbox) return text + "  kiln plan --sandbox " + file + '\n';
  if (imported.connects_directly() && imported.provider.compat == "ovirt")
    return text + "  kiln serve " + file + '\n';
  if (imported.connects_directly()) return text + "  kiln plan " + file + '\n';
  if (!missing.empty()) {
    const std::string copy = "copy " + join(missing, " and ") + " of the existing CA to " + directory;
    const bool creates_ca = imported.cluster.adopt && imported.ca.is_kilns();
    text += creates_ca ? "  " + copy + " and set mode = \"provided\" in [ca], unless you want a new CA\n"
                       : "  " + copy + '\n';
  }
  if (imported.ca.is_kilns()) text += "  export KILN_CA_PASSPHRASE=…   # the passphrase of the CA key\n";
  return text + "  kiln plan " + file + '\n';
}

}  // namespace kiln::importer
