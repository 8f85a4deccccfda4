// The headers that most sources use. See KilnPrecompiled.cmake.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <expected>
#include <filesystem>
#include <fstream>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>
#include <ranges>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

#include "model/event.h"
#include "model/fact.h"
#include "model/plan.h"
#include "model/run_input.h"
#include "model/spec.h"

namespace kiln::precompiled {

template <typename Value>
void copy_and_move(std::vector<Value>& values) {
  values.push_back(values.front());
  values.front() = values.back();
  values.erase(values.begin());
}

/// Never called. It makes the compiler instantiate the costly templates here, and not in every unit.
inline bool instantiate(std::vector<Plan>& plans, std::vector<Facts>& facts, std::vector<Desired>& desired,
                        std::vector<Look>& looks, const std::string& text) {
  copy_and_move(plans);
  copy_and_move(facts);
  copy_and_move(desired);
  copy_and_move(looks);
  const ovsdb::Row row{{text, ovsdb::Map{{text, text}}}};
  return std::set<Look>(looks.begin(), looks.end()).contains(looks.front()) &&
         nlohmann::json::parse(text).dump() == fmt::format("{} {}", text, text.size());
}

}  // namespace kiln::precompiled
