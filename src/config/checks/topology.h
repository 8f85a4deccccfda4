#pragma once

#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/address.h"
#include "config/checks/suggestions.h"
#include "model/row.h"
#include "model/spec.h"

namespace kiln::config {

/// An entry of one of the row's maps, or an empty string.
const std::string& map_entry(const RowSpec& row, const char* map, const std::string& key);

/// True if the configuration shows that the router may have unmanaged ports or an unmanaged gateway.
bool may_have_unmanaged_parts(const Desired& desired, const RowSpec& router);

/// The addresses of a router port.
std::vector<IpInterface> networks_of(const RowSpec& router_port);

/// The IP addresses that a switch port lists.
std::vector<IpAddress> addresses_of(const RowSpec& switch_port);

/// The load balancers of a switch or router, including those in its groups.
std::vector<std::string> load_balancers_on(const Desired& desired, const RowSpec& holder);

/// How the rows of a valid, expanded configuration are connected. It must not outlive the configuration.
class Topology {
 public:
  /// A router port and the switch that it is attached to.
  struct Attachment {
    const RowSpec* router_port;
    const RowSpec* switch_port;
  };

  explicit Topology(const Desired& desired);

  /// The switch port or router port with this name in the northbound database, or null.
  const RowSpec* port_named(const std::string& name);
  /// The northbound name of the port that `name` probably stands for, or an empty string. If `kind` is not
  /// null, only ports of that kind are considered.
  std::string intended_port(const std::string& name, const RowKind* kind);
  /// The attachments of each router, by its name.
  const std::map<std::string, std::vector<Attachment>>& attachments() const { return attachments_; }

 private:
  void index_ports(const RowKind& kind);

  const Desired& desired_;
  std::unordered_map<std::string, const RowSpec*> ports_;
  bool has_switch_ports_ = false;  ///< There can be very many, so they are indexed only when needed.
  std::map<std::string, std::vector<Attachment>> attachments_;
  Suggestions suggestions_;
};

/// A value of `ip-port-mappings`: PORT[:SOURCE[:ZONE]]. An IPv6 source is in brackets.
struct BackendMapping {
  std::string port;
  std::optional<IpAddress> source;
  bool is_remote = false;
};
BackendMapping read_backend_mapping(const std::string& text);

}  // namespace kiln::config
