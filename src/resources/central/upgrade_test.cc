#include "resources/central/upgrade.h"

#include <gtest/gtest.h>

namespace kiln::resources::upgrade_test {
namespace {

TEST(UpgradePath, says_who_vouches_for_it) {
  const auto title = [](const char* from, const char* to) { return title_of_upgrade(from, to); };
  EXPECT_EQ(title("24.03.2", "26.03"), "upgrade OVN 24.03.2 to 26.03 (supported by OVN)");
  EXPECT_EQ(title("25.03.0", "26.03.1"), "upgrade OVN 25.03.0 to 26.03.1 (supported by OVN)");
  EXPECT_EQ(title("24.03.2", "25.09"), "upgrade OVN 24.03.2 to 25.09 (supported by OVN)");
  EXPECT_EQ(title("25.09.0", "25.09.2"), "upgrade OVN 25.09.0 to 25.09.2 (supported by OVN)");
  EXPECT_EQ(title("24.09.1", "25.09"),
            "upgrade OVN 24.09.1 to 25.09 (part of an upgrade path that OVN supports)");
  EXPECT_EQ(title("23.03.1", "25.03"),
            "upgrade OVN 23.03.1 to 25.03 (tested with kiln, not supported by OVN)");
  EXPECT_EQ(title("22.03.0", "26.03"), "upgrade OVN 22.03.0 to 26.03 (UNSUPPORTED BY OVN)");
  EXPECT_EQ(title("26.03.1", "25.03"), "downgrade OVN 26.03.1 to 25.03");
}

TEST(UpgradePath, is_refused_where_nobody_does) {
  for (const auto& [from, to] :
       {std::pair{"24.03.2", "26.03"}, {"24.09.1", "25.09"}, {"23.03.1", "25.03"}, {"26.03.1", "25.03"}})
    EXPECT_EQ(why_unsupported(from, to), "") << from << ' ' << to;
  EXPECT_EQ(why_unsupported("22.03.0", "26.03"),
            "UNSUPPORTED BY OVN: from 22.03.0, OVN supports upgrades only up to 24.03, the next long-term "
            "support release; set `allow-unsupported-path = true` in [rollout] to upgrade to 26.03 anyway");
}

}  // namespace
}  // namespace kiln::resources::upgrade_test
