#include "cli/testbeds.h"

#include <chrono>
#include <memory>
#include <set>
#include <string>

#include "base/error.h"
#include "base/text.h"
#include "base/version.h"
#include "checks/testbed/adapt.h"
#include "checks/testbed/deployment.h"
#include "checks/testbed/load_rows.h"
#include "render/line.h"
#include "resources/host/host_releases.h"
#include "sandbox/installation.h"

namespace kiln::cli {
namespace {

checks::Progress occasional_progress(const World& world, Screen& screen) {
  constexpr Duration kInterval = std::chrono::seconds(3);
  struct Times {
    Duration last_line;
    Duration stage_start;
  };
  const auto times = std::make_shared<Times>(world.clock.monotonic(), world.clock.monotonic());
  return [times, kInterval, &world, &screen](const checks::Stage& stage) {
    const Duration now = world.clock.monotonic();
    const bool is_start = stage.total > 0 && stage.done == 0;
    if (is_start) times->stage_start = now;
    if (is_start || screen.progress_mode() == render::ProgressMode::quiet ||
        now - times->last_line < kInterval)
      return;
    times->last_line = now;
    const std::optional<Duration> left = checks::time_left(stage, now - times->stage_start);
    screen.talk(stage.text + (left ? "; about " + render::duration_text(*left) + " left" : "") + '\n');
  };
}

}  // namespace

Result<sandbox::Installation> choose_installation(const std::string& release, const Arguments& arguments,
                                                  const World& world, Screen& screen) {
  if (!arguments.release.empty()) return sandbox::find_installation(arguments.release, world.environment);
  KILN_TRY_ASSIGN(sandbox::Installation ovn, checks::closest_installation(release, world.environment));
  if (!sandbox::is_of_release(ovn.version, release))
    screen.talk("warning: the sandbox runs OVN " + ovn.version + "; to use " + release +
                ", run `kiln sandbox fetch --ovn " + release + "`\n");
  return ovn;
}

Result<checks::TestbedOptions> testbed_options(const std::string& release, const Arguments& arguments,
                                               const World& world, Screen& screen) {
  KILN_TRY_ASSIGN(const sandbox::Installation ovn, choose_installation(release, arguments, world, screen));
  if (release_of(ovn.version) > release_of(resources::kNewestTestedOvn))
    screen.talk("warning: kiln was not tested with OVN " + ovn.version +
                "; the newest tested release is OVN " + resources::kNewestTestedOvn + '\n');
  return checks::TestbedOptions{ovn,
                                world.environment,
                                {arguments.down.begin(), arguments.down.end()},
                                occasional_progress(world, screen),
                                arguments.exhaustive};
}

Result<checks::Reachability> reachability_of_plan(const Desired& desired, Session& session, bool with_matrix,
                                                  const Arguments& arguments, const World& world,
                                                  Screen& screen) {
  KILN_TRY_ASSIGN(const checks::LiveRows live,
                  engine::read_live_rows(desired, session.seams(), session.limits()));
  KILN_TRY_ASSIGN(
      const checks::TestbedOptions options,
      testbed_options(live.release.empty() ? desired.packages.ovn : live.release, arguments, world, screen));
  KILN_TRY_ASSIGN(auto before, checks::Testbed::prepare({desired, &live, false}, options.without_progress()));
  KILN_TRY_ASSIGN(auto after, checks::Testbed::prepare({desired, &live, true}, options));
  if (checks::have_same_rows(before->network().tables(), after->network().tables())) {
    after = std::exchange(before, nullptr);
    after->set_progress(options.progress);
  }
  KILN_TRY_ASSIGN(checks::Comparison comparison,
                  checks::Comparison::prepare(before ? before.get() : after.get(), *after, with_matrix));
  return comparison.run();
}

Result<checks::Reachability> reachability_of_configuration(const Desired& desired, const Arguments& arguments,
                                                           const World& world, Screen& screen) {
  KILN_TRY_ASSIGN(const checks::TestbedOptions options,
                  testbed_options(desired.packages.ovn, arguments, world, screen));
  KILN_TRY_ASSIGN(const auto testbed, checks::Testbed::prepare({desired}, options));
  KILN_TRY_ASSIGN(checks::Comparison comparison, checks::Comparison::prepare(nullptr, *testbed, true));
  return comparison.run();
}

Result<> check_down(const Arguments& arguments, const checks::Network& network) {
  std::set<std::string> known = checks::chassis_named_in(network.tables());
  for (const auto& [name, node] : network.desired().nodes) known.insert(name);
  for (const auto& [name, workload] : network.desired().workloads) known.insert(workload.node);
  for (const std::string& name : arguments.down) {
    if (known.contains(name)) continue;
    const auto near = near_names(name, {known.begin(), known.end()});
    return fail(ErrorCode::not_found, "--down: no node or chassis `" + name + "` in " + arguments.file +
                                          (near.empty() ? "" : "; did you mean `" + near.front() + "`?"));
  }
  return {};
}

}  // namespace kiln::cli
