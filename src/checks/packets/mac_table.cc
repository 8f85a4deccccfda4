#include "checks/packets/mac_table.h"

namespace kiln::checks {

void MacTable::learn(const Address& address, std::size_t chassis, Conversation conversation) {
  if (routers_.contains(address))
    in_conversations_[{conversation, address}] = chassis;
  else
    hosts_[address] = chassis;
}

std::optional<std::size_t> MacTable::find(const Address& address, Conversation conversation) const {
  if (const auto router = routers_.find(address); router != routers_.end()) {
    const auto learned = in_conversations_.find({conversation, address});
    return learned == in_conversations_.end() ? router->second : learned->second;
  }
  const auto host = hosts_.find(address);
  return host == hosts_.end() ? std::nullopt : std::optional(host->second);
}

}  // namespace kiln::checks
