"""The testbed is the judge of other tests, so each of its verdicts is shown here to be right, both ways."""
import subprocess
import sys
import unittest
from pathlib import Path

from testbed import OUTER_ADDRESSES, ROOT, Connection, Testbed, wait_for

CONFIGURATION = """
cluster.name = "judge"
switches.a = { subnet = ["10.0.1.0/24", "fd00:1::/64"], router = "r", ports.a1 = {}, ports.a2 = {} }
switches.b = { subnet = ["10.0.2.0/24", "fd00:2::/64"], router = "r", ports.b1 = {}, ports.b2 = {} }
routers.r.uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["n1"], snat = "auto" }]
"""


def every_protocol(source, target, port):
    return [Connection(source, address, *service) for address in target.addresses()
            for service in [("tcp", port), ("udp", port), ("icmp",)]]


class Verdicts(unittest.TestCase):
    releases = ("25.03",)

    @classmethod
    def setUpClass(cls):
        cls.bed = cls.enterClassContext(Testbed(CONFIGURATION))
        cls.bed.apply()
        cls.a1, cls.a2, cls.b1 = cls.bed.boot("a/a1", "a/a2", "b/b1")

    def drop(self, match):
        """Adds a stateless rule to switch a until the test ends."""
        self.bed.nbctl("acl-add", "a", "to-lport", 2000, match, "drop")
        self.addCleanup(self.bed.settle)
        self.addCleanup(self.bed.nbctl, "acl-del", "a", "to-lport", 2000, match)
        self.bed.settle()

    def test_every_protocol_works_through_the_tunnel(self):
        self.assertIsNot(self.a1.chassis, self.a2.chassis)
        outcomes = self.bed.attempt(every_protocol(self.a1, self.a2, 80))
        self.assertEqual([(outcome.error, outcome.reached, outcome.seen_source) for outcome in outcomes],
                         [(None, self.a2, self.a1.ip4)] * 3 + [(None, self.a2, self.a1.ip6)] * 3)

    def test_a_lost_request_differs_from_a_lost_reply(self):
        self.drop('outport == "a-a2" && ip')
        outcomes = self.bed.attempt(every_protocol(self.b1, self.a2, 80) + every_protocol(self.a2, self.b1, 80), timeout=2)
        self.assertEqual([outcome.error for outcome in outcomes], ["no answer"] * 12)
        self.assertEqual([outcome.reached for outcome in outcomes], [None] * 6 + [None, self.b1, self.b1] * 2)

    def test_a_path_that_loses_only_full_size_packets_fails(self):
        self.a2.chassis.ip(f"link set dev {self.a2.tap} mtu 1380")
        self.addCleanup(self.a2.chassis.ip, f"link set dev {self.a2.tap} mtu 1500")
        small = [Connection(self.a1, self.a2.ip4, protocol, port, size=1000) for protocol, port in [("tcp", 80), ("icmp", None)]]
        self.assertEqual(self.bed.failures(small), [])
        outcomes = self.bed.attempt(every_protocol(self.a1, self.a2, 80), timeout=1)
        self.assertEqual([outcome for outcome in outcomes if outcome], [])

    def test_a_closed_port_is_refused(self):
        connections = [Connection(self.a1, self.a2.ip4, "tcp", 81)]
        self.bed.stop_listening(self.a2, "tcp", 81)
        self.assertEqual(self.bed.attempt(connections)[0].error, "Connection refused")
        self.bed.resume_listening(self.a2, "tcp", 81)
        self.assertEqual(self.bed.failures(connections), [])

    def test_a_held_connection_fails_when_it_is_cut(self):
        kept, cut = self.bed.hold([Connection(self.a1, self.a2.ip4, "tcp", port) for port in (82, 83)])
        with self.bed.keeping_busy([kept, cut], timeout=2):
            self.drop("tcp.dst == 83")
            wait_for(lambda: cut.client.error, "the connection to fail")
        self.doCleanups()
        self.assertEqual([bool(outcome) for outcome in self.bed.check([kept, cut])], [True, False])

    def test_the_outside_sees_the_translated_or_forged_source(self):
        server, other = self.bed.outside.host(*OUTER_ADDRESSES), self.bed.outside.host("203.0.113.9")
        outcomes = self.bed.attempt([Connection(self.a2, server.ip4, "tcp", 80), Connection(self.a2, other.ip4, "tcp", 80),
                                     Connection(other, server.ip4, "udp", 80, source_address="203.0.113.10")], timeout=3)
        self.assertEqual([(bool(outcome), outcome.reached, outcome.seen_source) for outcome in outcomes],
                         [(True, server, "203.0.113.2"), (True, other, "203.0.113.2"), (False, server, "203.0.113.10")])

    def test_hundreds_of_connections_work_at_once(self):
        connections = [each for port in range(1000, 1050) for each in every_protocol(self.b1, self.a2, port)]
        self.assertEqual(self.bed.failures(connections), [])

    def test_clients_never_share_a_source_port_by_chance(self):
        clients = self.bed.clients([Connection(self.a1, self.a2.ip4, "udp", 80, source_address=self.a1.ip4)] * 600)
        ports = {client.socket.getsockname()[1] for client in clients}
        for client in clients:
            client.socket.close()
        self.assertEqual(len(ports), 600)

    def test_a_client_that_waits_for_its_turn_takes_no_datagram_from_a_server(self):
        request = Connection(self.a1, self.a2.ip4, "udp", 80)
        others = [Connection(self.a1, self.a2.ip4, "icmp")] * 50
        waiting = Connection(self.a2, self.b1.ip4, "udp", 80, source_address=self.a2.ip4, source_port=80)
        self.assertEqual(self.bed.failures([request]), [])
        self.assertIsNone(self.bed.attempt([request, *others, waiting], timeout=0.5)[0].error)

    def test_a_guest_follows_a_renamed_port_only_when_it_is_reattached(self):
        streams = self.bed.hold([Connection(self.b1, self.a1.ip4, "tcp", 80)])
        self.addCleanup(self.bed.reattach, self.b1, "b-b1")
        self.addCleanup(self.bed.nbctl, "set", "Logical_Switch_Port", "renamed", "name=b-b1")
        self.bed.nbctl("set", "Logical_Switch_Port", "b-b1", "name=renamed")
        self.bed.settle()
        self.assertFalse(self.bed.attempt([Connection(self.b1, self.a1.ip4, "icmp")], timeout=1)[0])
        self.bed.reattach(self.b1, "renamed")
        self.assertIsNone(self.bed.check(streams)[0].error)

    def test_a_guest_without_power_is_silent_and_can_boot_elsewhere(self):
        old, = self.bed.boot("b/b2", chassis="n1")
        connections = every_protocol(self.a1, old, 80)
        self.assertEqual(self.bed.failures(connections), [])
        old.power_off()
        self.assertEqual([outcome.reached for outcome in self.bed.attempt(connections, timeout=1)], [None] * 6)
        self.bed.remove(old)
        new, = self.bed.boot("b/b2", chassis="n2")
        self.assertEqual([outcome.reached for outcome in self.bed.attempt(connections) if outcome], [new] * 6)


class Lifetime(unittest.TestCase):
    releases = ("25.03",)

    def test_a_testbed_starts_from_a_stored_database(self):
        with Testbed({}, chassis=[], northbound=ROOT / "tests/compat/samples/c8faa6a0/external/OVN_Northbound.db") as bed:
            self.assertEqual(bed.port("web/b")["name"], "web-b")

    def test_a_killed_run_leaves_no_process(self):
        def running():
            return {process.name for process in Path("/proc").iterdir() if process.name.isdigit() and "\nState:\tZ" not in read(process / "status")}

        def read(status):
            try:
                return status.read_text()
            except OSError:  # the process has just ended
                return "\nState:\tZ"

        before = running()
        program = "import testbed; bed = testbed.Testbed({}, chassis=['n1']); print(bed.directory, flush=True); input()"
        with subprocess.Popen([sys.executable, "-Bc", program], cwd=Path(__file__).parent, text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as run:
            directory = Path(run.stdout.readline().strip())
            self.assertGreater(len(running() - before), 8)
            run.kill()
            wait_for(lambda: running() <= before, "all processes of the killed run to end")
        self.assertFalse(directory.exists())
