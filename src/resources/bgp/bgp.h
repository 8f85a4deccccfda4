#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/diag.h"
#include "model/bgp.h"
#include "model/finding.h"
#include "resources/resource.h"

/// BGP on the hosts; its rows and bridges are made by config/sugar/expand.h.

namespace kiln::resources {

struct Context;

/// Those with `bgp`, in file order.
std::vector<const NodeSpec*> bgp_nodes(const Desired& desired);

inline ResourceId asn_id(const HostName& node) {
  return {"asn", node};
}
inline ResourceId vrf_id(const HostName& node) {
  return {"vrf", node};
}
inline ResourceId bgp_ports_id(const HostName& node) {
  return {"bgp-ports", node};
}
inline ResourceId bgp_daemon_id(const HostName& node, const std::string& daemon) {
  return {"bgp-daemon", node + '/' + daemon};
}

inline constexpr const char* kBgpDaemons[] = {"bird", "frr"};
inline constexpr const char* kBgpLinksPath = "/etc/kiln/bgp-links";
std::vector<Probe> marks_of_bgp(const HostName& node);
/// There while the daemon's configuration is kiln's.
inline FileLook bgp_daemon_mark(const std::string& daemon) {
  return {"/etc/kiln/" + daemon + ".was", false};
}
/// The one that was loaded last, without its password.
inline FileLook last_bgp_configuration(const std::string& daemon) {
  return {"/etc/kiln/" + daemon + ".conf"};
}

/// What its resources, checks and troubles look at beside each one's own.
std::vector<Probe> probes_of_bgp(const Desired& desired);

/// Of the node's daemon: of BIRD the one that is there. "" of none.
std::string bgp_package(const NodeSpec& node, const Facts& facts);

/// Numbers that were given out of the range, by node; also of those that have left.
std::map<HostName, std::int64_t> recorded_asns(const Facts& facts);
/// Of the nodes with a daemon: the file's, the one recorded, or the lowest that is free; none once the range
/// is used up.
std::map<HostName, std::int64_t> asns_of(const Desired& desired, const Facts& facts);

/// The whole configuration of the node's daemon in this version, but for its first line.
std::string bgp_configuration(const std::string& cluster, const NodeSpec& node, std::int64_t asn,
                              const std::string& version);

/// `text` without the line that turns off the helper mode of graceful restart, if kiln last loaded a
/// configuration without such a line. Adding the line resets the sessions. BIRD gets its short scan time
/// only together with another change.
std::string keep_deployed_text(std::string text, const BgpSpec& bgp, const std::string& last_loaded);

/// The other way: what such a text tells of `node.bgp`, whose daemon, interfaces and addresses are known.
void read_bgp_configuration(const std::string& text, NodeSpec& node);

/// The script at kBgpLinksPath as releases up to be525148 wrote it. That deleted a link if it failed to read
/// it.
std::string earlier_links_script(std::string script);

/// What the host has on the link, "the address 192.0.2.11/24", or "".
std::string use_of_link(const Facts& facts, const NodeSpec& node, const LinkSeen& link);
/// Why no chassis could learn routes with a role, or "".
std::string why_no_rbac(const Desired& desired, const std::vector<HostName>& centrals, const Facts& facts);
std::set<std::string> warnings_of_bgp(const Context& context);
void check_bgp_hosts(const Context& context, Diags& diags);
void add_bgp_troubles(const Context& context, std::vector<Finding>& troubles);

/// True if the southbound database is to use RBAC.
bool uses_rbac(const Context& context);

}  // namespace kiln::resources
