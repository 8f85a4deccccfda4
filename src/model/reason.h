#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "base/error.h"

namespace kiln {

/// Why something is not done now. What a run does about it, and how it ends, goes by this and never by words.
enum class Reason {
  not_possible,  ///< none of those below
  unknown,       ///< a fact that matters is
  silent_host,   ///< its host cannot be looked at
  not_kilns,     ///< somebody else's is in its place
  left_out,      ///< it needs what this run is not about
  no_quorum,     ///< a database that it needs has no majority
  gate_closed,   ///< members have yet to report, or to run a release for a while
  cannot_sign,   ///< the authority that hosts trust is not at hand
  last_central,  ///< every row would go with it: nothing of the plan begins
  seems_lost,    ///< the file lacks what the deployment has, by the look of it by mistake: likewise
  older_commit,  ///< a newer one has been applied: likewise
  harmful,       ///< it would break a protected object, a working drop or an active gateway
};
inline constexpr Reason kReasons[] = {Reason::not_possible, Reason::unknown,      Reason::silent_host,
                                      Reason::not_kilns,    Reason::left_out,     Reason::no_quorum,
                                      Reason::gate_closed,  Reason::cannot_sign,  Reason::last_central,
                                      Reason::seems_lost,   Reason::older_commit, Reason::harmful};
/// Its word in plans: "gate-closed".
std::string_view to_string(Reason reason);

/// A reason, and the same for people.
struct Hindrance {
  Hindrance(Reason the_reason, std::string text) : reason(the_reason), why(std::move(text)) {}
  Hindrance(const Error& error) : Hindrance(Reason::not_possible, error.text()) {}

  Reason reason;
  std::string why;
  bool operator==(const Hindrance&) const = default;
};

/// As fail(), where the reason matters.
inline std::unexpected<Hindrance> hindered(Reason reason, std::string why) {
  return std::unexpected(Hindrance(reason, std::move(why)));
}

}  // namespace kiln
