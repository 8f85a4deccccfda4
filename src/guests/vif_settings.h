#pragma once

#include <string>
#include <utility>
#include <vector>

namespace kiln::guests {

/// The arguments of `ovs-vsctl set Interface` that bind an interface to `port`. `ids` are further keys of
/// external_ids; those without a value are left out.
std::vector<std::string> interface_settings(const std::string& port,
                                            std::vector<std::pair<std::string, std::string>> ids);

}  // namespace kiln::guests
