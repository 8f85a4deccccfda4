#!/usr/bin/env python3
"""host.py SOCKET MAC COMMAND [ARGUMENT…]: acts as the host on a dummy port of the sandbox.

router                      sends a router solicitation; prints the advertisement's flags and its options
dhcpv6                      sends a SOLICIT; prints the offered address
dns SOURCE SERVER NAME TYPE sends a query; prints the data of each answer in hexadecimal
flood SOURCE TARGET MAC     sends 200 UDP packets of 1 kB
count                       prints how many such packets arrive, once they stop
serve                       accepts TCP connections, as far as a health check needs it, until it is killed
"""
import ipaddress
import socket
import struct
import sys


def checksum(data):
    data += b"\0" * (len(data) % 2)
    return struct.pack("!H", 0xFFFF - sum(struct.unpack(f"!{len(data) // 2}H", data)) % 0xFFFF)


def packed(address):
    return ipaddress.ip_address(address).packed


def ipv4(source, target, protocol, payload):
    header = struct.pack("!2B3H2B2x4s4s", 0x45, 0, 20 + len(payload), 0, 0, 64, protocol, source, target)
    return b"\x08\x00" + header[:10] + checksum(header) + header[12:] + payload


def udp(source, target, payload):
    return struct.pack("!4H", source, target, 8 + len(payload), 0) + payload


class Host:
    def __init__(self, path, mac):
        self.mac = bytes.fromhex(mac.replace(":", ""))
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.settimeout(3)
        self.socket.connect(path)
        self.stream = self.socket.makefile("rb")

    def send(self, target, packet):
        frame = target + self.mac + packet
        self.socket.sendall(struct.pack("!H", len(frame)) + frame)

    def receive(self, is_wanted):
        while not is_wanted(frame := self.stream.read(struct.unpack("!H", self.stream.read(2))[0])):
            pass
        return frame

    def multicast(self, group, protocol, payload, checksum_at):
        source = b"\xfe\x80" + bytes(6) + bytes([self.mac[0] ^ 2]) + self.mac[1:3] + b"\xff\xfe" + self.mac[3:]
        total = checksum(source + packed(group) + struct.pack("!2I", len(payload), protocol) + payload)
        header = struct.pack("!IH2B", 6 << 28, len(payload), protocol, 255) + source + packed(group)
        self.send(b"\x33\x33" + packed(group)[12:], b"\x86\xdd" + header + payload[:checksum_at] + total + payload[checksum_at + 2:])

    def router(self):
        self.multicast("ff02::2", 58, bytes([133, 0, 0, 0, 0, 0, 0, 0, 1, 1]) + self.mac, 2)
        message = self.receive(lambda frame: frame[12:14] == b"\x86\xdd" and frame[20] == 58 and frame[54] == 134)[54:]
        print(f"flags={message[5]:02x}")
        options = message[16:]
        while options:
            print(f"{options[0]}={options[2:options[1] * 8].hex()}")
            options = options[options[1] * 8:]

    def dhcpv6(self):
        options = struct.pack("!4H6s", 1, 10, 3, 1, self.mac) + struct.pack("!2HI8x", 3, 12, 1)
        self.multicast("ff02::1:2", 17, udp(546, 547, b"\x01kln" + options), 6)
        reply = self.receive(lambda frame: frame[54:58] == struct.pack("!2H", 547, 546))
        at = reply.index(struct.pack("!2H", 5, 24), 66) + 4
        print(ipaddress.ip_address(reply[at:at + 16]))

    def dns(self, source, server, name, kind):
        question = b"".join(bytes([len(label)]) + label.encode() for label in name.split(".")) + struct.pack("!x2H", int(kind), 1)
        query = struct.pack("!6H", 7, 0x100, 1, 0, 0, 0) + question
        self.send(b"\x02\x00\x00\x00\x00\x01", ipv4(packed(source), packed(server), 17, udp(40000, 53, query)))
        answers = self.receive(lambda frame: frame[34:38] == struct.pack("!2H", 53, 40000))[42 + len(query):]
        while answers:
            at = len(question) + 4  # OVN repeats the name, the type and the class; then comes the TTL
            size = struct.unpack("!H", answers[at:at + 2])[0]
            print(answers[at + 2:at + 2 + size].hex())
            answers = answers[at + 2 + size:]

    def flood(self, source, target, mac):
        for _ in range(200):
            self.send(bytes.fromhex(mac.replace(":", "")), ipv4(packed(source), packed(target), 17, udp(40000, 9, bytes(1000))))
            # The dummy port drops what exceeds its queue.
            self.socket.settimeout(0.002)
            try:
                self.socket.recv(65536)
            except TimeoutError:
                self.socket.settimeout(3)

    def count(self):
        print("listening", file=sys.stderr, flush=True)
        total = 0
        self.socket.settimeout(60)
        try:
            while self.receive(lambda frame: len(frame) > 1000):
                total += 1
                self.socket.settimeout(2)
        except TimeoutError:
            print(total)

    def serve(self):
        self.socket.settimeout(None)
        while frame := self.receive(lambda frame: frame[12:14] == b"\x08\x00" and frame[23] == 6 and frame[47] == 2):
            client, port, sequence = struct.unpack("!2HI", frame[34:42])
            segment = struct.pack("!2H2I2BH4x", port, client, 1, sequence + 1 & 0xFFFFFFFF, 0x50, 0x12, 1024)
            total = checksum(frame[30:34] + frame[26:30] + struct.pack("!2H", 6, len(segment)) + segment)
            self.send(frame[6:12], ipv4(frame[30:34], frame[26:30], 6, segment[:16] + total + segment[18:]))


if __name__ == "__main__":
    getattr(Host(*sys.argv[1:3]), sys.argv[3])(*sys.argv[4:])
