#include "cli/terminal.h"

#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "cli/world_for_test.h"

namespace kiln::cli::terminal_test {
namespace {

/// Calls `use` with the terminal of a `kiln apply` whose CA directory is /pki.
Ran with_terminal(Controller& controller, const std::function<ExitCode(Terminal&)>& use, bool json = false) {
  return controller.in_world([&](World& world) {
    Arguments arguments;
    arguments.command = "apply";
    arguments.json = json;
    Wanted wanted;
    wanted.desired.ca.dir = "/pki";
    Screen screen(world, arguments);
    Terminal terminal(wanted, arguments, world, screen);
    return use(terminal);
  });
}

TEST(Terminal, says_to_commit_the_ca_only_after_the_run_that_created_it) {
  Controller controller;
  const auto reminds = [&](const std::vector<Action>& actions) {
    Plan plan;
    plan.steps.emplace_back().actions = actions;
    const Ran ran = with_terminal(controller, [&](Terminal& terminal) {
      terminal.begins(plan);
      return terminal.end(Report{});
    });
    return ran.err.contains("created a CA in /pki: commit this directory");
  };
  const Action create = CreateAuthority{.name = "edge", .lifetime_days = 1};
  EXPECT_FALSE(reminds({create})) << "the step wrote no CA";
  controller.files.files["/pki/ca.pem"] = "";
  EXPECT_TRUE(reminds({create}));
  EXPECT_FALSE(reminds({}));
}

TEST(Terminal, ends_with_a_deferral_once) {
  const std::string why = "an unmanaged bridge has this name";
  Change change;
  change.id = {"bridge", "n1/br-ex"};
  change.host = "n1";
  change.verb = Verb::defer;
  change.why = why;
  engine::Converged run;
  run.ending = engine::Ending::partly;
  run.plan.changes = {change};
  run.plan.steps.emplace_back();
  Report& report = run.report.emplace();
  report.steps.emplace_back().status = StepStatus::done;
  Controller controller;
  const auto end = [&](Terminal& terminal) { return terminal.end(run); };
  EXPECT_TRUE(with_terminal(controller, end).err.contains(why)) << "the report does not list it";
  report.changes = {change};
  report.remaining = {why};
  const Ran ran = with_terminal(controller, end);
  EXPECT_EQ(ran.code, ExitCode::partly);
  EXPECT_TRUE(ran.out.contains(why)) << ran.out;
  EXPECT_EQ(ran.err, "");
  EXPECT_TRUE(with_terminal(controller, end, true).err.contains(why)) << "the report is JSON";
}

}  // namespace
}  // namespace kiln::cli::terminal_test
