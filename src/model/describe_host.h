#pragma once

#include <string>
#include <vector>

#include "model/describe_description.h"
#include "model/field.h"
#include "model/spec.h"

/// The fields of bridges, ovn-controller's options and workloads; model/describe.h explains the visitor.

namespace kiln {

template <typename Visitor>
void describe(Visitor& visit, BondSpec& bond) {
  visit({.name = "interfaces",
         .doc = "Host interfaces that kiln adds to the bond and brings up. The bond's Port row is named "
                "`bond-<bridge>`.",
         .format = Format::link_name,
         .minimum = 2,
         .example = "[\"eth1\", \"eth2\"]"},
        bond.interfaces);
  visit({.name = "mode",
         .doc = "Port.bond_mode. `balance-tcp` requires LACP.",
         .choices = {"active-backup", "balance-slb", "balance-tcp"},
         .example = "\"balance-tcp\""},
        bond.mode);
  visit({.name = "lacp",
         .doc = "Port.lacp: whether the bond negotiates with the physical switch.",
         .choices = {"off", "active", "passive"},
         .example = "\"active\""},
        bond.lacp);
}

template <typename Visitor>
void describe(Visitor& visit, BridgeSpec& bridge) {
  visit({.name = "datapath",
         .doc = "Bridge.datapath_type: `system` is the kernel datapath, `netdev` the userspace datapath.",
         .choices = {"system", "netdev"},
         .example = "\"system\""},
        bridge.datapath);
  visit({.name = "port",
         .doc = "Host interface that kiln adds to the bridge as a port and brings up. A Linux bridge with an "
                "address is joined with a veth pair.",
         .format = Format::link_name,
         .example = "\"eth1\""},
        bridge.port);
  visit({.name = "address",
         .doc = "Address on the bridge itself, such as the node's tunnel endpoint. Without it, a new bridge "
                "gives the host no presence on its network.",
         .format = Format::interface,
         .example = "\"10.0.1.11/24\"",
         .own = true},
        bridge.address);
  visit({.name = "physnet",
         .doc = "Physical network that the bridge leads to. kiln adds `<physnet>:<bridge>` to Open_vSwitch "
                "external_ids:ovn-bridge-mappings, and keeps the other mappings.",
         .format = Format::physnet,
         .example = "\"public\""},
        bridge.physnet);
  visit.table({.name = "bond",
               .doc = "Open vSwitch bond of several host interfaces, instead of `port`.",
               .example = "{ interfaces = [\"eth1\", \"eth2\"] }"},
              bridge.bond);
  visit({.name = "mtu",
         .doc = "MTU of the bridge and of its `port` or bond members (Interface.mtu_request). By default, "
                "kiln does not change it.",
         .minimum = 1280,
         .maximum = 65535,
         .unit = "bytes",
         .example = "9000"},
        bridge.mtu);
  visit(description_field(), FreeText{});
}

template <typename Visitor>
void describe(Visitor& visit, PodmanSpec& podman) {
  visit({.name = "networks",
         .doc = "Switches that become podman networks of the same name. A container gets the port that has "
                "the container's name.",
         .format = Format::network_name,
         .reference = "switches",
         .example = R"(["web"])",
         .or_one = true},
        podman.networks);
}

/// `controller-options` of a node. Its keys are those that `kiln import` reads.
const Field& controller_options_field();

template <typename Visitor>
void describe(Visitor& visit, WorkloadSpec& workload) {
  visit({.name = "node",
         .doc = "Node that runs the workload. Changing it moves the workload.",
         .format = Format::node_name,
         .reference = "nodes",
         .example = "\"n1\"",
         .required = true},
        workload.node);
  visit({.name = "port",
         .doc = "Logical switch port of the workload. Interface external_ids:iface-id is set to the port's "
                "name. Either `port` or `iface-id` is required.",
         .format = Format::port_key,
         .reference = "ports",
         .example = "\"ls1/vm1\""},
        workload.port);
  visit({.name = "iface-id",
         .doc = "Name of a logical switch port that is not in the configuration, instead of `port`.",
         .format = Format::northbound_name,
         .example = "\"tenant-port-7\""},
        workload.iface_id);
  visit({.name = "mac",
         .doc = "MAC address of the workload's interface. Only for `iface-id`, which requires it unless "
                "`attach` is set.",
         .format = Format::mac,
         .example = "\"02:ac:10:ff:00:77\""},
        workload.mac);
  visit({.name = "type",
         .doc = "Type of the workload's interface: a veth pair, or an Open vSwitch `internal` port. An "
                "internal port is recreated whenever ovs-vswitchd restarts.",
         .choices = {"veth", "internal"},
         .example = "\"internal\""},
        workload.type);
  visit({.name = "attach",
         .doc = "Interface to connect to the port, such as a tap or a container's veth. It may appear later. "
                "kiln then creates no namespace, and never configures or deletes the interface.",
         .format = Format::link_name,
         .example = "\"tap0\""},
        workload.attach);
  std::vector<std::string> ips = workload.ips();
  visit({.name = "ip",
         .doc = "Addresses of the workload's interface. If the port lists addresses, they must be among "
                "them. Defaults to those addresses of the port whose prefix length is known; `[]` means "
                "none.",
         .format = Format::interface,
         .example = "\"172.16.255.11/24\"",
         .or_one = true},
        ips);
  workload.set_ips(ips);
  visit({.name = "dhcp",
         .doc = "If true, a DHCP client (systemd-networkd) in the namespace gets the addresses and routes, "
                "by DHCPv4, DHCPv6 and router advertisements.",
         .example = "true"},
        workload.dhcp);
  visit({.name = "mtu",
         .doc = "MTU of the workload's interface. The switch's `mtu` replaces the default. 1400 leaves room "
                "for Geneve on an underlay with an MTU of 1500.",
         .minimum = 576,
         .maximum = 9000,
         .unit = "bytes",
         .example = "1400"},
        workload.mtu);
  visit({.name = "protect",
         .doc =
             "If true, kiln does not delete this workload, even if you remove it from the configuration. To "
             "delete it, first apply `protect = false`. Stored in external_ids:kiln-protect of its Port row.",
         .example = "true"},
        workload.protect);
  visit(description_field(), FreeText{});
}

}  // namespace kiln
