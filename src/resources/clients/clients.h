#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/fact.h"
#include "model/spec.h"
#include "resources/resource.h"

/// The programs of [clients] that read their TLS files and database addresses only when they start.

namespace kiln::resources {

struct Context;

inline constexpr const char* kIncusKind = "incus";
inline constexpr const char* kClientServiceKind = "client-service";
inline constexpr const char* kIncusUnit = "incus.service";
/// Records that kiln manages the links in /etc/ovn.
inline constexpr const char* kIncusMarkPath = "/etc/kiln/incus";

ResourceId incus_id(const HostName& node);
ResourceId client_service_id(const HostName& node, const std::string& client);

/// The answer to IncusLook.
struct IncusSeen {
  std::map<std::string, std::string> links;  ///< targets by path; "" for a file that is not a link
  std::string state;                         ///< "missing", "stopped", "idle" or "running"
  std::optional<std::string> northbound;
  std::vector<std::string> overrides;
};
IncusSeen incus_on(const Facts& facts, const HostName& node);

/// The file in which RestartClient records what a client's units have loaded. Each line is "KEY VALUE".
FileLook loaded_look(const std::string& client);
/// Its lines by key. Empty if the file is absent or has another format.
std::map<std::string, std::string> loaded_by_client(const Facts& facts, const HostName& node,
                                                    const std::string& client);

/// A client on the node is not known to have loaded its current certificate.
bool has_outdated_client(const Desired& desired, const Facts& facts, const HostName& node);

/// What a database member waits for before it leaves: the running clients of `node` must know its successors.
std::vector<Need> needs_of_client_services(const Context& context, const HostName& node,
                                           const std::string& reason);

}  // namespace kiln::resources
