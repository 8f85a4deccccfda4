#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/ip.h"

namespace kiln::checks {

/// The chassis at which the physical switches have learned each MAC address.
///
/// Several chassis may send with the address of a router. Such an address is learned separately for each
/// conversation, so that the result of a probe does not depend on the other probes.
class MacTable {
 public:
  using Address = std::pair<std::string, Mac>;  ///< a cable, and a MAC address on it
  using Conversation = std::uint16_t;           ///< Frame::id

  /// Each conversation first finds this address at that chassis. Without one, its frames are flooded.
  void add_router(const Address& address, std::optional<std::size_t> chassis) { routers_[address] = chassis; }
  void learn(const Address& address, std::size_t chassis, Conversation conversation);
  /// Returns nothing if frames for the address are flooded.
  std::optional<std::size_t> find(const Address& address, Conversation conversation) const;
  void end_conversations() { in_conversations_.clear(); }

 private:
  std::map<Address, std::size_t> hosts_;
  std::map<Address, std::optional<std::size_t>> routers_;
  std::map<std::pair<Conversation, Address>, std::size_t> in_conversations_;
};

}  // namespace kiln::checks
