#include <gtest/gtest.h>

#include "render/golden_for_test.h"
#include "resources/nb/rows.h"
#include "resources/resource_for_test.h"
#include "resources/rows/rows.h"
#include "support/example_row.h"

// docs/architecture.md shows a file: CMake takes it out of the page, and it is compiled beside this
// one.

namespace kiln::catalog {
const RowKind& sample_collector();
}

namespace kiln::how_to_test {
namespace {

TEST(HowTo, the_kind_that_it_adds_is_made_and_removed) {
  const RowKind& kind = catalog::sample_collector();
  resources::Bench bench;
  RowSpec row(kind, "tap");
  row["id"] = 1;
  row["probability"] = 655;
  row["set-id"] = std::int64_t{100};
  bench.desired.rows[kind.name].change().emplace("tap", row);
  bench.see(kCluster, resources::look_of(kind), RowsSeen());
  bench.names[resources::row_uuid("edge:sample-collector/tap")] = "new";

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
            "sample-collector/tap:row (pool rows)\n"
            "  in OVN_Northbound\n"
            "    insert Sample_Collector as #new: external_ids={kiln-owner=edge:sample-collector/tap} id=1 "
            "name=tap probability=655 set_id=100\n");
  bench.see(kCluster, resources::look_of(kind),
            RowsSeen({{resources::row(1),
                       {{"name", "tap"},
                        {"external_ids", resources::ids({{kOwnerKey, "edge:sample-collector/tap"}})}}}}));
  bench.desired.rows.clear();
  EXPECT_EQ(steps_of(),
            "sample-collector/tap:remove (risk data-plane, pool rows)\n"
            "  in OVN_Northbound\n"
            "    delete Sample_Collector #1\n");
}

}  // namespace
}  // namespace kiln::how_to_test
