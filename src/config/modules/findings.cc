#include "config/modules/findings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/source_file.h"
#include "base/text.h"
#include "config/modules/substitution.h"

namespace kiln::config {
namespace {

struct SharedFinding {
  Diag first;
  std::vector<std::string> other_instances = {};
};

void add_instance_notes(Diag& diag, const std::vector<std::string>& others) {
  for (Note& note : diag.notes)
    if (const std::string& instance = note.span.file.instance(); !instance.empty())
      note.text += fmt::format(" (instance `{}`)", instance);
  for (const SourceFile* file = &diag.span.file; file->declaration() != nullptr;
       file = &file->declaration()->file)
    diag.notes.push_back({fmt::format("in instance `{}`", file->instance()), *file->declaration()});
  if (!others.empty())
    diag.notes.push_back(
        {fmt::format("the same problem occurs in {}: {}",
                     count_of(others.size(), "more instance", "more instances"), names_in_short(others)),
         {}});
}

}  // namespace

Diags merge_instance_findings(const Diags& diags) {
  std::vector<SharedFinding> kept;
  // One place of an instance can have several findings of a kind, such as for each element of a list.
  std::map<std::pair<std::string, Span>, std::size_t> counts;
  std::map<std::tuple<std::string, Severity, Span, std::size_t>, std::size_t> positions;
  for (const Diag& diag : diags.all()) {
    if (diag.span.file.instance().empty()) {
      kept.push_back({diag});
      continue;
    }
    const std::size_t number = counts[{diag.slug, diag.span}]++;
    const Span in_module = place_in(diag.span.file.text(), diag.span);
    const auto [at, is_new] =
        positions.try_emplace({diag.slug, diag.severity, in_module, number}, kept.size());
    if (is_new)
      kept.push_back({diag});
    else
      kept[at->second].other_instances.push_back(diag.span.file.instance());
  }
  Diags merged;
  for (auto& [diag, others] : kept) {
    std::ranges::sort(others, natural_less);
    add_instance_notes(diag, others);
    merged.add(std::move(diag));
  }
  return merged;
}

}  // namespace kiln::config
