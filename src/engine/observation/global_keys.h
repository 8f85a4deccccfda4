#pragma once

#include <string>
#include <vector>

#include "engine/observation/cluster.h"

namespace kiln::engine {

/// external_ids of NB_Global: what runs tell each other, and no plan is about. `desired` and `transport`
/// outlive it.
class GlobalKeys {
 public:
  GlobalKeys(const Desired& desired, transport::Transport& transport, Duration timeout)
      : transport_(transport),
        timeout_(timeout),
        scope_(desired.key_scope()),
        cluster_(desired, transport, timeout) {}

  /// The keys of this configuration, under their plain names. not_found: the deployment has no northbound.
  Result<TextMap> read();
  /// Compares and swaps: nothing changes where the key is there with another value than `expected`.
  Result<> swap(const std::string& key, const std::string& expected, const std::string& wanted);
  /// Deletes the key if it still has the value `expected`.
  Result<> erase(const std::string& key, const std::string& expected);

 private:
  ovsdb::Mutation mutation(const char* mutator, const std::string& key, const std::string& value) const;
  Result<> mutate(std::vector<ovsdb::Mutation> mutations);

  transport::Transport& transport_;
  Duration timeout_;
  KeyScope scope_;
  Cluster cluster_;
};

/// The same key in facts that were read for a plan, or "".
std::string global_key_in(const Facts& facts, const Desired& desired, const std::string& key);

}  // namespace kiln::engine
