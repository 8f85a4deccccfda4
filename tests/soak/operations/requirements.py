"""What an operation may do to the traffic. These functions read only datagrams, exit codes and the subjects of losses."""
from .traffic import INTERVAL

FAILOVER = 4.0  # BFD needs three seconds to notice a dead gateway
STEADY = 1.0  # a connection works if it has lost nothing for so long


def longest_gap(datagrams):
    """The seconds from the first lost datagram of an interruption to the next answered one. It ends only when the connection
    is steady again, so a connection that keeps losing some packets stays interrupted."""
    longest = 0.0
    first = last = None
    for datagram in datagrams:
        if not datagram.answered:
            first = datagram.sent if last is None or datagram.sent - last > STEADY else first
            last = datagram.sent
            longest = max(longest, last - first + INTERVAL)
    return longest


def unnamed_gaps(datagrams_of, named):
    """The longest gap of each connection that worked before the operation, and that no named loss explains."""
    return {connection: longest_gap(datagrams) for connection, datagrams in datagrams_of.items()
            if not connection.subjects() & named}


def interruptions(gaps):
    return [f"{connection} for {gap:.1f} s" for connection, gap in gaps.items() if gap > FAILOVER]


def openings(datagrams_of, unreached):
    return [str(connection) for connection, datagrams in datagrams_of.items()
            if not connection.nodes() & unreached and any(datagram.arrived for datagram in datagrams)]


def misjudgements(doctor_code, dead, is_sound):
    """`dead` has the connections between guests on nodes in service, or with the outside, that were dead while doctor ran."""
    if doctor_code == 0:
        return [f"doctor passes, but {connection} is dead" for connection in dead]
    return [f"doctor exits with {doctor_code}, but the deployment is sound"] if is_sound and not dead else []
