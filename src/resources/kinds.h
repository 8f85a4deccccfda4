#pragma once

#include <vector>

#include "resources/resource.h"

/// What the table in kinds.cc names of the kinds that are written by hand.

namespace kiln::resources {

struct Context;

/// Kind::make of each.
void make_marks(const Context& context, Resources& resources);
void make_guards(const Context& context, Resources& resources);
void make_packages(const Context& context, Resources& resources);
void make_package_files(const Context& context, Resources& resources);
void make_openvswitch_packages(const Context& context, Resources& resources);
void make_authority(const Context& context, Resources& resources);
void make_trust(const Context& context, Resources& resources);
void make_certificates(const Context& context, Resources& resources);
void make_firewalls(const Context& context, Resources& resources);
void make_reach(const Context& context, Resources& resources);
void make_databases(const Context& context, Resources& resources);
void make_listeners(const Context& context, Resources& resources);
void make_election_timers(const Context& context, Resources& resources);
void make_schemas(const Context& context, Resources& resources);
void make_northd(const Context& context, Resources& resources);
void make_clients(const Context& context, Resources& resources);
void make_incus_links(const Context& context, Resources& resources);
void make_client_services(const Context& context, Resources& resources);
void make_rbac(const Context& context, Resources& resources);
void make_relays(const Context& context, Resources& resources);
void make_openvswitch(const Context& context, Resources& resources);
void make_bridges(const Context& context, Resources& resources);
void make_chassis(const Context& context, Resources& resources);
void make_chassis_options(const Context& context, Resources& resources);
void make_workloads(const Context& context, Resources& resources);
void make_modes(const Context& context, Resources& resources);
void make_policies(const Context& context, Resources& resources);
void make_asns(const Context& context, Resources& resources);
void make_vrfs(const Context& context, Resources& resources);
void make_bgp_ports(const Context& context, Resources& resources);
void make_bgp_daemons(const Context& context, Resources& resources);
void make_provider_users(const Context& context, Resources& resources);
void make_provider_gateways(const Context& context, Resources& resources);
void make_providers(const Context& context, Resources& resources);
void make_attach_hooks(const Context& context, Resources& resources);
void make_podman(const Context& context, Resources& resources);
void make_nodes(const Context& context, Resources& resources);
void make_deployment(const Context& context, Resources& resources);

/// What of a kind is on a node, also where the file no longer has it: Kind::marks_on. Of the packages these
/// are the conditions that keep their daemons from making a database.
std::vector<Probe> marks_of_packages(const HostName& node);
std::vector<Probe> marks_of_package_files(const HostName& node);
std::vector<Probe> marks_of_certificates(const HostName& node);
std::vector<Probe> marks_of_firewall(const HostName& node);
std::vector<Probe> marks_of_reach(const HostName& node);
std::vector<Probe> marks_of_northd(const HostName& node);
std::vector<Probe> marks_of_client(const HostName& node);
std::vector<Probe> marks_of_incus(const HostName& node);
std::vector<Probe> marks_of_relay(const HostName& node);
std::vector<Probe> marks_of_openvswitch(const HostName& node);
std::vector<Probe> marks_of_chassis(const HostName& node);
std::vector<Probe> marks_of_provider_user(const HostName& node);
std::vector<Probe> marks_of_provider(const HostName& node);
std::vector<Probe> marks_of_attach_hook(const HostName& node);
std::vector<Probe> marks_of_podman(const HostName& node);
std::vector<Probe> marks_of_logging(const HostName& node);
std::vector<Probe> marks_of_workloads(const HostName& node);

}  // namespace kiln::resources
