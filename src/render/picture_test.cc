#include <gtest/gtest.h>

#include "catalog/catalog.h"
#include "config/load.h"
#include "render/golden_for_test.h"
#include "render/html.h"
#include "render/picture.h"
#include "render/samples_for_test.h"

namespace kiln::render {
namespace {

Desired bgp_example() {
  return config::load(KILN_SOURCE_DIR "/examples/bgp.toml", SystemFileIo()).desired.value();
}

TEST(Picture, has_what_the_file_says_and_not_the_rows_that_stand_for_it) {
  survey::Status status = samples::healthy_status();
  status.pending.verbs = {{{"nat", "r1/vm1"}, Verb::create},
                          {{"logical-switch", "old"}, Verb::remove},
                          {{"logical-router", "bgp.n2"}, Verb::create}};
  expect_golden("graph/deployment.mmd", picture_mermaid(make_picture(bgp_example(), &status, nullptr)));
}

TEST(Picture, of_many_switches_shows_the_one_that_changes) {
  Desired desired;
  for (int at = 0; at < 1000; ++at) desired.row(catalog::logical_switch(), "ls" + std::to_string(at));
  survey::Status status;
  status.pending.verbs = {{{"logical-switch-port", "ls900/a"}, Verb::create}};
  const std::string svg = picture_svg(make_picture(desired, &status, nullptr));
  EXPECT_TRUE(svg.contains(">~ switch ls900<"));
  EXPECT_TRUE(svg.contains(">991 more<"));
}

TEST(Picture, nothing_of_a_host_or_a_file_is_markup) {
  const std::string evil = "\"><img>";
  Desired desired;
  desired.cluster.name = evil;
  desired.row(catalog::logical_switch(), evil);
  Plan plan = samples::drift();
  plan.cluster = plan.revision = plan.warnings[0] = plan.steps[0].title = plan.steps[0].host =
      plan.changes[0].why = plan.changes[0].id.name = evil;
  survey::Status status = samples::troubled_status();
  status.commit = status.nodes[0].problem = status.databases[0].leader = status.chassis[0].name = evil;
  const Picture picture = make_picture(desired, &status, &plan);
  for (const std::string& text :
       {plan_html(plan, {}, desired, &status, evil), status_html(status, desired, evil), picture_dot(picture),
        picture_mermaid(picture)}) {
    EXPECT_TRUE(text.contains("#60;img"));
    EXPECT_FALSE(text.contains("<img"));
  }
}

}  // namespace
}  // namespace kiln::render
