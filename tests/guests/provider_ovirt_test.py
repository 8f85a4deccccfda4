"""After a takeover, the requests of oVirt's engine give the traffic that oVirt's provider gives."""
import re
import signal
import time
import unittest
import uuid

from testbed import Connection, Testbed
from testbed.provider import SETTINGS, Provider

CONFIGURATION = f'cluster.name = "ovirt"\n{SETTINGS}\ncompat = "ovirt"\n'


class OriginalRows:
    """Writes a network as oVirt's provider does."""

    def __init__(self, bed):
        self.nbctl = lambda *words: bed.nbctl(*words).strip()
        self.network = self.nbctl("create", "Logical_Switch", "name=ovirt-net-1", "external_ids:ovirt_network_name=net",
                                  "external_ids:ovirt_port_security=True", "other_config:subnet=10.8.0.0/24")
        self.subnet = self.nbctl("create", "DHCP_Options", "cidr=10.8.0.0/24", "external_ids:ip_version=4",
                                 f"external_ids:ovirt_network_id={self.network}", "options:server_id=10.8.0.0", "options:mtu=1400",
                                 'options:server_mac="02:00:00:00:00:00"', "options:lease_time=86400")
        self.group("DropAll", "drop", "inport == @DropAll && ip", "outport == @DropAll && ip")
        self.default = self.group("Default", "allow-related", "inport == @Default && ip4", "inport == @Default && ip6",
                                  "outport == @Default && ip4 && ip4.src == $Default_ip4",
                                  "outport == @Default && ip6 && ip6.src == $Default_ip6")
        self.web = self.group("ovirt_web", "allow-related", "inport == @ovirt_web && ip4",
                              "outport == @ovirt_web && ip4 && tcp && tcp.dst == 80")

    def group(self, name, action, *matches):
        group = self.nbctl("create", "Port_Group", f"name={name}", f"external_ids:ovirt_sec_group_name={name}",
                           "external_ids:ovirt_revision_number=1")
        for match in matches:
            direction = "from-lport" if match.startswith("inport") else "to-lport"
            self.nbctl("--id=@a", "create", "ACL", f"direction={direction}", f"priority={1000 if action == 'drop' else 1001}",
                       f"action={action}", f'match="{match}"', f"external_ids:ovirt_port_group_id={name}",
                       "--", "add", "Port_Group", group, "acls", "@a")
        return group

    def port(self, number, host, secured=True):
        name, mac = str(uuid.uuid4()), f"56:6f:00:00:00:{number:02x}"
        self.nbctl("--wait=sb", "lsp-add", self.network, name, "--", "lsp-set-addresses", name, f"{mac} dynamic",
                   "--", "set", "Logical_Switch_Port", name, "external_ids:ovirt_nic_name=nic1", "external_ids:ovirt_device_owner=oVirt",
                   f"options:requested-chassis={host}", f"dhcpv4_options={self.subnet}")
        if secured:
            self.nbctl("lsp-set-port-security", name, mac, "--", "--id=@p", "get", "Logical_Switch_Port", name,
                       "--", "set", "Logical_Switch_Port", name, "external_ids:ovirt_security_groups=Default",
                       "--", "add", "Port_Group", "DropAll", "ports", "@p", "--", "add", "Port_Group", "Default", "ports", "@p")
        return name


