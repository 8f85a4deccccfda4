"""Asks a DHCP or DNS server one question, without a change to the state of the guest."""
import os
import selectors
import socket
import struct
import time
from contextlib import suppress

ETH_P_IP = 0x0800
RESEND_SECONDS = 0.5


class Discover:
    """Is answered by an offer of the address. The guest's own client ignores an offer with another transaction id."""

    def __init__(self, guest, address):
        self.address, self.id = socket.inet_aton(address), os.urandom(4)
        self.socket = guest.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_IP))
        mac = bytes.fromhex(guest.mac.replace(":", ""))
        options = b"\x63\x82\x53\x63\x35\1\1\xff".ljust(68, b"\0")  # the magic cookie, and the type DISCOVER
        message = b"\1\1\6\0" + self.id + bytes(20) + mac.ljust(208, b"\0") + options
        header = struct.pack("!BBHIBBHII", 0x45, 0, 28 + len(message), 0, 64, socket.IPPROTO_UDP, 0, 0, 0xFFFFFFFF)
        checksum = -sum(struct.unpack("!10H", header)) % 0xFFFF
        datagram = struct.pack("!4H", 68, 67, 8 + len(message), 0) + message
        self.packet = header[:10] + struct.pack("!H", checksum) + header[12:] + datagram
        self.destination = ("eth0", ETH_P_IP, 0, 0, b"\xff" * 6)

    def is_answer(self, packet):
        return packet[28:29] == b"\2" and packet[32:36] == self.id and packet[44:48] == self.address


class Query:
    """Is answered by an A record with the address."""

    def __init__(self, guest, server, name, address):
        self.address = socket.inet_aton(address)
        self.socket = guest.socket(socket.AF_INET, socket.SOCK_DGRAM)
        labels = b"".join(bytes([len(label)]) + label for label in name.encode().split(b"."))
        self.packet = os.urandom(2) + struct.pack("!5H", 0x100, 1, 0, 0, 0) + labels + b"\0\0\1\0\1"
        self.destination = (server, 53)

    def is_answer(self, packet):
        return packet[:2] == self.packet[:2] and b"\0\4" + self.address in packet[len(self.packet):]


def ask(questions, timeout):
    """Sends all questions, repeats them until the timeout, and returns for each whether it was answered."""
    waiting, deadline, resend = list(questions), time.monotonic() + timeout, 0
    with selectors.DefaultSelector() as selector:
        for question in questions:
            question.socket.setblocking(False)
            selector.register(question.socket, selectors.EVENT_READ, question)
        while waiting and (now := time.monotonic()) < deadline:
            if now >= resend:
                resend = now + RESEND_SECONDS
                for question in waiting:
                    with suppress(OSError):
                        question.socket.sendto(question.packet, question.destination)
            for key, _ in selector.select(min(resend, deadline) - now):
                with suppress(OSError):
                    if key.data.is_answer(key.fileobj.recv(2048)):
                        waiting.remove(key.data)
                        selector.unregister(key.fileobj)
    for question in questions:
        question.socket.close()
    return [question not in waiting for question in questions]
