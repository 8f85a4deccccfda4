#include "base/version.h"

#include <charconv>

#include "base/text.h"

namespace kiln {

std::vector<int> version_numbers(std::string_view version) {
  std::vector<int> numbers;
  for (const std::string& part : split(version, '.')) {
    int number = 0;
    std::from_chars(part.data(), part.data() + part.size(), number);
    numbers.push_back(number);
  }
  return numbers;
}

std::vector<int> release_of(std::string_view version) {
  std::vector<int> numbers = version_numbers(version);
  numbers.resize(2);
  return numbers;
}

std::string upstream_version(const std::string& version) {
  const std::size_t colon = version.find(':');
  const std::string without_epoch = colon == std::string::npos ? version : version.substr(colon + 1);
  return without_epoch.substr(0, without_epoch.find_last_of('-'));
}

bool is_of_release(std::string_view version, std::string_view release) {
  return version == release ||
         (version.starts_with(release) && version.substr(release.size()).starts_with('.'));
}

}  // namespace kiln
