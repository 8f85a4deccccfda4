#pragma once

#include <map>
#include <string>

#include "config/syntax/value.h"

namespace kiln::config {

/// Desired::chassis_digest for the merged files of a configuration. Deployments store it, so a change to the
/// computation needs a new version of that record.
std::string chassis_digest(const Value& root);

/// Desired::node_digests, which deployments store too.
std::map<std::string, std::string> node_digests(const Value& root);

}  // namespace kiln::config
