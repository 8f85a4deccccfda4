#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kiln {

/// The numbers between the dots, by which versions are compared: of "20.41.0" 20, 41 and 0. What is no number
/// is 0.
std::vector<int> version_numbers(std::string_view version);
/// The first two numbers, which all versions of a release share: 25 and 3 for "25.03.1".
std::vector<int> release_of(std::string_view version);

/// "25.03.0" of Debian's "25.03.0-1" or "1:25.03.0-1".
std::string upstream_version(const std::string& version);
/// "25.03.0" is of the releases "25.03" and "25.03.0".
bool is_of_release(std::string_view version, std::string_view release);

}  // namespace kiln
