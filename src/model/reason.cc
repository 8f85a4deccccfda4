#include "model/reason.h"

namespace kiln {

std::string_view to_string(Reason reason) {
  switch (reason) {
    case Reason::not_possible:
      return "not-possible";
    case Reason::unknown:
      return "unknown";
    case Reason::silent_host:
      return "silent-host";
    case Reason::not_kilns:
      return "not-kilns";
    case Reason::left_out:
      return "left-out";
    case Reason::no_quorum:
      return "no-quorum";
    case Reason::gate_closed:
      return "gate-closed";
    case Reason::cannot_sign:
      return "cannot-sign";
    case Reason::last_central:
      return "last-central";
    case Reason::seems_lost:
      return "seems-lost";
    case Reason::older_commit:
      return "older-commit";
    case Reason::harmful:
      return "harmful";
  }
  return "unknown";
}

}  // namespace kiln
