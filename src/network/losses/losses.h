#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/loss.h"
#include "network/finding.h"
#include "network/gateways.h"

/// What is in use and works in one version of the network, and no longer works in the next. Each loss is
/// named at its cause: if a router loses its gateway, its floating IPs are not listed as well.

namespace kiln::network {

/// The host behind a bound port. It holds the name of the port, its addresses and its gateway.
struct Guest {
  std::string chassis = {};     ///< "" if it is unknown
  bool is_seen = true;          ///< false if kiln cannot see whether the port is bound
  bool is_replugged = false;    ///< kiln gives its interface the new name of the port
  bool is_readdressed = false;  ///< kiln also gives it new addresses and routes
};

/// What the rows do not say.
struct Usage {
  /// For a port of the earlier version. Nothing if it is not bound, or if kiln removes its guest.
  std::function<std::optional<Guest>(const Row& port)> guest_on;
  /// The chassis of a gateway of the earlier version: "" if it is unbound, nothing if that is unknown.
  std::function<std::optional<std::string>(const Gateway& gateway)> active_chassis;
  /// What people call a row.
  std::function<std::string(const Row& row)> name_of;
  std::set<std::string> workload_ports = {};  ///< the keys of the ports that kiln gives a guest
  /// The nodes whose chassis stops, with the verb for it: "draining".
  std::map<std::string, std::string> stopped = {};
  std::set<std::string> removed = {};      ///< those of them that do not come back
  std::set<std::string> interrupted = {};  ///< the nodes that may forward nothing for a moment
  /// Why a gateway of the earlier version cannot work on a chassis, now or after the changes there; or "".
  std::function<std::string(const Gateway& gateway, const std::string& chassis, bool is_later)> fault_on = {};
  /// Why a chassis would not learn that such a gateway moves, or "".
  std::function<std::string(const Gateway& gateway)> missed_move = {};
  /// True if a chassis has not followed a change of the database that another has, so that it may be down.
  std::function<bool(const std::string& chassis, const std::string& other)> is_behind = {};
  /// How the plan takes the NIC of such a gateway from its active chassis, or "".
  std::function<std::string(const Gateway& gateway)> replugging = {};
};

/// Rows and chassis. In `environment`, a chassis exists only if it runs.
struct Version {
  const Model& model;
  const Environment& environment;
  std::function<const Report&()> report;
};

/// Changes that must not be made, or not yet.
struct Harm {
  std::vector<const Row*> rows;  ///< of either version
  std::string node;              ///< whose chassis must not be stopped or started, or ""
  std::string why;
  std::string subject = {};  ///< of a loss whose acceptance allows them, or ""
  std::string carrier = {};  ///< the node that must not be interrupted, or ""
};

/// The rows that move an active gateway to another chassis, on which it will work.
struct GatewayMove {
  std::vector<const Row*> rows;
  std::string to;
  Uuid gateway = {};  ///< its row in the earlier version
};

struct Losses {
  std::vector<Loss> all;
  std::vector<Impact> impacts;
  std::vector<std::string> renamed_names;  ///< the DNS names of guests that follow a rename
  /// The routers whose gateway has run on only one chassis and gets more, by that chassis.
  std::map<std::string, std::vector<std::string>> first_standbys;
  std::vector<Harm> harms;
  std::vector<GatewayMove> moves;
};

/// The rows that have not changed must be the same objects in both models, as an Overlay leaves them.
Losses find_losses(const Version& before, const Version& after, const Usage& usage);

}  // namespace kiln::network
