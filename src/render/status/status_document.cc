#include "render/status/status_document.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <tuple>
#include <utility>

#include "base/text.h"
#include "model/silence.h"
#include "render/document/draw.h"
#include "render/plan/notices.h"
#include "render/plan/words.h"
#include "render/problem_list.h"
#include "render/status/summary.h"

namespace kiln::render {
namespace {

/// Findings that differ only in their subjects share an item. The differences have a section of their own.
Section findings_section(const survey::Status& status) {
  std::map<std::tuple<Health, std::string, std::string>, std::size_t> positions;
  std::vector<std::pair<const Finding*, std::vector<std::string>>> groups;
  for (const Health severity : {Health::fail, Health::warn, Health::unknown})
    for (const Finding& finding : status.findings) {
      if (finding.severity != severity || finding.slug == survey::kDifferences) continue;
      const auto [at, is_new] = positions.try_emplace({severity, finding.text(), finding.fix}, groups.size());
      if (is_new) groups.push_back({&finding, {}});
      std::vector<std::string>& subjects = groups[at->second].second;
      if (const std::string subject = subject_text(finding); !subject.empty()) subjects.push_back(subject);
    }
  List list;
  for (const auto& [finding, subjects] : groups) {
    const bool fails = finding->severity == Health::fail;
    const char* const separator = subjects.empty() ? "" : finding->slug == "hosts" ? " " : ": ";
    list.items.push_back(
        {.label = fails ? "problem: " : "warning: ",
         .text = (finding->slug == "hosts" ? hosts_in_short(subjects) : join(subjects, ", ")) + separator +
                 finding->text(),
         .tone = fails ? Tone::bad : Tone::warn,
         .indent = 0});
    if (!finding->fix.empty())
      list.items.back().below.push_back({.label = "fix: ", .text = finding->fix, .indent = 4});
  }
  return {
      .title = "Problems", .blocks = {std::move(list)}, .text_title = TextTitle::hidden, .ends_text = true};
}

/// A status knows which resources would change, but not their attributes.
Section differences_section(const survey::Status& status, bool all) {
  List list;
  for (const Finding& finding : status.findings)
    if (finding.slug == survey::kDifferences)
      list.items.push_back({.text = finding.evidence, .tone = Tone::warn});
  for (const Verb shown : {Verb::remove, Verb::replace, Verb::update, Verb::create})
    for (const auto& [id, verb] : status.pending.verbs)
      if (all && verb == shown)
        list.items.push_back({.label = std::string(verb_text(verb)) + ' ',
                              .text = id.text(),
                              .tone = verb == Verb::remove ? Tone::bad : Tone::plain});
  return {.title = "Differences from the configuration (`kiln plan` shows the details)",
          .blocks = {std::move(list)},
          .text_title = TextTitle::bare,
          .ends_text = true};
}

Section commits_section(const survey::Status& status) {
  std::map<std::string, std::vector<HostName>> changed;
  for (const auto& [node, run] : status.applied)
    if (!run.commit.empty())
      changed["last changed " + run.at + " by " + run.by + ", commit " + run.commit].push_back(node);
  List list;
  if (!status.commit.empty())
    list.items.push_back({.text = "last applied commit: " + status.commit, .indent = 0});
  for (const auto& [run, nodes] : changed) list.items.push_back({.text = hosts_in_short(nodes) + ": " + run});
  return {.title = "Commits", .blocks = {std::move(list)}, .text_title = TextTitle::hidden};
}

std::string status_verdict(const survey::Status& status) {
  if (status.nobody_answers()) return "no host is reachable, so the status is unknown";
  if (!status.healthy()) return "unhealthy; see the problems above";
  const auto warnings = std::ranges::count_if(status.findings, [](const Finding& one) {
    return one.severity == Health::warn && !one.resource.kind.empty();
  });
  std::string text = "healthy";
  if (warnings > 0)
    text += ", but see " + count_of(static_cast<std::size_t>(warnings), "warning", "warnings") + " above";
  if (!status.pauses.empty()) text += "; paused resources were not compared";
  if (std::ranges::count(status.findings, Health::unknown, &Finding::severity) > 0)
    text += "; some parts were not checked";
  return text;
}

}  // namespace

std::string subject_text(const Finding& finding) {
  if (finding.subject == kDeploymentKind) return "";
  if (finding.resource.kind.empty() || finding.resource.kind == kDeploymentKind)
    return host_text(finding.subject);
  return finding.resource.text() + (finding.host == kCluster ? "" : " on " + finding.host);
}

Document status_document(const survey::Status& status, bool all, const std::vector<Section>& figures) {
  Document document{.command = "status",
                    .cluster = status.cluster,
                    .verdict = status.healthy() ? "healthy" : "needs attention",
                    .tone = status.healthy() ? Tone::good : Tone::bad,
                    .about = "kiln sent no packets; `kiln doctor` tests the traffic.",
                    .sections = {findings_section(status), differences_section(status, all)}};
  for (const std::vector<Section>& more :
       {figures, status_tables(status, all), {commits_section(status), beside_section(status.beside, all)}})
    document.sections.insert(document.sections.end(), more.begin(), more.end());
  return document;
}

std::string status_text(const survey::Status& status, const Style& style, bool verbose) {
  const std::string text =
      !verbose && is_large_fleet(status.nodes.size())
          ? status_summary(status, style)
          : draw_text(status_document(status, verbose), style) + (status.nobody_answers() ? "" : "\n");
  const Tone tone = !status.healthy() ? Tone::bad : status.findings.empty() ? Tone::good : Tone::warn;
  return text + style.paint(tone, status.cluster + ": " + status_verdict(status)) +
         (status.nobody_answers() ? "\n" : "; sent no packets (`kiln doctor` does)\n");
}

}  // namespace kiln::render
