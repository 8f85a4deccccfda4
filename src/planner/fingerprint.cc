#include "planner/fingerprint.h"

#include "pki/digest.h"
#include "planner/canonical.h"

namespace kiln::planner {

std::string fingerprint(const Plan& plan) {
  pki::Sha256 digest;
  const auto add_each = [&](const auto& parts) {  // as Canonical::add_all, without all of the text at once
    digest.add(Canonical().add(parts.size()).text());
    Canonical text;
    for (const auto& part : parts) digest.add(text.clear().add(part).text());
  };
  digest.add(Canonical().add(plan.cluster).add(plan.part).text());
  add_each(plan.changes);
  add_each(plan.steps);
  add_each(plan.warnings);
  for (const Hindrance& one : plan.hindrances) digest.add(Canonical().add(one.reason).add(one.why).text());
  return digest.text().substr(0, 12);
}

}  // namespace kiln::planner
