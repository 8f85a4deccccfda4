"""Chooses the connections to try, and measures them without false alarms on a busy machine."""
from .networks import SPARE_FLOATING_IP, SPARE_VIP, TCP_PORTS
from .topology import Probe

# The seconds to wait, and the number of tries for a VIP, which works if any backend answers.
QUICK, PATIENT = (0.6, 3), (2.3, 12)
# Enough for the first packet and its reply.
GLANCE_SECONDS = 0.1


def probes_of(topology):
    """Returns the probes between all machines, to all translated addresses, and for the DHCP and DNS of each guest."""
    machines, probes = topology.machines, []
    names = {name: addresses.split() for row in topology.rows["DNS"] for name, addresses in row["records"].items()}
    translated = {(each.address, each.port or 80) for each in topology.translations} | {(SPARE_FLOATING_IP, 80), (SPARE_VIP, 80)}
    for source in machines:
        families = {":" in address for address in source.addresses}
        for target in machines:
            if target == source or not (source.iface_id or target.iface_id):
                continue
            for address in (each for each in target.addresses if (":" in each) in families):
                ports = TCP_PORTS if source.iface_id and target.iface_id and ":" not in address else TCP_PORTS[:2]
                probes += [Probe(source, "icmp", address), *(Probe(source, "tcp", address, port) for port in ports)]
            if source.iface_id and target.iface_id:
                probes += [Probe(source, "dns", target.addresses[0], name)
                           for name in names if target.addresses[0] in names[name]]
        probes += [Probe(source, "tcp", address, port) for address, port in sorted(translated) if (":" in address) in families]
        if source.iface_id:
            probes.append(Probe(source, "dhcp", source.addresses[0]))
    return probes


def measure(site, topology, probes, expected):
    """Returns whether each probe works, or None if the site cannot carry it.

    If any result is not as expected, all failures are tried again with more patience.
    """
    def attempt(probes, timeout, tries):
        repeated = [probe for probe in probes for _ in range(tries if (probe.address, probe.detail) in balanced else 1)]
        return {probe for probe, works in zip(repeated, site.attempt(repeated, timeout), strict=True) if works}

    balanced = {(each.address, each.port) for each in topology.translations if len(each.backends) > 1}
    working = attempt(probes, *QUICK)
    unjudged = {probe for probe, works in expected.items() if works is None}
    if any(probe not in expected or (probe in working) != bool(expected[probe]) for probe in probes):
        working |= attempt([probe for probe in probes if probe not in working], *PATIENT)
        translated = {each.address for each in topology.translations}
        suspects = [probe for probe in probes if probe.address in translated and probe not in working | unjudged]
        unjudged |= dropped_by_site(site, suspects)
    return {probe: probe in working or (None if probe in unjudged else False) for probe in probes}


def dropped_by_site(site, probes):
    """Finds the probes that fail because of a limit of the site, by bisection."""
    def causes_drops():
        before = site.own_drops()
        site.attempt(probes, GLANCE_SECONDS)
        return site.own_drops() != before

    if not probes or not causes_drops():
        return set()
    if len(probes) == 1:  # the first drop may have been a late retransmission of another probe
        return set(probes) if causes_drops() else set()
    half = len(probes) // 2
    return dropped_by_site(site, probes[:half]) | dropped_by_site(site, probes[half:])
