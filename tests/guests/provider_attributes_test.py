"""Each attribute of the Networking API does to a guest's traffic what it does in Neutron."""
import re
import socket
import unittest

from testbed import OUTER_ADDRESSES, Connection, Testbed, wait_for
from testbed.provider import SETTINGS, Provider

CONFIGURATION = f"""
cluster.name = "cloud"
{SETTINGS}
gateway-nodes = ["n1", "n2"]
availability-zones = {{ east.nodes = ["n1"], west.nodes = ["n2"] }}
"""


def announce(guest, address):
    """Takes an address and sends a gratuitous ARP request, as keepalived does."""
    guest.ip(f"address replace {address}/32 dev eth0")
    mac, ip = bytes.fromhex(guest.mac.replace(":", "")), socket.inet_aton(address)
    with guest.socket(socket.AF_PACKET, socket.SOCK_RAW) as raw:
        raw.sendto(b"\xff" * 6 + mac + bytes.fromhex("0806 0001 0800 0604 0001") + mac + ip + bytes(6) + ip, ("eth0", 0))


class Cloud(unittest.TestCase):
    releases = ("25.03",)

    @classmethod
    def start(cls):
        cls.bed = cls.enterClassContext(Testbed(CONFIGURATION))
        cls.api = cls.enterClassContext(Provider(cls.bed))
        cls.public = cls.api.public_subnet()
        cls.router = cls.api.router(cls.public, availability_zone_hints=["west"])
        cls.subnet = cls.api.subnet("10.0.0.0/24", router=cls.router)
        cls.outer = cls.bed.outside.host(*OUTER_ADDRESSES)
        cls.open = [cls.api.group({}, {"ethertype": "IPv6"})]

    def boot(self, subnet=None, address=None, **attributes):
        port = self.api.port(subnet or self.subnet, address, **{"security_groups": self.open} | attributes)
        return port, *self.bed.boot(port["id"])

    def floating_ip(self, **attributes):
        return self.api.create("floatingip", floating_network_id=self.public["network_id"], **attributes)

    def reached(self, *connections):
        """Returns the host that each connection works with, or None."""
        return [outcome.reached if outcome else None for outcome in self.bed.attempt(connections, timeout=2)]


