"""Plans probes for the objects of a cloud, and sends them through the datapath of a sandbox."""
from ipaddress import ip_address, ip_network

from . import frames
from .api import addresses_of
from .sandbox import wait_for

OUTSIDE = "outside"
OUTSIDE_HOST = {"mac": "02:00:00:00:00:fe", "addresses": ["203.0.113.1"]}
REMOTE = "198.51.100.7"  # behind that host
SERVICES = ("tcp/22", "tcp/80", "udp/5000", "icmp")
MOST_BETWEEN_GUESTS = 300
# ovn-controller answers packets in order. When it has answered this port of the judge, it has answered all earlier ones.
LAST, LAST_MAC = "judge-last", "02:00:00:00:00:fd"


def plan_probes(cloud, random):
    """Returns the hosts by their port, and the connections. A port that only reserves a shared address has no host."""
    shared = [port for port in cloud.guests() if cloud.parents_of(port)]
    guests = [port for port in cloud.guests() if port not in shared]
    hosts = {port["id"]: {"mac": port["mac_address"], "addresses": addresses_of(port), "announces": []} for port in guests}
    sources = [(port, fixed) for port in guests for fixed in port["fixed_ips"]]
    for port in shared:
        for holder in [parent for parent in cloud.parents_of(port) if parent in guests][:1]:
            for fixed in port["fixed_ips"]:
                pair = {"ip_address": fixed["ip_address"], "mac_address": holder["mac_address"]}
                if ":" not in fixed["ip_address"] and pair in holder["allowed_address_pairs"]:
                    hosts[holder["id"]]["announces"].append(fixed["ip_address"])
                    sources.append((holder, fixed))
    # Hosts in the networks that a router reaches through a guest.
    behind = [(route["nexthop"], str(ip_network(route["destination"])[5]))
              for router in cloud.all("router") for route in router["routes"] if not route["destination"].endswith("/0")]
    targets = list(dict.fromkeys([fixed["ip_address"] for _, fixed in sources] + [address for _, address in behind]))
    inner, outer = [], []
    for port, fixed in sources:
        own, subnet = fixed["ip_address"], cloud.get("subnet", fixed["subnet_id"])
        network = ip_network(subnet["cidr"])

        def connection(source, destination, service, port=port, subnet=subnet, network=network):
            hop = destination if ip_address(destination) in network else subnet["gateway_ip"]
            holders = [other["mac_address"] for other in cloud.all("port", network_id=port["network_id"]) if hop in addresses_of(other)]
            return {"port": port["id"], "source": source, "destination": destination, "service": service, "hop": hop,
                    "hop_mac": holders[0] if holders and network.version == 6 else None}

        peers = [address for address in targets if address != own and ip_address(address).version == network.version]
        inner += [connection(own, peer, service) for peer in peers for service in SERVICES]
        forged = str(network[-3])
        inner += [connection(forged, peer, "icmp") for peer in peers if ip_address(peer) in network]
        if network.version == 4:
            outer += [connection(own, REMOTE, service) for service in SERVICES]
            outer += [connection(address, REMOTE, "icmp") for hop, address in behind if hop == own]
    for floating in cloud.all("floatingip"):
        address = floating["floating_ip_address"]
        outer += [{"port": OUTSIDE, "source": REMOTE, "destination": address, "service": service, "hop": address, "hop_mac": None}
                  for service in (*SERVICES, "tcp/2222", "udp/2222")]
    inner = [one for one in inner if one["hop"]]
    connections = random.sample(inner, min(len(inner), MOST_BETWEEN_GUESTS)) + [one for one in outer if one["hop"]]
    return {"hosts": hosts, "connections": connections}


