#!/usr/bin/env python3
"""watched.py COMMAND…   for secrets.bats, in a mount namespace of its own: /dev/log leads here."""
import contextlib
import os
import pathlib
import socket
import subprocess
import sys

CANARIES = [os.environb[name] for name in (b"KILN_CA_PASSPHRASE", b"TOKEN")]


def sample(seen):
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            name = (process / "comm").read_text()
            found = [part for part in ("cmdline", "environ") if any(map((process / part).read_bytes().__contains__, CANARIES))]
            if found and process.name != str(os.getpid()) and name == (process / "comm").read_text():
                seen.writelines(f"{part} {name}" for part in found)


subprocess.run("mkdir -p dev && mount -t tmpfs dev dev && touch dev/null && mount --bind /dev/null dev/null && mount --rbind dev /dev",
               shell=True, check=True)
with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as log, open("events.log", "ab") as events, open("seen.log", "a") as seen:
    log.bind("/dev/log")
    log.settimeout(0.05)
    command = subprocess.Popen(sys.argv[1:])
    ended = None
    while ended is None:
        ended = command.poll()
        with contextlib.suppress(TimeoutError):
            while True:
                events.write(log.recv(65536) + b"\n")
        sample(seen)
sys.exit(ended)
