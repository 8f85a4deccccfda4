#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "base/error.h"
#include "checks/compare/changed_paths.h"
#include "checks/compare/correspondence.h"
#include "checks/compare/end_classes.h"
#include "checks/compare/pair_paths.h"
#include "checks/compare/reachability_groups.h"
#include "checks/paths/analysis.h"
#include "checks/probes/classes.h"
#include "checks/probes/sampler.h"
#include "checks/progress.h"

namespace kiln::checks {

/// The cells of a comparison, and the probes that decide them. None of this needs a sandbox.
class ComparisonPlan {
 public:
  struct Options {
    bool with_matrix = false;
    bool is_exhaustive = false;  ///< see TestbedOptions
    std::set<std::string> down = {};
  };
  /// One version of the network.
  struct Version {
    Version(const Network& network, const Distinctions& distinctions)
        : analysis(network), sampler(analysis, distinctions) {}

    Analysis analysis;
    Sampler sampler;
    std::vector<std::uint32_t> cells = {};  ///< by the number of a probe
  };

  /// The networks must outlive this object. They may be one network, which has then not changed.
  ComparisonPlan(const Versions<const Network*>& networks, Options options);

  /// Call it once. It fails if the comparison exceeds a limit.
  Result<> add_cells(const Progress& progress);

  const Versions<const Network*>& networks() const { return networks_; }
  const Distinctions& distinctions() const { return distinctions_; }
  const std::vector<PortVersions>& ports() const { return ports_; }
  const EndClasses& classes() const { return classes_; }
  Version& after() { return after_; }
  /// Null if the networks are one.
  Version* before() { return before_ ? &*before_ : nullptr; }
  /// Without a matrix, only those that may have changed.
  std::vector<Cell>& cells() { return cells_; }
  /// Null if there is only one version.
  const ChangedPaths* changed() const { return changed_ ? &*changed_ : nullptr; }
  /// Nothing for a version that lacks one of its ends.
  Versions<std::optional<Probe>> probes_of(const Cell& cell) const;

 private:
  using Probes = Versions<std::optional<Probe>>;
  /// Two classes of endpoints.
  struct Pair {
    std::size_t from = 0;
    std::size_t to = 0;
    Probes probes;
  };

  template <typename Value, typename Work>
  Versions<Value> in_both_versions(const Work& work) const;
  Result<> fill(const Progress& progress);
  bool is_behind_own_router(const EndVersions& end, const Ip& ip) const;
  bool is_needed(std::size_t host, std::size_t other);
  std::set<std::size_t> overlapping_for(const EndClass& each) const;
  Probes probes_between(const EndClass& sources, const EndClass& targets) const;
  void add_cells_of_pairs(std::span<const Pair> pairs);
  void add_cells_of_pair(const Pair& ends, Versions<std::optional<PairPath>> paths);

  Versions<const Network*> networks_;
  Options options_;
  Distinctions distinctions_;
  PortClasses port_classes_{distinctions_};
  std::vector<PortVersions> ports_;
  EndClasses classes_;
  Version after_;
  std::optional<Version> before_;
  std::optional<ChangedPaths> changed_;
  std::map<std::size_t, std::set<std::size_t>> overlapping_;  ///< see overlapping_for()
  std::vector<Cell> cells_;
};

}  // namespace kiln::checks
