#pragma once

#include <string>
#include <vector>

#include "import/import.h"

/// `kiln import --from ovirt-provider`.

namespace kiln::importer {

/// Reads a copy of /etc/ovirt-provider-ovn. The result is for running `kiln serve` by hand.
Result<Imported> import_ovirt_tree(const std::string& tree, const std::string& cluster, const FileIo& files);

/// The answers to the first probes tell which files the second ones read.
std::vector<Probe> ovirt_directory_probes(const Desired& hosts);
std::vector<Probe> ovirt_file_probes(const ImportSource& source);
/// Adds [provider], and the TLS files of the chassis, to the imported nodes.
Result<> import_ovirt_hosts(const ImportSource& source, Imported& to);

}  // namespace kiln::importer
