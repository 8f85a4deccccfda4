"""Without `dns-servers`, a guest resolves the names of ports, and fails at once for all others."""
import unittest

from testbed import OUTER_NAME, Testbed

CONFIGURATION = """
cluster.name = "names"
switches.a = { subnet = "10.0.1.0/24", router = "r", ports.client.security-groups = "g", ports.open = {} }
switches.b = { subnet = "10.0.2.0/24", router = "r", ports.server.ip = "10.0.2.11" }
security-groups.g = { egress = [], allow-dns = "dns-servers" }
routers.r.uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["n1"], snat = "auto" }]
"""
RESOLVER_TIMEOUT = 5


class GatewayAsResolver(unittest.TestCase):
    def test_no_lookup_waits_for_the_time_out(self):
        bed = self.enterContext(Testbed(CONFIGURATION))
        warnings = bed.apply().stderr
        self.assertEqual(bed.kiln("plan", "--detailed-exitcode", check=False).returncode, 0)
        self.assertEqual("old-dns-responder" in warnings, bed.release == "23.03")
        if bed.release == "23.03":
            return
        for guest in bed.boot("a/client", "a/open"):
            for name, addresses in [("server.b.internal", {"10.0.2.11"}), ("typo.b.internal", set()), (OUTER_NAME, set())]:
                found = guest.lookup(name)
                self.assertEqual(found.addresses, addresses)
                self.assertLess(found.seconds, RESOLVER_TIMEOUT, f"{name} in {guest}")
