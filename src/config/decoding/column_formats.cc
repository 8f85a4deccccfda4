#include "config/decoding/column_formats.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.h"
#include "base/number.h"
#include "base/text.h"

namespace kiln::config {

std::optional<std::string> written_mac(std::string_view text) {
  std::string mac(text);
  if (!mac.contains(':')) std::ranges::replace(mac, '-', ':');
  return normal_mac(mac);
}

std::optional<std::string> normal_allowed_address(std::string_view text) {
  std::vector<std::string> words = words_of(text);
  if (words.empty() || (words.size() > 1 && !written_mac(words.front()))) return std::nullopt;
  for (std::string& word : words) {
    if (const auto mac = written_mac(word); mac && &word == &words.front())
      word = *mac;
    else if (const auto address = IpAddress::parse(word))
      word = address->text;
    else if (const auto network = IpInterface::parse(word))
      word = network->text();
    else
      return std::nullopt;
  }
  return join(words, " ");
}

bool is_port_range(std::string_view text) {
  const std::size_t dash = text.find('-');
  const int first = number_in<std::uint16_t>(text.substr(0, dash)).value_or(0);
  if (dash == std::string_view::npos) return first > 0;
  return first > 0 && first < number_in<std::uint16_t>(text.substr(dash + 1)).value_or(0);
}

}  // namespace kiln::config
