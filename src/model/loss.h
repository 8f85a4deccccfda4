#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/uuid.h"

namespace kiln {

/// Something that is in use and works now, and that a plan takes away.
struct Loss {
  /// What an apply does about it.
  enum class Status : std::uint8_t { reported, accepted, refused, deferred };

  std::string subject;  ///< "web/web1", "router/edge", "203.0.113.11" or "node/n1"
  std::string loses;    ///< "its gateway 10.0.1.1"
  std::string cause;
  std::string fix = {};  ///< the edit that avoids it, if kiln knows one
  Status status = Status::reported;
  /// A connection needs what is lost if it passes all rows of one of these lists. They are not saved.
  std::vector<std::vector<Uuid>> paths = {};

  std::string text() const { return subject + " loses " + loses + ": " + cause; }
  bool operator==(const Loss&) const = default;
};

std::string_view to_string(Loss::Status status);
/// An unknown word is `reported`.
Loss::Status read_loss_status(std::string_view word);

/// True if a value of --allow-loss names the subject. `*` stands for any text.
bool names_subject(std::string_view pattern, std::string_view subject);
bool is_accepted(const std::vector<std::string>& patterns, std::string_view subject);
/// " --allow-loss SUBJECT" for each subject, quoted for a shell; or one option for all, if they are many.
std::string options_to_accept(std::vector<std::string> subjects);

/// Ports or gateways that a plan interrupts, as the field `impacts` of its JSON lists them.
struct Impact {
  std::string effect;              ///< "draining n2 disconnects 2 bound ports"
  std::vector<std::string> names;  ///< "ls1-vm2", "vm9 (unmanaged)"
  bool operator==(const Impact&) const = default;
};

}  // namespace kiln
