#pragma once

#include <set>
#include <string>
#include <vector>

#include "model/fact.h"
#include "model/plan.h"
#include "model/state.h"

namespace kiln::resources {

/// One daemon of OVN's packages as kiln runs it: its unit, the options that kiln gives to ovn-ctl(8) by an
/// EnvironmentFile of its own, and what must then be seen on the running process's command line. The last is
/// what is compared, so that a daemon that still runs with older options is found.
struct Daemon {
  std::string unit;
  std::string environment_path;
  std::vector<std::string> options;  ///< OVN_CTL_OPTS; no white space and no quotes in them
  std::string stop_command;          ///< ExecStop= in the place of the package's, or ""
  std::set<std::string> arguments;   ///< each must be an argument of the running process
  std::vector<std::string> watched;  ///< no other argument may begin so, such as "--n-threads="
  bool of_network = false;           ///< it sets up queues, routes and sockets of the host's links
  bool drained = false;              ///< its node is in maintenance: stopped and masked, its files are kept
  std::string cluster;
  std::string resource;  ///< for the files' headers

  /// Gives it the key and certificate of `holder` and the CAs in `trust`, by options that begin with
  /// `prefix`.
  void add_tls(const std::string& prefix, const std::string& holder, const std::string& trust);
  std::string environment() const;                                    ///< content of the EnvironmentFile
  std::string drop_in() const;                                        ///< content of the drop-in
  std::string arguments_path() const { return unit + " arguments"; }  ///< the attribute that has them
  std::vector<Probe> probes(const HostName& host) const;
  void add_wanted(State& state) const;
  /// Adds what was seen; an Unknown fact's reason comes back and nothing is added.
  std::optional<std::string> add_observed(const Facts& facts, const HostName& host, State& state) const;
  /// Nothing of kiln's is there and the unit neither runs nor refuses to: a daemon to create, not to change.
  bool untouched(const State& seen) const;
  /// Files that differ, and a reload where systemd has to read them.
  std::vector<Action> configure(const Change& change) const;
  /// Unmask, start or restart; stop and mask one that is drained: what the change asks for.
  std::vector<Action> run(const Change& change) const;
};

/// Seconds since the host was booted. (Units' times are of CLOCK_MONOTONIC, which is the same on a host that
/// is not suspended.)
FileLook uptime_look();
/// How long the unit has run, if that is known; it takes a look at the unit, and uptime_look().
std::optional<Duration> runs_for(const Facts& facts, const HostName& host, const std::string& unit);

/// It starts neither by itself nor when asked, after a reboot too.
bool is_masked(const UnitSeen* unit);

/// A unit that runs and starts at boot, as two attributes. These and the following functions take an unknown
/// fact for an absent one, so the caller checks its probes first.
void add_unit_wanted(State& wanted, const std::string& unit);
void add_unit_seen(const Facts& facts, const HostName& host, const std::string& unit, State& observed);

/// The file as one attribute: "current", "differs", or not there.
void add_file_wanted(State& wanted, const std::string& path);
void add_file_seen(const Facts& facts, const HostName& host, const std::string& path,
                   const std::string& content, State& observed);

/// A file that exists from the moment when kiln rewrites one of its units until it starts, restarts or stops
/// that unit (shell/write_file.sh, shell/units.sh). A resource that calls the next two functions probes it.
FileLook outdated_look(const std::string& unit);

/// For a unit whose file is "current" in `observed`. If the unit was started before kiln wrote that file, the
/// file is "not started". Otherwise NeedDaemonReload adds an attribute that only add_reload_step() acts on,
/// because systemd also sets that flag on all units after any `systemctl --no-reload enable`.
void add_unit_load_seen(const Facts& facts, const HostName& host, const std::string& unit, State& observed);

/// add_file_seen() and add_unit_load_seen() for a unit that is wholly kiln's.
void add_unit_file_seen(const Facts& facts, const HostName& host, const std::string& unit,
                        const std::string& content, State& observed);

/// Adds a step that reloads systemd if the change needs it. Returns true if the change needs nothing else.
bool add_reload_step(const Change& change, const std::string& unit, std::vector<Step>& steps);

/// Why a change asks for a step, one line for each attribute.
std::vector<std::string> reasons(const Change& change);

}  // namespace kiln::resources
