#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "model/id.h"

/// The arguments and the output of transport/exchange.pl, which injects frames into a bridge and captures the
/// answers.

namespace kiln::health {

/// Where a request enters Open vSwitch, and where its answer is expected.
struct Injection {
  HostName host;
  std::string bridge;
  std::string in_port = "controller";
  std::string action = "table";
  std::string answer_link = "*";
  std::string answer_namespace = {};  ///< of that link; "" for the host's
};

struct NeighbourRequest {
  Ip target;
  Mac source_mac = 0;
  /// Without it, an IPv4 request is an ARP probe (RFC 5227), which changes no neighbour cache.
  std::optional<Ip> source = {};
  int vlan = 0;
  int size = 0;    ///< of the frame's payload, which is padded
  int copies = 1;  ///< 0: it is sent once, and no answer is awaited
  /// The Ethernet source, if switches must not learn `source_mac` from this request.
  std::optional<Mac> frame_source = {};
};

/// The OpenFlow table in which OVN hands packets to interfaces. Its number depends on the release, so it is
/// taken from the output of `ovs-ofctl dump-flows`.
std::optional<int> output_table_in(const std::string& dumped_flows);

struct Answers {
  bool is_known = false;
  int count = 0;  ///< for the copies of the best round
  std::set<Mac> macs = {};
  std::string dropping_flow = {};  ///< of an unanswered request: "" if no flow drops it, "?" if not traced
  bool is_diverted = false;        ///< answers came to the host, but did not enter the bridge
  std::optional<int> output_table = {};  ///< with `dropping_flow`, if it was found

  bool is_lost() const { return is_known && count == 0; }
};

/// The name of its TrialLook.
inline constexpr const char* kExchangeTrial = "exchange";

/// The frame is padded to `bytes`. `pattern` matches an answer, and captures a MAC address.
std::string exchange_request(const Injection& at, const std::string& frame, std::size_t bytes, int copies,
                             const std::string& pattern);
std::string neighbour_request(const Injection& at, const NeighbourRequest& request);
/// One for each request, unless the output is incomplete.
std::vector<Answers> read_answers(const std::vector<std::string>& lines);

/// A locally administered address that depends only on `seed`, so that switches learn no new one in each run.
Mac probe_mac(const std::string& seed);

}  // namespace kiln::health
