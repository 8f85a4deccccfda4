"""Decides whether something that a plan names explains the change of one connection."""
import re
import tomllib
from typing import NamedTuple

from .topology import Path, Probe, Topology, is_within, split_endpoint

ADDRESS = re.compile(r"\d+\.\d+\.\d+\.\d+(?:/\d+)?|[0-9a-f]*:[0-9a-f:]*:[0-9a-f]*(?:/\d+)?")


class Change(NamedTuple):
    """A connection that stopped or opened."""
    probe: Probe
    opened: bool
    old: Path
    new: Path
    before: Topology
    after: Topology

    @property
    def path(self):
        return self.old | self.new

    @property
    def is_cut(self):
        """Is true if the connection stopped because a port, a link or a translation is gone, and not because of a rule."""
        if self.opened:
            return False
        return self.probe.source.name in self.new.unplugged or bool(self.old.arrivals and not self.new.arrivals)

    def members(self, group):
        return self.before.groups.get(group, set()) | self.after.groups.get(group, set())

    def __str__(self):
        return f"{'opened' if self.opened else 'stopped'}: {self.probe}"


def involves_loss(change, subject):
    """The subjects of losses have the names from before the apply."""
    path = change.old
    return (subject in path.ports | path.translated or subject.rpartition("/")[2] in path.ports & change.before.api_keys
            or any(subject in change.before.subjects_of_router(key) for key in path.routers)
            or subject in {f"node/{name}" for name in path.nodes})


def involves_resource(change, resource):
    """Is true if a resource of the plan, such as `static-route/edge/pods`, is on the path of the connection."""
    kind, _, key = resource.partition("/")
    path, holder = change.path, key.split("/")[0]
    if kind == "provider-objects":
        return bool((path.ports | path.routers) & change.before.api_keys)
    if kind == "dns":
        return change.probe.protocol == "dns"
    if kind == "dhcp-options":
        return change.probe.protocol == "dhcp"
    if kind == "logical-switch-port":
        return key in path.ports or (holder in path.switches and bool(re.search(r"/(to\.|localnet)", key)))
    if kind == "logical-switch":
        return key in path.switches
    if kind == "load-balancer":
        return key in path.balancers
    if kind in ("ha-chassis", "ha-chassis-group", "gateway-chassis"):
        return holder.removeprefix("uplink.") in path.routers and bool(path.physical or path.translated)
    return kind in ("logical-router", "logical-router-port", "static-route", "nat") and holder in path.routers


def involves_access(change, entry):
    """An entry with the effect `opens` may also close, as when one rule replaces another. `closes` never opens."""
    if change.opened and entry["effect"] == "closes":
        return False
    kind, _, name = entry["subject"].rpartition(" ")
    if change.is_cut and (change.new.unplugged or kind != "load balancer"):
        return False
    if not change.opened and is_link(entry, kind, name):
        return False
    if entry["subject"] == "global":
        return True
    if peers := re.fullmatch(r"peering of routers (\S+) and (\S+)", entry["subject"]):
        return set(peers.groups()) <= change.path.routers
    if kind in ("security group", "port group"):
        return involves_group(change, entry, name)
    if kind == "address set":
        return involves_address_set(change, entry, name)
    if kind == "load balancer":
        vips = {split_endpoint(vip)[0] for vip in re.findall(r'^vips\."(.*)"', entry["key"])}
        return name in change.path.balancers and vips <= change.path.translated
    if kind == "port" or kind.endswith(" of port"):
        return name in change.path.ports or involves_resource(change, f"logical-switch-port/{name}")
    if kind.endswith("switch") or kind in ("ACL", "switch ACL", "forwarding group"):
        return involves_switch(change, entry, name.split("/")[0])
    return involves_router(change, entry, kind, name)


def is_link(entry, kind, name):
    """A new physical network, or a new address of a gateway, is listed for what it may open. That is no notice of an outage."""
    if kind == "router port":
        return entry["key"] == "networks" and not name.endswith("/uplink")
    return entry["key"] == "options.network_name"


def only_admits(entry):
    return entry["effect"] == "opens" and not entry["before"]


