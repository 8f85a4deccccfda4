#include "network/former_keys.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "model/row.h"
#include "model/spec.h"

namespace kiln::network::former_keys_test {
namespace {

using Keys = std::vector<std::string>;

TEST(FormerKeys, of_a_port_combine_its_own_rename_with_that_of_its_switch) {
  Desired desired;
  desired.row(catalog::logical_switch(), "t").moved = "s";
  RowSpec& port = desired.row(catalog::logical_switch_port(), "t/b");
  port.moved = "t/a";
  EXPECT_EQ(FormerKeys(desired).of(port), (Keys{"t/a", "s/a", "s/b"}));
}

TEST(FormerKeys, replace_whole_names_and_only_in_generated_keys) {
  Desired desired;
  desired.row(catalog::logical_router(), "core").moved = "edge";
  RowSpec& zone = desired.row(catalog::dns(), "router.core.score");
  EXPECT_EQ(FormerKeys(desired).of(zone), Keys{});
  zone.generated = true;
  EXPECT_EQ(FormerKeys(desired).of(zone), Keys{"router.edge.score"});
}

TEST(FormerKeys, come_from_records_and_are_never_keys_in_use) {
  Desired desired;
  desired.row(catalog::logical_switch(), "s");
  desired.row(catalog::logical_switch(), "u");
  const KeyAliases of_switches{{"s", "t"}, {"s", "u"}};
  const KeyAliases none;
  const FormerKeys keys(desired, [&](const RowKind& kind) -> const KeyAliases& {
    return &kind == &catalog::logical_switch() ? of_switches : none;
  });
  EXPECT_EQ(keys.of(desired.row(catalog::logical_switch_port(), "s/a")), Keys{"t/a"});
}

TEST(FormerKeys, are_limited_in_number) {
  Desired desired;
  desired.row(catalog::logical_router(), "a").moved = "b";
  RowSpec& zone = desired.row(catalog::dns(), "a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a");
  zone.generated = true;
  EXPECT_LT(FormerKeys(desired).of(zone).size(), 100U);
}

}  // namespace
}  // namespace kiln::network::former_keys_test
