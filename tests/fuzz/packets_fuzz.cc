// What probes get back: a captured frame, the flows that ovs-ofctl prints, and the output of exchange.pl.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/assert.h"
#include "base/text.h"
#include "checks/packets/flow_edits.h"
#include "checks/packets/wire.h"
#include "fuzz.h"
#include "health/exchange.h"
#include "network/frame.h"

namespace kiln {
namespace {

/// A frame that is forwarded keeps its addresses and ports.
void check_frame(std::string_view bytes) {
  const auto frame = network::decode(bytes);
  if (!frame) return;
  const auto again =
      network::decode(network::with_link_header(*frame, frame->source_mac, frame->destination_mac, 7));
  KILN_ASSERT(again && again->vlan == 7 && again->kind == frame->kind);
  KILN_ASSERT(again->source == frame->source && again->destination == frame->destination);
  KILN_ASSERT(again->source_port == frame->source_port && again->destination_port == frame->destination_port);
}

/// kiln removes its flows by their cookie, so each must have one.
void check_flows(const std::string& flows, std::string_view cookie) {
  for (const std::string& flow : split(flows, '\n'))
    KILN_ASSERT(flow.empty() || flow.starts_with("cookie=" + std::string(cookie) + ','));
}

void check_answers(const std::string& text) {
  const std::vector<std::string> lines = split(text, '\n');
  const auto count =
      std::ranges::count_if(lines, [](const std::string& line) { return line.starts_with("answers\t"); });
  KILN_ASSERT(std::ssize(health::read_answers(lines)) == count);
  KILN_ASSERT(!health::output_table_in(text) || text.contains("table="));
}

}  // namespace
}  // namespace kiln

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace kiln::checks;
  const std::string text = kiln::fuzz::text_of(data, size);
  const std::string_view inner = inside_tunnel(text);
  KILN_ASSERT(text.ends_with(inner));
  kiln::check_frame(text);
  kiln::check_frame(inner);
  kiln::check_flows(looped_patch_flows(text, 65, 2), kLoopCookie);
  kiln::check_flows(flows_without_lookup(text), kLookupCookie);
  KILN_ASSERT(groups_with_own_hash(text).empty() || text.contains(",type=select"));
  kiln::check_answers(text);
  return 0;
}
