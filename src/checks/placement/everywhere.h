#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "checks/placement/placements.h"
#include "checks/placement/seating_plan.h"
#include "checks/probes/classes.h"

namespace kiln::checks {

/// Decides probes in all their placements.
///
/// Moving a port to another chassis is slow in a large network. So a port of the same class that is in the
/// right place stands in for an end. If the results differ, the probe itself is sent in each placement.
class Everywhere {
 public:
  /// Decides probes with the seats that the testbed has been assigned.
  using Send = std::function<Result<std::vector<Outcome>>(const std::vector<Probe>&)>;

  /// The arguments must outlive this object.
  Everywhere(Testbed& testbed, const Analysis& analysis, const Distinctions& distinctions)
      : testbed_(testbed),
        network_(analysis.network),
        distinctions_(distinctions),
        placements_(testbed, analysis) {}

  Result<std::vector<Outcome>> decide(const std::vector<Probe>& probes, const Send& send);

 private:
  /// Which ports must be in place.
  enum class Rigour : std::uint8_t { any_of_class, own_ends, all };
  /// Probes that differ only in their services.
  struct Wish {
    const Placements::Entry* entry = nullptr;
    std::vector<std::size_t> probes;
    std::optional<std::size_t> layout;  ///< nothing if any will do
    Rigour rigour = Rigour::all;
  };
  /// How a batch fulfils a wish.
  struct Grant {
    std::size_t layout = 0;
    Rigour rigour = Rigour::all;
    End from;
    End to;
    std::optional<std::size_t> entry = {};  ///< see Probe::entry
  };
  struct Trial {
    std::size_t layout = 0;
    Rigour rigour = Rigour::all;
    Outcome outcome;
  };
  using Trials = std::vector<std::vector<Trial>>;  ///< by probe

  Result<bool> start_chassis_for(const Placements::Entry& entry);
  SeatingPlan::Choices chassis_for(const Layout& layout, const Participants& participants) const;
  const std::vector<End>& class_of(const End& end);
  std::optional<Grant> grant(const Wish& wish, std::size_t layout, const Probe& probe, SeatingPlan& plan);
  Result<> run(std::vector<Wish> wishes, const std::vector<Probe>& probes, const Send& send, Trials& trials);
  static bool agree(const std::vector<Trial>& trials);
  static Outcome combine(std::vector<Trial> trials, const std::vector<Layout>& layouts);

  Testbed& testbed_;
  const Network& network_;
  const Distinctions& distinctions_;
  Placements placements_;
  std::map<Uuid, std::map<std::string, std::vector<End>>> classes_;  ///< by switch, then by signature
  std::map<End, std::vector<End>> stand_ins_;
};

}  // namespace kiln::checks
