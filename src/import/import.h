#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "config/writing/toml_values.h"
#include "engine/engine.h"

/// What hosts run, as a file would say it: `kiln import`.

namespace kiln::importer {

/// Comments by table: "cluster", "central", "ca", "nodes.n1"; "" for the end of the file.
using ImportNotes = std::map<std::string, std::vector<std::string>>;

struct Imported {
  Desired desired;  ///< what is there; a member that holds its default need not be written
  ImportNotes notes;
  std::set<ResourceId> adopted = {};  ///< the rows in `desired` that have no ownership mark yet
  std::string ca_certificate = {};    ///< of a CA that the hosts trust and that kiln should keep, or ""

  std::vector<std::string>& notes_on_node(const std::string& name) {
    return notes["nodes." + config::toml_key(name)];
  }
};

/// Looks at the hosts of `hosts`, whose names are their addresses, and says what they run. `names`: those
/// that are given, by address; the others are the chassis' own. `cluster`: its name, "" = that of kiln's
/// marks, else "imported". A host that does not answer is an error: what it has would be missing. With
/// `of_ovirt`, it reads the settings of oVirt's provider and vdsm instead of the logical networks.
Result<Imported> import_hosts(const Desired& hosts, const std::map<std::string, std::string>& names,
                              const std::string& cluster, engine::Seams& seams, const engine::Limits& limits,
                              bool of_ovirt = false);

/// Reads the logical networks of the database in `source.northbound`. `cluster` is the name for the new
/// configuration; if it is "", the name is that of kiln's marks if they all agree, or else "imported". The
/// objects of the network provider are left out unless `with_api` is set.
Result<Imported> import_northbound(const Desired& source, const std::string& cluster, bool with_api,
                                   engine::Seams& seams, const engine::Limits& limits);

/// A host tree of MicroOVN, as it was recorded: folders data/env, data/pki and data/central/db, and
/// microovn-status.txt (what `microovn status` printed) of one host; or a folder of such for each host, named
/// for it. `ca_certificate` becomes the text of its CA certificate.
Result<Imported> import_microovn(const std::string& tree, const std::string& cluster, const FileIo& files,
                                 std::string& ca_certificate);

/// What import_hosts() makes of what it has seen. Pure.
struct ImportSource;
Imported imported_from(const ImportSource& source, const std::string& cluster);

/// Parts of it.
struct ImportSource {
  const Desired& hosts;
  const Facts& facts;
  std::map<std::string, std::string> names;  ///< of nodes, by address
  bool of_ovirt = false;
};
/// The deployment whose marks the hosts hold, or "".
std::string marked_cluster(const ImportSource& source);
void import_nodes(const ImportSource& source, Imported& to);
/// Names the cluster. If `name` is "", it guesses one and notes that.
void name_cluster(const std::string& name, Imported& to);
/// Rows of the kinds that the file has; what else the northbound holds becomes a note.
void import_network(const Facts& facts, Imported& to);
/// Removes a row that is in Imported::adopted, with its children and the references to it, and adds a note.
void leave_unmanaged(Imported& from, const ResourceId& row, const std::string& why);
void import_workloads(const ImportSource& source, Imported& to);
/// [ca], [clients] and each node's `certs`. If `ca.trust` names a file, the caller writes `ca.anchors` to it.
void import_certificates(const ImportSource& source, Imported& to);
/// `bgp` and `uplink` in the place of the rows and bridges that they stand for, which have been read.
void import_bgp(const ImportSource& source, Imported& to);

/// What import_hosts() looks at, and then for what it has found.
std::vector<Probe> import_probes(const Desired& hosts);
std::vector<Probe> import_unit_probes(const ImportSource& source);
std::vector<Probe> import_certificate_probes(const ImportSource& source);

/// The content of a file of a host, or "" if it was not seen.
std::string content_of(const Facts& facts, const HostName& host, const FileLook& look);
/// The text after the first `start`, up to one of the characters in `ends`. "" if there is no `start`.
std::string between(const std::string& text, std::string_view start, const char* ends);

}  // namespace kiln::importer
