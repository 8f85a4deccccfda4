#include "render/plan/notices.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/plural.h"
#include "base/text.h"
#include "model/finding.h"
#include "model/release_note.h"
#include "render/document/document.h"
#include "render/style.h"

namespace kiln::render {

Section warnings_section(const std::vector<std::string>& warnings) {
  List list;
  for (const std::string& warning : warnings)
    list.items.push_back({.label = "warning: ", .text = warning, .tone = Tone::warn});
  return {.title = "Warnings", .blocks = {std::move(list)}, .text_title = TextTitle::hidden};
}

Section troubles_section(const std::vector<Finding>& troubles) {
  List list;
  for (const Finding& trouble : troubles)
    list.items.push_back({.label = "! ",
                          .text = to_text(trouble),
                          .tone = Tone::bad,
                          .below = {{.label = "fix: ", .text = trouble.fix, .indent = 6}}});
  return {.title = "Health problems (configured, but not working)",
          .blocks = {std::move(list)},
          .tone = Tone::bad};
}

Section beside_section(const std::vector<Beside>& beside, bool verbose) {
  constexpr std::size_t kMostSet = 8;
  if (beside.empty()) return {};
  std::map<std::string, std::size_t> counts;
  for (const Beside& one : beside) ++counts[one.kind];
  std::vector<std::string> parts;
  for (const auto& [kind, count] : counts) parts.push_back(count_of(count, kind, plural_of(kind)));
  ListItem all{
      .label = "unmanaged: ", .text = join(parts, ", ") + (verbose ? "" : " (-v lists them)"), .indent = 0};
  std::size_t on_ours = 0;
  for (const Beside& one : beside)
    if (verbose || (one.on_ours && ++on_ours <= kMostSet))
      all.below.push_back(
          {.label = one.on_ours ? "on a managed object: " : "", .text = one.kind + ' ' + one.text});
  if (on_ours > kMostSet)
    all.below.push_back({.text = fmt::format("and {} more on managed objects", on_ours - kMostSet)});
  return {.title = "Unmanaged objects", .blocks = {List{{std::move(all)}}}, .text_title = TextTitle::hidden};
}

Section release_notes_section(const std::vector<ReleaseNote>& notes, bool verbose) {
  constexpr std::size_t kMostNamed = 3;
  if (notes.empty()) return {};
  const auto touching = static_cast<std::size_t>(
      std::ranges::count_if(notes, [](const ReleaseNote& note) { return !note.touches.empty(); }));
  ListItem all{.label = "release notes: ",
               .text = fmt::format("{} of {} {} this deployment{}", touching, notes.size(),
                                   touching == 1 ? "affects" : "affect",
                                   verbose || touching == notes.size() ? "" : " (-v lists the others)"),
               .indent = 0};
  for (const ReleaseNote& note : notes) {
    const std::string text = fmt::format("{}, {}: {}", note.release, note.kind, note.text);
    std::vector<std::string> named = note.touches;
    if (!verbose && named.size() > kMostNamed) {
      named.resize(kMostNamed);
      named.push_back(fmt::format("{} more", note.touches.size() - kMostNamed));
    }
    if (!named.empty())
      all.below.push_back(
          {.label = "! ", .text = text, .tone = Tone::warn, .note = "affects: " + join(named, ", ")});
    else if (verbose)
      all.below.push_back({.text = text});
  }
  return {.title = "Release notes", .blocks = {List{{std::move(all)}}}, .text_title = TextTitle::hidden};
}

}  // namespace kiln::render
