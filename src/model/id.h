#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>

namespace kiln {

/// A node of the file, by its name there, or one of the two below.
using HostName = std::string;

/// The machine that kiln runs on: the certificate authority lives there.
inline constexpr const char* kController = "controller";
/// Whichever central is the best to ask for a clustered database: its leader, else a connected member.
inline constexpr const char* kCluster = "cluster";

/// The name of the one chassis of a sandbox.
inline constexpr const char* kSandboxChassis = "sandbox";

/// What a resource is called in plans and in ownership marks: "logical-switch/ls1", "database/n1/nb". Nobody
/// else takes a name apart.
struct ResourceId {
  std::string kind;
  std::string name;

  std::string text() const { return kind + '/' + name; }
  /// What it is on or in, "n1" of "database/n1/nb", "ls1" of "logical-switch-port/ls1/vm1"; "" of others.
  std::string_view parent() const;
  /// What it is called there: "nb", "vm1".
  std::string_view own_name() const;
  auto operator<=>(const ResourceId&) const = default;
};
/// The inverse of ResourceId::text(); nothing where no kind is named.
std::optional<ResourceId> read_resource_id(std::string_view text);

/// Kinds of which there are rules elsewhere than in their own files. resources/kinds.cc has all of them.
inline constexpr const char* kAuthorityKind = "authority";
inline constexpr const char* kBridgeKind = "bridge";
inline constexpr const char* kCertificateKind = "certificate";
inline constexpr const char* kChassisKind = "chassis";
inline constexpr const char* kDatabaseKind = "database";
inline constexpr const char* kDeploymentKind = "deployment";
inline constexpr const char* kDiskKind = "disk";  ///< only troubles are of it
inline constexpr const char* kMarkKind = "mark";
inline constexpr const char* kNodeKind = "node";
inline constexpr const char* kNorthdKind = "northd";
inline constexpr const char* kOpenVswitchPackageKind = "openvswitch-package";
inline constexpr const char* kPackagesKind = "packages";
inline constexpr const char* kSchemaKind = "schema";
inline constexpr const char* kTrustKind = "trust";
inline constexpr const char* kWorkloadKind = "workload";

/// The key in `external_ids` of rows that are kiln's. It is for ever: do not rename it.
inline constexpr const char* kOwnerKey = "kiln-owner";
/// The owner in the marks of the network provider's rows. No deployment can have this name.
inline constexpr const char* kApiOwner = "@api";
/// external_ids:kiln-protect = "true": kiln does not delete the row.
inline constexpr const char* kProtectKey = "kiln-protect";
/// external_ids:kiln-meant = "true" on an ACL, or on a switch or port whose options somebody has set: what
/// they do is meant.
inline constexpr const char* kMeantKey = "kiln-meant";

/// external_ids:kiln-keys: which keys kiln has written into maps of the row that others write to as well,
/// "other_config:mcast_snoop options:hostname".
inline constexpr const char* kKeysKey = "kiln-keys";

/// The value of the mark: "<cluster>:<kind>/<name>".
std::string owner_mark(const std::string& cluster, const ResourceId& id);
/// The inverse; nothing for a mark of another cluster.
std::optional<ResourceId> read_owner_mark(const std::string& cluster, std::string_view mark);

}  // namespace kiln
