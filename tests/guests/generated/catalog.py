"""Reads what kiln says that a configuration can contain, so that the generator misses none of it."""
import json
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]

# The values to try for each option. A `*` in a name of the catalog stands for one of its options.
VALUES = {
    "Logical_Router.options": {
        "chassis": ["n1", "n2"], "dnat_force_snat_ip": ["10.7.0.1"], "lb_force_snat_ip": ["router_ip"],
        "dynamic_neigh_routers": ["true"], "always_learn_from_arp_request": ["true", "false"], "ct-commit-all": ["true"],
        "mcast_relay": ["true"], "snat-ct-zone": ["0"], "mac_binding_age_threshold": ["0", "600"], "ct-zone-limit": ["60000"],
        "disable_garp_rarp": ["true"]},
    "Logical_Router_Port.options": {
        "route_table": ["other"], "gateway_mtu": ["1400", "1500"], "reside-on-redirect-chassis": ["true", "false"],
        "redirect-type": ["overlay", "bridged"], "mcast_flood": ["true"]},
    "Load_Balancer.options": {
        "reject": ["true"], "hairpin_snat_ip": ["192.0.0.8"], "skip_snat": ["true"], "add_route": ["true"],
        "neighbor_responder": ["all"], "affinity_timeout": ["60"], "ct_flush": ["true"]},
    "NAT.options": {"stateless": ["true"], "add_route": ["true"]},
    "ACL.options": {"apply-after-lb": ["true"]},
}
LEFT_OUT = {
    "they need a routing daemon": ["dynamic-routing", "routing-protocol-redirect", "routing-protocols"],
    "they need another OVN": ["ic-"],
    "they need a server outside of OVN": ["prefix", "prefix_delegation", "dhcpv4_primary_ip"],
    "they need several tunnel endpoints": ["requested-encap-ip"],
    "they act only on templates or events": ["address-family", "event"],
    "they act only on ICMP errors, or when a rule is removed": ["stateless_icmp_helper", "persist-established"],
}


def options(place):
    """Returns the values for each option of a table that can have an effect. Fails for one that is unknown here."""
    lines = [line.split() for line in (ROOT / "src/checks/probes/columns.txt").read_text().splitlines()]
    names = [name.rstrip("*") for line in lines if line[:1] == [place] and line[1] in ("probed", "partly", "unprobed") for name in line[2:]]
    left_out = tuple(start for starts in LEFT_OUT.values() for start in starts)
    unknown = [name for name in names if name not in VALUES[place] and not name.startswith(left_out)]
    assert names and not unknown, f"give the generator values for {unknown} of {place}"
    return VALUES[place]


def acl_actions():
    schema = json.loads((ROOT / "schemas/kiln.schema.json").read_text())
    acl = schema["properties"]["switches"]["additionalProperties"]["properties"]["acls"]["additionalProperties"]
    return acl["properties"]["action"]["anyOf"][0]["enum"]
