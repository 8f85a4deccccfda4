#include "transport/connection_pool.h"

#include <sys/resource.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>
#include <tuple>

namespace kiln::transport {
namespace {

/// A shell takes 6 descriptors, a connection to Open vSwitch 4, and with sudo its relay takes 5 more.
constexpr std::uint64_t kFilesOfAHost = 16;
/// For the other databases of central nodes, for processes that are starting, and for the rest of kiln.
constexpr std::uint64_t kReservedFiles = 256;
constexpr std::uint64_t kFewestConnectedHosts = 8;

}  // namespace

std::size_t connected_hosts_for(std::uint64_t open_files) {
  const std::uint64_t spare = open_files - std::min(open_files, kReservedFiles);
  return std::clamp<std::uint64_t>(spare / kFilesOfAHost, kFewestConnectedHosts, kMostConnectedHosts);
}

std::size_t make_room_for_hosts(std::size_t hosts) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return kFewestConnectedHosts;
  // Room for all hosts, because --parallelism may be larger than the pool.
  const rlimit raised{.rlim_cur = std::min<rlim_t>(kReservedFiles + (kFilesOfAHost * hosts), limit.rlim_max),
                      .rlim_max = limit.rlim_max};
  if (raised.rlim_cur > limit.rlim_cur && ::setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
  return connected_hosts_for(limit.rlim_cur);
}

void ConnectionPool::prefer(const std::string& host) {
  const std::lock_guard lock(mutex_);
  connected_.at(host).preferred = true;
}

void ConnectionPool::enter(const std::string& host) {
  const std::lock_guard lock(mutex_);
  ++connected_[host].users;
  while (connected_.size() > limit_) {
    const auto oldest = std::ranges::min_element(connected_, {}, [](const auto& named) {
      return std::tuple(named.second.users > 0, named.second.preferred, named.second.last_use);
    });
    if (oldest->second.users > 0) return;
    // The lock keeps other threads away from the host. Disconnecting waits only for a killed process.
    disconnect_(oldest->first);
    connected_.erase(oldest);
  }
}

void ConnectionPool::leave(const std::string& host) {
  const std::lock_guard lock(mutex_);
  Entry& entry = connected_.at(host);
  --entry.users;
  entry.last_use = ++uses_;
}

}  // namespace kiln::transport
