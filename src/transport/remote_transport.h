#pragma once

#include <memory>
#include <vector>

#include "base/seams.h"
#include "model/spec.h"
#include "ovsdb/remote.h"
#include "transport/transport.h"

namespace kiln::transport {

/// The loader has checked them.
std::vector<ovsdb::Remote> parsed_remotes(const RemoteSpec& spec);
ovsdb::TlsFiles tls_files_of(const RemoteSpec& spec);

/// Adds the databases of [northbound] and [southbound] to a transport. `files` must outlive the result.
///
/// The host kCluster is then the current leader of each database. Each remote is also a host, named by its
/// text, that answers a DatabaseLook. All other hosts go to `hosts`.
std::unique_ptr<Transport> with_remote_databases(std::unique_ptr<Transport> hosts, const Desired& desired,
                                                 FileIo& files);

}  // namespace kiln::transport
