#include "cli/testbeds.h"

#include <chrono>
#include <memory>
#include <set>
#include <string>

#include "base/error.h"
#include "base/text.h"
#include "checks/adapt.h"
#include "checks/deployment.h"
#include "checks/load_rows.h"
#include "sandbox/installation.h"

namespace kiln::cli {
namespace {

checks::Progress occasional_progress(const World& world, Screen& screen) {
  constexpr Duration kInterval = std::chrono::seconds(3);
  const auto last = std::make_shared<Duration>(world.clock.monotonic());
  return [last, kInterval, &world, &screen](const std::string& stage) {
    if (screen.progress_mode() == render::ProgressMode::quiet || world.clock.monotonic() - *last < kInterval)
      return;
    *last = world.clock.monotonic();
    screen.talk(stage + '\n');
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
  return checks::TestbedOptions{ovn,
                                world.environment,
                                {arguments.down.begin(), arguments.down.end()},
                                occasional_progress(world, screen)};
}

Result<checks::Reachability> reachability_of_plan(const Desired& desired, Session& session, bool with_matrix,
                                                  const Arguments& arguments, const World& world,
                                                  Screen& screen) {
  KILN_TRY_ASSIGN(const checks::LiveRows live,
                  engine::read_live_rows(desired, session.seams(), session.limits()));
  KILN_TRY_ASSIGN(
      const checks::TestbedOptions options,
      testbed_options(live.release.empty() ? desired.packages.ovn : live.release, arguments, world, screen));
  KILN_TRY_ASSIGN(const auto before, checks::Testbed::start({desired, &live, false}, options));
  KILN_TRY_ASSIGN(const auto after, checks::Testbed::start({desired, &live, true}, options));
  return checks::compare(before.get(), *after, with_matrix);
}

Result<> check_down(const Arguments& arguments, const checks::Network& network) {
  std::set<std::string> known = checks::chassis_named_in(network.tables());
  for (const auto& [name, node] : network.desired().nodes) known.insert(name);
  for (const std::string& name : arguments.down) {
    if (known.contains(name)) continue;
    const auto near = near_names(name, {known.begin(), known.end()});
    return fail(ErrorCode::not_found, "--down: no node or chassis `" + name + "` in " + arguments.file +
                                          (near.empty() ? "" : "; did you mean `" + near.front() + "`?"));
  }
  return {};
}

}  // namespace kiln::cli