def has_address(change, texts):
    """Is true if the connection has one of the addresses in the texts, or if they name none."""
    prefixes = [prefix for text in texts for prefix in ADDRESS.findall(text)]
    return not prefixes or any(is_within(address, prefix) for address in change.path.addresses for prefix in prefixes)


def has_listed_address(change, entry):
    """A key such as `inbound.ip4 allows ip4.dst` lists the addresses that a generated rule gains or loses."""
    if not (match := re.search(r" (allows|drops) ip[46]\.(src|dst)$", entry["key"])):
        return True
    texts = entry["before" if change.opened == (match[1] == "drops") else "after"]
    is_hairpin = bool(change.path.sources & change.path.targets)  # OVN gives it another source address
    return bool(texts) and (has_address(change, texts) or (match[2] == "src" and is_hairpin))


def has_protocol(change, entry):
    """Is false if the entry has only rules of a security group, and all are for other protocols."""
    for text in entry["before"] + entry["after"]:
        try:
            rule = tomllib.loads(f"rule = {text}")["rule"]
        except tomllib.TOMLDecodeError:
            return True
        protocols = {"tcp", "udp", "icmp", "sctp"} & set(rule) if isinstance(rule, dict) else None
        if not protocols or {"dns": "udp", "dhcp": "udp"}.get(change.probe.protocol, change.probe.protocol) in protocols:
            return True
    return not entry["before"] + entry["after"]


def involves_group(change, entry, group):
    path, key, members = change.path, entry["key"], change.members(group)
    is_service = change.probe.protocol in ("dhcp", "dns")
    ends = path.sources if is_service else path.ports
    if key == "ports":
        return bool(ends & (change.before.groups.get(group, set()) ^ change.after.groups.get(group, set())))
    if key.startswith(("ingress", "egress")):
        if key in ("ingress", "egress") and only_admits(entry) and not change.opened:
            return False
        ends = path.sources if key.startswith("egress") else set() if is_service else path.targets
        return bool(ends & members) and has_protocol(change, entry) and has_listed_address(change, entry)
    if entry["subject"].startswith("port group") and key.startswith("acls"):
        # OVN applies the ACLs of a group to each switch that has a member, unless the match names the group.
        if not all(f"@{group}" in text for text in entry["before"] + entry["after"]):
            return bool(path.switches & {port.split("/")[0] for port in members})
    return bool(ends & members)


def involves_address_set(change, entry, name):
    path = change.path
    users = change.before.users_of(f"${name}") | change.after.users_of(f"${name}")
    return has_address(change, entry["before"] + entry["after"]) and any(
        path.ports & change.members(key) if table == "Port_Group"
        else key in (path.routers if "Router" in table else path.switches)
        for table, key in users)


def involves_switch(change, entry, switch):
    if switch not in change.path.switches:
        return False
    if entry["key"] == "ports that no group filters":
        return change.opened and any(f"{switch}/{name}" in change.path.ports for name in entry["after"])
    if entry["key"] == "ports" and only_admits(entry):
        return change.opened
    if entry["key"].startswith("no-resolver"):
        return change.probe.protocol == "dns"
    return has_listed_address(change, entry)


def diverts(change, entry):
    """A route or a rerouting policy is listed for what it may open. Only a running guest may still forward its packets."""
    text = " ".join(entry["after"])
    hops = ADDRESS.findall(text.partition("nexthop")[2])[:1]
    guests = {address for machine in change.after.machines if machine.iface_id for address in machine.addresses}
    return bool(hops) and not set(hops) & guests and entry["key"].startswith(("routes", "policies"))


def involves_router(change, entry, kind, name):
    path, (router, _, child) = change.path, name.partition("/")
    if router not in path.routers or not re.search("router|route|NAT|policy", kind):
        return False
    if not change.opened and diverts(change, entry):
        return False
    if entry["key"].startswith("inbound") and not path.physical:
        return False
    if "uplink" in kind or entry["key"] == "uplink":
        return bool(path.physical or path.translated) and has_listed_address(change, entry)
    if kind == "NAT rule":
        return bool(path.physical or path.translated) and (entry["key"] == "logical-ip" or has_address(change, [child]))
    if entry["key"].startswith(("routes", "nat", "floating-ips")):
        return has_address(change, entry["before"] + entry["after"])
    return True
