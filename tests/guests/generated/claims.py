"""Reads the hosts and addresses of a generated configuration, and makes claims about them."""
import ipaddress
import json
import os
import random
import re
import subprocess
from pathlib import Path

import tomli_w

from .by_hand import as_written
from .networks import OUTSIDE, SERVICES

ALL_SERVICES = [*SERVICES, ("icmp", None)]


def ports(configuration):
    return {f"{name}/{key}": port for name, switch in configuration.get("switches", {}).items()
            for key, port in switch.get("ports", {}).items()}


def further_addresses(port):
    return port.get("shared-addresses", []) + port.get("allowed-addresses", [])


def endpoint(text):
    address, port = text.rsplit(":", 1)
    return address.strip("[]"), int(port)


def router_of(configuration, switch):
    """Returns the table of the router that is the gateway of a switch, or an empty one."""
    routers = configuration.get("routers", {})
    return next((router for name, router in routers.items()
                 if name == configuration["switches"][switch].get("router") or switch in router.get("ports", {})), {})


def floating_ips(router):
    return router.get("floating-ips", {}) | {rule["external-ip"]: rule["logical-ip"] for rule in router.get("nat", {}).values()}


def translations(configuration):
    """Returns (address, protocol, port, backends) for each. Protocol and ports are None for a floating IP."""
    found = []
    for router in configuration.get("routers", {}).values():
        found += [(outer, None, None, [(inner, None)]) for outer, inner in floating_ips(router).items()]
        found += [(endpoint(outer)[0], "tcp", endpoint(outer)[1], [endpoint(inner)]) for outer, inner in router.get("forwards", {}).items()]
    for balancer in configuration.get("load-balancers", {}).values():
        found += [(endpoint(vip)[0], balancer.get("protocol", "tcp"), endpoint(vip)[1], [endpoint(each) for each in backends.split(",")])
                  for vip, backends in balancer["vips"].items()]
    return found


def private_vips(configuration):
    """Returns (VIP, next hop) for the VIPs that the outside can reach only with a route."""
    return [(endpoint(vip)[0], address.split("/")[0]) for balancer in configuration.get("load-balancers", {}).values()
            for uplink in configuration["routers"][balancer["router"]].get("uplink", []) for address in uplink["address"]
            for vip in balancer["vips"] if vip.startswith("[fd" if ":" in address else "10.")]


def routed_switches(configuration):
    """The switches on a physical network whose gateway is a router of OVN, at the first address."""
    return {name: switch for name, switch in configuration["switches"].items() if "physnet" in switch and router_of(configuration, name)}


def routed_vlans(configuration):
    """Returns (physnet, VLAN, subnet) for each subnet of those switches."""
    return [(switch["physnet"], switch["vlan"], ipaddress.ip_network(subnet))
            for switch in routed_switches(configuration).values() for subnet in switch["subnet"]]


def subnets(configuration):
    return {ipaddress.ip_network(subnet) for switch in configuration["switches"].values() for subnet in switch.get("subnet", [])}


def redirects_by_bridge(configuration):
    return any(uplink.get("options", {}).get("redirect-type") == "bridged"
               for router in configuration.get("routers", {}).values() for uplink in router.get("uplink", []))


def has_multipath(configuration):
    return any("routes" in router for router in configuration.get("routers", {}).values())


def named_ports(selector, configuration):
    return [name for name, port in ports(configuration).items()
            if selector in ("*", name, name.split("/")[0] + "/*") or selector[1:] in port.get("security-groups", [])]


def service_of(claim):
    return next(((kind, claim[kind]) for kind in ("tcp", "udp") if kind in claim), ("icmp", None))


def families(selector, configuration):
    """The IP versions that all the hosts of a selector have."""
    names = named_ports(selector, configuration)
    addresses = [ports(configuration)[name]["ip"] for name in names] or [[selector]]
    return set.intersection(*({6 if ":" in each else 4 for each in own} for own in addresses))


