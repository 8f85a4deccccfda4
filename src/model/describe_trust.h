#pragma once

#include "model/describe_description.h"
#include "model/field.h"
#include "model/spec.h"

/// The fields of [firewall] and [ca], as model/describe.h has the others.

namespace kiln {

template <typename Visitor>
void describe(Visitor& visit, FirewallSpec& firewall) {
  visit({.name = "manage",
         .doc = "How kiln restricts the database and tunnel ports to the hosts that need them. `nftables`: "
                "with its own table on each node; `firewalld`: with a policy. Other ports are not affected.",
         .choices = {"none", "nftables", "firewalld"},
         .example = "\"nftables\""},
        firewall.manage);
  visit({.name = "zone",
         .doc = "firewalld zone that the rules apply to. By default, they apply to every zone.",
         .format = Format::user,
         .example = "\"internal\""},
        firewall.zone);
  visit({.name = "clients",
         .doc = "Networks of external clients of both databases, such as a cloud management system.",
         .format = Format::network,
         .example = "[\"192.0.2.200/32\"]"},
        firewall.clients);
  visit({.name = "chassis",
         .doc = "Networks of chassis that are not in this configuration, including their tunnel endpoints.",
         .format = Format::network,
         .example = "[\"198.51.100.0/24\"]"},
        firewall.chassis);
}

template <typename Visitor>
void describe(Visitor& visit, SignSpec& sign) {
  visit({.name = "command",
         .doc = "Program and arguments, run in `dir`. The program reads a certificate request (PEM) and "
                "prints a certificate with the requested names and usages.",
         .minimum = 1,
         .example = "[\"./sign\"]",
         .repeats = true},
        sign.command);
  visit(
      {.name = "environment",
       .doc = "Environment variables that hold the command's secrets. kiln passes them to no other program.",
       .example = "[\"VAULT_TOKEN\"]"},
      sign.environment);
}

template <typename Visitor>
void describe(Visitor& visit, CaSpec& ca) {
  visit({.name = "mode",
         .doc = "`self-signed`: kiln creates a CA in `dir`; `provided`: you put `ca.pem` and `ca.key` in "
                "`dir`; `external`: you put `ca.pem` in `dir`, and the `sign` command issues certificates.",
         .choices = {"self-signed", "provided", "external"},
         .example = "\"self-signed\""},
        ca.mode);
  visit({.name = "dir",
         .doc = "Directory on the local machine that holds the CA's `ca.pem` and `ca.key`.",
         .format = Format::path,
         .example = "\"pki\""},
        ca.dir);
  visit({.name = "passphrase",
         .doc = "Where to read the passphrase that encrypts `ca.key`.",
         .example = "{ env = \"KILN_CA_PASSPHRASE\" }"},
        ca.passphrase);
  visit({.name = "lifetime-days",
         .doc = "How long the certificate of a self-signed CA is valid.",
         .minimum = 1,
         .maximum = 36500,
         .unit = "days",
         .example = "3650"},
        ca.lifetime_days);
  visit({.name = "leaf-lifetime-days",
         .doc = "How long the certificates of daemons and clients are valid.",
         .minimum = 1,
         .maximum = 3650,
         .unit = "days",
         .example = "365"},
        ca.leaf_lifetime_days);
  visit({.name = "renew-before",
         .doc = "How long before its expiry a daemon or client certificate is due for renewal. Defaults to a "
                "third of its lifetime. A certificate is never due in the first quarter of its lifetime.",
         .format = Format::time_span,
         .example = "\"30d\""},
        ca.renew_before);
  visit.table({.name = "sign",
               .doc = "Command that issues certificates when `mode` is `external`.",
               .example = "{ command = [\"./sign\"] }"},
              ca.sign);
  visit({.name = "trust",
         .doc = "Files with additional CA certificates that every daemon trusts. Any certificate from these "
                "CAs is accepted.",
         .format = Format::path,
         .example = "[\"other-root.pem\"]"},
        ca.trust);
  visit({.name = "shared-root",
         .doc = "If true, allow an intermediate CA. Open vSwitch verifies only the chain, so it accepts "
                "every certificate under the same root CA, including those from other intermediate CAs.",
         .example = "true"},
        ca.shared_root);
}

template <typename Visitor>
void describe(Visitor& visit, TlsSpec& tls) {
  visit({.name = "min-version",
         .doc = "Minimum TLS version (ovsdb-server(1), --ssl-protocols). 1.3 requires Open vSwitch 3.5 on "
                "every node.",
         .choices = {"1.2", "1.3"},
         .example = "\"1.3\""},
        tls.min_version);
  visit({.name = "ciphers",
         .doc = "TLS 1.2 cipher suites (ovsdb-server(1), --ssl-ciphers). Defaults to ECDHE with AES-GCM or "
                "ChaCha20.",
         .choices = {"ECDHE-ECDSA-AES128-GCM-SHA256", "ECDHE-ECDSA-AES256-GCM-SHA384",
                     "ECDHE-ECDSA-CHACHA20-POLY1305"},
         .minimum = 1,
         .example = "[\"ECDHE-ECDSA-AES256-GCM-SHA384\"]"},
        tls.ciphers);
}

template <typename Visitor>
void describe(Visitor& visit, ClientSpec& client) {
  visit({.name = "node",
         .doc = "Node on which the client's key is created, in /etc/kiln/pki/client-NAME. Set `services = "
                "[]` on a node that runs nothing else. Either `node` or `nodes` is required.",
         .format = Format::node_name,
         .reference = "nodes",
         .example = "\"n1\""},
        client.node);
  visit({.name = "nodes",
         .doc = "Several nodes, each with its own key, or `all`. For Incus, `all` means all chassis.",
         .format = Format::node_name,
         .minimum = 1,
         .example = R"(["n1", "n2"])",
         .or_one = true,
         .takes_ranges = true},
        client.nodes);
  visit({.name = "type",
         .doc = "With `incus`, kiln also links the TLS files into /etc/ovn, sets "
                "`network.ovn.northbound_connection`, and restarts Incus after a change.",
         .choices = {"generic", "incus"},
         .example = R"("incus")"},
        client.type);
  visit({.name = "restart",
         .doc = "systemd units to restart after the client's certificate, the CA or the database addresses "
                "change. The nodes restart them one at a time. A stopped unit stays stopped.",
         .example = R"(["neutron-server.service"])",
         .or_one = true},
        client.restart);
  visit({.name = "user",
         .doc = "User who owns the key on that node.",
         .format = Format::user,
         .example = "\"neutron\""},
        client.user);
  visit({.name = "common-name",
         .doc = "Common name of the client's certificate. Defaults to NAME.client.",
         .format = Format::network_name,
         .example = "\"neutron.example.net\""},
        client.common_name);
  visit({.name = "lifetime-days",
         .doc = "How long the client's certificate is valid. Defaults to `leaf-lifetime-days` in [ca].",
         .minimum = 1,
         .maximum = 3650,
         .unit = "days",
         .example = "90"},
        client.lifetime_days);
  visit(description_field(), FreeText{});
}

template <typename Visitor>
void describe(Visitor& visit, OwnCertificateSpec& own) {
  visit({.name = "key",
         .doc = "Absolute path of the private key on the node (PEM).",
         .example = "\"/etc/ssl/private/ovn.key\"",
         .required = true},
        own.key);
  visit({.name = "certificate",
         .doc = "Absolute path of the certificate on the node.",
         .example = "\"/etc/ssl/ovn.pem\"",
         .required = true},
        own.certificate);
  visit(
      {.name = "ca-cert",
       .doc = "For ovn-controller: the CA file on the node with which it already runs. kiln does not restart "
              "it to switch to the managed paths while this file has the CAs that the deployment trusts.",
       .example = "\"/etc/ssl/ovn-ca.pem\""},
      own.ca_cert);
}

}  // namespace kiln
