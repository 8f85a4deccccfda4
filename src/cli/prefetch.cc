#include "cli/prefetch.h"

#include "engine/observation/prefetch.h"

namespace kiln::cli {

std::optional<Wanted> Prefetch::load(Screen& screen) {
  // No host may be contacted before a commit is verified, or against the scope of the run.
  if (arguments_.sandbox || !arguments_.revision.empty() || !arguments_.allowed_signers.empty() ||
      arguments_.require_clean || !arguments_.nodes.empty() || !arguments_.excluded.empty())
    return load_wanted(arguments_, world_, screen);
  std::optional<Wanted> wanted;
  const auto load = [&](FileIo& documents) {
    World reading = world_.with_files(documents);
    wanted = load_wanted(arguments_, reading, screen);
    return wanted ? &wanted->desired : nullptr;
  };
  const engine::Limits limits{.parallel_hosts = arguments_.parallelism};
  world_.make_transport =
      engine::prefetch({arguments_.file, world_.files, world_.clock, world_.random, world_.make_transport,
                        limits, is_pipeline_apply(arguments_, world_)},
                       load);
  return wanted;
}

}  // namespace kiln::cli
