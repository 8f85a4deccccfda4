#include "config/modules/findings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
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
  std::vector<const Diag*> others = {};
};

constexpr std::size_t kFewestShared = 3;

std::string without_instance_name(const Diag& diag) {
  std::string text = diag.message;
  for (const std::string& name : split(diag.span.file.instance(), '/'))
    for (std::size_t at = 0; (at = text.find(name, at)) != std::string::npos;) {
      const auto is_letter = [&](std::size_t place) {
        return place < text.size() && std::isalnum(static_cast<unsigned char>(text[place])) != 0;
      };
      if (is_letter(at - 1) || is_letter(at + name.size()))
        ++at;
      else
        text.erase(at, name.size());
    }
  return text;
}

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
      kept[at->second].others.push_back(&diag);
  }
  Diags merged;
  for (auto& [diag, others] : kept) {
    // In only a few instances, the cause is rather a value of each than the module.
    const bool are_few = others.size() < kFewestShared;
    std::vector<std::string> names;
    std::vector<Diag> different;
    for (const Diag* other : others)
      if (are_few && without_instance_name(*other) != without_instance_name(diag))
        different.push_back(*other);
      else
        names.push_back(other->span.file.instance());
    std::ranges::sort(names, natural_less);
    add_instance_notes(diag, names);
    merged.add(std::move(diag));
    for (Diag& other : different) {
      add_instance_notes(other, {});
      merged.add(std::move(other));
    }
  }
  return merged;
}

}  // namespace kiln::config
