// The links of a host as `look_at_host` prints them, and after a form feed the unit of the bridge br-ex.
// Links may refer to missing links or to each other in a circle. Every question about them must still end.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/address.h"
#include "base/assert.h"
#include "fuzz.h"
#include "model/fact.h"
#include "resources/ovs/bridge_unit.h"
#include "resources/ovs/host_links.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "transport/parse.h"

namespace kiln::resources {
namespace {

constexpr const char* kHost = "n1";
constexpr const char* kBridge = "br-ex";

void check_plugging(const HostLinks& links, const HostSeen& host, const LinkSeen& link) {
  BridgeSpec bridge;
  bridge.name = kBridge;
  bridge.port = link.name;
  const HostLinks later = links.with(bridge);
  for (const HeldAddress& held : links.cut_by(later))
    KILN_ASSERT(std::ranges::any_of(host.links, [&](const LinkSeen& holder) {
      return holder.name == held.link && std::ranges::count(holder.addresses, held.address) > 0;
    }));
  KILN_ASSERT(links.cut_by(links).empty() && links.narrowed_by(links).empty());
  KILN_ASSERT(!links.ssh_cut_by(later) || links.may_carry_ssh(bridge));
  KILN_ASSERT(std::ranges::count(links.with_uppers({link.name}), link.name) == 1);
  for (const auto& [vlan, name] : later.diverted_vlans(kBridge)) KILN_ASSERT(later.find(name) != nullptr);
}

void check_host(const std::string& output, const std::string& unit) {
  Facts facts;
  facts.set({kHost, HostLook{}}, transport::read_host(output, 0));
  facts.set({kHost, FileLook{unit_path(bridge_unit(kBridge))}}, transport::read_made_up_file(unit, 0));
  const std::string address = address_in_unit(facts, kHost, kBridge);
  KILN_ASSERT(address.empty() || IpInterface::parse(address));
  const auto* host = facts.seen<HostSeen>(kHost, HostLook{});
  if (host == nullptr || host->links.size() > 50) return;
  const HostLinks links(facts, kHost);
  for (const LinkSeen& link : host->links)
    if (link.name != kBridge) check_plugging(links, *host, link);
}

}  // namespace
}  // namespace kiln::resources

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text = kiln::fuzz::text_of(data, size);
  kiln::resources::check_host(text.substr(0, text.find('\f')), text.substr(text.find('\f') + 1));
  return 0;
}
