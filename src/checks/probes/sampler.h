#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "checks/compare/pair_paths.h"
#include "checks/packets/examiner.h"
#include "checks/paths/analysis.h"
#include "checks/probes/cover.h"
#include "checks/probes/probe.h"

namespace kiln::checks {

/// Sends only some of the probes that the rows treat alike.
///
/// Probes that cannot arrive are alike if they end at the same place for the same reason. One of them is
/// sent, and so is one from each source and one to each target. If one arrives after all, all are sent.
class Sampler {
 public:
  /// What other probes may show in the place of a probe.
  enum class Accepts : std::uint8_t {
    nothing,
    denial,
    /// Also that it works, if probes that work have passed each switch and router in the same way.
    any_result,
  };
  /// The result for a probe that was not sent.
  enum class Assumed : std::uint8_t { nothing, denied, allowed };

  /// Where the rows let the requests of some probes end.
  struct Closure {
    bool is_closed = true;          ///< false if one of them must be sent, whatever the others show
    bool reaches_host = false;      ///< one gets as far as the ACLs of a port
    std::set<Uuid> datapaths = {};  ///< that they pass
    std::set<Uuid> ends = {};
  };

  /// Both must outlive this object.
  Sampler(const Analysis& analysis, const Distinctions& distinctions)
      : analysis_(analysis), port_classes_(distinctions) {}

  /// Probes are numbered from 0. This adds one that is always sent.
  void add(const Probe& probe);
  /// At least one probe of each `group` is sent.
  void add(const Probe& probe, const PairPath& path, Accepts accepts, std::size_t group = 0);
  /// Adds another way in which the probe with this number may get through. If that probe is always sent, this
  /// one is a variant that is sent only after a denial.
  void add_evasion(std::size_t number, const Probe& probe, const PairPath& path, Accepts accepts,
                   std::size_t group);
  std::vector<Probe> evasions_of(std::size_t number) const;
  /// That of the probes that were added since the last call.
  Closure take_closure() { return std::exchange(closure_, {}); }
  /// After run(): true if probes have shown all that a probe was assumed to meet.
  bool is_confirmed(std::size_t number) const { return cover_.is_confirmed(number); }
  std::size_t size() const { return entries_.size(); }
  Probe probe_at(std::size_t number) const;
  /// True once further probes are pointless, because choose() will fail.
  bool is_full() const;
  Assumed assumed(std::size_t number) const { return entries_[number].assumed; }

  /// Call it after the last add(). It fails if the probes that must be sent exceed a limit.
  Result<> choose();
  /// After choose(), the ports at the ends of the first probes.
  const std::set<std::string>& ports() const { return ports_; }
  /// Returns the results of the probes that were sent, by their numbers.
  Result<std::map<std::size_t, Examination>> run(Examiner& examiner);

 private:
  using Facts = std::vector<Cover::Fact>;
  enum class Kind : std::uint8_t {
    source,
    target,
    group,
    dead_end,
    drop,
    working_source,
    working_target,
    passage
  };

  /// A probe that may not be sent. There are many, so it refers to its ends by their numbers.
  struct Entry {
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    std::uint32_t via = 0;  ///< the address, as an end
    std::uint16_t via_port = 0;
    std::uint16_t source_port = 0;
    Assumed assumed = Assumed::nothing;
    bool has_via = false;
    Service service = {};
  };

  Cover::Fact fact(Kind kind, std::size_t first, std::size_t second = 0, std::size_t third = 0);
  std::uint32_t number_of(const End& end);
  std::size_t service_class(const Service& service, const PairPath& path);
  std::optional<std::vector<Facts>> endings_by_first_hop(const Probe& probe, const PairPath& path);
  void note_closed(const Course& course);
  Facts facts_of_denial(const Probe& probe, const PairPath& path, std::size_t group);
  Facts facts_of_success(const Probe& probe);
  Probe narrowed(const Cover::Choice& choice);
  Result<bool> shows_its_drops(const Examination& result, bool may_trace, Examiner& examiner);
  Result<> learn(const Cover::Choice& choice, const Examination& result, Examiner& examiner);

  const Analysis& analysis_;
  PortClasses port_classes_;
  Cover cover_;
  Closure closure_;
  std::set<std::string> ports_;
  std::vector<Cover::Choice> choices_;
  std::vector<Entry> entries_;
  std::map<std::size_t, Probe> always_sent_;
  std::map<std::size_t, std::vector<Probe>> evasions_;
  std::map<End, std::uint32_t> end_numbers_;
  std::vector<const End*> ends_;
  std::map<Ending, std::size_t> endings_;
  std::set<std::pair<Uuid, Uuid>> seen_dropping_;  ///< a datapath, and a rule that a trace has shown there
  std::map<std::string, std::size_t> passages_;
  std::map<std::array<std::size_t, 4>, Cover::Fact> facts_;
  std::vector<Kind> kinds_;  ///< by fact
};

}  // namespace kiln::checks
