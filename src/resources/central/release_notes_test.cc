#include "resources/central/release_notes.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iterator>

#include "base/source_path_for_test.h"
#include "base/text.h"
#include "resources/resource_for_test.h"

namespace kiln::resources::release_notes_test {
namespace {

/// "OVN 25.09 removed: row, row" of each that touches something.
std::string touching(Bench& bench, const char* component, const char* from, const char* to) {
  std::string text;
  const Context context(bench.desired, bench.placement, bench.facts);
  for (const ReleaseNote& note : release_notes_between(component, from, to, context))
    if (!note.touches.empty())
      text += note.release + ' ' + note.kind + ": " + join(note.touches, ", ") + '\n';
  return text;
}

TEST(ReleaseNotes, name_the_rows_and_options_that_they_are_about) {
  Bench bench(2);
  bench.see_rows(kCluster, Database::northbound, "Load_Balancer", {{row(1), {{"name", "web"}}}});
  bench.see_rows(kCluster, Database::northbound, "Logical_Switch_Port",
                 {{row(2), {{"name", "vm1"}, {"options", ids({{"qos_max_rate", "1000"}})}}},
                  {row(3), {{"name", "vm2"}, {"options", ids({{"hostname", "vm2"}})}}}});
  bench.see_rows(kCluster, Database::northbound, "ACL",
                 {{row(4), {{"match", "ip4"}}}, {row(5), {{"match", "ip6 && tcp"}}}});
  bench.see_rows("n2", Database::open_vswitch, "Open_vSwitch",
                 {{row(6), {{"external_ids", ids({{"ovn-set-local-ip", "true"}})}}}});
  bench.see_rows(kCluster, Database::southbound, "Encap",
                 {{row(7), {{"type", "stt"}, {"ip", "2001:db8::1"}, {"chassis_name", "n1"}}},
                  {row(8), {{"type", "geneve"}, {"ip", "192.0.2.12"}, {"chassis_name", "n2"}}}});
  EXPECT_EQ(touching(bench, "OVN", "22.03.1", "26.03"),
            "OVN 23.06 changed: load balancer web\n"
            "OVN 23.06 changed: ACL ip6 && tcp\n"
            "OVN 23.06 changed: qos_max_rate of port vm1\n"
            "OVN 24.09 removed: ovn-set-local-ip of n2\n"
            "OVN 25.09 removed: encap of n1\n");
  EXPECT_EQ(touching(bench, "OVN", "24.09.1", "25.03.2"), "");
  EXPECT_EQ(touching(bench, "Open vSwitch", "3.1.0", "3.5.0"), "Open vSwitch 3.4 changed: encap of n1\n");
}

TEST(ReleaseNotes, a_fault_is_told_of_releases_that_have_it) {
  const Bench bench;
  const Context context(bench.desired, bench.placement, bench.facts);
  const auto faults = [&](const char* from, const char* to) {
    const std::vector<ReleaseNote> notes = release_notes_between("OVN", from, to, context);
    return std::ranges::count(notes, "fault", &ReleaseNote::kind);
  };
  EXPECT_EQ(faults("24.03.1", "25.03"), 1);
  EXPECT_EQ(faults("24.03.1", "26.03"), 0);
  EXPECT_EQ(faults("25.03.0", "25.09"), 0) << "it is there already";
}

TEST(ReleaseNotes, their_page_is_the_one_in_the_repository) {
  const std::string path = source_directory() + "/docs/guides/upgrade.md";
  const std::string marker = "<!-- begin release notes -->\n";
  std::ifstream file(path, std::ios::binary);
  std::string page(std::istreambuf_iterator<char>(file), {});
  ASSERT_TRUE(page.contains(marker));
  const std::size_t begin = page.find(marker) + marker.size();
  const std::size_t end = page.find("<!-- end release notes -->", begin);
  ASSERT_NE(end, std::string::npos);
  if (std::getenv("KILN_ACCEPT")) {
    std::ofstream(path, std::ios::binary) << page.replace(begin, end - begin, release_notes_page());
    GTEST_SKIP() << "accepted";
  }
  EXPECT_EQ(release_notes_page(), page.substr(begin, end - begin))
      << "run with KILN_ACCEPT=1 to regenerate it";
}

}  // namespace
}  // namespace kiln::resources::release_notes_test
