"""Chooses the connections to try, and measures them without false alarms on a busy machine."""
from .networks import SPARE_FLOATING_IP, SPARE_VIP, TCP_PORTS
from .topology import Probe

# The seconds to wait, and the number of tries for a VIP, which works if any backend answers.
QUICK, PATIENT = (0.6, 3), (2.3, 12)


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
    """Returns whether each probe works. If any result is not as expected, all failures are tried again with more patience."""
    def attempt(probes, timeout, tries):
        repeated = [probe for probe in probes for _ in range(tries if (probe.address, probe.detail) in balanced else 1)]
        return {probe for probe, works in zip(repeated, site.attempt(repeated, timeout), strict=True) if works}

    balanced = {(each.address, each.port) for each in topology.translations if len(each.backends) > 1}
    working = attempt(probes, *QUICK)
    if any((probe in working) != expected.get(probe) for probe in probes):
        working |= attempt([probe for probe in probes if probe not in working], *PATIENT)
    return {probe: probe in working for probe in probes}
