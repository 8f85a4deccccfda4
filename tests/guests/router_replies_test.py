"""The ICMP packets of routers reach guests, and checks about them are true, on both datapaths."""
import json
import os
import re
import socket
import struct
import tomllib
import unittest

from generated.claims import start_test
from testbed import DATAPATH, OUTER_ADDRESSES, Connection, Testbed
from testbed.provider import SETTINGS, Provider

NETWORK = """
cluster.name = "replies"
security-groups.web.ingress = [{ tcp = 443 }]
security-groups.pings.egress = [{ to = "10.0.1.1", icmp = true }]
security-groups.mute.egress = [{ tcp = 443 }]
[switches.a]
subnet = ["10.0.1.0/24", "fd00:1::/64"]
router = "r"
ports.web1.security-groups = "web"
ports.web2.security-groups = "web"
ports.pings.security-groups = "pings"
ports.mute.security-groups = "mute"
ports.open.port-security = false
ports.plain = {}
ports.allowed = {}
[switches.b]
subnet = ["10.0.2.0/24", "fd00:2::/64"]
router = "peer"
[switches.c]
subnet = "10.0.3.0/24"
router = "other"
[switches.d]
subnet = "10.0.4.0/24"
router = "narrow"
ports.far.ip = "10.0.4.9"
[port-groups.own]
ports = ["a/plain", "a/allowed"]
acls.out = { direction = "from-lport", priority = 100, match = "inport == @own && ip", action = "allow-related" }
acls.in = { direction = "to-lport", priority = 100, match = "outport == @own && ip", action = "drop" }
acls.router = { direction = "to-lport", priority = 200, match = 'outport == "a-allowed" && ip4.src == 10.0.1.1 && icmp4', action = "allow" }
[routers.peer]
[routers.other]
uplink = [{ physnet = "public", address = "203.0.113.3/24", gateway = "203.0.113.1", nodes = ["n1"], snat = "auto" }]
[switches.lan]
physnet = "public"
ports.narrow = { type = "router", addresses = ["router"], options.router-port = "narrow-lan" }
[routers.narrow.ports.lan]
networks = ["203.0.113.4/24"]
gateway-chassis.n1 = { chassis-name = "n1", priority = 1 }
options.gateway_mtu = "1280"
[routers.r]
peers = ["peer"]
routes.narrow = { ip-prefix = "10.0.4.0/24", nexthop = "203.0.113.4" }
[[routers.r.uplink]]
physnet = "public"
address = ["203.0.113.2/24", "2001:db8:1::2/64"]
gateway = ["203.0.113.1", "2001:db8:1::1"]
nodes = ["n1"]
snat = "auto"
mtu = 1300
"""
OUTSIDE = OUTER_ADDRESSES[0]
ROUTERS = ["10.0.1.1", "fd00:1::1", "203.0.113.2", "2001:db8:1::2", "10.0.2.1", "fd00:2::1"]
# The source, the target, the size of a packet that is too large for the uplink, and the datapaths on which the ping works.
BOTH, USERSPACE, NEITHER = {"netdev", "system"}, {"netdev"}, set()
PINGS = [
    *((port, address, None, BOTH) for port in ("a/web1", "a/web2", "a/open") for address in ROUTERS),
    ("a/pings", "10.0.1.1", None, BOTH),
    ("a/pings", "203.0.113.2", None, NEITHER),
    ("a/mute", "10.0.1.1", None, NEITHER),
    ("a/plain", "10.0.1.1", None, USERSPACE),
    ("a/plain", "fd00:1::1", None, USERSPACE),
    ("a/plain", OUTSIDE, None, BOTH),
    ("a/allowed", "10.0.1.1", None, BOTH),
    ("a/allowed", "203.0.113.2", None, USERSPACE),
    ("a/open", "203.0.113.3", None, USERSPACE),
    (OUTSIDE, "203.0.113.2", None, BOTH),
    ("a/web1", OUTSIDE, 1400, BOTH),
    ("a/web2", OUTER_ADDRESSES[1], 1400, BOTH),
    ("a/open", OUTSIDE, 1400, BOTH),
    ("a/plain", OUTSIDE, 1400, BOTH),
    ("a/open", "10.0.4.9", None, BOTH),
    ("a/open", "10.0.4.9", 1300, NEITHER if os.environ.get("KILN_OVN_RELEASE") == "23.03" else BOTH),
]


