#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <utility>

namespace kiln::transport {

/// The number of hosts to which a command stays connected, if the limit on open files allows it.
inline constexpr std::size_t kMostConnectedHosts = 256;

/// The number of hosts that may be connected if a process can open `open_files` files.
std::size_t connected_hosts_for(std::uint64_t open_files);

/// The same for this process. Raises its soft limit on open files if `hosts` connections need more.
std::size_t make_room_for_hosts(std::size_t hosts);

/// Limits the number of connected hosts by disconnecting the one that has been idle longest. It never
/// disconnects a host that is in use and never waits for one, so the limit is exceeded only while more hosts
/// than that are in use at the same time. It is thread-safe.
class ConnectionPool {
 public:
  /// Closes all connections to a host. No thread uses the host meanwhile. It must not call the pool.
  using Disconnect = std::function<void(const std::string& host)>;

  /// Keeps a host connected for as long as it exists.
  class Use {
   public:
    Use(ConnectionPool& pool, std::string host) : pool_(pool), host_(std::move(host)) { pool_.enter(host_); }
    ~Use() { pool_.leave(host_); }
    Use(const Use&) = delete;
    Use& operator=(const Use&) = delete;

   private:
    ConnectionPool& pool_;
    std::string host_;
  };

  ConnectionPool(std::size_t limit, Disconnect disconnect)
      : limit_(limit), disconnect_(std::move(disconnect)) {}

  /// Disconnects this host, which must be in use, only if every idle host is preferred too.
  void prefer(const std::string& host);

 private:
  struct Entry {
    std::size_t users = 0;
    bool preferred = false;
    std::uint64_t last_use = 0;
  };

  void enter(const std::string& host);
  void leave(const std::string& host);

  std::size_t limit_;
  Disconnect disconnect_;
  std::mutex mutex_;
  std::map<std::string, Entry> connected_;
  std::uint64_t uses_ = 0;
};

}  // namespace kiln::transport
