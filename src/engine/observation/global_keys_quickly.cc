#include "engine/observation/global_keys_quickly.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <string>
#include <vector>

#include "base/text.h"
#include "engine/execution/runner.h"
#include "engine/observation/cluster.h"
#include "engine/observation/global_keys.h"

namespace kiln::engine {
namespace {

constexpr Duration kQuickReadTimeout{5000};

/// Connects to the hosts, and returns those that had not answered when the time was up.
std::vector<HostName> find_late_hosts(const std::vector<HostName>& hosts, transport::Transport& transport,
                                      Duration patience, std::size_t parallel_hosts) {
  std::atomic<bool> expired = false;
  std::vector<HostName> late = hosts;
  transport.give_up_on(&expired);
  {
    const Repeated deadline(std::max(patience, Duration{100}), [&] { expired = true; });
    ThreadRunner runner;
    for_each(runner, hosts.size(), parallel_hosts, [&](std::size_t at) {
      if (expired) return;
      const Facts facts = transport.look(hosts[at], {HostLook{}}, kQuickReadTimeout);
      if (!expired || !facts.unknown(hosts[at], HostLook{})) late[at].clear();
    });
  }
  transport.give_up_on(nullptr);
  std::erase(late, HostName());
  return late;
}

}  // namespace

Result<TextMap> read_global_keys_quickly(const Desired& desired, transport::Transport& transport,
                                         Duration patience, std::size_t parallel_hosts) {
  const std::vector<HostName> late =
      find_late_hosts(possible_centrals(desired), transport, patience, parallel_hosts);
  Desired prompt = desired;
  for (const HostName& host : late) prompt.nodes.erase(host);
  Result<TextMap> keys = GlobalKeys(prompt, transport, kQuickReadTimeout).read();
  if (keys || late.empty()) return keys;
  return fail(ErrorCode::timed_out, join(late, ", ") + " did not respond in time");
}

}  // namespace kiln::engine
