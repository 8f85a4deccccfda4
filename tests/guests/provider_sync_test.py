"""The rows of the provider's objects follow its configuration, also those of an earlier release."""
import json
import unittest

from testbed import OUTER_ADDRESSES, ROOT, Connection, Testbed, wait_for
from testbed.provider import SETTINGS, Provider

SAMPLE = ROOT / "tests/compat/samples/c8faa6a0/external"


def configuration(*gateways):
    return f'cluster.name = "cloud"\n{SETTINGS}\ngateway-nodes = {json.dumps(gateways)}'


class Upgrade(unittest.TestCase):
    releases = ("25.03",)

    def test_a_sync_corrects_the_rows_and_no_connection_is_lost(self):
        objects = json.loads((SAMPLE / "objects.json").read_text())["objects"]
        floating, = objects["floatingips"].values()
        bed = self.enterContext(Testbed(configuration("sandbox"), chassis=("n1", "sandbox"), northbound=SAMPLE / "OVN_Northbound.db"))
        bed.outside.add_gateway("public", None, "203.0.113.1/24")
        guest, = bed.boot(floating["port_id"])
        client = bed.outside.host("198.51.100.7")
        connections = [Connection(client, floating["floating_ip_address"], "tcp", 80), Connection(guest, client.ip4, "tcp", 443)]
        streams = bed.hold(connections)
        with bed.keeping_busy(streams):
            self.enterContext(Provider(bed))
            self.assertIn("gateway_mtu", bed.kiln("provider", "sync", "--auto-approve").stdout)
            bed.settle()
        self.assertIn("No changes", bed.kiln("provider", "sync", "--check").stdout)
        self.assertEqual([outcome for outcome in bed.check(streams) if not outcome] + bed.failures(connections), [])
        self.assertEqual(guest.renew(), "RENEW")


def start(test, guest_node, **options):
    """Returns the testbed, the API, a router on n1, its floating IP, and a connection to that."""
    bed = test.enterContext(Testbed(configuration("n1"), **options))
    api = test.enterContext(Provider(bed))
    public = api.public_subnet()
    router = api.router(public, name="edge")
    port = api.port(api.subnet("10.0.0.0/24", router=router), security_groups=[api.group({})])
    floating = api.create("floatingip", floating_network_id=public["network_id"], port_id=port["id"])
    bed.boot(port["id"], chassis=guest_node)
    incoming = [Connection(bed.outside.host(*OUTER_ADDRESSES), floating["floating_ip_address"], "tcp", 443)]
    test.assertEqual(bed.failures(incoming), [])
    return bed, api, router, floating, incoming


class Gateways(unittest.TestCase):
    releases = ("25.03",)

    def test_they_move_with_the_configuration_and_the_status_is_true(self):
        bed, api, router, floating, incoming = start(self, "n2")
        self.assertEqual(json.loads(bed.kiln("status", "--json").stdout)["routers"][0]["chassis"], "n1")

        bed.write(configuration("gone"))
        wait_for(lambda: "keeping the previous gateway nodes" in api.log.read_text(), api.log.read_text)
        self.assertEqual(bed.failures(incoming), [])
        bed.kiln("provider", "sync", "--auto-approve", "--allow-loss", "router/edge")
        wait_for(lambda: api.show("floatingip", floating)["status"] == "DOWN", "the floating IP to be down")
        self.assertNotEqual(api.show("router", router)["status"], "ACTIVE")
        for command in ("plan", "status", "doctor"):
            self.assertRegex(" ".join(bed.kiln(command, check=False).stdout.split()), "router `edge`.* no chassis gone")

        bed.write(configuration("n2"))
        wait_for(lambda: api.show("floatingip", floating)["status"] == "ACTIVE", "the floating IP to be active")
        bed.settle()
        self.assertEqual(bed.failures(incoming), [])

        bed.write(configuration("n1"))
        wait_for(lambda: json.loads(bed.kiln("status", "--json", check=False).stdout)["routers"][0]["chassis"] == "n1", "the gateway to move")
        bed.settle()
        self.assertEqual(bed.failures(incoming), [])


class BrokenChassis(unittest.TestCase):
    releases = ("26.03",)

    def test_a_chassis_without_power_or_without_a_tunnel_does_not_take_one_away(self):
        bed, api, _, _, incoming = start(self, "n1", chassis=("n1", "n2", "n3"))
        bed.chassis["n2"].vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-encap-ip=192.0.2.77")
        bed.write(configuration("n1", "n2"))
        wait_for(lambda: "returning to the previous gateway nodes" in api.log.read_text(), api.log.read_text)
        wait_for(lambda: not bed.failures(incoming), "the floating IP to work again")

        bed.chassis["n3"].power_off()
        bed.write(configuration("n3"))
        wait_for(lambda: "ovn-controller on n3 does not answer" in api.log.read_text(), api.log.read_text)
        self.assertEqual(bed.kiln("provider", "sync", "--auto-approve", check=False).returncode, 4)
        self.assertEqual(bed.kiln("apply", "--auto-approve", check=False).returncode, 7)
        self.assertEqual(bed.failures(incoming), [])