class Takeover(unittest.TestCase):
    releases = ("25.03",)

    @classmethod
    def setUpClass(cls):
        bed = cls.bed = cls.enterClassContext(Testbed(CONFIGURATION))
        cls.rows = OriginalRows(bed)
        cls.member, cls.stranger = bed.boot(cls.rows.port(1, "n1"), cls.rows.port(2, "n2", secured=False))
        cls.api = cls.enterClassContext(Provider(bed))

    def traffic(self, guest):
        """Returns the connections that work."""
        connections = {"to member": Connection(guest, self.member.ip4, "tcp", 22), "to stranger": Connection(guest, self.stranger.ip4, "tcp", 22),
                       "from member": Connection(self.member, guest.ip4, "tcp", 22),
                       "from stranger": Connection(self.stranger, guest.ip4, "tcp", 22), "web": Connection(self.stranger, guest.ip4, "tcp", 80)}
        return {name for name, outcome in zip(connections, self.bed.attempt(connections.values(), timeout=1.5), strict=True) if outcome}

    def new_guest(self, **attributes):
        port = self.api.create("port", network_id=self.rows.network, name="nic1", device_owner="oVirt", **attributes)
        return self.bed.boot(port["id"])[0]

    def test_a_new_port_is_in_the_default_group(self):
        usual = {"to member", "to stranger", "from member"}
        self.assertEqual(self.traffic(self.new_guest(port_security_enabled=True)), usual)
        self.assertEqual(self.traffic(self.new_guest(security_groups=[self.rows.web])), usual | {"web"})

    def test_an_old_port_changes_its_groups_and_its_port_security(self):
        port = {"id": self.rows.port(3, "n1", secured=False)}
        guest, = self.bed.boot(port["id"], chassis="n1")
        self.assertEqual(self.traffic(guest), {"to stranger", "from member", "from stranger", "web"})
        for change, wanted in [({"port_security_enabled": True}, {"to member", "to stranger", "from member"}),
                               ({"security_groups": [self.rows.web]}, {"to stranger", "web"}),
                               ({"security_groups": [self.api.group({"protocol": "tcp"})]}, {"to stranger", "from member", "from stranger", "web"}),
                               ({"security_groups": []}, set())]:
            self.api.update("port", port, **change)
            self.assertEqual(self.traffic(guest), wanted, change)

    def test_a_guest_keeps_its_connections_and_the_addresses_that_it_has_given_itself(self):
        port = {"id": self.rows.port(4, "n2")}
        guest, = self.bed.boot(port["id"], chassis="n2")
        connections = [Connection(guest, self.stranger.ip4, "tcp", 22, source_address=address) for address in (guest.ip4, "10.8.0.200")]
        guest.ip("address add 10.8.0.200/24 dev eth0")
        streams = self.bed.hold(connections)
        self.api.update("port", port, security_groups=None, **{"binding:host_id": "n2"})
        self.assertEqual([outcome for outcome in self.bed.check(streams) if not outcome] + self.bed.failures(connections), [])


class Migration(unittest.TestCase):
    releases = ("25.03",)

    def test_the_guest_has_its_network_before_the_engine_reports_the_move(self):
        bed = self.enterContext(Testbed(CONFIGURATION + "requested-chassis = false"))
        rows = OriginalRows(bed)
        port = rows.port(1, "n1")
        source, client = bed.boot(port, rows.port(2, "n2"))
        api = self.enterContext(Provider(bed))
        bed.settle()
        # The second guest stands for the paused copy on the destination: it is plugged in, but answers nothing yet.
        address = bed.guests.pop(port).ip4
        destination, = bed.boot(port, chassis="n2", dhcp=False)
        bed.guests["source"] = source
        destination.sysctl("ipv4/icmp_echo_ignore_all", 1)
        destination.ip(f"address add {address}/24 dev eth0")
        ping = client.start("ping", "-ni0.02", address)
        time.sleep(2)
        source.sysctl("ipv4/icmp_echo_ignore_all", 1)
        destination.sysctl("ipv4/icmp_echo_ignore_all", 0)
        source.chassis.vsctl("del-port", source.tap)
        time.sleep(3)
        api.update("port", {"id": port}, **{"binding:host_id": "n2"})
        time.sleep(2)  # the server may correct rows after it has answered
        ping.send_signal(signal.SIGINT)
        ping.wait()
        sent, received = map(int, re.search(r"(\d+) packets transmitted, (\d+) received", (client.directory / "ping.log").read_text()).groups())
        self.assertGreater(sent, 150)
        self.assertLessEqual(sent - received, 45, "more than a second is lost")

    def test_ports_that_the_server_has_released_from_their_hosts_keep_their_traffic(self):
        bed = self.enterContext(Testbed(CONFIGURATION + "requested-chassis = false"))
        rows = OriginalRows(bed)
        port = rows.port(1, "n1")
        client, server = bed.boot(port, rows.port(2, "n1"), chassis="n1")
        api = self.enterContext(Provider(bed))
        # An earlier release published no settings with that change.
        settings, = [row for row in bed.rows("DNS") if "kiln-api-settings" in row["external_ids"]]
        bed.nbctl("destroy", "DNS", settings["_uuid"])
        api.update("port", {"id": port}, name="nic2")
        time.sleep(1)  # the server may correct rows after it has answered
        bed.settle()
        self.assertEqual(bed.failures([Connection(client, server.ip4, "tcp", 22)]), [])
