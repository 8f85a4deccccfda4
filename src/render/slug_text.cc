#include "render/slug_text.h"

#include "base/text.h"
#include "render/line.h"

namespace kiln::render {
namespace {

std::string_view said_by(const SlugPage& page) {
  if (page.origin == SlugOrigin::audit) return "kiln audit";
  return page.origin == SlugOrigin::file ? "kiln validate" : "kiln plan";
}

}  // namespace

std::string slug_text(const SlugPage& page, const Style& style) {
  const Tone tone = page.severity == Severity::error ? Tone::bad : Tone::warn;
  std::string text = style.paint(Tone::strong, std::string(page.slug)) + ": " +
                     style.paint(tone, std::string(to_string(page.severity))) + ", found by `" +
                     std::string(said_by(page)) + "`\n\n" + hanging("", page.cause, style) +
                     "\nFor example:\n\n";
  for (const std::string& line : split(trim(page.example), '\n'))
    text += line.empty() ? "\n" : "    " + line + '\n';
  return text + '\n' + hanging("What to do: ", page.fix, style);
}

}  // namespace kiln::render
