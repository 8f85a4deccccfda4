#include <gtest/gtest.h>

#include "base/text.h"
#include "config/load.h"
#include "config/source_files.h"
#include "render/golden_for_test.h"
#include "render/slug_text.h"

namespace kiln::render::slug_test {
namespace {

/// An example is kiln.toml. A line such as "# in kiln.pins" starts a second file.
constexpr std::string_view kFileHeading = "\n# in ";

/// The page's example as a whole file: what it says nothing of is added, and is fine.
std::string file_of(const SlugPage& page) {
  if (page.slug == "file-too-large") return std::string(std::size_t{17} << 20, '#');
  if (page.slug == "not-utf8") return "# caf\xe9\n";
  std::string text(page.example.substr(0, page.example.find(kFileHeading)));
  const auto add = [&](std::string_view unless, std::string_view more) {
    if (page.example.find(unless) == std::string_view::npos) text += more;
  };
  add("[cluster]", "\n[cluster]\nname = \"edge\"\n");
  add("[ca]", "\n[ca]\npassphrase = { env = \"KILN_CA_PASSPHRASE\" }\n");
  add("[nodes.", "\n[nodes.n1]\naddress = \"192.0.2.11\"\n");
  return text;
}

config::Loaded load_example(const SlugPage& page) {
  std::map<std::string, std::string> sources{{"kiln.toml", file_of(page)}};
  for (int router = 2; page.slug == "crowded-physical-network" && router <= 49; ++router)
    sources["kiln.toml"] += fmt::format(
        "[[routers.r{0}.uplink]]\nphysnet = 'public'\naddress = '2001:db8::1:{0}/64'\nnodes = ['gateway']\n",
        router);
  if (const std::size_t heading = page.example.find(kFileHeading); heading != std::string_view::npos) {
    const std::string_view rest = page.example.substr(heading + kFileHeading.size());
    sources[std::string(rest.substr(0, rest.find('\n')))] = page.example.substr(heading + 1);
  }
  return config::load("kiln.toml", config::SourceFiles(sources));
}

bool is_sentence(std::string_view text) {
  return text.size() > 10 && text.ends_with('.') && text.find('\n') == std::string_view::npos &&
         ((text.front() >= 'A' && text.front() <= 'Z') || text.front() == '[');
}

}  // namespace

TEST(Slugs, every_page_has_all_its_parts) {
  std::string_view before;
  for (const SlugPage& page : slug_pages()) {
    EXPECT_LT(before, page.slug) << "a slug has one page";
    EXPECT_NE(page.slug.find('-'), std::string_view::npos) << page.slug;
    EXPECT_EQ(page.slug.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-"), std::string_view::npos);
    EXPECT_TRUE(is_sentence(page.cause)) << page.slug << ": " << page.cause;
    EXPECT_TRUE(is_sentence(page.fix)) << page.slug << ": " << page.fix;
    EXPECT_TRUE(page.example.size() > 10 && page.example.ends_with('\n')) << page.slug;
    EXPECT_EQ(find_slug(page.slug), &page);
    before = page.slug;
  }
  EXPECT_EQ(find_slug("no-such-slug"), nullptr);
  EXPECT_EQ(find_slug("zzz"), nullptr);
}

TEST(Slugs, every_example_is_an_example_of_its_slug) {
  for (const SlugPage& page : slug_pages()) {
    if (page.origin != SlugOrigin::file) continue;
    const config::Loaded loaded = load_example(page);
    std::string found;
    bool severity_holds = true;
    for (const Diag& diag : loaded.diags.all()) {
      found += diag.slug + ": " + diag.message + '\n';
      if (diag.slug == page.slug) severity_holds &= diag.severity == page.severity;
    }
    EXPECT_NE(found.find(std::string(page.slug) + ": "), std::string::npos)
        << page.slug << " is not found in\n"
        << page.example << "but: " << found;
    EXPECT_TRUE(severity_holds) << page.slug << " is of another severity";
  }
}

TEST(Slugs, a_page_as_explain_shows_it) {
  std::string text;
  for (const char* slug : {"unknown-key", "ping-between-networks", "too-little-disk"})
    text += slug_text(*find_slug(slug), Style{}) + "----\n";
  expect_golden("cli/explain-slug/stdout", text);
}

}  // namespace kiln::render::slug_test
