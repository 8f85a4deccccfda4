#pragma once

#include <string>
#include <vector>

/// Scripts that connect the interfaces of guests to br-int. They print their errors to stderr.

namespace kiln::transport {

/// `settings` are columns of the Interface row, as `ovs-vsctl set` takes them. Both scripts keep the caller's
/// environment, such as OVS_RUNDIR.
std::string plug_script(const std::string& link, const std::vector<std::string>& settings);
std::string unplug_script(const std::string& link);

/// A veth pair between br-int and a container.
struct ContainerLink {
  std::string link;         ///< the host's end
  std::string netns;        ///< the path of the container's network namespace
  std::string inner;        ///< the container's end
  std::string port;         ///< the name of the logical port
  std::string quoted_port;  ///< the same as a string of OVSDB
  std::string mac;
  std::vector<std::string> addresses;
  int mtu = 0;
  std::vector<std::string> commands;  ///< for `ip -batch` in the namespace
  std::vector<std::string> settings;  ///< as for plug_script()
};

/// Succeeds when the port forwards packets. It leaves nothing behind if it fails, and never takes a port that
/// is in use.
std::string connect_container_script(const ContainerLink& container);
std::string disconnect_container_script(const std::string& link);
/// Removes the links of containers that are gone, and prints a line for each.
std::string sweep_containers_script();

}  // namespace kiln::transport
