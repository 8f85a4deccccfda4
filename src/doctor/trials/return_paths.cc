#include "doctor/trials/return_paths.h"

#include <fmt/format.h>

#include <algorithm>

#include "catalog/catalog.h"
#include "health/live_network.h"

namespace kiln::doctor {
namespace {

/// Several routers may share a load balancer.
bool is_right_mac(const Segment& segment, const Ip& ip, Mac mac) {
  const Segment::Address& own = segment.addresses.at(ip);
  return own.row->kind == &catalog::load_balancer() ? segment.macs.contains(mac) : mac == own.mac;
}

}  // namespace

void ReturnPaths::add(Exchanges& exchanges, const Segment& segment, const Injection& at,
                      const EchoRequest& echo) {
  replies_[{&segment, echo.target}][echo.source] = &exchanges.ping(at, echo);
  static_entries_.try_emplace(&segment, Probe{at.host, obstacles_look({"fdb=" + at.bridge})});
}

void ReturnPaths::judge(const TrialInput& input, Examination& found) const {
  for (const auto& [hop, replies] : replies_) {
    const Segment& segment = *hop.first;
    const std::string next_hop = "the next hop " + hop.second.text();
    if (std::ranges::none_of(replies, [](const auto& reply) { return reply.second->count > 0; })) {
      if (const std::string causes = input.possible_causes({static_entries_.at(&segment)}); !causes.empty())
        found.warn(segment.text(), next_hop + " answers broadcasts, but no ping" + causes,
                   "check the filters of that router");
      else
        found.notes.push_back(next_hop +
                              " answers no ping, so its way back to OVN's addresses is unverified");
      continue;
    }
    for (const auto& [ip, answers] : replies) {
      const std::string address =
          ip.text() + ", the address of " + health::provider_subject(*segment.addresses.at(ip).row);
      if (answers->is_lost())
        found.warn(segment.text(),
                   fmt::format("{} answers pings from other addresses, but no reply comes back to {}",
                               next_hop, address),
                   "check the ARP entry, the route and the filters for this address on that router");
      else if (answers->count > 0 && !is_right_mac(segment, ip, *answers->macs.begin()))
        found.fail(segment.text(),
                   fmt::format("{} uses the wrong MAC address {} for {}", next_hop,
                               mac_text(*answers->macs.begin()), address),
                   "delete this ARP entry on that router");
    }
  }
}

}  // namespace kiln::doctor
