#include "model/slugs.h"

#include <algorithm>

#include "base/text.h"
#include "model/messages_page.h"

namespace kiln {
namespace {

/// What stands before `mark`, or all; the text goes on behind that.
std::string_view take_until(std::string_view& text, std::string_view mark) {
  const std::string_view before = text.substr(0, text.find(mark));
  text.remove_prefix(std::min(text.size(), before.size() + mark.size()));
  return before;
}

std::string unwrapped(std::string_view paragraph) {
  return join(split(trim(paragraph), '\n'), " ");
}

/// The slug; "An error, found by `kiln plan`." and the cause; the example in a fence; what to do.
SlugPage read_page(std::string_view section) {
  SlugPage page;
  page.slug = take_until(section, "\n\n");
  const std::string_view sort = take_until(section, ".");
  if (sort.contains("warning")) page.severity = Severity::warning;
  if (sort.contains("kiln plan")) page.origin = SlugOrigin::hosts;
  if (sort.contains("kiln audit")) page.origin = SlugOrigin::audit;
  page.cause = unwrapped(take_until(section, "```\n"));
  page.example = take_until(section, "```\n\nWhat to do:");
  page.fix = unwrapped(section);
  return page;
}

std::vector<SlugPage> all_pages() {
  constexpr std::string_view kHeading = "\n## ";
  std::string_view text = page::messages;
  take_until(text, kHeading);
  std::vector<SlugPage> pages;
  while (!text.empty()) pages.push_back(read_page(take_until(text, kHeading)));
  std::ranges::sort(pages, {}, &SlugPage::slug);
  return pages;
}

}  // namespace

const std::vector<SlugPage>& slug_pages() {
  static const std::vector<SlugPage> pages = all_pages();
  return pages;
}

const SlugPage* find_slug(std::string_view slug) {
  const auto found = std::ranges::lower_bound(slug_pages(), slug, {}, &SlugPage::slug);
  return found == slug_pages().end() || found->slug != slug ? nullptr : &*found;
}

}  // namespace kiln
