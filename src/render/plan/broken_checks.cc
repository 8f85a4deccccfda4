#include "render/plan/broken_checks.h"

#include <span>
#include <string>
#include <utility>

#include "base/text.h"

namespace kiln::render {
namespace {

std::string broken_checks_sentence(const BrokenChecks& broken) {
  if (!broken)
    return "The checks cannot run on the planned rows, so `kiln apply` will not change existing networks: " +
           broken.error().text();
  if (broken->empty()) return "This plan breaks no check.";
  return "This plan would break " + count_of(broken->size(), "check", "checks") +
         ", so `kiln apply` will refuse it:";
}

}  // namespace

Section broken_checks_section(const BrokenChecks& broken, const Style& style) {
  const Paragraph sentence{broken_checks_sentence(broken),
                           broken && broken->empty() ? Tone::good : Tone::bad};
  List list;
  for (const StepReport& check : broken ? std::span(*broken) : std::span<const StepReport>()) {
    list.items.push_back({.label = std::string(style.cross()) + ' ', .text = check.title, .tone = Tone::bad});
    for (const std::string& line : split(check.text, '\n'))
      list.items.back().below.push_back({.text = line, .indent = 6});
  }
  return {.title = "Checks",
          .blocks = {sentence, std::move(list)},
          .text_title = TextTitle::hidden,
          .ends_text = true};
}

}  // namespace kiln::render
