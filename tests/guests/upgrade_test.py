"""The networks that an earlier release made get the current rows, and their guests notice nothing."""
import json
import unittest

from testbed import OUTER_ADDRESSES, ROOT, Connection, Testbed, wait_for

# The plan of that release for its cloud example. It has the configuration, and the transaction that writes all rows.
PLAN = json.loads((ROOT / "tests/compat/samples/c8faa6a0/sandbox/1-shorthands.plan").read_text())


def old_transaction():
    operations = [each for step in PLAN["steps"] for action in step["actions"] for each in action["operations"]]
    return json.dumps(["OVN_Northbound", *operations])


class Upgrade(unittest.TestCase):
    def setUp(self):
        self.bed = self.enterContext(Testbed(PLAN["saved"]["sources"]["cloud.toml"]))
        central = self.bed.central
        results = json.loads(central.tool("ovsdb-client", "transact", central.northbound, old_transaction()).stdout)
        self.assertEqual([result for result in results if result and "error" in result], [])
        self.bed.listen("tcp", 443)

    def addresses(self):
        """Returns every address that a guest or a neighbour may have stored."""
        columns = {"Logical_Switch_Port": ["name", "addresses", "port_security"],
                   "Logical_Router_Port": ["name", "mac", "networks"],
                   "NAT": ["type", "external_ip", "logical_ip"], "Load_Balancer": ["name", "vips"]}
        found = [[row[column] for column in names] for table, names in columns.items() for row in self.bed.rows(table)]
        servers = [[row["cidr"], *map(row["options"].get, ["server_id", "server_mac", "router"])]
                   for row in self.bed.rows("DHCP_Options")]
        return sorted(map(str, found + servers))

    def test_guests_keep_their_addresses_and_connections(self):
        bed = self.bed
        web2, web1, db1, web3 = bed.boot("web/web2", "web/web1", "db/db1", "web/web3")  # on n1, n2, n1 and n2
        client = bed.outside.host(*OUTER_ADDRESSES)
        wait_for(lambda: [row["status"] for row in bed.rows("Service_Monitor", "sb")] == ["online"] * 3, "the health checks")
        connections = [
            Connection(web1, web2.ip4, "tcp", 443), Connection(web3, db1.ip4, "tcp", 5432),
            *(Connection(guest, client.ip4, "tcp", 443) for guest in (web1, web2, web3, db1)),
            *(Connection(source, address, "tcp", port) for source in (client, db1, web3)
              for address, port in [("203.0.113.11", 443), ("203.0.113.2", 8443), ("203.0.113.80", 443)]),
        ]
        streams = bed.hold(connections)
        addresses = self.addresses()

        self.assertEqual(bed.kiln("plan", "--detailed-exitcode", check=False).returncode, 2, "the old rows need no correction")
        with bed.keeping_busy(streams):
            bed.apply()

        self.assertEqual([guest.renew() for guest in bed.guests.values()], ["RENEW"] * 4)
        self.assertEqual([outcome for outcome in bed.check(streams) if not outcome], [])
        self.assertEqual(self.addresses(), addresses)
        self.assertEqual(bed.failures(connections), [])
        self.assertEqual(bed.kiln("plan", "--detailed-exitcode", check=False).returncode, 0)

        # The corrections are in effect for guests that booted before them.
        self.assertIn("Frag needed", client.run("ping", "-nc1", "-w5", "-Mdo", "-s1472", "203.0.113.11", check=False).stdout)
        if bed.release != "23.03":  # this release cannot answer that a name has no IPv6 address
            found = web1.lookup("db1.db.internal")
            self.assertEqual(found.addresses, {db1.ip4})
            self.assertLess(found.seconds, 5)
