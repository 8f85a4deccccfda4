#include <gtest/gtest.h>

#include "render/golden_for_test.h"
#include "resources/nb/rows.h"
#include "resources/resource_for_test.h"
#include "resources/rows/rows.h"
#include "support/example_row.h"

// docs/guides/extending.md shows a file: CMake takes it out of the page, and it is compiled beside this
// one.

namespace kiln::catalog {
const RowKind& mirror();
}

namespace kiln::how_to_test {
namespace {

TEST(HowTo, the_kind_that_it_adds_is_made_and_removed) {
  const RowKind& kind = catalog::mirror();
  resources::Bench bench;
  RowSpec row(kind, "tap");
  row["filter"] = "both";
  row["sink"] = "192.0.2.9";
  row["type"] = "gre";
  bench.desired.rows[kind.name].change().emplace("tap", row);
  bench.see(kCluster, resources::look_of(kind), RowsSeen());
  bench.names[resources::row_uuid("edge:mirror/tap")] = "new";

  const auto steps_of = [&] {
    const resources::Context context(bench.desired, bench.placement, bench.facts);
    resources::Resources made;
    resources::make_rows(context, kind, made);
    std::string text;
    resources::FixedRandom random;
    for (const auto& resource : made) {
      Change change;
      change.id = resource->id();
      change.host = resource->host();
      change.verb = resource->wanted() ? Verb::create : Verb::remove;
      const auto steps = resource->steps(change, bench.facts, random);
      for (const Step& step : steps ? *steps : std::vector<Step>{})
        text += resources::step_text(step, bench.names);
    }
    return text;
  };
  EXPECT_EQ(steps_of(),
            "mirror/tap:row (pool rows)\n"
            "  in OVN_Northbound\n"
            "    insert Mirror as #new: external_ids={kiln-owner=edge:mirror/tap} filter=both index={} "
            "name=tap sink=192.0.2.9 type=gre\n");
  bench.see(
      kCluster, resources::look_of(kind),
      RowsSeen({{resources::row(1),
                 {{"name", "tap"}, {"external_ids", resources::ids({{kOwnerKey, "edge:mirror/tap"}})}}}}));
  bench.desired.rows.clear();
  EXPECT_EQ(steps_of(),
            "mirror/tap:remove (risk data-plane, pool rows)\n"
            "  in OVN_Northbound\n"
            "    delete Mirror #1\n");
}

}  // namespace
}  // namespace kiln::how_to_test
