"""Builds and reads the few kinds of Ethernet frames that the probes need."""
import struct
from collections import namedtuple
from ipaddress import ip_address

BROADCAST = "ff:ff:ff:ff:ff:ff"
ICMP, TCP, UDP, ICMP6 = 1, 6, 17, 58
Arp = namedtuple("Arp", "is_request mac sender target")
Packet = namedtuple("Packet", "from_mac to_mac source destination protocol data")


def mac_bytes(mac):
    return bytes.fromhex(mac.replace(":", ""))


def checksum(data):
    return struct.pack("!H", 0xFFFF - (int.from_bytes(data + bytes(len(data) % 2)) % 0xFFFF or 0xFFFF))


def arp(is_request, mac, sender, target, to_mac=BROADCAST):
    return (mac_bytes(to_mac) + mac_bytes(mac) + struct.pack("!HHHBBH", 0x806, 1, 0x800, 6, 4, 1 if is_request else 2) + mac_bytes(mac)
            + ip_address(sender).packed + (bytes(6) if is_request else mac_bytes(to_mac)) + ip_address(target).packed)


def build(packet, hops=64):
    """Fills in the checksums."""
    addresses = ip_address(packet.source).packed + ip_address(packet.destination).packed
    at = {TCP: 16, UDP: 6}.get(packet.protocol, 2)
    data = packet.data[:at] + bytes(2) + packet.data[at + 2:]
    covered = b"" if packet.protocol == ICMP else addresses + struct.pack("!HH", packet.protocol, len(data))
    data = data[:at] + checksum(covered + data) + data[at + 2:]
    macs = mac_bytes(packet.to_mac) + mac_bytes(packet.from_mac)
    if ":" in packet.source:
        return macs + struct.pack("!HIHBB", 0x86DD, 6 << 28, len(data), packet.protocol, hops) + addresses + data
    header = struct.pack("!BBHIBB", 0x45, 0, 20 + len(data), 0, hops, packet.protocol)
    return macs + b"\x08\x00" + header + checksum(header + addresses) + addresses + data


def parse(frame):
    """Returns an Arp, a Packet or None."""
    def address(at, size):
        return str(ip_address(frame[at:at + size]))

    macs = frame[6:12].hex(":"), frame[:6].hex(":")
    match frame[12:14].hex():
        case "0806":
            return Arp(frame[21] == 1, frame[22:28].hex(":"), address(28, 4), address(38, 4))
        case "0800":
            return Packet(*macs, address(26, 4), address(30, 4), frame[23], frame[34:14 + int.from_bytes(frame[16:18])])
        case "86dd":
            return Packet(*macs, address(22, 16), address(38, 16), frame[20], frame[54:])
    return None


def udp(source, destination, payload):
    return struct.pack("!HHHH", source, destination, 8 + len(payload), 0) + payload


def opening(service, number, is_ipv6):
    """The protocol and data of the first packet of a connection, such as `tcp/22`. The number is its source port."""
    name, _, port = service.partition("/")
    mark = struct.pack("!4sH", b"mark", number)
    if name == "tcp":  # the mark is the sequence number
        return TCP, struct.pack("!HHIIBBHI", number, int(port), number, 0, 0x50, 2, 8192, 0)
    if name == "udp":
        return UDP, udp(number, int(port), mark)
    return ICMP6 if is_ipv6 else ICMP, struct.pack("!BBHHH", 128 if is_ipv6 else 8, 0, 0, number, 1) + mark


def number_of(packet):
    """The number of the connection that the packet opens or answers, whatever NAT has done to it, or else None."""
    if packet.protocol == TCP:
        sequence, acknowledged, flags = struct.unpack_from("!IIxB", packet.data, 4)
        return {2: sequence, 18: acknowledged - 1}.get(flags)
    return int.from_bytes(packet.data[12:]) if packet.data[8:12] == b"mark" else None


def reply_to(packet):
    data = packet.data
    if packet.protocol == TCP:
        data = data[2:4] + data[:2] + struct.pack("!IIBBHI", 1, number_of(packet) + 1, 0x50, 18, 8192, 0)
    elif packet.protocol == UDP:
        data = data[2:4] + data[:2] + data[4:]
    else:
        data = bytes([0 if packet.protocol == ICMP else 129]) + data[1:]
    return Packet(packet.to_mac, packet.from_mac, packet.destination, packet.source, packet.protocol, data)


def dhcp_discover(mac):
    message = struct.pack("!BBBBI20x16s192xI", 1, 1, 6, 0, 1, mac_bytes(mac), 0x63825363) + bytes([53, 1, 1, 255])
    return build(Packet(mac, BROADCAST, "0.0.0.0", "255.255.255.255", UDP, udp(68, 67, message)))


def link_local(mac):
    octets = mac_bytes(mac)
    return str(ip_address(b"\xfe\x80" + bytes(6) + bytes([octets[0] ^ 2]) + octets[1:3] + b"\xff\xfe" + octets[3:]))


def dhcp6_solicit(mac):
    message = struct.pack("!IHHHH6sHHI8x", 0x01000001, 1, 10, 3, 1, mac_bytes(mac), 3, 12, 1)
    return build(Packet(mac, "33:33:00:01:00:02", link_local(mac), "ff02::1:2", UDP, udp(546, 547, message)), hops=1)


def router_solicitation(mac):
    message = struct.pack("!B7xBB6s", 133, 1, 1, mac_bytes(mac))
    return build(Packet(mac, "33:33:00:00:00:02", link_local(mac), "ff02::2", ICMP6, message), hops=255)


def solicited_address(packet):
    """The target of a neighbour solicitation, or else None."""
    return str(ip_address(packet.data[8:24])) if packet.protocol == ICMP6 and packet.data[0] == 135 else None


def neighbour_advertisement(mac, solicitation):
    data = struct.pack("!B3xB3x16sBB6s", 136, 0x60, solicitation.data[8:24], 2, 1, mac_bytes(mac))
    return build(Packet(mac, solicitation.from_mac, solicited_address(solicitation), solicitation.source, ICMP6, data), hops=255)


def settings_in(packet):
    """What a DHCP offer or a solicited router advertisement tells a guest. Options are in hexadecimal, by their number."""
    data, found = packet.data, {}
    if packet.protocol == UDP and data[:4] == struct.pack("!HH", 67, 68):
        found = {"dhcp address": str(ip_address(data[24:28])), "dhcp next server": str(ip_address(data[28:32]))}
        options = data[248:]
        while options and options[0] not in (0, 255):  # OVN pads only after the last option
            found[f"dhcp option {options[0]}"] = options[2:2 + options[1]].hex()
            options = options[2 + options[1]:]
    elif packet.protocol == UDP and data[:4] == struct.pack("!HH", 547, 546):
        options = data[12:]
        while options:
            code, size = struct.unpack_from("!HH", options)
            if code == 3:
                found["dhcp6 address"] = str(ip_address(options[20:36]))
            else:  # 1 and 2 identify the client and the server
                found[f"dhcp6 option {code}"] = options[4:4 + size].hex() if code > 2 else "present"
            options = options[4 + size:]
    elif packet.protocol == ICMP6 and data[0] == 134 and packet.destination.startswith("fe80"):
        found = {"advertisement flags": data[5:6].hex()}
        options = data[16:]
        while options:
            size = 8 * options[1]
            if options[0] == 3:
                found[f"advertisement prefix {ip_address(options[16:32])}"] = options[2:4].hex()
            elif options[0] != 1:  # the router's MAC address
                found[f"advertisement option {options[0]}"] = options[2:size].hex()
            options = options[size:]
    return found
