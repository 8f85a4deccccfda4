#include "render/plan/plan_document.h"

#include <gmock/gmock.h>

#include <cstddef>
#include <string>
#include <vector>

#include "checks/compare/reachability.h"
#include "model/event.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/spec.h"
#include "model/state.h"
#include "render/document/document.h"
#include "render/document/draw.h"
#include "render/golden_for_test.h"
#include "render/html.h"
#include "render/plan/broken_checks.h"
#include "render/plan/plan_text.h"
#include "render/plan_markdown.h"
#include "render/samples_for_test.h"

namespace kiln::render::plan_document_test {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

AccessChange access(AccessChange::Effect effect, const std::string& subject, const std::string& after) {
  return {.effect = effect,
          .subject = subject,
          .key = "key",
          .before = {},
          .after = {after},
          .span = {},
          .resources = {}};
}

/// Has something in every section.
struct FullPlan {
  Plan plan = samples::drift();
  BrokenChecks broken = std::vector<StepReport>(1);
  checks::Reachability reachability;

  FullPlan() {
    plan.access = {access(AccessChange::Effect::opens, "group a", "OPENED"),
                   access(AccessChange::Effect::closes, "group b", "CLOSED")};
    plan.warnings = {"WARNING"};
    plan.troubles = {{.resource = {"northd", "n1"}, .host = "n1", .evidence = "SEEN", .fix = "FIX"}};
    plan.losses = {{.subject = "a/vm1", .loses = "LOST", .cause = "CAUSE", .fix = "KEEP"}};
    plan.release_notes = {
        {.release = "OVN 26.03", .kind = "changed", .text = "NOTE", .source = "", .touches = {"s"}}};
    plan.beside = {{.kind = "ACL", .text = "UNMANAGED", .on_ours = true}};
    plan.later = {.steps = {plan.steps.back()}, .incomplete = true};
    plan.later.steps.back().title = "LATER";
    plan.later.steps.back().risk = Risk::none;
    broken->front().title = "BROKEN";
    broken->front().text = "DROPPED";
    reachability.newly_allowed = {{.from = {}, .to = {}, .families = {4}, .condition = "ALLOWED"}};
    reachability.newly_allowed.front().from.parts = {"a"};
    reachability.newly_allowed.front().to.parts = {"b"};
    reachability.not_compared = {"UNCOMPARED"};
  }
  [[nodiscard]] PlanOptions options() const { return {.broken = &broken, .reachability = &reachability}; }
};

std::vector<std::string> in_every_format(const Plan& plan, const PlanOptions& options = {}) {
  const Answers answers = samples::all_of(3);
  return {plan_text(plan, answers, {.color = false, .utf8 = true, .width = 200}, options),
          plan_markdown(plan, answers, kMarkdownBytes, options),
          plan_html(plan, answers, Desired(), nullptr, "now", options)};
}

TEST(PlanDocument, lists_equal_losses_as_a_range) {
  Plan plan = samples::drift();
  for (int number = 1; number <= 500; ++number)
    plan.losses.push_back({.subject = "a/vm" + std::to_string(number), .loses = "LOST", .cause = "CAUSE"});
  for (const std::string& text : in_every_format(plan))
    EXPECT_TRUE(text.contains("a/vm1..a/vm500: each loses LOST")) << text;
}

TEST(PlanDocument, has_every_section_in_every_format) {
  const FullPlan full;
  for (const Section& section :
       plan_document(full.plan, {}, full.options(), PlanRoom::page, {}, {"picture"}).sections)
    EXPECT_NE(draw_html(section), "") << "the sample lacks " << section.title;
  const std::vector<std::string> texts = in_every_format(full.plan, full.options());
  for (const std::string& text : texts)
    for (const char* part : {"OPENED",
                             "BROKEN",
                             "DROPPED",
                             "WARNING",
                             "SEEN",
                             "FIX",
                             "LOST",
                             "CAUSE",
                             "KEEP",
                             "CLOSED",
                             "ALLOWED",
                             "UNCOMPARED",
                             "database/n3/nb",
                             "NOTE",
                             "UNMANAGED",
                             "ovn-encap-ip",
                             "reattach vm1",
                             "LATER",
                             "totals are a minimum",
                             "41 unchanged"})
      EXPECT_THAT(text, HasSubstr(part));
  expect_golden("plan/every-section/200.txt", texts[0]);
  expect_golden("plan/every-section/comment.md", texts[1]);
}

TEST(PlanDocument, of_an_empty_plan_has_the_unmanaged_objects_in_every_format) {
  Plan plan = samples::nothing();
  plan.beside = FullPlan().plan.beside;
  for (const std::string& text : in_every_format(plan)) EXPECT_THAT(text, HasSubstr("UNMANAGED"));
}

TEST(PlanDocument, in_a_short_comment_names_the_sections_that_it_lacks) {
  const FullPlan full;
  const auto comment = [&](std::size_t most) { return plan_markdown(full.plan, {}, most, full.options()); };
  const std::size_t whole = comment(kMarkdownBytes).size();
  for (std::size_t most = 1000; most < whole; most += 41) {
    const std::string text = comment(most);
    EXPECT_LE(text.size(), most);
    const std::string notice = text.substr(text.find("**Truncated:**"));
    EXPECT_NE(text.contains("OPENED"), notice.contains("Admits more traffic")) << text;
    EXPECT_NE(text.contains("NOTE"), notice.contains("Release notes")) << text;
    EXPECT_NE(text.contains("UNMANAGED"), notice.contains("Unmanaged objects")) << text;
    EXPECT_NE(text.contains("LATER"), notice.contains("Later in the same apply")) << text;
  }
}

TEST(PlanDocument, shows_the_address_of_a_port_with_its_name) {
  Plan plan;
  plan.address_owners = {{"10.0.1.2", {.names = {"s/db"}, .relation = "port"}},
                         {"fd00::2", {.names = {"s/db"}, .relation = "port"}},
                         {"10.0.1.3", {.names = {"s/dns"}, .relation = "port"}},
                         {"10.0.1.1", {.names = {"r/s"}, .relation = "/32 of router address 1"}}};
  plan.access = {access(AccessChange::Effect::opens, "load balancer a", "10.0.1.2:22"),
                 access(AccessChange::Effect::opens, "load balancer b", "[fd00::2]:22"),
                 access(AccessChange::Effect::closes, "address set c", "10.0.1.27 10.0.1.1"),
                 access(AccessChange::Effect::opens, "port s/db", "own 10.0.1.2")};
  plan.changes = {
      {.id = {"dhcp-options", "s"},
       .host = kCluster,
       .verb = Verb::update,
       .attributes = {{.path = "options:dns_server", .from = "192.0.2.1", .to = "10.0.1.3", .span = {}}},
       .why = "",
       .span = {}}};
  for (const std::string& text : in_every_format(plan)) {
    for (const char* part : {"s/db (10.0.1.2):22", "s/db (fd00::2):22", "s/dns (10.0.1.3)",
                             "10.0.1.27 10.0.1.1", "own 10.0.1.2"})
      EXPECT_THAT(text, HasSubstr(part));
    EXPECT_THAT(text, Not(HasSubstr("r/s")));
  }
}

}  // namespace
}  // namespace kiln::render::plan_document_test
