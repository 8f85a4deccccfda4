#!/usr/bin/env python3
"""The trunk port of a lab switch, in userspace because the machine's kernel may lack 802.1Q.

    trunk.py TRUNK VLAN=TAP...

Frames from a VLAN's tap leave the tap TRUNK with that tag, and the reverse. VLAN 0 is untagged. Frames of other VLANs
are dropped. The command returns once the taps are open, and its child process runs until one of them is deleted.
"""
import contextlib
import fcntl
import os
import select
import struct
import sys

TUNSETIFF = 0x400454CA
IFF_TAP_NO_PI = 0x1002
TAG_TYPE = b"\x81\x00"
ADDRESSES = 12  # the tag follows the two MAC addresses


def open_tap(name: str) -> int:
    tap = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TAP_NO_PI))
    return tap


def with_tag(frame: bytes, vlan: int) -> bytes:
    return frame[:ADDRESSES] + TAG_TYPE + vlan.to_bytes(2, "big") + frame[ADDRESSES:] if vlan else frame


def without_tag(frame: bytes) -> tuple[int, bytes]:
    if frame[ADDRESSES:ADDRESSES + 2] != TAG_TYPE:
        return 0, frame
    return int.from_bytes(frame[ADDRESSES + 2:ADDRESSES + 4], "big") & 0xFFF, frame[:ADDRESSES] + frame[ADDRESSES + 4:]


def relay(trunk: int, taps: dict[int, int]) -> None:
    vlans = {tap: vlan for vlan, tap in taps.items()}
    while True:
        for tap in select.select([trunk, *vlans], [], [])[0]:
            frame = os.read(tap, 65536)
            if tap != trunk:
                os.write(trunk, with_tag(frame, vlans[tap]))
                continue
            vlan, frame = without_tag(frame)
            if vlan in taps:
                os.write(taps[vlan], frame)


def main() -> None:
    os.closerange(3, 1024)  # the caller's locks, and a test runner's pipes
    trunk = open_tap(sys.argv[1])
    taps = {int(vlan): open_tap(name) for vlan, name in (argument.split("=") for argument in sys.argv[2:])}
    if os.fork():
        return
    os.setsid()
    null = os.open(os.devnull, os.O_RDWR)
    for stream in range(3):
        os.dup2(null, stream)
    with contextlib.suppress(OSError):  # a tap was deleted
        relay(trunk, taps)


if __name__ == "__main__":
    main()
