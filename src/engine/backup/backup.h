#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "engine/engine.h"
#include "engine/tools.h"
#include "model/database.h"
#include "ovsdb/standalone.h"

/// Copies of a deployment's databases in a folder of this machine: a file for each, as `ovsdb-client backup`
/// makes it, and backup.json, which says what they are (docs/reference/compatibility.md).

namespace kiln::engine {

/// A backup of a sandbox has this suffix after the cluster name. No cluster name contains a dot, so the
/// backup cannot be restored to the deployment, and `--keep` never deletes a backup of the deployment in its
/// favour.
inline constexpr const char* kSandboxBackupSuffix = ".sandbox";

/// The given database, or else the northbound and the southbound database.
inline std::vector<Database> one_or_both(std::optional<Database> database) {
  return database ? std::vector{*database} : std::vector{Database::northbound, Database::southbound};
}

/// One database of a backup.
struct BackedUp {
  Database database{};
  std::string file;  ///< its name in the folder
  std::string schema_version;
  std::string cluster_id;
  HostName member;         ///< who was asked
  std::int64_t term = 0;   ///< RAFT's, when it was asked
  std::int64_t index = 0;  ///< everything up to this entry of the log is in the copy
  std::int64_t bytes = 0;
  std::string sha256;  ///< of the file, lower-case hexadecimal
  bool operator==(const BackedUp&) const = default;
};
struct Backup {
  std::string folder;
  std::string cluster;  ///< name of the deployment
  std::string time;     ///< RFC 3339, when it was begun
  std::vector<BackedUp> databases;
  bool operator==(const Backup&) const = default;

  /// Null if it holds no such database.
  const BackedUp* find(Database database) const;
  std::string path_of(const BackedUp& copy) const { return folder + '/' + copy.file; }
};

/// What backup.json and `kiln backup --json` say of one database.
nlohmann::json to_json(const BackedUp& copy);

/// What of a deployment to copy.
struct BackupOf {
  std::vector<Database> databases{Database::northbound, Database::southbound};
  /// The node whose file is copied, which needs no quorum. Other databases are read from their servers.
  std::map<Database, HostName> survivors;
  std::vector<HostName> holders;  ///< nodes that hold members although the file makes them no centrals
  std::string recipients = {};    ///< a file of age(1) with those who alone can read the copies, or ""
};

/// Those of its databases that a member serves who is connected to its cluster.
std::vector<Database> served(const Desired& desired, const BackupOf& of, Seams& seams, const Limits& limits);

/// A new folder `under`/CLUSTER-TIME (0700, files 0600). It appears whole, under that name or not at all:
/// while it is made its name begins with a dot and ends with .part. Each copy is of one moment, the
/// northbound's before the southbound's, and has been opened: on its host by ovsdb-tool(1), here by its
/// checksum.
Result<Backup> take_backup(const Desired& desired, Seams& seams, const Limits& limits, FileIo& files,
                           const std::string& under, const BackupOf& of = {});

/// From its folder; every file is there and has the checksum that backup.json says.
Result<Backup> read_backup(const std::string& folder, const FileIo& files);

/// The rows of one database. Earlier versions of `kiln backup --survivor` stored a log of transactions, and
/// reading such a file needs ovsdb-tool(1) on the local machine. The backup is not modified.
Result<ovsdb::Standalone> read_backup_rows(const Backup& backup, const BackedUp& copy, const FileIo& files);

/// read_backup(). With `identity`, a key file of age(1), it first decrypts into the directory of `tools`.
Result<Backup> open_backup(const std::string& folder, const std::string& identity, const Tools& tools,
                           const FileIo& files);

/// Removes backups of the same cluster beside `newest` and before it, until there are `keep`; returns their
/// folders.
Result<std::vector<std::string>> prune_backups(const Backup& newest, std::size_t keep, const FileIo& files);

}  // namespace kiln::engine
