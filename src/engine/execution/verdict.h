#pragma once

#include <optional>
#include <string>

#include "model/fact.h"

/// Words that all conditions share.

namespace kiln::engine {

/// What the facts say of a gate's condition.
struct Verdict {
  enum class Kind {
    holds,
    not_yet,  ///< look again
    never,    ///< looking again will not help: a unit has failed
  };
  Kind kind = Kind::not_yet;
  std::string seen;  ///< what was seen, in a few words
  bool operator==(const Verdict&) const = default;
};

Verdict holds(std::string seen);
Verdict not_yet(std::string seen);
Verdict never(std::string seen);

/// never if the unit has failed or cannot be started; else nothing. A unit that is not known yet says
/// nothing.
std::optional<Verdict> unit_trouble(const HostName& host, const std::string& unit, const Facts& facts);

/// Why the look has no payload: not_yet with the reason, or with `absent`.
Verdict not_seen(const HostName& host, const Look& look, const Facts& facts, const std::string& absent);

}  // namespace kiln::engine
