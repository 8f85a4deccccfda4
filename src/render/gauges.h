#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/seams.h"
#include "model/row.h"

namespace kiln::render {

/// Writes gauges in the text format of Prometheus. Label values may be any bytes.
class Gauges {
 public:
  /// Every name starts with `prefix`, and every sample has the `common` labels.
  Gauges(std::string prefix, const TextMap& common);

  /// Starts a metric. The samples that follow belong to it.
  void begin(std::string_view name, std::string_view help);
  void add(std::int64_t value, const TextMap& labels = {});
  void add_flag(bool value, const TextMap& labels = {}) { add(value ? 1 : 0, labels); }
  void add_unix_time(TimePoint time, const TextMap& labels = {});
  void add_seconds(Duration duration);

  const std::string& text() const { return text_; }

 private:
  void add_sample(const std::string& value, const TextMap& labels);

  std::string prefix_;
  std::string common_;
  std::string name_;
  std::string text_;
};

}  // namespace kiln::render
