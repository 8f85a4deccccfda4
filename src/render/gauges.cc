#include "render/gauges.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/seams.h"
#include "base/visible_text.h"
#include "model/row.h"

namespace kiln::render {
namespace {

/// node_exporter drops a whole file that is not UTF-8, so the values first become visible text.
std::string with_labels(std::string text, const TextMap& labels) {
  for (const auto& [name, value] : labels) {
    text += (text.empty() ? "" : ",") + name + "=\"";
    for (const char character : visible_text(value)) {
      if (character == '\\' || character == '"') text += '\\';
      text += character;
    }
    text += '"';
  }
  return text;
}

}  // namespace

Gauges::Gauges(std::string prefix, const TextMap& common)
    : prefix_(std::move(prefix)), common_(with_labels("", common)) {}

void Gauges::begin(std::string_view name, std::string_view help) {
  name_ = prefix_ + std::string(name);
  text_ += fmt::format("# HELP {0} {1}\n# TYPE {0} gauge\n", name_, help);
}

void Gauges::add(std::int64_t value, const TextMap& labels) {
  add_sample(std::to_string(value), labels);
}

void Gauges::add_unix_time(TimePoint time, const TextMap& labels) {
  add(std::chrono::system_clock::to_time_t(time), labels);
}

void Gauges::add_seconds(Duration duration) {
  add_sample(fmt::format("{}", std::chrono::duration<double>(duration).count()), {});
}

void Gauges::add_sample(const std::string& value, const TextMap& labels) {
  text_ += fmt::format("{}{{{}}} {}\n", name_, with_labels(common_, labels), value);
}

}  // namespace kiln::render
