#pragma once

#include <map>
#include <string>
#include <vector>

#include "resources/context.h"

/// Where the ports of the northbound are plugged in: Interface.external_ids:iface-id on the hosts
/// (ovn-controller(8)).

namespace kiln::resources {

/// True if Open vSwitch has run on the host and is now stopped, so that it may hold rows of this deployment
/// that cannot be read. False after `kiln destroy`.
bool is_switch_stopped(const Context& context, const HostName& host);

/// A host that did not tell its ports: what runs there is not known.
struct Silent {
  HostName name;
  bool starts = false;  ///< its Open vSwitch is stopped: this plan starts it, and it binds what is there
};
/// Of those that were asked: a plan that is looked at again asks only whom it is about.
std::vector<Silent> silent_hosts(const Context& context);

/// Ports that may be plugged in where nothing can be done about it now, by name, each with the reason: on
/// hosts that are left out, and those that are up while no host that answers has them. Whoever renames one,
/// deletes it or gives it to another host cuts off what runs there.
std::map<std::string, std::string> ports_out_of_reach(const Context& context);

/// Ports of logical switches that cannot be changed as one likes.
struct PortsInUse {
  std::map<std::string, std::string> out_of_reach;  ///< ports_out_of_reach()
  /// Why ports keep their names for now, by their keys in the file: an interface is bound by the port's name
  /// (ovn-controller(8), external_ids:iface-id), so that both change together.
  std::map<std::string, std::string> names_kept;
};
/// Context::ports_in_use() is for all who ask.
PortsInUse find_ports_in_use(const Context& context);

/// find_ports_in_use(), computed once for each context.
const PortsInUse& ports_in_use(const Context& context);

}  // namespace kiln::resources
