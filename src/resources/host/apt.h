#pragma once

#include <map>
#include <string>
#include <vector>

#include "model/fact.h"
#include "model/plan.h"
#include "model/spec.h"

/// What packages/<node> and openvswitch-package/<node> have in common: apt-get(8) on a host.

namespace kiln::resources {

/// unattended-upgrades may have a whole release to install, as on the first boot of a machine.
inline constexpr Duration kOthersAtWork{20 * 60 * 1000};

/// Everything that a maintainer script of OVN's and Open vSwitch's packages might start or stop by itself.
const std::vector<std::string>& held_units();

bool is_of_ovn(const std::string& package);
bool is_of_openvswitch(const std::string& package);

/// As apt-get(8) takes the newest version of the release that the file names, if it does: "ovn-host=25.03.*",
/// "ovn-host=25.03.0-*".
std::string as_wanted(const std::string& package, const PackagesSpec& spec);

/// The help for a setting that needs release `least` of a product. `key` is the product's key in [packages]
/// and `configured` its value. If that release is new enough already, the advice is to apply it without
/// `setting` first.
std::string upgrade_advice(const std::string& product, const std::string& key, const std::string& configured,
                           const std::string& least, const std::string& setting);
/// What would change with the packages of OVN, or of Open vSwitch, that a node has: whatever it runs.
UpgradeLook ovn_upgrade_look(const PackagesSpec& spec);
UpgradeLook openvswitch_upgrade_look(const PackagesSpec& spec);

/// Newer versions, by package, of the release that a node runs already: those that `updates` lets in.
std::map<std::string, std::string> updates_of(const Facts& facts, const HostName& host,
                                              const UpgradeLook& look, const PackagesSpec& spec);

/// The argument for apt-get(8) that installs the package during an update. With `updates = "security"` it
/// names the exact version, because the newest one may not be a security update.
std::string as_updated(const std::string& package, const std::map<std::string, std::string>& updates,
                       const PackagesSpec& spec);

/// Packages of others that change with an upgrade to `what`, "OVN 26.03"; or why it cannot be, or may not.
Result<std::vector<std::string>> changed_besides(const Facts& facts, const HostName& host,
                                                 const UpgradeLook& look, const std::string& what,
                                                 const PackagesSpec& spec);
/// Says of a step that these change with it: how many in its title, and which in its reasons.
void tell_of_others(Step& step, const std::vector<std::string>& others);

/// Of a host that is to get another release of OVN: a newer version of the one that it has which its apt
/// knows, or "".
std::string newest_of_release(const Facts& facts, const HostName& host, const PackagesSpec& spec);

}  // namespace kiln::resources
