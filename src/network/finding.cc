#include "network/finding.h"

#include "base/text.h"
#include "catalog/catalog.h"
#include "network/ports.h"

namespace kiln::network {

RowFinding& RowFinding::note(std::string text, const Row& at, const std::string& at_key) {
  other = &at;
  if (const Span span = at.place(at_key); span.known()) notes.push_back({std::move(text), span});
  return *this;
}

RowFinding& RowFinding::advise(std::string text) {
  fix = std::move(text);
  return *this;
}

RowFinding& RowFinding::unhealthy(std::string what, std::string how) {
  problem = std::move(what);
  remedy = std::move(how);
  return *this;
}

RowFinding& RowFinding::about(std::string text) {
  detail = std::move(text);
  return *this;
}

Diag RowFinding::diag_with_notes() const {
  Diag whole = diag();
  whole.notes = notes;
  return whole;
}

RowFinding& Report::error(std::string slug, const Row& row, std::string key, std::string message) {
  RowFinding& finding = findings.emplace_back();
  finding.slug = std::move(slug);
  finding.evidence = std::move(message);
  finding.place = row.place(key);
  finding.row = &row;
  finding.key = std::move(key);
  return finding;
}

RowFinding& Report::doubt(std::string slug, const Row& row, std::string key, std::string message) {
  RowFinding& finding = error(std::move(slug), row, std::move(key), std::move(message));
  finding.is_doubt = true;
  return finding;
}

RowFinding& Report::warning(std::string slug, const Row& row, std::string key, std::string message) {
  RowFinding& finding = error(std::move(slug), row, std::move(key), std::move(message));
  finding.severity = Health::warn;
  return finding;
}

std::string Chassis::diverting_link(const Row& localnet) const {
  const auto found = diverted.find({physnet_of(localnet), vlan_of(localnet)});
  return found == diverted.end() ? "" : found->second;
}

RowFinding& Report::problem(std::string slug, const Row& row, std::string key, const std::string& what,
                            std::string fix) {
  RowFinding& finding = warning(std::move(slug), row, std::move(key), row.subject() + ": " + what);
  finding.may_be_written = true;
  return finding.unhealthy(what, std::move(fix));
}

RowFinding& Report::missing(std::string slug, const Row& row, std::string key, std::string if_unknown,
                            const std::string& problem, const std::string& fix) {
  if (model.is_complete() && !problem.empty())
    return doubt(std::move(slug), row, std::move(key), row.subject() + ": " + problem)
        .unhealthy(problem, fix);
  RowFinding& finding = warning(std::move(slug), row, std::move(key), std::move(if_unknown));
  if (!model.is_complete()) finding.verdict = Verdict::unknown;
  return finding;
}

std::string Report::is_absent() const {
  if (!model.is_complete()) return "is not in the configuration";
  return model.desired() == nullptr ? "does not exist" : "is in neither the configuration nor the database";
}

std::string Report::so(const char* it) const {
  return model.is_complete() ? ", so " : std::string("; unless ") + it + " exists in OVN, ";
}

std::string Report::intended_port(const std::string& name, const RowKind* kind) {
  std::vector<std::string> names;
  std::vector<std::string> with_that_key;
  const RowKind* const kinds[] = {&catalog::logical_router_port(), &catalog::logical_switch_port()};
  if (!may_search(model.all(*kinds[0]).size() + model.all(*kinds[1]).size())) return "";
  for (const RowKind* each : kinds)
    for (const Row& port : kind == nullptr || kind == each ? model.all(*each) : std::span<const Row>()) {
      names.push_back(port.name());
      if (const std::string label = port.label(); label == name || label.ends_with('/' + name))
        with_that_key.push_back(names.back());
    }
  return with_that_key.size() == 1 ? with_that_key.front() : nearest(name, names);
}

std::string did_you_mean(const std::string& near, std::string otherwise) {
  return near.empty() ? std::move(otherwise) : "did you mean `" + near + "`?";
}

std::string nearest(std::string_view name, const std::vector<std::string>& names) {
  const std::vector<std::string> near = near_names(name, names);
  return near.empty() ? "" : near.front();
}

}  // namespace kiln::network
