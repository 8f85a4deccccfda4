#pragma once

#include <string>

#include "model/fact.h"
#include "model/spec.h"
#include "model/state.h"
#include "resources/context.h"

namespace kiln::resources {

/// The systemd unit that brings a bridge's links up and sets its address, and the udev rule that runs it
/// again when one of the host's interfaces appears.
struct BridgeUnit {
  BridgeSpec bridge;  ///< as configured
  std::string header;
  bool joins = false;             ///< HostLinks::joins()
  bool isolates = false;          ///< the host has no presence on the bridge's network
  std::string adopted_with = {};  ///< the ownership mark, if kiln has not created the bridge

  std::string text() const;
  /// Empty for a bridge without interfaces.
  std::string rule() const;
  /// True for the texts that releases up to be525148 wrote for this bridge.
  bool is_earlier_text(const std::string& content) const;
};

FileLook bridge_rule_look(const std::string& bridge);

/// The address that the unit on the host gives the bridge, such as "10.0.1.12/24", or "".
std::string address_in_unit(const Facts& facts, const HostName& host, const std::string& bridge);
/// True if the unit on the host keeps the host off the bridge's network.
bool unit_isolates(const Facts& facts, const HostName& host, const std::string& bridge);

/// True for a bridge without `address` that kiln has created, and whose unit does not.
bool exposes_host(const Context& context, const HostName& host, const BridgeSpec& bridge);

/// The observed value of a file that is as an earlier release left it.
inline constexpr const char* kFromEarlierRelease = "from an earlier release";
/// True if the change only updates such files, which interrupts nothing.
bool only_updates_files(const Change& change);

}  // namespace kiln::resources
