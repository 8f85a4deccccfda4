#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/diag.h"
#include "checks/run.h"
#include "checks/test_run.h"
#include "checks/trace.h"
#include "render/style.h"

/// The results of `kiln test` and `kiln trace`.

namespace kiln::render {

/// `verbose` also lists the probes that passed.
std::string test_text(const checks::TestRun& run, const Style& style, bool verbose);
/// A comment for a merge request, of at most `most` bytes.
std::string test_markdown(const checks::TestRun& run, std::size_t most);
/// A page that loads nothing.
std::string test_html(const checks::TestRun& run, const std::string& made_at);
std::string test_junit(const checks::TestRun& run);
/// One error for each rejected row and failed check, for annotations.
Diags test_findings(const checks::TestRun& run);

std::string trace_text(const checks::Trace& result, const std::string& about, const Style& style);

/// Why a check failed, in a few lines.
std::vector<std::string> failure_lines(const checks::CheckResult& check);
/// "acl/web/http (kiln.toml:12): reason".
std::string rejection_text(const health::RejectedRow& row);

}  // namespace kiln::render
