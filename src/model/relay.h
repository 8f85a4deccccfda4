#pragma once

/// The names and paths of a southbound relay on its host.

namespace kiln {

inline constexpr const char* kRelayService = "relay";
inline constexpr const char* kRelayUnit = "kiln-relay.service";
/// It differs from the ports of the database servers, so that a central node can run a relay too.
inline constexpr int kRelayPort = 16643;

inline constexpr const char* kRelayPidPath = "/run/kiln-relay/relay.pid";
inline constexpr const char* kRelayControlPath = "/run/kiln-relay/relay.ctl";
inline constexpr const char* kRelaySocketPath = "/run/kiln-relay/relay.sock";

}  // namespace kiln
