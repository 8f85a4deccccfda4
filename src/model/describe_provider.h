#pragma once

#include "model/field.h"
#include "model/provider.h"

/// The fields of `[provider]`.

namespace kiln {

template <typename Visitor>
void describe(Visitor& visit, ProviderUser& user) {
  visit({.name = "password",
         .doc = "Where to read the user's password.",
         .example = R"({ env = "KILN_PROVIDER_PASSWORD" })"},
        user.password);
  visit(
      {.name = "password-hash",
       .doc = "A salted hash of the password instead, as `openssl passwd -6` or `mkpasswd` prints it.",
       .example =
           R"("$6$example$xncFNAAHtnAQlVtoudPqIjjhlmiVn4YYF6X1aW/AWaSvmOI4EVxb17qVFXHcbyt3Dev92EFu7/zb50lGmU5zq/")"},
      user.password_hash);
  visit({.name = "role",
         .doc = "An `admin` manages all projects. A `member` manages its own project, and a `reader` only "
                "reads it.",
         .choices = {"admin", "member", "reader"},
         .example = R"("admin")"},
        user.role);
  visit({.name = "project",
         .doc = "Name of the user's project. Defaults to the name of the user.",
         .format = Format::network_name,
         .example = R"("admin")"},
        user.project);
}

template <typename Visitor>
void describe(Visitor& visit, OvirtSsoSpec& sso) {
  visit({.name = "url",
         .doc = "Base URL of the oVirt engine.",
         .example = R"("https://engine.example.net/ovirt-engine")",
         .required = true},
        sso.url);
  visit({.name = "ca-cert",
         .doc = "CA that signed the engine's certificate. Defaults to the system's CAs.",
         .format = Format::path,
         .example = R"("engine-ca.pem")"},
        sso.ca_cert);
  visit({.name = "client-id",
         .doc = "Client id of the provider in the engine's SSO.",
         .example = R"("ovirt-provider-ovn")",
         .required = true},
        sso.client_id);
  visit({.name = "client-secret",
         .doc = "Where to read the secret of that client.",
         .example = R"({ env = "KILN_SSO_SECRET" })",
         .required = true},
        sso.client_secret);
  visit({.name = "user",
         .doc = "Admits the user with this name, including the profile.",
         .example = R"("admin@ovirt@internalsso")"},
        sso.user);
  visit({.name = "group", .doc = "Admits the members of this group.", .example = R"("NetAdmin")"}, sso.group);
  visit({.name = "group-attribute",
         .doc = "The attribute of a group that `group` is compared with.",
         .example = R"("name")"},
        sso.group_attribute);
  visit({.name = "role-id",
         .doc = "Admits the users who have the role with this id.",
         .example = R"("def00005-0000-0000-0000-def000000005")"},
        sso.role_id);
  visit({.name = "timeout-s",
         .doc = "How long to wait for the engine.",
         .minimum = 1,
         .maximum = 300,
         .unit = "seconds",
         .example = "10"},
        sso.timeout_s);
}

template <typename Visitor>
void describe(Visitor& visit, ProviderDefaults& defaults) {
  visit({.name = "mtu",
         .doc = "MTU of a new network. Defaults to 1400; to 1500 on a physical network; and to 1442 with "
                "oVirt compatibility.",
         .minimum = 576,
         .maximum = 9000,
         .unit = "bytes",
         .example = "1442"},
        defaults.mtu);
  visit({.name = "port-security",
         .doc = "`port_security_enabled` of a new network. With oVirt compatibility, it defaults to false.",
         .example = "false"},
        defaults.port_security);
  visit({.name = "dns-servers",
         .doc = "Resolvers for subnets without `dns_nameservers`.",
         .format = Format::ip,
         .example = R"(["192.0.2.53"])",
         .or_one = true},
        defaults.dns_servers);
  visit({.name = "router-options",
         .doc = "Logical_Router.options of every router. They override those that kiln sets.",
         .example = R"({ mac_binding_age_threshold = "600" })"},
        defaults.router_options);
  visit({.name = "gateway-mtu",
         .doc = "Largest packet that passes a router's gateway. Defaults to the least MTU of the router's "
                "networks. With 0, and by default with oVirt compatibility, sizes are not checked.",
         .minimum = 0,
         .maximum = 65535,
         .unit = "bytes",
         .example = "1500"},
        defaults.gateway_mtu);
  visit({.name = "announce",
         .doc = "If false, gateways send no gratuitous ARP for floating IPs.",
         .example = "false"},
        defaults.announce);
  visit({.name = "reside-on-gateway",
         .doc = "If false, every chassis routes for a router's VLAN and flat networks, and needs "
                "`ovn-chassis-mac-mappings`. By default, only the router's gateway does.",
         .example = "false"},
        defaults.reside_on_gateway);
}

template <typename Visitor>
void describe(Visitor& visit, ProviderQuotas& quotas) {
  visit({.name = "network",
         .doc = "Maximum number of networks in a project, or -1 for no limit.",
         .minimum = -1,
         .maximum = 2147483647,
         .example = "100"},
        quotas.network);
  visit({.name = "subnet",
         .doc = "Maximum number of subnets in a project, or -1 for no limit.",
         .minimum = -1,
         .maximum = 2147483647,
         .example = "100"},
        quotas.subnet);
  visit({.name = "port",
         .doc = "Maximum number of ports in a project, or -1 for no limit.",
         .minimum = -1,
         .maximum = 2147483647,
         .example = "100"},
        quotas.port);
  visit({.name = "router",
         .doc = "Maximum number of routers in a project, or -1 for no limit.",
         .minimum = -1,
         .maximum = 2147483647,
         .example = "100"},
        quotas.router);
  visit({.name = "floating-ip",
         .doc = "Maximum number of floating IPs in a project, or -1 for no limit.",
         .minimum = -1,
         .maximum = 2147483647,
         .example = "100"},
        quotas.floating_ip);
  visit({.name = "security-group",
         .doc = "Maximum number of security groups in a project, or -1 for no limit.",
         .minimum = -1,
         .maximum = 2147483647,
         .example = "100"},
        quotas.security_group);
  visit({.name = "security-group-rule",
         .doc = "Maximum number of security group rules in a project, or -1 for no limit.",
         .minimum = -1,
         .maximum = 2147483647,
         .example = "100"},
        quotas.security_group_rule);
}

template <typename Visitor>
void describe(Visitor& visit, ProviderLimits& limits) {
  visit({.name = "max-mtu",
         .doc = "Largest MTU of a network. Defaults to 9000, and to 65535 with oVirt compatibility.",
         .minimum = 576,
         .maximum = 65535,
         .unit = "bytes",
         .example = "1442"},
        limits.max_mtu);
  visit({.name = "body-bytes",
         .doc = "Largest body of a request.",
         .minimum = 1024,
         .maximum = 16777216,
         .unit = "bytes",
         .example = "65536"},
        limits.body_bytes);
  visit({.name = "connections",
         .doc = "Maximum number of open connections.",
         .minimum = 1,
         .maximum = 100000,
         .example = "500"},
        limits.connections);
  visit({.name = "connections-per-address",
         .doc = "Maximum number of open connections from one IP address that is not in `trusted-proxies`.",
         .minimum = 1,
         .maximum = 100000,
         .example = "50"},
        limits.connections_per_address);
  visit({.name = "timeout-s",
         .doc = "Time in which a client must send a request, or read a response.",
         .minimum = 1,
         .maximum = 3600,
         .unit = "seconds",
         .example = "10"},
        limits.timeout_s);
  visit({.name = "failed-logins",
         .doc = "Maximum number of failed logins of one user from one IP address in a minute. All users of "
                "an address together may have ten times as many.",
         .minimum = 1,
         .maximum = 100000,
         .example = "5"},
        limits.failed_logins);
}

template <typename Visitor>
void describe(Visitor& visit, AvailabilityZone& zone) {
  visit({.name = "nodes",
         .doc = "The chassis in the zone.",
         .format = Format::northbound_name,
         .minimum = 1,
         .example = R"(["n1", "n2"])",
         .required = true,
         .or_one = true},
        zone.nodes);
}

template <typename Visitor>
void describe(Visitor& visit, ProviderSpec& provider) {
  visit({.name = "nodes",
         .doc = "Nodes on which `kiln apply` runs the provider, or `centrals` for the central nodes. The "
                "paths in `certificate`, `private-key` and `sso.ca-cert` are then paths on those nodes.",
         .format = Format::node_name,
         .example = R"("centrals")",
         .or_one = true},
        provider.nodes);
  visit({.name = "program",
         .doc = "Absolute path of a kiln that is installed on the `nodes`. By default, `kiln apply` copies "
                "itself there.",
         .example = R"("/usr/bin/kiln")"},
        provider.program);
  visit({.name = "clients",
         .doc = "Networks that the firewall of [firewall] admits to the provider.",
         .format = Format::network,
         .minimum = 1,
         .example = R"(["198.51.100.0/24"])",
         .or_one = true},
        provider.clients);
  visit({.name = "listen",
         .doc = "IP addresses to listen on. `::` stands for all IPv6 addresses, and `0.0.0.0` for all IPv4 "
                "addresses. With `nodes`, it defaults to all addresses of the node's IP version.",
         .minimum = 1,
         .example = R"(["0.0.0.0", "::"])",
         .or_one = true},
        provider.listen);
  visit({.name = "port",
         .doc = "TCP port of the Networking API.",
         .minimum = 1,
         .maximum = 65535,
         .example = "9696"},
        provider.port);
  visit({.name = "identity-port",
         .doc = "TCP port of the Identity API.",
         .minimum = 1,
         .maximum = 65535,
         .example = "5000"},
        provider.identity_port);
  visit({.name = "host",
         .doc = "Host name in the URLs of the service catalog. Defaults to the name that the client used.",
         .format = Format::host,
         .example = R"("network.example.net")"},
        provider.host);
  visit({.name = "public-url",
         .doc = "URL at which clients reach the Networking API through a reverse proxy. It overrides `host` "
                "and `port` in the service catalog and in links.",
         .example = R"("https://network.example.net:9696")"},
        provider.public_url);
  visit({.name = "public-identity-url",
         .doc = "The same for the Identity API.",
         .example = R"("https://network.example.net:5000")"},
        provider.public_identity_url);
  visit({.name = "trusted-proxies",
         .doc = "Networks of the reverse proxies. Their header `Forwarded` or `X-Forwarded-For` gives the "
                "client's address for login limits and the log.",
         .format = Format::network,
         .example = R"(["192.0.2.8/32"])",
         .or_one = true},
        provider.trusted_proxies);
  visit({.name = "certificate",
         .doc = "Certificate chain for HTTPS, in PEM format. It is read again when it changes.",
         .format = Format::path,
         .example = R"("provider.pem")"},
        provider.certificate);
  visit({.name = "private-key",
         .doc = "Private key of `certificate`.",
         .format = Format::path,
         .example = R"("provider.key")"},
        provider.private_key);
  visit({.name = "database-certificate",
         .doc = "Client certificate for the northbound database on the nodes. [northbound] has its own.",
         .format = Format::path,
         .example = R"("client.pem")"},
        provider.database_certificate);
  visit({.name = "database-private-key",
         .doc = "Private key of `database-certificate`.",
         .format = Format::path,
         .example = R"("client.key")"},
        provider.database_private_key);
  visit({.name = "auth",
         .doc = "How clients log in: as one of `users`, through [provider.sso], or not at all.",
         .choices = {"password", "ovirt-sso", "none"},
         .example = R"("password")"},
        provider.auth);
  visit({.name = "allow-unauthenticated",
         .doc = "If true, the provider may run without authentication on addresses other than loopback.",
         .example = "false"},
        provider.allow_unauthenticated);
  visit({.name = "token-lifetime",
         .doc = "How long a token is valid.",
         .format = Format::time_span,
         .example = R"("1h")"},
        provider.token_lifetime);
  visit({.name = "region", .doc = "Region in the service catalog.", .example = R"("RegionOne")"},
        provider.region);
  visit({.name = "compat",
         .doc = "Whose behaviour to follow where Neutron and oVirt's provider differ.",
         .choices = {"neutron", "ovirt"},
         .example = R"("ovirt")"},
        provider.compat);
  visit({.name = "physnets",
         .doc = "Physical networks that networks of the API may use.",
         .format = Format::physnet,
         .example = R"(["public"])",
         .or_one = true},
        provider.physnets);
  visit({.name = "gateway-nodes",
         .doc = "Chassis that carry the external traffic of routers. Defaults to the nodes that have a "
                "bridge for the physical network.",
         .format = Format::northbound_name,
         .example = R"(["n1", "n2"])",
         .or_one = true},
        provider.gateway_nodes);
  visit.map({.name = "availability-zones",
             .doc = "Availability zones, by name. A router with `availability_zone_hints` uses only the "
                    "gateway nodes in those zones.",
             .format = Format::network_name,
             .example = "east"},
            provider.availability_zones, AvailabilityZone{});
  visit({.name = "requested-chassis",
         .doc = "If false, `binding:host_id` does not restrict where a port is bound, so a VM keeps its "
                "network if its port is updated only after it has moved.",
         .example = "false"},
        provider.requested_chassis);
  visit({.name = "indirect-snat",
         .doc = "If true, SNAT also covers the networks that a router reaches through its `routes`, such as "
                "those behind a second router.",
         .example = "true"},
        provider.indirect_snat);
  visit({.name = "shared-networks",
         .doc = "Switches of this configuration on which every project may create ports.",
         .format = Format::network_name,
         .reference = "switches",
         .example = R"(["web"])",
         .or_one = true},
        provider.shared_networks);
  visit({.name = "external-networks",
         .doc = "Switches of this configuration that routers of the API may use as their gateway.",
         .format = Format::network_name,
         .reference = "switches",
         .example = R"(["public"])",
         .or_one = true},
        provider.external_networks);
  visit.map({.name = "users",
             .doc = "Users of the API, by name.",
             .format = Format::network_name,
             .example = "admin"},
            provider.users, ProviderUser{});
  visit.table({.name = "sso",
               .doc = "The single sign-on of an oVirt engine. Set one of `user`, `group` and `role-id`."},
              provider.sso);
  visit.table({.name = "defaults", .doc = "Default values of new objects."}, provider.defaults);
  visit.table({.name = "quotas", .doc = "Default quotas. The API can change them for a project."},
              provider.quotas);
  visit.table({.name = "limits", .doc = "Limits on requests and connections."}, provider.limits);
}

}  // namespace kiln
