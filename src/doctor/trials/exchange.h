#pragma once

#include <deque>
#include <map>
#include <string>
#include <utility>

#include "base/ip.h"
#include "doctor/trials/trials.h"
#include "health/exchange.h"

/// Requests that are injected into a bridge, and their answers. transport/exchange.pl runs them on the hosts.

namespace kiln::doctor {

using health::Answers, health::Injection, health::NeighbourRequest, health::probe_mac;

/// The MAC addresses of its Answers are those that the replies were sent to.
struct EchoRequest {
  Ip source;
  Ip target;
  Mac source_mac = 0;
  Mac target_mac = 0;
  int vlan = 0;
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
    TrialLook look{health::kExchangeTrial};
    std::deque<Answers> answers;
    int paced_frames = 0;
  };
  const Answers& add(const Injection& at, int copies, std::string request);

  /// Each is one query of all hosts, and has a batch for each host and network namespace.
  std::deque<std::map<std::pair<HostName, std::string>, Batch>> turns_;
};

}  // namespace kiln::doctor
