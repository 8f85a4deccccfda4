#include "render/picture_overview.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "base/text.h"
#include "config/load.h"
#include "model/spec.h"
#include "model/state.h"
#include "render/graphviz.h"
#include "render/picture.h"
#include "render/picture_html.h"
#include "survey/status.h"

namespace kiln::render {
namespace {

using TextSet = std::multiset<std::string>;

class OneConfiguration : public FileIo {
 public:
  std::string text = "cluster.name = 'c'\n";
  Result<std::string> read(const std::string& path) const override {
    if (path == "kiln.toml") return text;
    return fail(ErrorCode::not_found, path);
  }
  Result<> write(const std::string& path, const std::string& /*content*/, unsigned /*mode*/) override {
    return fail(ErrorCode::denied, path);
  }
};

Picture picture_of(const std::string& toml, const survey::Status& status = {}) {
  OneConfiguration files;
  files.text += toml;
  return make_picture(config::load("kiln.toml", files).desired.value(), &status, nullptr);
}

/// Tenants with an uplink and two switches each, peered with one router, and a switch without a router.
std::string peered_tenants(int count) {
  std::string toml = "routers.shared = {}\nswitches.island = {}\n";
  for (int n = 1; n <= count; ++n)
    toml += fmt::format(
        "routers.t{0}.peers = ['shared']\n"
        "routers.t{0}.uplink = [{{ physnet = 'public', address = '203.0.113.{0}/24', gateway = "
        "'203.0.113.254', nodes = ['n1'] }}]\n"
        "switches.web{0} = {{ subnet = '10.{0}.1.0/24', router = 't{0}' }}\n"
        "switches.db{0} = {{ subnet = '10.{0}.2.0/24', router = 't{0}', ports.a.security-groups = 'db{0}' "
        "}}\n"
        "security-groups.db{0}.ingress = [{{ tcp = 5432 }}]\n",
        n);
  return toml;
}

TextSet box_texts(const Picture& picture) {
  TextSet texts;
  for (const auto& [key, box] : picture.boxes)
    texts.insert(box.marked_title() + ": " + join(box.lines, "; "));
  return texts;
}

TextSet link_texts(const Picture& picture) {
  TextSet texts;
  for (const auto& [upper, lower] : picture.links)
    texts.insert(picture.boxes.at(upper).title + " - " + picture.boxes.at(lower).title);
  return texts;
}

TEST(PictureOverview, merges_equal_tenants_and_keeps_changed_and_unhealthy_ones_apart) {
  survey::Status status;
  status.pending.verbs = {{{"port-group", "db17"}, Verb::update}};
  status.findings = {{{"logical-switch-port", "db5/a"}, kCluster, "is down", ""}};
  const Picture overview = draw_overview(picture_of(peered_tenants(100), status), {}).picture;
  EXPECT_THAT(box_texts(overview),
              TextSet({"router shared: ", "98 routers: t1..t4, t6..t16,; t18..t100; 196 switches",
                       "~ router t17: 2 switches", "! router t5: has problems; 2 switches",
                       "physnet public: gateways n1", "switch island: 0 ports; no router"}));
  EXPECT_THAT(link_texts(overview), TextSet({"router shared - 98 routers", "router shared - router t17",
                                             "router shared - router t5", "98 routers - physnet public",
                                             "router t17 - physnet public", "router t5 - physnet public"}));
}

TEST(PictureOverview, changed_dhcp_options_mark_the_router_of_their_switch) {
  survey::Status status;
  status.pending.verbs = {{{"dhcp-options", "db3.10.3.2.0_24"}, Verb::create}};
  EXPECT_THAT(box_texts(draw_overview(picture_of(peered_tenants(20), status), {}).picture),
              testing::Contains("~ router t3: 2 switches"));
}

TEST(PictureOverview, a_new_member_of_a_common_group_marks_only_its_own_router) {
  survey::Status status;
  status.pending.verbs = {{{"logical-switch-port", "db3/a"}, Verb::create},
                          {{"port-group", "all"}, Verb::update}};
  const std::string toml = peered_tenants(20) + "port-groups.all.ports = ['db3/a', 'db4/a']\n";
  EXPECT_THAT(box_texts(draw_overview(picture_of(toml, status), {}).picture),
              testing::Contains("~ router t3: 2 switches"));
}

TEST(PictureOverview, merges_routers_that_have_no_neighbour_in_common) {
  std::string ring;
  std::string pairs;
  for (int n = 0; n < 30; ++n) {
    ring += fmt::format("routers.r{}.peers = ['r{}']\n", n, (n + 1) % 30);
    pairs += fmt::format(
        "routers.r{0} = {{}}\nswitches.s{0} = {{ subnet = '10.{0}.0.0/24', router = 'r{0}', "
        "ports.out = {{ type = 'localnet', addresses = ['unknown'], options.network_name = 'p{0}' }} }}\n",
        n);
  }
  EXPECT_THAT(box_texts(draw_overview(picture_of(ring), {}).picture),
              testing::ElementsAre("30 routers: r0..r29; peerings among them"));
  EXPECT_THAT(link_texts(draw_overview(picture_of(pairs), {}).picture),
              testing::ElementsAre("30 routers - 30 uplinks"));
}

TEST(PictureOverview, page_lists_every_box) {
  const Picture picture =
      picture_of(peered_tenants(20) + "load-balancers.spare.vips = { '192.0.2.1:80' = '192.0.2.2:80' }\n");
  const std::string html = picture_html(picture, {});
  ASSERT_EQ(picture.boxes.size(), 63U);
  for (const auto& [key, box] : picture.boxes)
    EXPECT_TRUE(html.contains('>' + box.title + "</span></b>")) << box.title;
  EXPECT_TRUE(html.contains("Peers: t1..t20"));
}

TEST(PictureOverview, small_picture_is_drawn_whole_with_its_peerings_and_without_graphviz) {
  const Picture picture = picture_of(peered_tenants(2));
  const Graphviz unused{[](const std::string&) {
    ADD_FAILURE() << "Graphviz was run";
    return Result<std::string>();
  }};
  EXPECT_TRUE(picture_html(picture, unused).contains(picture_svg(picture)));
  EXPECT_TRUE(picture_svg(picture).contains("<path class=\"peering\""));
}

TEST(PictureOverview, selects_a_router_with_its_switches_and_peers) {
  const Picture picture = picture_of(peered_tenants(20));
  EXPECT_THAT(
      link_texts(select_router(picture, "t7").value()),
      testing::ElementsAre("router shared - router t7", "router t7 - switch db7", "router t7 - switch web7"));
  const Picture hub = select_router(picture, "shared").value();
  EXPECT_EQ(hub.links.size(), 20U);
  EXPECT_THAT(link_texts(with_grouped_peers(hub, "shared")),
              testing::ElementsAre("router shared - 20 routers"));
  EXPECT_EQ(select_router(picture, "sharde").error().text(), "no router `sharde`; did you mean `shared`?");
}

constexpr const char* kTwoRouters = "routers.a.peers = ['b']\nrouters.b = {}\n";
constexpr const char* kPlainLayout =
    "graph 1 3 2\nnode 0 1.5 1.75 2 1 \"\" solid box black lightgrey\nnode 1 1.5 0.25 2 1 \"\" solid box "
    "black lightgrey\n"
    "edge 0 1 4 1.5 1.5 1.5 1 1.5 1 1.5 0.5 solid black\nstop\n";

TEST(Graphviz, places_boxes_and_links_of_several_pictures_in_one_run) {
  const Picture picture = picture_of(kTwoRouters);
  int runs = 0;
  const Graphviz graphviz{[&](const std::string&) {
    ++runs;
    return Result<std::string>(std::string(kPlainLayout) + kPlainLayout);
  }};
  const std::vector<Layout> layouts =
      graphviz.lay_out({{&picture, Direction::down}, {&picture, Direction::right}});
  ASSERT_EQ(layouts.size(), 2U);
  EXPECT_EQ(runs, 1);
  EXPECT_THAT(
      picture_svg(picture, layouts.back()),
      testing::AllOf(testing::HasSubstr("viewBox=\"0 0 232 160\""), testing::HasSubstr("translate(24 1)"),
                     testing::HasSubstr("class=\"peering\" d=\"M116 44C116 80 116 80 116 116\"")));
}

TEST(Graphviz, incomplete_or_foreign_output_is_a_failure) {
  const Picture picture = picture_of(kTwoRouters);
  const std::string whole = kPlainLayout;
  std::set<std::string> outputs{"<svg/>", "graph 1 3 2\nstop\n", "graph 1 1e300 2\nstop\n",
                                "graph 1 3 2\nnode 2 1 1\nstop\n"};
  for (std::size_t size = 0; size + 1 < whole.size(); ++size) outputs.insert(whole.substr(0, size));
  for (const std::string& output : outputs) {
    int failures = 0;
    const Graphviz graphviz{[&](const std::string&) { return Result<std::string>(output); },
                            [&](const Error&) { ++failures; }};
    EXPECT_TRUE(graphviz.lay_out({{&picture, Direction::down}}).empty()) << output;
    EXPECT_EQ(failures, 1) << output;
  }
}

TEST(Graphviz, overview_falls_back_and_only_a_missing_program_is_no_failure) {
  const Picture picture = picture_of(peered_tenants(20));
  for (const ErrorCode code : {ErrorCode::not_found, ErrorCode::timed_out}) {
    bool has_failed = false;
    const Graphviz graphviz{[&](const std::string&) -> Result<std::string> { return fail(code, "dot"); },
                            [&](const Error&) { has_failed = true; }};
    EXPECT_EQ(draw_overview(picture, graphviz).svg, draw_overview(picture, {}).svg);
    EXPECT_EQ(has_failed, code != ErrorCode::not_found);
  }
}

}  // namespace
}  // namespace kiln::render
