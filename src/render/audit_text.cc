#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/text.h"
#include "base/visible_text.h"
#include "render/audit.h"

namespace kiln::render {
namespace {

using network::AuditedCause;

constexpr std::size_t kMostFindingsShown = 10;
constexpr std::size_t kMostRowsShown = 3;

/// It begins with the arguments of `ovn-nbctl list`.
std::string audited_row_text(const network::AuditedRow& row) {
  return row.table + ' ' + row.uuid.text() + (row.name.empty() ? "" : " (" + row.name + ')') +
         (row.holder.empty() ? "" : " of " + row.holder);
}

std::string audit_group_text(std::span<const AuditedCause> group, const Style& style, bool full) {
  const AuditedCause& first = group.front();
  std::string text =
      style.paint(first.severity == Health::fail ? Tone::bad : Tone::warn, to_string(first.diag().severity)) +
      fmt::format(": {} [{}]\n", count_of(group.size(), "finding", "findings"), first.slug);
  const std::size_t shown = full ? group.size() : std::min(group.size(), kMostFindingsShown);
  for (const AuditedCause& finding : group.first(shown)) {
    text += "  " + visible_text(finding.evidence) + '\n';
    const std::size_t rows = full ? finding.rows.size() : std::min(finding.rows.size(), kMostRowsShown);
    for (const network::AuditedRow& row : std::span(finding.rows).first(rows))
      text += "    " + style.paint(Tone::dim, visible_text(audited_row_text(row))) + '\n';
    if (rows < finding.rows.size())
      text += "    and " + count_of(finding.rows.size() - rows, "more row", "more rows") + '\n';
  }
  if (shown < group.size()) text += fmt::format("  and {} more; --full lists them\n", group.size() - shown);
  return text + '\n';
}

}  // namespace

std::string audit_text(const network::Audit& audit, const Style& style, bool full) {
  std::string text;
  for (auto first = audit.findings.begin(); first != audit.findings.end();) {
    const auto end = std::find_if(first, audit.findings.end(), [&](const AuditedCause& finding) {
      return finding.slug != first->slug || finding.severity != first->severity;
    });
    text += audit_group_text({first, end}, style, full);
    first = end;
  }
  return text +
         fmt::format("{}: {}, {} in {}{}\n", visible_text(audit.source),
                     count_of(audit.count(Health::fail), "error", "errors"),
                     count_of(audit.count(Health::warn), "warning", "warnings"),
                     count_of(audit.rows, "row", "rows"),
                     audit.findings.empty() ? "" : "; `kiln explain SLUG` explains the names in brackets");
}

Diags audit_diags(const network::Audit& audit) {
  Diags diags;
  for (const AuditedCause& finding : audit.findings) {
    Diag diag = finding.diag();
    for (const network::AuditedRow& row : finding.rows) diag.notes.push_back({audited_row_text(row), {}});
    diags.add(std::move(diag));
  }
  return diags;
}

}  // namespace kiln::render