class Routing(Cloud):
    @classmethod
    def setUpClass(cls):
        cls.start()

    def test_a_virtual_address_follows_the_port_that_announces_it(self):
        shared = self.api.port(self.subnet, "10.0.0.100")
        floating = self.floating_ip(port_id=shared["id"])["floating_ip_address"]
        first, second = (self.boot(allowed_address_pairs=[{"ip_address": "10.0.0.100"}])[1] for _ in range(2))
        _, neighbour = self.boot()
        connections = [Connection(neighbour, "10.0.0.100", "tcp", 443), Connection(self.outer, floating, "tcp", 443)]
        self.api.update("port", shared, device_id="lb-1", device_owner="Octavia")
        for master in (first, second):
            announce(master, "10.0.0.100")
            wait_for(lambda master=master: self.reached(*connections) == [master] * 2, f"{master} to get the traffic", 15)
            master.ip("address del 10.0.0.100/32 dev eth0")

    def test_doctor_names_a_subnet_whose_router_has_left_the_gateway_address(self):
        router = self.api.create("router")
        self.api.port(self.api.subnet("10.8.0.0/24", router=router))
        self.api.port(self.api.subnet("10.9.0.0/24"))
        interface, = self.api.request("GET", f"ports?device_id={router['id']}")["ports"]
        for address, expected in (("10.8.0.9", ["10.8.0.1"]), ("10.8.0.1", [])):
            self.api.update("port", interface, fixed_ips=[{"ip_address": address}])
            report = " ".join(self.bed.kiln("doctor", check=False).stdout.split())
            self.assertIn("provider-rows", report)
            self.assertEqual(re.findall(r"no port has the gateway (\S+)", report), expected)

    def test_routes_lead_to_an_appliance_and_replace_the_default_route(self):
        router = self.api.router(self.public)
        _, client = self.boot(self.api.subnet("10.1.0.0/24", router=router))
        _, firewall = self.boot(self.api.subnet("10.2.0.0/24", router=router), port_security_enabled=False, security_groups=[])
        firewall.ip(f"address add {self.outer.ip4}/32 dev lo")
        flows = [Connection(client, self.outer.ip4, "tcp", 443)] * 12
        for destination in ("0.0.0.0/0", f"{self.outer.ip4}/32"):
            body = {"router": {"routes": [{"destination": destination, "nexthop": firewall.assigned[0]}]}}
            for action, host in (("add", firewall), ("remove", self.outer)):
                self.api.request("PUT", f"routers/{router['id']}/{action}_extraroutes", body)
                self.bed.settle()
                self.assertEqual(self.reached(*flows), [host] * 12)

    def test_ports_are_forwarded_for_clients_outside_and_inside(self):
        port, server = self.boot()
        clients = [self.outer, self.boot()[1], self.boot(self.api.subnet("10.3.0.0/24", router=self.router))[1], server]
        floating = self.floating_ip()
        for protocol in ("tcp", "udp"):
            self.bed.listen(protocol, 8080)
            self.api.request("POST", f"floatingips/{floating['id']}/port_forwardings", {"port_forwarding": {
                "protocol": protocol, "external_port": 80, "internal_port": 8080, "internal_port_id": port["id"]}})
        self.bed.settle()
        address = floating["floating_ip_address"]
        self.assertEqual(self.reached(*(Connection(one, address, kind, 80) for one in clients for kind in ("tcp", "udp"))), [server] * 8)
        self.assertEqual(self.reached(Connection(self.outer, address, "tcp", 8080)), [None])

    def test_the_gateway_translates_routes_or_is_off(self):
        router = self.api.router(self.public, availability_zone_hints=["east"])
        _, guest = self.boot(self.api.subnet("10.4.0.0/24", router=router))
        gateway = router["external_gateway_info"]["external_fixed_ips"][0]["ip_address"]
        self.bed.outside.add_route("10.4.0.0/24", gateway)
        outgoing = [Connection(guest, self.outer.ip4, "tcp", 443)]
        hosts = {row["networks"]: row["status"].get("hosting-chassis") for row in self.bed.rows("Logical_Router_Port")}
        self.assertEqual((hosts[f"{gateway}/24"], hosts["203.0.113.2/24"]), ("n1", "n2"))
        for translates, source in ((True, gateway), (False, guest.ip4)):
            self.api.update("router", router, external_gateway_info={"network_id": self.public["network_id"], "enable_snat": translates})
            self.assertEqual(self.bed.attempt(outgoing)[0].seen_source, source)
        self.api.update("router", router, admin_state_up=False)
        self.assertEqual(self.reached(*outgoing), [None])

    def test_a_vlan_may_have_its_gateway_outside_the_subnet(self):
        self.bed.outside.add_gateway("public", 7, "100.64.0.1/23")
        network = self.api.create("network", **{"router:external": True, "provider:network_type": "vlan",
                                                "provider:physical_network": "public", "provider:segmentation_id": 7})
        router = self.api.router(self.api.subnet("100.64.1.0/24", network, gateway_ip="100.64.0.1", enable_dhcp=False))
        _, guest = self.boot(self.api.subnet("10.5.0.0/24", router=router))
        self.assertEqual(self.bed.attempt([Connection(guest, self.outer.ip4, "tcp", 443)])[0].seen_source, "100.64.1.1")


