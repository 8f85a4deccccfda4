#pragma once

#include <string>

namespace kiln {

/// The plural of a regular English noun: "switches", "policies". A "chassis" keeps its form.
inline std::string plural_of(const std::string& word) {
  if (word.ends_with("chassis")) return word;
  if (word.ends_with("cy")) return word.substr(0, word.size() - 1) + "ies";
  return word + (word.ends_with("ch") || word.ends_with("sh") || word.ends_with("s") ? "es" : "s");
}

}  // namespace kiln
