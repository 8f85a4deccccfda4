#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "render/audit.h"

namespace kiln::render {

std::string audit_json(const network::Audit& audit) {
  nlohmann::json findings = nlohmann::json::array();
  for (const network::AuditedCause& finding : audit.findings) {
    nlohmann::json rows = nlohmann::json::array();
    for (const network::AuditedRow& row : finding.rows)
      rows.push_back({{"table", row.table},
                      {"uuid", row.uuid.text()},
                      {"name", row.name},
                      {"label", row.label},
                      {"holder", row.holder},
                      {"external_ids", row.ids}});
    findings.push_back({{"severity", to_string(finding.diag().severity)},
                        {"slug", finding.slug},
                        {"message", finding.evidence},
                        {"rows", std::move(rows)}});
  }
  return json_text({{"format_version", "1.0"},
                    {"source", audit.source},
                    {"schema_version", audit.schema_version},
                    {"rows", audit.rows},
                    {"errors", audit.count(Health::fail)},
                    {"warnings", audit.count(Health::warn)},
                    {"findings", std::move(findings)}});
}

}  // namespace kiln::render
