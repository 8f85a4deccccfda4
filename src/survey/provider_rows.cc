#include "survey/provider_rows.h"

#include "engine/provider/rows.h"

namespace kiln::survey {

std::vector<Trouble> provider_row_troubles(const Desired& desired, const Facts& facts) {
  if (!desired.network_errors.empty()) return {};
  return engine::find_provider_row_troubles(desired, facts).value_or(std::vector<Trouble>());
}

std::optional<Examination> examine_provider_rows(const Desired& desired, const Facts& facts) {
  if (!engine::has_provider_rows(facts)) return std::nullopt;
  Examination check{.check = "provider-rows",
                    .passed = "the rows of the network provider match its objects",
                    .findings = {}};
  const auto found = engine::find_provider_row_troubles(desired, facts);
  if (!found) check.unknown("OVN_Northbound", found.error().text());
  for (const Trouble& trouble : found.value_or(std::vector<Trouble>()))
    check.fail("provider", trouble.seen, trouble.mend);
  return check;
}

}  // namespace kiln::survey
