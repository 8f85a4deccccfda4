"""A router between VLANs sends from one chassis, and needs no tunnel for their full-size packets."""
import unittest

from testbed import OUTER_ADDRESSES, Connection, Testbed

CONFIGURATION = """
cluster.name = "vlans"
switches.a = { physnet = "trunk", vlan = 10, subnet = "10.0.1.0/24", router = "r", ports."a[1-2]" = {} }
switches.b = { physnet = "trunk", vlan = 20, subnet = "10.0.2.0/24", router = "r", ports."b[1-2]" = {} }

[[routers.r.uplink]]
physnet = "trunk"
vlan = 30
address = "203.0.113.2/24"
gateway = "203.0.113.1"
nodes = ["n1"]
snat = "auto"
"""


class VlanRouting(unittest.TestCase):
    def test_guests_on_both_chassis_reach_the_other_vlan_and_the_outside(self):
        bed = self.enterContext(Testbed(CONFIGURATION))
        bed.apply()
        guests = bed.boot("a/a1", "a/a2", "b/b1", "b/b2")
        targets = [*guests, bed.outside.host(*OUTER_ADDRESSES)]
        self.assertEqual(bed.failures([Connection(source, target.ip4, "tcp", 443)
                                       for source in guests for target in targets if source is not target]), [])
