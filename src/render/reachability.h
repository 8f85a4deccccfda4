#pragma once

#include <string>
#include <string_view>

#include "checks/compare/reachability.h"
#include "render/markdown.h"
#include "render/style.h"

/// Traffic that is newly allowed or denied. `when` completes the headings: "since main".

namespace kiln::render {

inline constexpr const char* kAfterApply = "by this plan";

/// "@web, a/vm1..a/vm3". Unless `whole`, a long list ends with a count.
std::string endpoints_text(const checks::EndpointSet& endpoints, bool whole = false);
/// "@web -> db/db1: tcp/5432 (IPv4)".
std::string flow_text(const checks::Flow& flow, std::string_view arrow, bool whole = false);

std::string reachability_text(const checks::Reachability& reachability, const std::string& when,
                              const Style& style, bool verbose);
void add_reachability(const checks::Reachability& reachability, const std::string& when, Comment& comment);
/// The matrix, followed by the lists of changes.
std::string reachability_html(const checks::Reachability& reachability, const std::string& when);

}  // namespace kiln::render
