#pragma once

#include <string>
#include <vector>

#include "survey/port_list.h"

/// The formats of `kiln ports` for other programs. Where a program restricts names, each other character is
/// replaced, and a number keeps the names distinct.

namespace kiln::render {

/// Lines for hosts(5), one for each address.
std::string ports_hosts(const std::vector<survey::ListedPort>& ports);
/// An inventory in Ansible's INI format, which it reads under any file name, of the ports with an IP address.
std::string ports_ansible(const std::vector<survey::ListedPort>& ports);
/// A network configuration of version 2, with one interface for each port that has a MAC address. If the
/// ports are those of one guest, only the first gateway of each IP version is a default route.
std::string ports_cloud_init(const std::vector<survey::ListedPort>& ports, bool is_one_guest);
/// The `devices` of an Incus instance, as YAML: `eth0` for the first port, and so on.
std::string ports_incus(const std::vector<survey::ListedPort>& ports);

/// A warning that no workload attaches the port's link, with the table to add.
std::string unattached_warning(const survey::ListedPort& port);

}  // namespace kiln::render
