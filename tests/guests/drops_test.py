"""`kiln drops` names real drops, and its rules for a group in audit mode admit the logged traffic and nothing else."""
import json
import tomllib
import unittest

import jsonschema
from testbed import DATAPATH, Connection, Testbed
from testbed.configuration import ROOT
from testbed.waiting import wait_for

NETWORK = """
cluster.name = "walls"
routers.r = {}

[switches.a]
subnet = ["10.0.1.0/24", "2001:db8:1::/64"]
router = "r"
ports.web1 = { security-groups = "web" }
ports.web2 = { security-groups = "web" }
ports.ops = {}
acls.arp = { direction = "from-lport", priority = 2000, match = "arp.tpa == 10.0.1.99", action = "drop", log = true, log-name = "" }

[switches.a.acls.telnet-is-refused-by-a-rule-whose-name-is-longer-than-ovn-keeps]
direction = "to-lport"
priority = 2000
match = "tcp.dst == 23"
action = "reject"
log = true

[switches.b]
subnet = ["10.0.2.0/24", "2001:db8:2::/64"]
router = "r"
ports.db1 = { security-groups = "db" }

[security-groups]
web = { log = true, ingress = [{ tcp = 80, log = true }] }
db = { mode = "audit", egress = [] }
"""


class Drops(unittest.TestCase):
    def drops(self, *options):
        logs = [f"--log={chassis.directory}/ovn-controller.log" for chassis in self.bed.chassis.values()]
        return self.bed.kiln("drops", *logs, *options).stdout

    def flows(self):
        summary = json.loads(self.drops("--json"))
        jsonschema.validate(summary, json.loads((ROOT / "schemas/drops.schema.json").read_text()))
        return {(flow["rule"], *(flow[end]["port"] or flow[end]["address"] for end in ("from", "to")), flow["service"])
                for flow in summary["flows"]}

    def test_the_suggested_rules_admit_only_the_logged_traffic(self):
        bed = self.bed = self.enterContext(Testbed(NETWORK))
        bed.apply()
        web1, web2, ops, db = bed.boot("a/web1", "a/web2", "a/ops", "b/db1")
        used = [Connection(web1, db.ip4, "tcp", 5432), Connection(web2, db.ip6, "tcp", 5432),
                Connection(ops, db.ip4, "icmp"), Connection(web1, db.ip6, "udp", 161), Connection(db, ops.ip4, "udp", 514)]
        unused = [Connection(ops, db.ip4, "tcp", 5432), Connection(web1, db.ip4, "tcp", 22), Connection(web1, db.ip4, "icmp"),
                  Connection(web2, db.ip6, "udp", 161), Connection(db, ops.ip4, "tcp", 514), Connection(db, web1.ip4, "tcp", 80)]
        dropped = [Connection(ops, web1.ip4, "tcp", 22), Connection(ops, web2.ip6, "udp", 69, size=4000),
                   Connection(ops, web1.ip6, "tcp", 23), Connection(ops, "10.0.1.99", "icmp")]
        self.assertEqual(bed.failures([*used, Connection(ops, web1.ip4, "tcp", 80)]), [])
        self.assertEqual([outcome for outcome in bed.attempt(dropped, timeout=1) if outcome], [])

        expected = {
            ("db/ingress.would-drop", "a/web1", "b/db1", "tcp/5432"), ("db/ingress.would-drop", "a/web2", "b/db1", "tcp/5432"),
            ("db/ingress.would-drop", "a/ops", "b/db1", "icmp"), ("db/ingress.would-drop", "a/web1", "b/db1", "udp/161"),
            ("db/egress.would-drop", "b/db1", "a/ops", "udp/514"), ("web/ingress.drop", "a/ops", "a/web1", "tcp/22"),
            ("web/ingress.drop", "a/ops", "a/web2", "udp/69"),
            ("a/telnet-is-refused-by-a-rule-whose-name-is-longer-than-ovn-keeps", "a/ops", "a/web1", "tcp/23"),
            ("a/arp", "a/ops", "10.0.1.99", "arp"),
        }
        if DATAPATH == "netdev":  # the kernel reassembles the datagram before the ACLs
            expected.add(("web/ingress.drop", "a/ops", "a/web2", "fragment"))
        wait_for(lambda: self.flows() >= expected, lambda: f"{expected - self.flows()} in {self.drops('--full')}")
        self.assertEqual(self.flows(), expected)

        rules = tomllib.loads(self.drops("--format=toml"))["security-groups"]["db"]
        self.assertCountEqual(rules["ingress"], [
            {"from": "@web", "tcp": 5432}, {"from": "a/ops", "icmp": True}, {"from": "a/web1", "udp": 161}])
        self.assertEqual(rules["egress"], [{"to": "a/ops", "udp": 514}])
        configuration = tomllib.loads(NETWORK)
        configuration["security-groups"]["db"] = rules | {"mode": "audit"}
        bed.write(configuration)
        self.assertEqual(tomllib.loads(self.drops("--format=toml")), {"security-groups": {"db": {}}})

        configuration["security-groups"]["db"] = rules
        bed.apply(configuration)
        self.assertEqual(bed.failures(used), [])
        self.assertEqual([outcome for outcome in bed.attempt(unused, timeout=2) if outcome.reached], [])
