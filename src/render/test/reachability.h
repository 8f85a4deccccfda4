#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checks/compare/reachability.h"
#include "render/document/document.h"
#include "render/style.h"

/// Traffic that is newly allowed or denied. `when` completes the headings: "since main".

namespace kiln::render {

inline constexpr const char* kAfterApply = "by this plan";

/// "@web, a/vm1..a/vm3". Unless `whole`, a long list ends with a count.
std::string endpoints_text(const checks::EndpointSet& endpoints, bool whole = false);
/// "@web -> db/db1: tcp/5432 (IPv4)".
std::string flow_text(const checks::Flow& flow, std::string_view arrow, bool whole = false);

/// The matrix if there is one, and the lists of changes. `whole` shortens nothing.
std::vector<Section> reachability_sections(const checks::Reachability& reachability, const std::string& when,
                                           const Style& style, bool whole);

/// The matrix, followed by the lists of changes.
std::string reachability_html(const checks::Reachability& reachability, const std::string& when);

}  // namespace kiln::render
