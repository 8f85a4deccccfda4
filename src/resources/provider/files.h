#pragma once

#include <map>
#include <string>

#include "model/spec.h"
#include "resources/context.h"

namespace kiln::resources {

inline std::string provider_configuration_path() {
  return std::string(kProviderDirectory) + "/kiln.toml";
}

/// The provider's configuration and unit on a node, by path.
std::map<std::string, std::string> provider_texts(const Context& context, const NodeSpec& node);

}  // namespace kiln::resources
