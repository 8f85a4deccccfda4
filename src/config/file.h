#pragma once

#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "model/describe.h"

/// The top of the file, for the visitors of model/describe.h.

namespace kiln {

/// `[defaults]`: what every node and every port starts as.
struct Defaults {
  NodeSpec& node;
  RowSpec& port;
};

template <typename Visitor>
void describe(Visitor& visit, Defaults& defaults) {
  visit.defaults(
      {.name = "node",
       .doc = "What every node starts as: keys of [nodes.NAME], but none that only one node can have. A "
              "node's own key wins.",
       .example = "{ client = \"admin\" }"},
      defaults.node);
  visit.defaults(
      {.name = "port",
       .doc = "What every port starts as: keys of [switches.NAME.ports.NAME], but not `name`. A port's "
              "own key wins.",
       .example = "{ port-security = true }"},
      defaults.port);
}

/// The top of the file. `include` is gone when a file is decoded: the loader has followed it.
template <typename Visitor>
void describe(Visitor& visit, Desired& desired) {
  std::vector<std::string> include;
  visit({.name = "include",
         .doc =
             "More files, as paths or patterns such as `nodes/*.toml`, beside the one that includes them. It "
             "stands before the first table: below one it would be a key of that.",
         .example = "[\"nodes/*.toml\"]"},
        include);
  visit.table({.name = "cluster",
               .doc = "The deployment as a whole.",
               .example = "name = \"edge\"",
               .required = true},
              desired.cluster);
  visit.table({.name = "ssh", .doc = "How kiln reaches the nodes; a node's own `ssh` comes over it."},
              SshDefaults{desired.ssh, desired.ssh.places});
  visit.table({.name = "packages", .doc = "Where OVN and Open vSwitch come from."}, desired.packages);
  visit.table({.name = "rollout", .doc = "How nodes come to another release of OVN."}, desired.rollout);
  visit.table({.name = "central", .doc = "The databases and ovn-northd."}, desired.central);
  visit.table({.name = "safety", .doc = "What one apply may not do unasked."}, desired.safety);
  visit.table({.name = "firewall", .doc = "Who reaches the databases."}, desired.firewall);
  visit.table({.name = "audit", .doc = "What is told to whoever watches over security."}, desired.audit);
  visit.table({.name = "git", .doc = "Whose commits are applied."}, desired.git);
  visit.table({.name = "watch", .doc = "What `kiln watch` does by itself."}, desired.watch);
  visit.table({.name = "notify", .doc = "Whom `kiln watch` tells."}, desired.notify);
  visit.table({.name = "logging", .doc = "What the daemons log; `kiln logs` shows it."}, desired.logging);
  visit.table({.name = "ca", .doc = "The certificate authority of the deployment."}, desired.ca);
  visit.table(
      {.name = "bgp", .doc = "What nodes that speak BGP have in common; a node's own `bgp` comes over it."},
      BgpDefaults{desired.bgp, desired.bgp.places});
  NodeSpec node;
  node.bgp = desired.bgp;
  node.ssh = desired.ssh;
  std::vector<RowSpec> rows = catalog::fresh_rows();
  visit.table({.name = "defaults", .doc = "What nodes and ports have in common."},
              Defaults{.node = node, .port = catalog::fresh_in(rows, catalog::logical_switch_port())});
  visit.map(
      {.name = "nodes",
       .doc =
           "The hosts, by name. `n[1-3]` is a range: three nodes, in whose texts `{n}` is the number, `{x}` "
           "the number as two hexadecimal digits and `{name}` the name; `{n+10}` and `{x-1}` shift it.",
       .format = Format::label,
       .example = "n1"},
      desired.nodes, node);
  visit.map({.name = "clients",
             .doc = "Programs that use the databases with a certificate of their own, by name: a cloud "
                    "management system, a monitor.",
             .format = Format::label,
             .example = "neutron"},
            desired.clients, ClientSpec{});
  for (const RowSpec& fresh : rows)
    visit.map(fresh.kind->block, desired.rows[fresh.kind->name].change(), fresh);
  visit.map(
      {.name = "workloads",
       .doc =
           "Network namespaces wired to logical switch ports, by name; `vm[1-20]` is a range, as of nodes.",
       .format = Format::workload_name,
       .example = "vm1"},
      desired.workloads, WorkloadSpec{});
  visit.map({.name = "pause",
             .doc = "What is left as it is for a while: a node, or a resource by its id in plans, such as "
                    "`logical-switch/ls1`.",
             .format = Format::northbound_name,
             .example = "n1"},
            desired.pauses, PauseSpec{});
  visit.array({.name = "checks", .doc = "What must hold after every apply; `kiln verify` proves it too."},
              desired.checks);
}

}  // namespace kiln
