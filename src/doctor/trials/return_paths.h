#pragma once

#include <map>
#include <utility>

#include "base/ip.h"
#include "doctor/trials/exchange.h"
#include "doctor/trials/segments.h"

namespace kiln::doctor {

/// Pings a next hop from each of OVN's addresses. The reply shows whether that router can deliver to the
/// address.
class ReturnPaths {
 public:
  /// `at` must be on the chassis that serves `echo.source`. `segment` and `exchanges` must outlive this
  /// object.
  void add(Exchanges& exchanges, const Segment& segment, const Injection& at, const EchoRequest& echo);
  void judge(const TrialInput& input, Examination& found) const;

 private:
  std::map<std::pair<const Segment*, Ip>, std::map<Ip, const Answers*>>
      replies_;                                     ///< by next hop, then source
  std::map<const Segment*, Probe> static_entries_;  ///< of a sending bridge
};

}  // namespace kiln::doctor
