#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <set>
#include <string>

#include "base/ip.h"
#include "doctor/trials/trials.h"

/// Requests that are injected into a bridge, and their answers. transport/exchange.pl runs them on the hosts.

namespace kiln::doctor {

/// Where a request enters Open vSwitch, and where its answer is expected.
struct Injection {
  HostName host;
  std::string bridge;
  std::string in_port = "controller";
  std::string action = "table";
  std::string answer_link = "*";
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

/// The MAC addresses of its Answers are those that the replies were sent to.
struct EchoRequest {
  Ip source;
  Ip target;
  Mac source_mac = 0;
  Mac target_mac = 0;
  int vlan = 0;
};

struct Answers {
  bool is_known = false;
  int count = 0;  ///< for the copies of the best round
  std::set<Mac> macs = {};
  std::string dropping_flow = {};  ///< of an unanswered request: "" if no flow drops it, "?" if not traced

  bool is_lost() const { return is_known && count == 0; }
};

class Exchanges {
 public:
  /// The results live as long as this object, and run() fills them in.
  const Answers& resolve(const Injection& at, const NeighbourRequest& request);
  const Answers& ping(const Injection& at, const EchoRequest& request);
  const Answers& discover_dhcp(const Injection& at, Mac client);

  /// A host on which the requests cannot be sent is added to `found` as unknown.
  void run(const Observe& observe, Examination& found);

 private:
  struct Batch {
    TrialLook look{"exchange"};
    std::deque<Answers> answers;
    int paced_frames = 0;
  };
  const Answers& add(const Injection& at, const std::string& frame, std::size_t bytes, int copies,
                     const std::string& pattern);

  std::deque<std::map<HostName, Batch>> turns_;  ///< each is one query of all hosts
};

/// A locally administered address that depends only on `seed`, so that switches learn no new one in each run.
Mac probe_mac(const std::string& seed);

}  // namespace kiln::doctor
