#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/uuid.h"

/// The seams to the machine that kiln runs on; Transport and Events are the other two. Everything else
/// is a function of values, so that tests can replay a run from a seed.

namespace kiln {

using TimePoint = std::chrono::system_clock::time_point;
using Duration = std::chrono::milliseconds;

class Clock {
 public:
  virtual ~Clock() = default;
  /// Wall clock, UTC: for certificates and reports.
  virtual TimePoint now() const = 0;
  /// Monotonic, from an arbitrary start: for deadlines.
  virtual Duration monotonic() const = 0;
  /// Monotonic too, and goes on while the machine sleeps: for how long nothing was heard of somebody.
  virtual Duration since_boot() const { return monotonic(); }
};

class Random {
 public:
  virtual ~Random() = default;
  /// `count` bytes fit for keys and serial numbers.
  virtual std::string bytes(std::size_t count) = 0;
  /// A version 4 UUID made from `bytes`.
  Uuid uuid();
};

/// Files on the machine that kiln runs on.
class FileIo {
 public:
  virtual ~FileIo() = default;
  /// What may stand where a file is expected. A shell's `<(command)` is a pipe.
  enum class Takes { anything, regular_files };

  /// not_found when there is no such file.
  virtual Result<std::string> read(const std::string& path) const = 0;
  /// The first `most` octets, or all where there are fewer: a device may have no end. With `regular_files` a
  /// pipe, which nobody may ever write to, is an error at once.
  virtual Result<std::string> read_start(const std::string& path, std::size_t most, Takes takes) const;
  /// Nothing where there is no such file. One that cannot be read is an error, and not none.
  Result<std::optional<std::string>> read_if_there(const std::string& path) const;
  /// Is anything there, be it readable or not?
  bool is_there(const std::string& path) const;
  /// Whole or not at all: written beside, fsynced and renamed; parents made with 0755.
  virtual Result<> write(const std::string& path, const std::string& content, unsigned mode) = 0;
  /// One that is not there is no error.
  virtual Result<> remove(const std::string& path);
  /// Paths that a pattern means (glob(7)), sorted.
  virtual std::vector<std::string> match(const std::string& pattern) const;
  /// The names in a directory, sorted. not_found if there is no such directory.
  Result<std::vector<std::string>> list(const std::string& directory) const;
};

class SystemClock : public Clock {
 public:
  TimePoint now() const override;
  Duration monotonic() const override;
  Duration since_boot() const override;  ///< clock_gettime(2), CLOCK_BOOTTIME
};

class SystemRandom : public Random {
 public:
  std::string bytes(std::size_t count) override;
};

class SystemFileIo : public FileIo {
 public:
  Result<std::string> read(const std::string& path) const override;
  Result<std::string> read_start(const std::string& path, std::size_t most, Takes takes) const override;
  Result<> write(const std::string& path, const std::string& content, unsigned mode) override;
  Result<> remove(const std::string& path) override;
};

/// Of this machine (gethostname(2)), or "".
std::string host_name();

/// RFC 3339 in UTC with seconds: "2026-11-21T03:52:26Z".
std::string format_utc(TimePoint time);

}  // namespace kiln
