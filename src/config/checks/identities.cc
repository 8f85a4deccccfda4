#include "config/checks/identities.h"

#include <set>
#include <string>

namespace kiln::config {

void check_identities(const Desired& desired, const FileIo& files, Diags& diags) {
  std::set<std::string> known;
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    const std::string& key = node->ssh.identity_file;
    if (key.empty() || node->ssh.local || !known.insert(key).second) continue;
    // Where an agent has the private half, ssh takes the public one alone.
    if (files.is_there(key + ".pub") || files.is_there(key)) continue;
    diags
        .error("missing-identity", node->ssh.places.at("identity-file"),
               "the SSH key `" + key + "` does not exist")
        .help =
        "set `identity-file` to a key that the hosts accept, or create one with `ssh-keygen -t ed25519 -f " +
        key + '`';
  }
}

}  // namespace kiln::config