def acl_matches(configuration):
    """Returns (switch, match) for each ACL. The ports of a generated group are on one switch."""
    holders = [*configuration["switches"].items(),
               *((group["ports"][0].split("/")[0], group) for group in configuration.get("port-groups", {}).values())]
    return [(switch, acl["match"]) for switch, holder in holders for acl in holder.get("acls", {}).values()]


def aimed_at(switch, match, configuration, rng):
    """Returns a source, a target and a service that have the ports and the protocol of an ACL's match."""
    def end(field):
        if group := re.search(field + r" == @(\w+)", match):
            return rng.choice(configuration["port-groups"][group[1]]["ports"])
        named = re.search(field + r' == "([\w-]+)"', match)
        return named[1].replace("-", "/") if named else rng.choice(named_ports(f"{switch}/*", configuration))

    services = [(protocol, port) for protocol, port in ALL_SERVICES
                if re.search(rf"{protocol}(4|\.flags| |$)|{protocol}\.\w+ == [^&]*\b{port}\b", match)]
    is_reply = bool(re.search(r"(tcp|udp)\.src", match))
    return end("outport" if is_reply else "inport"), end("inport" if is_reply else "outport"), rng.choice(services)


def make_claims(configuration, seed, count):
    """Returns checks without `expect`. Each names different hosts that have an IP version in common."""
    rng = random.Random(seed)
    names = list(ports(configuration))
    sets = [f"@{name}" for name in configuration.get("security-groups", {})] + [
        f"{name}/*" for name, switch in configuration["switches"].items() if switch.get("ports")]
    has_outside = "physnet" in json.dumps(configuration)
    # An outside address that a host reaches within OVN is a mistake in a check.
    lone = [name for name in names if ports(configuration)[name]["ip"][0].startswith("192.168.5.")]
    outside = [address for host in OUTSIDE for address in host] * has_outside
    matches = acl_matches(configuration)
    claims = []
    for _ in range(20 * count):
        source = rng.choice(names * 3 + sets + outside + ["*"])
        target, (protocol, port) = rng.choice(names * 3 + sets + outside), rng.choice(ALL_SERVICES)
        if matches and rng.random() < 0.5:
            source, target, (protocol, port) = aimed_at(*rng.choice(matches), configuration, rng)
        elif source in names and rng.random() < 0.3:  # the rules of a switch decide alone only between its own ports
            target = rng.choice(named_ports(source.split("/")[0] + "/*", configuration))
        elif translations(configuration) and rng.random() < 0.4:
            target, kind, number, _ = rng.choice(translations(configuration))
            protocol, port = (kind, number) if kind else (protocol, port)
        ends = [named_ports(each, configuration) for each in (source, target)]
        claim = {"from": source, "to": target, protocol: port or True}
        is_void = (source in outside and target in outside) or (len(ends[0]) == 1 and ends[0] == ends[1])
        is_inside = "192.168.5.9" in (source, target) and set(lone) & set(ends[0] + ends[1])
        if families(source, configuration) & families(target, configuration) and not is_void and not is_inside and claim not in claims:
            claims.append(claim)
        if len(claims) == count:
            break
    return claims


def both_ways(claims):
    return [claim | {"expect": expect} for claim in claims for expect in ("allow", "deny")]


def start_test(configuration, checks, release, directory, *options):
    """Starts `kiln test`, and returns a function that waits for its JSON."""
    Path(directory, "kiln.toml").write_text(tomli_w.dumps(as_written(configuration) | {"checks": checks}))
    process = subprocess.Popen([os.environ["KILN"], "test", "--json", "--ovn", release, *options], cwd=directory, text=True,
                               stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def wait():
        output, errors = process.communicate()
        result = json.loads(output or "{}")
        if result.get("rejected") != []:
            raise InvalidNetwork(errors + json.dumps(result.get("rejected")))
        return result
    return wait


class InvalidNetwork(Exception):
    pass