class Probing:
    """Plays the hosts of a plan."""

    def __init__(self, sandbox, plan):
        self.sandbox = sandbox
        self.guests = plan["hosts"]
        self.hosts = self.guests | {OUTSIDE: OUTSIDE_HOST | {"announces": []}}
        self.connections = plan["connections"]
        self.neighbours = {}

    def plug(self):
        self.sandbox.plug(self.guests)
        self.sandbox.plug([OUTSIDE], "br-ex")
        self.sandbox.settle()

    def measure(self):
        """Returns the settings that each guest is offered, and where each connection and its replies arrive."""
        self.plug()
        options = self.add_last_port()
        self.exchange([(port, frames.arp(True, host["mac"], address, address))
                       for port, host in self.hosts.items() for address in host["announces"]])
        # Routers lose the first packets to a neighbour, so the results count only when two turns agree.
        previous = None
        for turn in range(1, 10):
            self.sandbox.settle()
            if (outcomes := self.connect(turn * 5000)) == previous:
                break
            previous = outcomes
        else:
            raise RuntimeError("the results of the probes keep changing")
        settings = self.ask_for_settings()
        self.sandbox.run("ovn-nbctl", "--wait=hv", "ls-del", LAST, "--", "dhcp-options-del", options)
        return {"settings": settings, "connections": outcomes}

    def add_last_port(self):
        options = self.sandbox.run(
            "ovn-nbctl", "ls-add", LAST, "--", "lsp-add", LAST, LAST, "--", "lsp-set-addresses", LAST, f"{LAST_MAC} 192.0.2.2",
            "--", "--id=@options", "create", "DHCP_Options", "cidr=192.0.2.0/24", "options:server_id=192.0.2.1",
            'options:server_mac="02:00:00:00:00:fc"', "options:lease_time=60",
            "--", "set", "Logical_Switch_Port", LAST, "dhcpv4_options=@options").strip()
        self.sandbox.plug([LAST])
        self.sandbox.settle()
        return options

    def exchange(self, sent):
        """Sends frames, answers neighbours, and returns the IP packets that hosts accept, each with the host's port."""
        accepted = []
        while sent:
            self.sandbox.send(sent)
            self.sandbox.send([(LAST, frames.dhcp_discover(LAST_MAC))])
            arrived, sent = [], []

            def is_complete(arrived=arrived):
                arrived.extend(self.sandbox.receive())
                return any(port == LAST for port, _ in arrived)

            wait_for(is_complete, "the last DHCP offer")
            for port, frame in arrived + self.sandbox.receive():
                host, content = self.hosts.get(port), frames.parse(frame)
                if host is None or content is None:
                    continue
                if isinstance(content, frames.Packet) and frames.solicited_address(content) in host["addresses"]:
                    sent.append((port, frames.neighbour_advertisement(host["mac"], content)))
                elif isinstance(content, frames.Packet):
                    accepted += [(port, content)] if content.to_mac == host["mac"] else []
                elif not content.is_request:
                    if frame[:6] == frames.mac_bytes(host["mac"]):
                        self.neighbours.setdefault((port, content.sender), content.mac)
                elif content.target in host["addresses"] + host["announces"] and content.sender != content.target:
                    sent.append((port, frames.arp(False, host["mac"], content.target, content.sender, content.mac)))
        return accepted

    def resolve_hops(self):
        self.neighbours = {}
        requests = {}
        for one in self.connections:
            host = self.hosts[one["port"]]
            if ":" not in one["hop"]:
                own = [address for address in host["addresses"] if ":" not in address] + host["announces"]
                sender = one["source"] if one["source"] in own else own[0]
                requests[one["port"], sender, one["hop"]] = frames.arp(True, host["mac"], sender, one["hop"])
        self.exchange([(port, frame) for (port, _, _), frame in requests.items()])

    def connect(self, first_number):
        self.sandbox.appctl("dpctl/flush-conntrack")
        self.resolve_hops()
        sent = []
        for number, one in enumerate(self.connections, first_number):
            if hop := one["hop_mac"] or self.neighbours.get((one["port"], one["hop"])):
                opening = frames.opening(one["service"], number, ":" in one["source"])
                packet = frames.Packet(self.hosts[one["port"]]["mac"], hop, one["source"], one["destination"], *opening)
                sent.append((one["port"], frames.build(packet)))
        outcomes = [[] for _ in self.connections]
        for role in ("request", "reply"):
            accepted, sent = self.exchange(sent), []
            for port, packet in accepted:
                index = (frames.number_of(packet) or 0) - first_number
                if 0 <= index < len(outcomes):
                    has_service = role == "request" and packet.protocol in (frames.TCP, frames.UDP)
                    service = int.from_bytes(packet.data[2:4]) if has_service else 0
                    outcomes[index].append([role, port, packet.source, packet.destination, service])
                    sent.append((port, frames.build(frames.reply_to(packet))))
        return [sorted(outcome) for outcome in outcomes]

    def ask_for_settings(self):
        settings = {port: {} for port in self.guests}
        requests = (frames.dhcp_discover, frames.dhcp6_solicit, frames.router_solicitation)
        for port, packet in self.exchange([(port, request(host["mac"])) for port, host in self.guests.items() for request in requests]):
            for name, value in frames.settings_in(packet).items():  # a network may have several routers
                settings[port][name] = " ".join(sorted({value, *settings[port].get(name, "").split()}))
        return settings
