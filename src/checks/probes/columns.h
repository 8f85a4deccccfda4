#pragma once

#include <functional>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "checks/paths/contested_backends.h"
#include "checks/paths/forwarding.h"
#include "ovsdb/value.h"

/// The columns and options that the prober understands, as columns.txt lists them.

namespace kiln::checks {

enum class ColumnClass { probed, partly, unprobed, ignored, unsupported };

/// One column of a row, or one key of a column with options.
struct Setting {
  std::string name;  ///< "enabled", "options:chassis"
  ColumnClass of = ColumnClass::unsupported;
  ovsdb::Value value;
  bool is_listed = false;
};

/// The settings of a row that are not empty.
std::vector<Setting> settings_of(const std::string& table, const ovsdb::Row& row);

/// True for a NAT rule that gives a request another source port.
bool has_port_range(const network::Row* row);

/// Finds the settings on a probe's way whose effect on the hosts the sandbox cannot show.
class UnsupportedSettings {
 public:
  /// `forwarding` must outlive this object.
  explicit UnsupportedSettings(const Forwarding& forwarding);

  /// Names one of them, or returns "".
  std::string on(const Course& course, const Probe& probe) const;
  /// False only if on() finds none for any service between the ends of the probe.
  bool may_be_on(const Course& course, const Probe& probe) const;

 private:
  std::string in_rows(const Course& course, const Probe& probe) const;
  std::string in_row(const std::string& table, const Uuid& uuid) const;
  std::string in_match(const Rule& rule) const;
  std::string behind_port_range(const network::Row& nat, const Probe& probe) const;

  const Forwarding& forwarding_;
  ContestedBackends contested_;
  std::string global_;
  std::vector<std::pair<const Rule*, std::string>> rules_;
  std::vector<const Rule*> marking_;       ///< those that set `pkt.mark`
  std::vector<const Rule*> on_marks_;      ///< those that test it
  std::map<Uuid, std::string> datapaths_;  ///< with a load balancer whose VIPs kiln cannot read
  mutable std::unordered_map<Uuid, std::string> rows_;
  /// By NAT rule: the rules that split its port range, each for requests (true) or for replies.
  mutable std::map<Uuid, std::vector<std::pair<const Rule*, bool>>> splitting_;
};

}  // namespace kiln::checks