def checksum(data):
    total = sum(struct.unpack(f"!{len(data) // 2}H", data))
    return struct.pack("!H", ~(total % 0xffff) & 0xffff)


class Groups(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.bed = cls.enterClassContext(Testbed(NETWORK))
        cls.bed.apply()
        cls.bed.boot("d/far", *(f"a/{name}" for name in tomllib.loads(NETWORK)["switches"]["a"]["ports"]))
        cls.hosts = cls.bed.guests | {OUTSIDE: cls.bed.outside.host(*OUTER_ADDRESSES)}

    def results(self, configuration):
        checks = [{"from": source, "to": target, "icmp": True} | ({"size": size} if size else {}) for source, target, size, _ in PINGS]
        directory = self.bed.directory / "checks"
        directory.mkdir(exist_ok=True)
        results = start_test(configuration, checks, self.bed.release, directory)()["checks"]
        return {ping[:3]: result["result"] for ping, result in zip(PINGS, results, strict=True)}

    def test_guests_have_the_results_of_the_table(self):
        # OVN holds the first packet until it has resolved the next hop, and then the kernel does not lose the reply.
        self.hosts["a/open"].run("ping", "-nc2", "-w5", "-i0.5", "203.0.113.3", check=False)
        for has_size in (False, True):  # a guest that has learned the MTU sends no large packet
            pings = [ping for ping in PINGS if bool(ping[2]) == has_size]
            for host in self.hosts.values():
                for family in ("-4", "-6"):
                    host.run("ip", family, "route", "flush", "cache")
            outcomes = self.bed.attempt(Connection(self.hosts[source], target, "icmp", size=None if size else 64)
                                        for source, target, size, _ in pings)
            self.assertEqual([outcome for outcome, ping in zip(outcomes, pings, strict=True) if bool(outcome) != (DATAPATH in ping[3])], [])

    def test_a_check_is_decided_if_the_datapaths_agree(self):
        expected = {ping[:3]: "passed" if ping[3] == BOTH else "undecided" if ping[3] else "failed" for ping in PINGS}
        self.assertEqual(self.results(tomllib.loads(NETWORK)), expected)

    def test_a_check_is_decided_if_all_nodes_use_the_userspace_datapath(self):
        nodes = {f"n{number}": {"address": f"192.0.2.{number}", "datapath": "netdev",
                                "bridges": {"br-ex": {"port": "eth1", "physnet": "public", "datapath": "netdev"}}} for number in (1, 2)}
        configuration = tomllib.loads(NETWORK) | {"nodes": nodes, "ca": {"passphrase": {"env": "PASSPHRASE"}}}
        self.assertEqual(self.results(configuration), {ping[:3]: "passed" if ping[3] else "failed" for ping in PINGS})

    def test_a_guest_learns_that_its_packet_has_expired(self):
        for name in ("a/web1", "a/web2", "a/open"):
            for address in OUTER_ADDRESSES:
                with self.subTest(guest=name, address=address):
                    output = self.hosts[name].run("ping", "-nc1", "-w5", "-t1", address, check=False).stdout
                    self.assertRegex(output, "From (10.0.1.1|fd00:1::1) .*exceeded")

    def test_a_group_admits_no_such_packet_from_a_host(self):
        self.send_forged_packets()

    def test_nor_does_it_if_ovn_has_no_drop_for_invalid_packets(self):
        self.bed.nbctl("set", "NB_Global", ".", "options:use_ct_inv_match=false")
        self.addCleanup(self.bed.settle)
        self.addCleanup(self.bed.nbctl, "remove", "NB_Global", ".", "options", "use_ct_inv_match")
        self.bed.settle()
        self.send_forged_packets()

    def send_forged_packets(self):
        forger = self.hosts["a/open"]
        link = self.enterContext(forger.socket(socket.AF_PACKET, socket.SOCK_RAW))
        for victim in (self.hosts["a/web1"], self.hosts["a/web2"]):
            capture = self.enterContext(victim.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3)))
            capture.settimeout(10)
            ip4, ip6 = (socket.inet_pton(family, address) for family, address in [(socket.AF_INET, victim.ip4), (socket.AF_INET6, victim.ip6)])

            def packet4(protocol, body, fragment=0, ip4=ip4):
                header = struct.pack("!BBHHHBB", 0x45, 0, 20 + len(body), 7, fragment, 254, protocol)
                addresses = socket.inet_aton("10.0.1.1") + ip4
                return b"\x08\x00" + header + checksum(header + addresses) + addresses + body

            def icmp(kind, pseudo_header=b""):
                rest = bytes(4) + b"forged!!" * 8
                return bytes([kind, 0]) + checksum(pseudo_header + bytes([kind, 0]) + rest) + rest

            def packet6(kind, ip6=ip6):
                addresses = socket.inet_pton(socket.AF_INET6, "fd00:1::1") + ip6
                body = icmp(kind, addresses + struct.pack("!II", len(icmp(0)), 58))
                return b"\x86\xdd" + struct.pack("!IHBB", 6 << 28, len(body), 58, 254) + addresses + body

            request = icmp(8)
            packets = [*(packet4(1, icmp(kind)) for kind in (0, 3, 8, 11)), *map(packet6, (1, 2, 3, 128, 129)),
                       packet4(1, request[:32], 0x2000), packet4(1, request[32:], 4)]
            own_mac, victim_mac = (bytes.fromhex(guest.mac.replace(":", "")) for guest in (forger, victim))
            for destination in (victim_mac, b"\xff" * 6):
                for packet in packets:
                    link.sendto(destination + own_mac + packet, ("eth0", 0))
            # The group filters only IP, so this frame shows that the others had their time.
            self.assertEqual(self.bed.failures([Connection(forger, victim.ip4, "tcp", 443)]), [])
            link.sendto(victim_mac + own_mac + b"\x88\xb5" + b"last".ljust(46), ("eth0", 0))
            while b"last" not in (frame := capture.recv(2000)):
                self.assertNotIn(b"forged!!", frame)


