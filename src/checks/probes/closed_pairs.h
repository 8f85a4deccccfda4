#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "checks/paths/analysis.h"
#include "checks/probes/sampler.h"

namespace kiln::checks {

/// Spares following most pairs of a large `deny` check through the rows. A pair whose requests all end
/// somewhere is a witness for the pairs that the rows up to that place cannot tell from it: those from
/// another source behind the same router, and those to another target that the requests never come near.
class ClosedPairs {
 public:
  /// What a pair stands for.
  struct Witness {
    std::uint64_t connections = 0;  ///< between one source and one target
    std::size_t first_probe = 0;    ///< its numbers in the sampler
    std::size_t end_of_probes = 0;
  };

  /// `analysis` must outlive this object.
  explicit ClosedPairs(const Analysis& analysis) : analysis_(analysis) {}

  /// `services` is equal for the checks with the same protocols and ports. Each source needs a pair of its
  /// own before another can stand for it. The result is null if none does.
  const Witness* find(const End& from, const End& to, const std::string& services);
  /// Call it for each pair that was followed. `destinations` are the target's address, and those that lead to
  /// it.
  void add(const Probe& pair, const std::string& services, const std::vector<Ip>& destinations,
           const Sampler::Closure& closure, const Witness& witness);
  /// False if a probe of a witness that stood for other pairs did not end as the rows say.
  bool are_confirmed(const Sampler& sampler) const;

 private:
  /// The witnesses that pass the same switches and routers, by what those make of the address that differs.
  using Witnesses = std::map<std::pair<std::set<Uuid>, std::vector<Ip>>, std::map<std::string, Witness>>;
  struct Host {
    const Port* port = nullptr;
    const RouterLink* gateway = nullptr;
    Prefix subnet = {};
    std::set<std::string> followed = {};              ///< the services
    std::map<std::string, Witnesses> to_others = {};  ///< by services
  };

  Host& host_of(const End& end) const;
  const std::string& treatment_by_router(const Uuid& router, const Ip& source);
  std::optional<std::string> key_of_source(const End& from, const Witnesses::key_type& way);
  std::optional<std::string> key_of_target(const End& from, const End& to,
                                           const std::set<Uuid>& datapaths) const;

  const Analysis& analysis_;
  mutable std::map<End, Host> hosts_;
  std::map<std::tuple<Uuid, End, std::string>, Witnesses> from_others_;  ///< by router, target and services
  std::map<std::pair<Uuid, Ip>, std::string> treatments_;
  std::set<const Witness*> used_;
};

}  // namespace kiln::checks
