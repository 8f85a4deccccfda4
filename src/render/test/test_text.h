#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/diag.h"
#include "checks/run.h"
#include "checks/test_run.h"
#include "render/style.h"

/// The results of `kiln test` and `kiln trace`.

namespace kiln::render {

/// `verbose` also lists the probes that passed.
std::string test_text(const checks::TestRun& run, const Style& style, bool verbose);
/// A comment for a merge request, of at most `most` bytes.
std::string test_markdown(const checks::TestRun& run, std::size_t most);
std::string test_junit(const checks::TestRun& run);
/// One error for each rejected row and failed check, for annotations.
Diags test_findings(const checks::TestRun& run);

std::string trace_text(const checks::ProbeResult& result, const std::string& about, const Style& style);

/// "2 checks passed, 1 failed, 1 row rejected by OVN".
std::string test_summary(const checks::TestRun& run);
/// "Failover (3.1 s)", and a line for each gateway that moved or was lost.
std::string failover_title(const checks::Failover& failover);
std::vector<std::string> failover_lines(const checks::Failover& failover);
/// "6 probes", or "14 probes stand for 312 connections".
std::string coverage_text(const checks::CheckResult& check);
/// Why a check failed, in a few lines.
std::vector<std::string> failure_lines(const checks::CheckResult& check);
/// "acl/web/http (kiln.toml:12): reason".
std::string rejection_text(const health::RejectedRow& row);

}  // namespace kiln::render