class ProviderGroups(unittest.TestCase):
    releases = ("25.03",)

    def test_a_guest_pings_its_router_and_an_earlier_group_gets_a_note(self):
        bed = self.enterContext(Testbed(f'cluster.name = "cloud"\n{SETTINGS}\ngateway-nodes = ["n1"]'))
        api = self.enterContext(Provider(bed))
        router = api.router(api.public_subnet())
        group = api.group()
        guest, = bed.boot(api.port(api.subnet("10.0.0.0/24", router=router), security_groups=[group])["id"], chassis="n2")
        uplink = router["external_gateway_info"]["external_fixed_ips"][0]["ip_address"]
        pings = [Connection(guest, address, "icmp") for address in ("10.0.0.1", uplink)]
        self.assertEqual(bed.failures(pings), [])

        name = "sg_" + group.replace("-", "_")
        acl, = (row for row in bed.rows("ACL") if name in row["match"] and "icmp4.type" in row["match"])
        bed.nbctl("remove", "Port_Group", name, "acls", acl["_uuid"])
        bed.settle()
        self.assertEqual(bed.failures(pings, timeout=1.5) == [], DATAPATH == "netdev")
        self.assertEqual(bed.kiln("status", check=False).returncode, 1)  # the stored version has that ACL, so it is damage
        row, = (row for row in bed.rows("DNS") if "kiln-api-settings" in row["external_ids"])
        earlier = re.sub(r'"defaults":\d+', '"defaults":2', row["external_ids"]["kiln-api-settings"])
        bed.nbctl("set", "DNS", row["_uuid"], "external_ids:kiln-api-settings=" + json.dumps(earlier))
        bed.kiln("status")
        self.assertIn("1 object with the rows of an earlier release", " ".join(bed.kiln("doctor").stdout.split()))
        bed.kiln("provider", "sync", "--check")
        bed.kiln("provider", "sync", "--auto-approve")
        bed.settle()
        self.assertEqual(bed.failures(pings), [])

        for rule in api.request("GET", f"security-groups/{group}")["security_group"]["security_group_rules"]:
            api.request("DELETE", f"security-group-rules/{rule['id']}")
        self.assertEqual([row for row in bed.rows("ACL") if name in row["match"] and row["action"] == "allow-related"], [])
