#pragma once

#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "config/decoding/describe_modules.h"
#include "model/describe.h"
#include "model/describe_provider.h"

/// The top of the file, for the visitors of model/describe.h.

namespace kiln {

/// `[defaults]`: what every node, switch and port starts as.
struct Defaults {
  NodeSpec& node;
  RowSpec& port;
  RowSpec& logical_switch;
};

template <typename Visitor>
void describe(Visitor& visit, Defaults& defaults) {
  visit.defaults({.name = "node",
                  .doc = "Default values for every node. Accepts the keys of [nodes.NAME], except those that "
                         "must be unique, such as `address`. A key set on a node overrides the default.",
                  .example = "{ client = \"admin\" }"},
                 defaults.node);
  visit.defaults(
      {.name = "port",
       .doc = "Default values for every switch port. Accepts the keys of [switches.NAME.ports.NAME], except "
              "those that must be unique, such as `name`. A key set on a port overrides the default.",
       .example = "{ port-security = true }"},
      defaults.port);
  visit.defaults(
      {.name = "switch",
       .doc = "Default values for every switch. Accepts the keys of [switches.NAME], except those that must "
              "be unique, such as `subnet`. A key set on a switch overrides the default. A switch ignores a "
              "default that it cannot use, such as `dns-servers` without a `subnet`.",
       .example = "{ dns-servers = \"192.0.2.53\" }"},
      defaults.logical_switch);
}

/// The top of the file. `include`, `modules` and `variables` are gone when a file is decoded: the loader has
/// followed them.
template <typename Visitor>
void describe(Visitor& visit, Desired& desired) {
  std::vector<std::string> include;
  visit({.name = "include",
         .doc = "Other configuration files to read, as paths or patterns such as `nodes/*.toml`, relative to "
                "the including file. Put `include` before the first table; otherwise TOML treats it as a key "
                "of that table.",
         .example = "[\"nodes/*.toml\"]"},
        include);
  visit.table({.name = "cluster",
               .doc = "Settings of the whole deployment.",
               .example = "name = \"edge\"",
               .required = true},
              desired.cluster);
  visit.table(
      {.name = "northbound",
       .doc = "An existing northbound database that kiln connects to directly. kiln then manages only "
              "its own logical networks there, and needs neither [nodes] nor [ca]."},
      desired.northbound);
  visit.table({.name = "southbound",
               .doc = "The southbound database that goes with [northbound]. kiln only reads it, to show the "
                      "chassis in `kiln status` and to back it up. The TLS files default to those of "
                      "[northbound]."},
              desired.southbound);
  visit.table({.name = "ssh", .doc = "SSH settings for all nodes. A node's `ssh` table overrides them."},
              SshDefaults{desired.ssh, desired.ssh.places});
  visit.table({.name = "packages", .doc = "The package source and the releases of OVN and Open vSwitch."},
              desired.packages);
  visit.table(
      {.name = "rollout", .doc = "How upgrades, and risky changes to chassis, are rolled out to the nodes."},
      desired.rollout);
  visit.table(
      {.name = "central", .doc = "Settings of the central nodes, which run the databases and ovn-northd."},
      desired.central);
  visit.table({.name = "safety", .doc = "Limits on destructive changes in one apply."}, desired.safety);
  visit.table({.name = "firewall", .doc = "Firewall rules for the database and tunnel ports."},
              desired.firewall);
  visit.table({.name = "audit", .doc = "Logging of security events."}, desired.audit);
  visit.table({.name = "git", .doc = "Which git commits kiln accepts."}, desired.git);
  visit.table({.name = "watch", .doc = "Which changes `kiln watch` applies automatically."}, desired.watch);
  visit.table({.name = "notify", .doc = "Where `kiln watch` sends notifications."}, desired.notify);
  visit.table({.name = "provider", .doc = "The network provider: the REST API of `kiln serve`."},
              desired.provider);
  visit.table({.name = "logging", .doc = "Log settings of the daemons. `kiln logs` shows the logs."},
              desired.logging);
  visit.table({.name = "ca", .doc = "The certificate authority (CA) of the deployment."}, desired.ca);
  visit.table(
      {.name = "bgp", .doc = "BGP settings for all nodes that use BGP. A node's `bgp` table overrides them."},
      BgpDefaults{desired.bgp, desired.bgp.places});
  NodeSpec node;
  node.bgp = desired.bgp;
  node.ssh = desired.ssh;
  std::vector<RowSpec> rows = catalog::fresh_rows();
  visit.table({.name = "defaults", .doc = "Default values for nodes, switches and switch ports."},
              Defaults{.node = node,
                       .port = catalog::fresh_in(rows, catalog::logical_switch_port()),
                       .logical_switch = catalog::fresh_in(rows, catalog::logical_switch())});
  visit.map({.name = "nodes",
             .doc = "The nodes, by name. A name can be a range: `n[1-3]` defines three nodes. In the strings "
                    "of a range, `{n}` is the number, `{x}` is the number as two hexadecimal digits and "
                    "`{name}` is the name. `{n+10}` and `{x-1}` add an offset.",
             .format = Format::node_name,
             .example = "n1",
             .takes_ranges = true},
            desired.nodes, node);
  visit.map({.name = "clients",
             .doc = "External programs that connect to the databases with their own certificate, by name, "
                    "such as a cloud management system or a monitoring tool.",
             .format = Format::label,
             .example = "neutron"},
            desired.clients, ClientSpec{});
  visit.table({.name = "global", .doc = "Settings for all logical networks in the northbound database."},
              desired.global);
  for (const RowSpec& fresh : rows)
    visit.map(fresh.kind->block, desired.rows[fresh.kind->name].change(), fresh);
  visit.map({.name = "security-groups",
             .doc = "Stateful firewalls, by name. A port joins a group with its key `security-groups`.",
             .format = Format::network_name,
             .example = "web"},
            desired.security_groups, SecurityGroupSpec{});
  visit.map({.name = "workloads",
             .doc = "Network namespaces attached to logical switch ports, by name. As with nodes, a name can "
                    "be a range, such as `vm[1-20]`.",
             .format = Format::workload_name,
             .example = "vm1",
             .takes_ranges = true},
            desired.workloads, WorkloadSpec{});
  visit.map({.name = "pause",
             .doc = "Nodes or resources that kiln temporarily does not change. Use a node name, or a "
                    "resource id from a plan, such as `logical-switch/ls1`.",
             .format = Format::northbound_name,
             .example = "n1"},
            desired.pauses, PauseSpec{});
  visit.array({.name = "checks",
               .doc = "Traffic that must be allowed or denied. `kiln test` checks it in a sandbox; `kiln "
                      "apply` and `kiln verify` check it on the deployment.",
               .is_appended = true},
              desired.checks);
  std::map<std::string, config::ModuleSpec> instances;
  describe_modules(visit, instances);
  std::map<std::string, config::VariableSpec> variables;
  describe_variables(visit, variables);
}

}  // namespace kiln
