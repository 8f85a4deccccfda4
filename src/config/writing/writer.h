#pragma once

#include <map>
#include <string>
#include <vector>

#include "model/spec.h"

namespace kiln::config {

/// The lines of comments, by the dotted path of the table or key that they stand above: `ca`, `ca.dir`,
/// `nodes."n1.example.net"`. A key that is listed here but not written appears as a commented-out example.
/// Keys in an inline table get no comments.
using Comments = std::map<std::string, std::vector<std::string>>;

/// A configuration as TOML, in the order of its descriptions (model/describe.h); decode() reads it back. It
/// must be as decode() returns it: shorthands are not expanded, and nodes have what they inherit from [ssh].
///
/// A key is written if its value is not the default, or if the Places of its table have it. A secret is
/// written as its reference. Values are not checked.
std::string configuration_text(const Desired& desired, const Comments& comments = {});

}  // namespace kiln::config
