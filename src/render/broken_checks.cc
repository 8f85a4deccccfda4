#include "render/broken_checks.h"

#include <algorithm>
#include <cstddef>
#include <span>

#include "base/text.h"
#include "render/line.h"
#include "render/markdown.h"
#include "render/picture.h"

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

std::span<const StepReport> listed_checks(const BrokenChecks& broken) {
  return broken ? std::span(*broken) : std::span<const StepReport>();
}

}  // namespace

std::string broken_checks_text(const BrokenChecks& broken, const Style& style) {
  std::string text = hanging("", one_line(broken_checks_sentence(broken)), style,
                             broken && broken->empty() ? Tone::good : Tone::bad);
  for (const StepReport& check : listed_checks(broken)) {
    text += hanging("  " + std::string(style.cross()) + ' ', one_line(check.title), style, Tone::bad);
    for (const std::string& line : split(check.text, '\n')) text += hanging("      ", one_line(line), style);
  }
  return text;
}

std::string broken_checks_markdown(const BrokenChecks& broken) {
  constexpr std::size_t kShownChecks = 20;
  const std::span<const StepReport> checks = listed_checks(broken);
  std::string text = "**" + plain(broken_checks_sentence(broken)) + "**\n\n";
  for (const StepReport& check : checks.first(std::min(checks.size(), kShownChecks)))
    text += "- " + plain(check.title) + ": " + plain(check.text.substr(0, check.text.find('\n'))) + '\n';
  if (checks.size() > kShownChecks)
    text += "- and " + std::to_string(checks.size() - kShownChecks) + " more\n";
  return checks.empty() ? text : text + '\n';
}

std::string broken_checks_html(const BrokenChecks& broken) {
  std::string items;
  for (const StepReport& check : listed_checks(broken))
    items += "<li class=\"bad\">" + markup_text(check.title + ": " + join(split(check.text, '\n'), "; ")) +
             "</li>\n";
  return "<p>" + markup_text(broken_checks_sentence(broken)) + "</p>\n" +
         (items.empty() ? "" : "<ul>\n" + items + "</ul>\n");
}

}  // namespace kiln::render
