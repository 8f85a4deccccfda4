#pragma once

#include "model/field.h"
#include "model/spec.h"

/// The fields of [firewall] and [ca], as model/describe.h has the others.

namespace kiln {

template <typename Visitor>
void describe(Visitor& visit, FirewallSpec& firewall) {
  visit({.name = "manage",
         .doc = "`nftables`: a table of kiln's own on each node lets to the ports of the databases and the "
                "tunnels only who needs them, and touches no other port; `firewalld`: a policy does.",
         .choices = {"none", "nftables", "firewalld"},
         .example = "\"nftables\""},
        firewall.manage);
  visit({.name = "zone",
         .doc = "The zone of firewalld that the rules are for; without it, whichever an interface is in.",
         .format = Format::user,
         .example = "\"internal\""},
        firewall.zone);
  visit({.name = "clients",
         .doc = "Networks of others who use both databases, such as a cloud management system.",
         .format = Format::network,
         .example = "[\"192.0.2.200/32\"]"},
        firewall.clients);
  visit({.name = "chassis",
         .doc = "Networks of chassis that are no nodes of this file, and of the ends of their tunnels.",
         .format = Format::network,
         .example = "[\"198.51.100.0/24\"]"},
        firewall.chassis);
}

template <typename Visitor>
void describe(Visitor& visit, SignSpec& sign) {
  visit({.name = "command",
         .doc = "Program and arguments, run in `dir`: it reads a certificate request (PEM) and prints the "
                "certificate, with the names and usages that the request asks for.",
         .minimum = 1,
         .example = "[\"./sign\"]",
         .repeats = true},
        sign.command);
  visit({.name = "environment",
         .doc = "Variables with its secrets: no other program that kiln starts gets them.",
         .example = "[\"VAULT_TOKEN\"]"},
        sign.environment);
}

template <typename Visitor>
void describe(Visitor& visit, CaSpec& ca) {
  visit({.name = "mode",
         .doc = "`self-signed`: kiln makes an authority in `dir`; `provided`: `ca.pem` and `ca.key` are "
                "there; `external`: `ca.pem` is, and `sign` issues.",
         .choices = {"self-signed", "provided", "external"},
         .example = "\"self-signed\""},
        ca.mode);
  visit({.name = "dir",
         .doc = "Folder of the authority on the machine that kiln runs on: `ca.pem` and `ca.key`.",
         .format = Format::path,
         .example = "\"pki\""},
        ca.dir);
  visit({.name = "passphrase",
         .doc = "Where to find the passphrase that encrypts `ca.key`.",
         .example = "{ env = \"KILN_CA_PASSPHRASE\" }"},
        ca.passphrase);
  visit({.name = "lifetime-days",
         .doc = "How long the certificate of a self-signed authority is valid.",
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
         .doc = "How long before its end a certificate of a daemon or client is due, but not in the first "
                "quarter of its life; without it, a third of that.",
         .format = Format::time_span,
         .example = "\"30d\""},
        ca.renew_before);
  visit.table({.name = "sign",
               .doc = "Who issues certificates where `mode` is external.",
               .example = "{ command = [\"./sign\"] }"},
              ca.sign);
  visit({.name = "trust",
         .doc = "Files with further authorities that every daemon trusts: whoever has a certificate of one "
                "is let in.",
         .format = Format::path,
         .example = "[\"other-root.pem\"]"},
        ca.trust);
  visit({.name = "shared-root",
         .doc = "True: the authority may be an intermediate. Open vSwitch checks nothing but the chain, so "
                "that any certificate under its root is let in, of other intermediates too.",
         .example = "true"},
        ca.shared_root);
}

template <typename Visitor>
void describe(Visitor& visit, TlsSpec& tls) {
  visit({.name = "min-version",
         .doc = "The oldest version of TLS that is taken (ovsdb-server(1), --ssl-protocols); 1.3 needs Open "
                "vSwitch 3.5 on every node.",
         .choices = {"1.2", "1.3"},
         .example = "\"1.3\""},
        tls.min_version);
  visit({.name = "ciphers",
         .doc =
             "Those of TLS 1.2 (ovsdb-server(1), --ssl-ciphers); without it, ECDHE with AES-GCM or ChaCha20.",
         .choices = {"ECDHE-ECDSA-AES128-GCM-SHA256", "ECDHE-ECDSA-AES256-GCM-SHA384",
                     "ECDHE-ECDSA-CHACHA20-POLY1305"},
         .minimum = 1,
         .example = "[\"ECDHE-ECDSA-AES256-GCM-SHA384\"]"},
        tls.ciphers);
}

template <typename Visitor>
void describe(Visitor& visit, ClientSpec& client) {
  visit({.name = "node",
         .doc = "Where its key is made, in /etc/kiln/pki/client-NAME; a node that runs nothing else has "
                "`services = []`.",
         .format = Format::label,
         .reference = "nodes",
         .example = "\"n1\"",
         .required = true},
        client.node);
  visit({.name = "user", .doc = "Who owns its key there.", .format = Format::user, .example = "\"neutron\""},
        client.user);
  visit({.name = "common-name",
         .doc = "Of its certificate; without it, NAME.client.",
         .format = Format::network_name,
         .example = "\"neutron.example.net\""},
        client.common_name);
  visit({.name = "lifetime-days",
         .doc = "How long its certificate is valid; without it, `leaf-lifetime-days` of [ca].",
         .minimum = 1,
         .maximum = 3650,
         .unit = "days",
         .example = "90"},
        client.lifetime_days);
}

template <typename Visitor>
void describe(Visitor& visit, OwnCertificateSpec& own) {
  visit({.name = "key",
         .doc = "Absolute path of the private key on the node (PEM).",
         .example = "\"/etc/ssl/private/ovn.key\"",
         .required = true},
        own.key);
  visit({.name = "certificate",
         .doc = "Absolute path of its certificate there.",
         .example = "\"/etc/ssl/ovn.pem\"",
         .required = true},
        own.certificate);
}

}  // namespace kiln
