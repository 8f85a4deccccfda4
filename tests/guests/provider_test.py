"""The networks of `kiln serve` have the defaults of configured ones."""
import json
import ssl
import subprocess
import unittest
import urllib.request

from testbed import OUTER_ADDRESSES, Connection, Testbed, wait_for
from testbed.testbed import KILN

CONFIGURATION = """
cluster.name = "cloud"

[provider]
auth = "none"
certificate = "provider.pem"
private-key = "provider.key"
physnets = ["public"]
gateway-nodes = ["n1"]
defaults.router-options = { mac_binding_age_threshold = "600" }
"""


class Provider(unittest.TestCase):
    releases = ("25.03",)

    @classmethod
    def setUpClass(cls):
        bed = cls.bed = cls.enterClassContext(Testbed(CONFIGURATION))
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
                        "-subj", "/CN=provider", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "provider.key",
                        "-out", "provider.pem"], cwd=bed.directory, check=True, capture_output=True)
        log = bed.directory / "serve.log"
        with log.open("w") as output:
            server = subprocess.Popen([KILN, "serve"], cwd=bed.directory, stdout=output, stderr=output)
        cls.addClassCleanup(server.wait)
        cls.addClassCleanup(server.kill)
        wait_for(lambda: "serving" in log.read_text(), log.read_text)
        bed.outside.add_gateway("public", None, "203.0.113.1/24")

        outside = cls.create("network", **{"router:external": True, "provider:network_type": "flat",
                                           "provider:physical_network": "public"})
        cls.create("subnet", network_id=outside["id"], cidr="203.0.113.0/24", ip_version=4, enable_dhcp=False)
        cls.network = cls.create("network")
        subnet = cls.create("subnet", network_id=cls.network["id"], cidr="10.0.0.0/24", ip_version=4)
        cls.router = cls.create("router", external_gateway_info={"network_id": outside["id"]})
        cls.request("PUT", f"routers/{cls.router['id']}/add_router_interface", {"subnet_id": subnet["id"]})
        closed = cls.create("port", network_id=cls.network["id"], security_groups=[])
        neighbour = cls.create("port", network_id=cls.network["id"])
        physical = cls.create("port", network_id=outside["id"], security_groups=[])
        cls.floating = cls.create("floatingip", floating_network_id=outside["id"], port_id=closed["id"])["floating_ip_address"]
        cls.closed, cls.neighbour = bed.boot(closed["id"], neighbour["id"])
        cls.physical, = bed.boot(physical["id"], dhcp=False)
        cls.physical.ip(f"address add {cls.physical.assigned[0]}/24 dev eth0", "route add default via 203.0.113.1")
        cls.outer = bed.outside.host(*OUTER_ADDRESSES)

    @classmethod
    def request(cls, method, path, body):
        request = urllib.request.Request(f"https://127.0.0.1:9696/v2.0/{path}", json.dumps(body).encode(), method=method)
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=cls.bed.directory / "provider.pem"))
        with urllib.request.build_opener(urllib.request.ProxyHandler({}), tls).open(request, timeout=60) as response:
            return json.load(response)

    @classmethod
    def create(cls, kind, **attributes):
        return cls.request("POST", f"{kind}s", {kind: attributes})[kind]

    def test_dhcp_passes_only_to_the_server_of_the_subnet(self):
        self.assertEqual(self.closed.renew(), "RENEW")
        server = self.bed.outside.host("203.0.113.250")
        connections = [Connection(source, target, "udp", 68, source_port=67) for source, target in
                       [(server, self.physical.ip4), (self.outer, self.physical.ip4), (self.outer, self.floating),
                        (self.neighbour, self.closed.ip4)]]
        outcomes = self.bed.attempt(connections, timeout=2)
        outcomes += self.bed.attempt([Connection(self.closed, self.outer.ip4, "udp", 67, source_port=68)], timeout=2)
        self.assertEqual([outcome.reached for outcome in outcomes], [self.physical, None, None, None, None])

    def test_the_outside_learns_the_current_mtu(self):
        for mtu in (1400, 1300):
            self.request("PUT", f"networks/{self.network['id']}", {"network": {"mtu": mtu}})
            self.bed.settle()
            self.outer.ip("route flush cache")
            ping = self.outer.run("ping", "-nc1", "-w5", "-Mdo", "-s1472", self.floating, check=False)
            self.assertIn(f"(mtu = {mtu})", ping.stdout)

    def test_router_options_are_overridden_and_those_of_others_stay(self):
        name = f"router-{self.router['id']}"
        self.bed.nbctl("set", "Logical_Router", name, "options:mcast_relay=true")
        self.request("PUT", f"routers/{self.router['id']}", {"router": {"name": "edge"}})
        router, = self.bed.rows("Logical_Router")
        self.assertEqual(router["options"], {"always_learn_from_arp_request": "false", "mac_binding_age_threshold": "600",
                                             "mcast_relay": "true"})