class Ports(Cloud):
    @classmethod
    def setUpClass(cls):
        cls.start()

    def test_dhcp_gives_the_options_of_the_port_the_subnet_and_the_network(self):
        network = self.api.create("network", mtu=1350, dns_domain="example.org.")
        subnet = self.api.subnet("10.1.0.0/24", network, self.router, dns_nameservers=["10.1.0.1"],
                                 host_routes=[{"destination": "10.9.0.0/16", "nexthop": "10.1.0.9"}])
        self.api.port(subnet, "10.1.0.7", dns_name="db")
        options = {"classless-static-route": "{10.8.0.0/16,10.1.0.8}", "domain-search": "example.org,example.net", "51": "600"}
        _, guest = self.boot(subnet, extra_dhcp_opts=[{"opt_name": name, "opt_value": value} for name, value in options.items()])
        self.assertEqual({route["dst"]: route["gateway"] for route in guest.routes() if "gateway" in route},
                         {"10.8.0.0/16": "10.1.0.8", "10.9.0.0/16": "10.1.0.9", "default": "10.1.0.1"})
        self.assertEqual((guest.mtu, guest.name_servers()), (1350, ["10.1.0.1"]))
        self.assertIn("search example.org example.net", guest.path("/etc/resolv.conf").read_text())
        self.assertIn("for 600 seconds", (guest.directory / "dhcpcd.log").read_text())
        for name in ("db", "db.example.org"):
            found = guest.lookup(name)
            self.assertEqual(list(found.addresses), ["10.1.0.7"])
            self.assertLess(found.seconds, 4, "the query for the IPv6 address has timed out")
        self.assertIn("db.example.org", guest.run("getent", "hosts", "10.1.0.7").stdout)

    def test_dhcp_is_off_for_a_port_or_a_subnet(self):
        silent = self.api.subnet("10.2.0.0/24", enable_dhcp=False)
        ports = [self.api.port(self.subnet, extra_dhcp_opts=[{"opt_name": "dhcp_disabled", "opt_value": "true"}]), self.api.port(silent)]
        guests = self.bed.boot(*(port["id"] for port in ports), dhcp=False)
        for guest in guests:
            guest.start_dhcp()
        self.boot()
        self.assertEqual([guest for guest in guests if "BOUND" in guest.dhcp_events()], [])
        self.api.update("port", ports[0], extra_dhcp_opts=[{"opt_name": "dhcp_disabled", "opt_value": None}])
        self.api.update("subnet", silent, enable_dhcp=True)
        for guest in guests:
            guest.wait_until_configured()

    def test_each_ipv6_mode_gives_an_address_and_a_route(self):
        modes = [{"ipv6_address_mode": "slaac"}, {"ipv6_ra_mode": "dhcpv6-stateless"},
                 {"ipv6_address_mode": "dhcpv6-stateful", "ipv6_ra_mode": "dhcpv6-stateful"}]
        ports = [self.api.port(self.api.subnet(f"2001:db8:{number}::/64", router=self.router, **mode), security_groups=self.open)
                 for number, mode in enumerate(modes, 1)]
        guests = self.bed.boot(*(port["id"] for port in ports))
        self.assertEqual(self.bed.failures([Connection(guests[at - 1], guests[at].ip6, "tcp", 443) for at in range(3)]), [])

    def test_port_security_admits_only_the_addresses_of_the_port(self):
        port, guest = self.boot(allowed_address_pairs=[{"ip_address": "10.0.0.50/24"}, {"ip_address": "10.0.0.64/28"}])
        _, server = self.boot()
        forged = [Connection(guest, server.ip4, "udp", 9, source_address=f"10.0.0.{host}") for host in (50, 51, 70, 80)]

        def arrivals():
            return [outcome.reached is server for outcome in self.bed.attempt(forged, timeout=1.5)]
        self.assertEqual(arrivals(), [True, False, True, False])
        self.api.update("port", port, allowed_address_pairs=[], security_groups=[], port_security_enabled=False)
        self.assertEqual(arrivals(), [True] * 4)
        self.api.update("port", port, admin_state_up=False)
        self.assertEqual(arrivals(), [False] * 4)

    def test_rules_select_by_protocol_ports_and_peer(self):
        friends = self.api.group()
        _, friend = self.boot(security_groups=[friends])
        _, other = self.boot()
        _, server = self.boot(security_groups=[self.api.group(
            {"protocol": "tcp", "port_range_min": 80, "port_range_max": 81, "remote_group_id": friends},
            {"protocol": "udp", "remote_ip_prefix": other.ip4}, {"protocol": "icmp", "port_range_min": 8, "ethertype": "ipv4"})])
        services = [("tcp", 81), ("tcp", 82), ("udp", 9), ("icmp", None)]
        reached = self.reached(*(Connection(client, server.ip4, *service) for client in (friend, other) for service in services))
        self.assertEqual([host is server for host in reached], [True, False, False, True, False, False, True, True])
