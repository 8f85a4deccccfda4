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
/// A network configuration of version 2, with one interface for each port that has a MAC address.
std::string ports_cloud_init(const std::vector<survey::ListedPort>& ports);

}  // namespace kiln::render
