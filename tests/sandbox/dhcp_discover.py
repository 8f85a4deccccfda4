#!/usr/bin/env python3
"""dhcp_discover.py SOCKET MAC: sends a DHCPDISCOVER into a dummy port of the sandbox, and prints the offer.

The output has one line for each option, with its code and its value in hexadecimal. Fails if no offer arrives.
"""
import socket
import struct
import sys


def discover(mac):
    bootp = struct.pack("!4BI20x16s192x", 1, 1, 6, 0, 0x6B696C6E, mac) + bytes.fromhex("63825363 350101 ff")
    udp = struct.pack("!4H", 68, 67, 8 + len(bootp), 0) + bootp
    header = struct.pack("!2B3H2BH4x4s", 0x45, 0, 20 + len(udp), 0, 0, 64, 17, 0, b"\xff" * 4)
    checksum = 0xFFFF - sum(struct.unpack("!10H", header)) % 0xFFFF
    return b"\xff" * 6 + mac + b"\x08\x00" + header[:10] + struct.pack("!H", checksum) + header[12:] + udp


def main(path, mac):
    with socket.socket(socket.AF_UNIX) as port:
        port.settimeout(3)
        port.connect(path)
        frame = discover(bytes.fromhex(mac.replace(":", "")))
        port.sendall(struct.pack("!H", len(frame)) + frame)
        stream = port.makefile("rb")
        while frame[34:38] != struct.pack("!2H", 67, 68):
            frame = stream.read(struct.unpack("!H", stream.read(2))[0])
    options = frame[14 + 20 + 8 + 240 :]
    while options[0] != 255:
        end = 2 + options[1]
        print(f"{options[0]}={options[2:end].hex()}")
        options = options[end:]


if __name__ == "__main__":
    main(*sys.argv[1:])
