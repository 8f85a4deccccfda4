"""An uplink takes no options for its router port. The generator gives it some, and this writes such an uplink out."""
import copy
import ipaddress


def write_uplink(name, router, switches):
    (uplink,) = router.pop("uplink")
    switch = f"{name}up"
    networks = [str(ipaddress.ip_interface(address).network) for address in uplink["address"]]
    admitted = [*networks, *uplink.get("inbound", []), f"10.8.{name[-1]}.0/24", "fd00:8::/64"]
    tests = [f"ip{version}.dst == {{{', '.join(each for each in admitted if (':' in each) == (version == 6))}}}" for version in (4, 6)]
    inbound = f'inport == "{switch}-localnet"'
    switches[switch] = {"physnet": uplink["physnet"], **({"vlan": uplink["vlan"]} if "vlan" in uplink else {}), "acls": {
        "admit": {"direction": "from-lport", "priority": 2, "match": f"{inbound} && ({' || '.join(tests)})", "action": "allow"},
        "drop": {"direction": "from-lport", "priority": 1, "match": f"{inbound} && ip", "action": "drop"}}}
    router.setdefault("ports", {})["up"] = {"switch": switch, "networks": uplink["address"], "options": uplink["options"],
                                            "gateway-chassis": {node: {"chassis-name": node, "priority": 1} for node in uplink["nodes"]}}
    for gateway in uplink["gateway"]:
        prefix, key = ("::/0", "up6") if ":" in gateway else ("0.0.0.0/0", "up4")
        router.setdefault("routes", {})[key] = {"ip-prefix": prefix, "nexthop": gateway}
    router.setdefault("nat", {})["up"] = {"type": "snat", "external-ip": uplink["address"][0].split("/")[0], "logical-ip": "10.0.0.0/8"}


def as_written(configuration):
    """Returns the configuration for kiln."""
    written = copy.deepcopy(configuration)
    for name, router in written.get("routers", {}).items():
        if any(uplink.get("options") for uplink in router.get("uplink", [])):
            write_uplink(name, router, written["switches"])
        for uplink in router.get("uplink", []):
            uplink.pop("options", None)
    return written
