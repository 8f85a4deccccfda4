"""Reads a kiln configuration for the things that the testbed must provide around OVN."""
import ipaddress
import tomllib
from pathlib import Path

from .ovn import as_list

ROOT = Path(__file__).resolve().parents[3]
# The tables that describe hosts. The testbed takes their place.
HOST_TABLES = {"ca", "defaults", "nodes", "packages", "ssh", "workloads"}


def example(name):
    """Returns examples/NAME.toml as a dict, which a test may change."""
    return tomllib.loads((ROOT / f"examples/{name}.toml").read_text())


def parsed(configuration):
    return tomllib.loads(configuration) if isinstance(configuration, str) else configuration


def external_form(configuration, northbound, southbound):
    """Returns the same networks for an OVN that kiln does not run."""
    networks = {key: value for key, value in configuration.items() if key not in HOST_TABLES}
    return networks | {"northbound": {"remote": northbound}, "southbound": {"remote": southbound}}


def switches(configuration):
    return configuration.get("switches", {}).values()


def uplinks(configuration):
    return [uplink for router in configuration.get("routers", {}).values() for uplink in as_list(router.get("uplink", []))]


def physnets(configuration):
    named = [table["physnet"] for table in [*switches(configuration), *uplinks(configuration)] if "physnet" in table]
    return named + configuration.get("provider", {}).get("physnets", [])


def gateways(configuration):
    """Yields (physnet, VLAN, address with prefix length) for each physical router that the configuration relies on."""
    routed = [port.get("switch") for router in configuration.get("routers", {}).values() for port in router.get("ports", {}).values()]
    physical = [(switch, "subnet") for name, switch in configuration.get("switches", {}).items()
                if "physnet" in switch and "router" not in switch and ("gateway" in switch or name not in routed)]
    for table, key in physical + [(uplink, "address") for uplink in uplinks(configuration)]:
        named = [ipaddress.ip_address(address) for address in as_list(table.get("gateway", []))]
        for network in (ipaddress.ip_interface(each).network for each in as_list(table.get(key, []))):
            default = [network[1]] if key == "subnet" else []
            for gateway in [address for address in named if address in network] or default:
                yield table["physnet"], table.get("vlan"), f"{gateway}/{network.prefixlen}"


def inbound_routes(configuration):
    """Yields (prefix, next hop) for each inner network that the outside routes to an uplink."""
    for uplink in uplinks(configuration):
        for prefix in as_list(uplink.get("inbound", [])):
            for address in map(ipaddress.ip_interface, as_list(uplink["address"])):
                if address.version == ipaddress.ip_network(prefix).version:
                    yield prefix, str(address.ip)


def outer_name_servers(configuration):
    """Returns the addresses in `dns-servers`, except those in a subnet that exists only inside OVN."""
    inner = [ipaddress.ip_network(subnet) for switch in switches(configuration) if "physnet" not in switch
             for subnet in as_list(switch.get("subnet", []))]
    named = [address for switch in switches(configuration) for address in as_list(switch.get("dns-servers", []))]
    return [address for address in named if not any(ipaddress.ip_address(address) in subnet for subnet in inner)]
