#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <vector>

#include "base/source_path_for_test.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/load.h"
#include "render/golden_for_test.h"
#include "render/html.h"
#include "render/picture.h"
#include "render/samples_for_test.h"

namespace kiln::render {
namespace {

using testing::HasSubstr;
using testing::Not;

/// Returns each piece of the text that lies between `open` and the next `close`.
std::vector<std::string> texts_between(const std::string& text, const std::string& open,
                                       const std::string& close) {
  std::vector<std::string> found;
  for (std::size_t at = text.find(open); at != std::string::npos; at = text.find(open, at)) {
    at += open.size();
    found.push_back(text.substr(at, text.find(close, at) - at));
  }
  return found;
}

std::vector<std::string> page_headings(const std::string& html) {
  std::vector<std::string> headings = texts_between(html, "<h2 ", "</h2>");
  for (std::string& heading : headings) heading.erase(0, heading.find('>') + 1);
  return headings;
}

std::string problems_section(const std::string& html) {
  return texts_between(html, ">Problems</h2>", "<h2 ").at(0);
}

std::string page_of_plan(const Plan& plan) {
  return plan_html(plan, {}, Desired(), nullptr, "now");
}

Desired bgp_example() {
  return config::load(source_directory() + "/examples/bgp.toml", SystemFileIo()).desired.value();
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

TEST(Picture, narrow_layout_has_every_box_and_link_within_the_width_of_a_phone) {
  const survey::Status status = samples::healthy_status();
  const Picture picture = make_picture(bgp_example(), &status, nullptr);
  const std::string svg = picture_narrow_svg(picture);
  ASSERT_THAT(svg, HasSubstr("class=\"kiln\" width=\"340\""));
  EXPECT_EQ(texts_between(svg, "<text", "</text>"), texts_between(picture_svg(picture), "<text", "</text>"));

  const std::vector<std::string> places = texts_between(svg, "translate(", ")");
  const std::vector<std::string> heights = texts_between(svg, "width=\"184\" height=\"", "\"");
  ASSERT_EQ(places.size(), picture.boxes.size());
  int bottom = 0;
  for (std::size_t i = 0; i < places.size(); ++i) {
    const std::vector<std::string> place = split(places[i], ' ');
    EXPECT_LE(std::stoi(place.at(0)) + 184, 340);
    EXPECT_GT(std::stoi(place.at(1)), bottom) << "boxes overlap";
    bottom = std::stoi(place.at(1)) + std::stoi(heights.at(i));
  }
  EXPECT_GT(std::stoi(texts_between(svg, "viewBox=\"0 0 340 ", "\"").at(0)), bottom);

  const std::vector<std::string> arcs = texts_between(svg, "<path d=\"M", "\"");
  EXPECT_EQ(arcs.size(), picture.links.size());
  for (const std::string& arc : arcs) {
    const int rightmost = (std::stoi(arc) + 3 * std::stoi(arc.substr(arc.find('C') + 1))) / 4;
    EXPECT_LT(rightmost, 340) << arc;
  }
}

TEST(HtmlPage, has_both_layouts_of_the_picture) {
  const std::string html = status_html(samples::healthy_status(), bgp_example(), "now");
  EXPECT_THAT(html, HasSubstr("<div class=\"scroll wide\" tabindex=\"0\">\n<svg"));
  EXPECT_THAT(texts_between(html, "<div class=\"narrow\">", "</div>").at(0), HasSubstr("width=\"340\""));
}

TEST(HtmlPage, plan_starts_with_problems_and_changes) {
  Plan plan = samples::drift();
  plan.warnings = {"a warning"};
  plan.troubles = {{{"northd", "n1"}, "n1", "ovn-northd is paused", "resume it"}};
  for (Change& change : plan.changes)
    if (change.verb == Verb::defer) change.why = "n3 is off";
  const std::string html = page_of_plan(plan);
  EXPECT_THAT(page_headings(html),
              testing::ElementsAre("Warnings", "Health problems (configured, but not working)", "Risks",
                                   "Deferred", "Changes", "Picture", "Steps"));
  for (const char* part : {"warning:</span> a warning", ">northd/n1 on n1: ovn-northd is paused<",
                           "fix:</b> resume it", "2 changes:</span> n3 is off</summary>"})
    EXPECT_THAT(html, HasSubstr(part));
}

TEST(HtmlPage, diffs_are_open_and_deletions_come_first) {
  const std::string html = page_of_plan(samples::drift());
  EXPECT_THAT(texts_between(html, "<details open><summary><span class=", "</span>"),
              testing::ElementsAre("\"bad\">delete", "\"warn\">replace", "\"warn\">update"));
  EXPECT_THAT(html, HasSubstr("<td><code>10.0.0.12</code></td>\n<td><code>10.9.0.12</code></td>"));
  EXPECT_THAT(html, HasSubstr("<code>A=1<br>B=2<br>C=3</code>"));
}

TEST(HtmlPage, creations_are_closed_when_there_are_many) {
  Plan plan;
  const auto add = [&](Verb verb) {
    Change& change = plan.changes.emplace_back();
    change.id = {"logical-switch", "ls" + std::to_string(plan.changes.size())};
    change.verb = verb;
    change.attributes.emplace_back().path = "name";
  };
  add(Verb::update);
  for (int i = 0; i < 10; ++i) add(Verb::create);
  EXPECT_EQ(texts_between(page_of_plan(plan), "<details open>", "</details>").size(), 11U);
  add(Verb::create);
  const std::string html = page_of_plan(plan);
  EXPECT_THAT(texts_between(html, "<details open>", "</details>"),
              testing::ElementsAre(HasSubstr(">update<")));
  EXPECT_THAT(html, HasSubstr("create</span> 11 logical-switch <small>ls2..ls12</small>"));
  EXPECT_EQ(texts_between(html, "<details>", "</details>").size(), 12U);  // with their heading
}

TEST(HtmlPage, marks_each_change_with_its_origin) {
  Plan plan = samples::drift();
  plan.since = "9c0ffee12345";
  plan.change_origins[plan.changes[0].id] = Origin::drift;
  EXPECT_THAT(texts_between(page_of_plan(plan), ">Changes from drift</h2>", "<h2 ").at(0),
              HasSubstr("</span> chassis/n2 "));
}

TEST(HtmlPage, status_starts_with_every_problem_and_pending_change) {
  survey::Status status = samples::troubled_status();
  status.nodes[2].problem = "timed out";
  status.databases[0].members[1].works = false;
  status.databases[1].problem = "no quorum";
  status.findings.clear();
  add_own_findings(status);
  status.pending.verbs = {{{"logical-switch", "new"}, Verb::create},
                          {{"logical-switch", "old"}, Verb::remove}};
  const std::string html = status_html(status, Desired(), "now");
  EXPECT_THAT(page_headings(html),
              testing::ElementsAre("Problems", testing::StartsWith("Differences"), "Picture", "Nodes",
                                   testing::StartsWith("OVN_Northbound"),
                                   testing::StartsWith("OVN_Southbound"), "Chassis", "Certificates"));
  EXPECT_THAT(
      texts_between(problems_section(html), "</span> ", "</li>"),
      testing::ElementsAre(
          "n2: service central is degraded (ovn-northd failed)", "n3 cannot be inspected: timed out",
          "n2: its member of OVN_Northbound does not serve: cluster member", "OVN_Southbound: no quorum",
          "chassis 0b1d4c9e-2d0e-4f3a-8a55-7a7fba1f7a10: it matches no configured node",
          "n2: certificate ovn-northbound has expired"));
  EXPECT_THAT(texts_between(html, "> logical-switch/", "</li>"), testing::ElementsAre("old", "new"));
}

TEST(HtmlPage, healthy_status_starts_with_the_picture) {
  EXPECT_EQ(page_headings(status_html(samples::healthy_status(), Desired(), "now")).at(0), "Picture");
}

TEST(HtmlPage, backticks_in_messages_become_code_elements_with_escaped_content) {
  const std::string message = "run `kiln <x>` and `y`";
  Plan plan = samples::drift();
  plan.troubles = {{{"northd", "n1"}, "n1", message, message}};
  plan.warnings = plan.steps[0].why = {message};
  plan.steps[1].needs = {{plan.steps[0].id, message}};
  plan.changes[0].why = plan.changes[1].why = plan.steps[0].title = message;
  plan.later.steps = {plan.steps[0]};
  survey::Status status = samples::troubled_status();
  status.nodes[0].problem = status.databases[0].problem = status.certificates[0].problem =
      status.older_commit = message;
  add_own_findings(status);
  for (const std::string& html : {page_of_plan(plan), status_html(status, Desired(), "now")}) {
    EXPECT_THAT(html, HasSubstr("run <code>kiln &#60;x&#62;</code> and <code>y</code>"));
    EXPECT_THAT(html, Not(testing::AnyOf(HasSubstr("`"), HasSubstr("&#96;"), HasSubstr("<x>"))));
  }
}

TEST(HtmlPage, keeps_backticks_that_are_data) {
  Plan plan = samples::drift();
  plan.warnings = {"`a` and a single ` <b>"};
  plan.changes[0].attributes[0].to = std::string("echo `date` <b>");
  const std::string html = page_of_plan(plan);
  EXPECT_THAT(html, HasSubstr("<code>a</code> and a single &#96; &#60;b&#62;</li>"));
  EXPECT_THAT(html, HasSubstr("<code>echo &#96;date&#96; &#60;b&#62;</code>"));
}

}  // namespace
}  // namespace kiln::render
