"""The world beyond OVN: a router, hosts on the physical networks or behind the router, and DNS servers."""
import ipaddress
from contextlib import contextmanager

from .host import Host
from .waiting import wait_for

# The name that the DNS servers know. For every other name they answer that it does not exist.
OUTER_NAME = "www.example.org"
OUTER_ADDRESSES = ("198.51.100.7", "2001:db8:aaaa::7")
# The router's addresses on each link to a host behind it.
LINK_GATEWAYS = {4: "169.254.0.1", 6: "fe80::1"}
HOSTS_TABLE = 100


class Outside:
    def __init__(self, directory, fabric):
        self.directory, self.fabric = directory, fabric
        self.router = self.new_host("router")
        self.router.sysctl("ipv4/ip_forward", 1)
        self.router.sysctl("ipv6/conf/all/forwarding", 1)
        self.interfaces = {}  # the router's interface for each (physnet, VLAN)
        self.gateways = {}  # the (physnet, VLAN) of each address of the router
        self.hosts = {}  # by address
        self.name_servers = {}  # by address
        self.links = 0

    def new_host(self, name):
        host = Host(name, self.directory)
        host.sysctl("ipv6/conf/default/accept_dad", 0)
        host.sysctl("ipv6/conf/default/accept_ra", 0)
        return host

    def add_gateway(self, physnet, vlan, address):
        """Gives the router an address, such as 203.0.113.1/24, on a physical network. `vlan` may be None."""
        segment, address = (physnet, vlan), ipaddress.ip_interface(address)
        if segment not in self.interfaces:
            self.interfaces[segment] = f"eth{len(self.interfaces)}"
            self.fabric.connect_access(self.router, self.interfaces[segment], physnet, vlan)
        self.router.ip(f"address replace {address} dev {self.interfaces[segment]}")
        self.gateways[address] = segment

    def remove_gateway(self, address):
        address = ipaddress.ip_interface(address)
        self.router.ip(f"address del {address} dev {self.interfaces[self.gateways.pop(address)]}")

    @contextmanager
    def visitor(self, physnet, vlan, address, gateway):
        """A host that is on a physical network for a while. `address` has a prefix length."""
        host = self.new_host("visitor")
        try:
            self.fabric.connect_access(host, "eth0", physnet, vlan)
            host.ip(f"address add {address} dev eth0", f"route replace default via {gateway}")
            yield host
        finally:
            host.power_off()

    def add_route(self, prefix, next_hop, for_hosts_only=False):
        """With `for_hosts_only`, the route is only for packets from the hosts behind the router."""
        self.router.ip(f"route replace {prefix} via {next_hop} proto static table {HOSTS_TABLE if for_hosts_only else 'main'}")

    @contextmanager
    def routing_for_hosts(self, prefix, next_hop):
        self.add_route(prefix, next_hop, for_hosts_only=True)
        try:
            yield
        finally:
            self.router.ip(f"route del {prefix} table {HOSTS_TABLE}")

    def forget_routes(self):
        """Removes the routes of add_route(), and the neighbours that the router has learned."""
        for family in ("-4", "-6"):
            self.router.run("ip", family, "route", "flush", "table", "all", "proto", "static")
        self.router.ip("neighbour flush all")

    def host(self, *addresses):
        """Returns the host with these addresses, and creates it if the first address is new.

        It is on a physical network if the router has a subnet there with the first address, and else behind the router.
        """
        if addresses[0] not in self.hosts:
            self.hosts |= dict.fromkeys(addresses, self.create(addresses))
        return self.hosts[addresses[0]]

    def create(self, addresses):
        host = self.new_host(addresses[0].replace(":", "-"))
        addresses = [ipaddress.ip_address(address) for address in addresses]
        if gateway := self.gateway_of(addresses[0]):
            self.fabric.connect_access(host, "eth0", *self.gateways[gateway])
            for address in addresses:
                gateway = self.gateway_of(address)
                host.ip(f"address add {address}/{gateway.network.prefixlen} dev eth0", f"route replace default via {gateway.ip}")
            return host
        self.links += 1
        link = f"host{self.links}"
        host.cable("eth0", self.router, link)
        for family in ("-4", "-6"):
            self.router.run("ip", family, "rule", "add", "iif", link, "table", HOSTS_TABLE)
        self.router.ip(f"address add {LINK_GATEWAYS[4]}/32 dev {link}", f"address add {LINK_GATEWAYS[6]}/64 dev {link}",
                       *(f"route add {address} dev {link}" for address in addresses))
        for address in addresses:
            host.ip(f"address add {address} dev eth0",
                    f"route replace default via {LINK_GATEWAYS[address.version]} dev eth0 onlink")
        return host

    def gateway_of(self, address):
        return next((gateway for gateway in self.gateways if address in gateway.network), None)

    def add_name_server(self, address):
        if address in self.name_servers:
            return
        host = self.name_servers[address] = self.create([address])
        host.start("dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--log-queries", "--local=/#/",
                   f"--host-record={OUTER_NAME},{','.join(OUTER_ADDRESSES)}")
        wait_for(lambda: "started" in (host.directory / "dnsmasq.log").read_text(), f"the DNS server at {address}")

    def machines(self):
        return [self.router, *dict.fromkeys(self.hosts.values()), *self.name_servers.values()]
