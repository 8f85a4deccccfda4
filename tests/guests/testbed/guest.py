"""A virtual machine on a logical port."""
import ipaddress
import json
import signal

from .host import Host
from .ovn import as_list
from .waiting import wait_for

# The usual requests of a server. The random delays and the ARP probes would only add seconds to each boot.
DHCPCD_CONF = """
option domain_name_servers, domain_name, domain_search, classless_static_routes, interface_mtu
option dhcp6_name_servers, dhcp6_domain_search
slaac hwaddr
nodelay
noarp
noipv4ll
nohook hostname, ntp-common.conf, chrony.conf, timesyncd.conf, openntpd.conf
env resolvconf=none
"""
# dhcpcd runs this after its other hooks.
EXIT_HOOK = 'echo "$reason" >> /run/dhcp-events\n'


def addresses_of(port):
    """Returns the MAC address and the IP addresses of a Logical_Switch_Port row."""
    entries = as_list(port["dynamic_addresses"]) + as_list(port["addresses"])
    usable = [entry.split() for entry in entries if ":" in entry.split()[0]]
    if not usable:
        raise AssertionError(f"port {port['name']} has no MAC address")
    mac, *addresses = usable[0]
    return mac, [str(ipaddress.ip_interface(address).ip) for address in addresses]


class Guest(Host):
    """Gets only its MAC address from the hypervisor. dhcpcd learns the addresses, routes, MTU and resolver.

    Nothing tells the guest about a later change of the configuration: it keeps its MAC address, lease and iface-id.
    """

    def __init__(self, name, parent_directory, chassis, port, dhcp):
        super().__init__(name, parent_directory)
        self.chassis = chassis
        self.mac, self.assigned = addresses_of(port)
        self.dhcp_client = None
        self.mtu = 1500  # as learned at boot
        if dhcp:
            self.sysctl("ipv6/conf/default/accept_ra", 0)  # dhcpcd reads the advertisements
        self.tap = chassis.cable_from(self, "eth0", self.mac)
        chassis.vsctl("add-port", "br-int", self.tap)
        self.set_iface_id(port["name"])

    @property
    def link_local(self):
        mac = bytes.fromhex(self.mac.replace(":", ""))
        return str(ipaddress.ip_address(b"\xfe\x80" + bytes(6) + bytes([mac[0] ^ 2]) + mac[1:3] + b"\xff\xfe" + mac[3:]))

    def set_iface_id(self, iface_id):
        self.iface_id = iface_id
        self.chassis.vsctl("set", "Interface", self.tap, f'external_ids:iface-id="{iface_id}"')

    def move(self, chassis):
        """Takes the running guest to another chassis. Its link goes down for a moment."""
        self.chassis.vsctl("del-port", self.tap)
        chassis.cables += 1
        tap, self.tap = self.tap, f"port{chassis.cables}"
        self.chassis.ip(f"link set dev {tap} down", f"link set dev {tap} netns {chassis.init.pid} name {self.tap}")
        self.chassis = chassis
        chassis.ip(f"link set dev {self.tap} up")
        chassis.vsctl("add-port", "br-int", self.tap, "--", "set", "Interface", self.tap, f'external_ids:iface-id="{self.iface_id}"')

    def start_dhcp(self, options=""):
        self.path("/etc/dhcpcd.conf").write_text(DHCPCD_CONF + options)
        self.path("/etc/dhcpcd.exit-hook").write_text(EXIT_HOOK)
        self.path("/run/dhcp-events").touch()
        self.dhcp_client = self.start(
            "sh", "-ec", "mount -t tmpfs tmpfs /var/lib/dhcpcd; exec dhcpcd --nobackground eth0", log="dhcpcd")

    def wait_until_configured(self):
        """Waits until the guest has every address of its port, and dhcpcd's hooks have written resolv.conf."""
        def describe():
            return f"{self} to get {self.assigned}; it has {self.addresses()}:\n{(self.directory / 'dhcpcd.log').read_text()}"

        events = {self.event_for(address) for address in self.assigned}
        wait_for(lambda: events <= set(self.dhcp_events()) and set(self.assigned) <= set(self.addresses()), describe)
        self.mtu = min((metric.get("mtu", 1500) for route in self.routes() for metric in route.get("metrics", [])), default=1500)

    def renew(self):
        """Renews the IPv4 lease by unicast, as at half of its time. Returns RENEW, or the event of a refusal."""
        def answers():
            return [event for event in self.dhcp_events()[known:] if event in ("RENEW", "REBIND", "NAK", "EXPIRE")]

        known = len(self.dhcp_events())
        self.dhcp_client.send_signal(signal.SIGUSR1)
        return wait_for(answers, f"{self} to renew its lease", timeout=20)[0]

    def event_for(self, address):
        """Returns the event with which dhcpcd reports the address."""
        if ":" not in address:
            return "BOUND"
        from_mac = ipaddress.ip_address(address).packed[11:] == b"\xff\xfe" + bytes.fromhex(self.mac.replace(":", ""))[3:]
        return "ROUTERADVERT" if from_mac else "BOUND6"

    def dhcp_events(self):
        """Returns dhcpcd's events so far, such as BOUND, RENEW and NAK."""
        return self.path("/run/dhcp-events").read_text().split()

    def routes(self):
        """Returns the routes from DHCP and router advertisements, as `ip -json route` prints them."""
        routes = json.loads(self.run("ip", "-json", "route", "show", "table", "all").stdout)
        return [route for route in routes if route.get("protocol") in ("dhcp", "ra")]

    def name_servers(self):
        lines = self.path("/etc/resolv.conf").read_text().splitlines()
        return [line.split()[1] for line in lines if line.startswith("nameserver ")]
