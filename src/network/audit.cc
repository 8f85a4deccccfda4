#include "network/audit.h"

#include <algorithm>
#include <tuple>

#include "base/text.h"
#include "network/rules.h"

namespace kiln::network {
namespace {

AuditedRow audited(const Row& row) {
  TextMap ids = row.column("external_ids").as_string_map();
  std::erase_if(ids, [](const auto& id) {
    return !id.first.starts_with("neutron:") && !id.first.starts_with("k8s.ovn.org/");
  });
  return {
      row.kind->table, row.uuid, row.name(), row.label(), row.parent == nullptr ? "" : row.parent->subject(),
      std::move(ids)};
}

/// Findings with the same text here have one cause. A missing object is one cause for all that name it.
std::string cause_of(const RowFinding& finding) {
  if (finding.slug.starts_with("unknown-") && !finding.detail.empty()) return finding.detail;
  if (finding.slug == "duplicate-ip" || finding.slug == "duplicate-mac")
    return finding.detail + finding.other->uuid.text();
  return finding.row->uuid.text() + finding.key + finding.detail +
         (finding.other == nullptr ? finding.fix : finding.other->uuid.text());
}

}  // namespace

std::size_t Audit::count(Health severity) const {
  return static_cast<std::size_t>(std::ranges::count(findings, severity, &AuditedCause::severity));
}

Audit audit(const ovsdb::Tables& tables) {
  const Model model{rows::Overlay(tables)};
  Report report(model);
  check_rows(report);
  check_syntax(report);

  check_unused_rows(report);
  check_overrides(report);

  Audit result;
  for (const auto& [name, table] : tables) result.rows += table.size();
  std::map<std::tuple<Health, std::string, std::string>, std::size_t> causes;
  std::set<std::pair<std::size_t, Uuid>> listed;
  for (const RowFinding& finding : report.findings) {
    const auto [cause, is_new] =
        causes.try_emplace({finding.severity, finding.slug, cause_of(finding)}, result.findings.size());
    if (is_new) result.findings.push_back({static_cast<const Finding&>(finding), {}});
    for (const Row* row : {finding.row, finding.other})
      if (row != nullptr && listed.emplace(cause->second, row->uuid).second)
        result.findings[cause->second].rows.push_back(audited(*row));
  }
  std::ranges::stable_sort(result.findings, [](const AuditedCause& one, const AuditedCause& other) {
    if (one.severity != other.severity || one.slug != other.slug)
      return std::tie(other.severity, one.slug) < std::tie(one.severity, other.slug);  // errors first
    return natural_less(one.evidence, other.evidence);
  });
  return result;
}

}  // namespace kiln::network
