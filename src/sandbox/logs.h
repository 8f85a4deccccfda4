#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "model/fact.h"
#include "transport/transport.h"

namespace kiln::sandbox {

/// Answers each LogLook from the log files in the directory of a sandbox, and refuses everything else.
class SandboxLogs : public transport::Transport {
 public:
  explicit SandboxLogs(std::string directory) : directory_(std::move(directory)) {}

  Facts look(const HostName& host, const std::vector<Look>& looks, Duration timeout) override;
  Result<transport::Outcome> act(const HostName& host, const Action& action, Duration timeout) override;
  Result<transport::DatabaseCopy> copy_database(const HostName& host, Database database,
                                                const std::string& path, Duration timeout) override;
  transport::Counters counters() const override { return {}; }

 private:
  Fact read(const LogLook& look) const;

  std::string directory_;
};

}  // namespace kiln::sandbox
