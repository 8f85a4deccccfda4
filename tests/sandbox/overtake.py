#!/usr/bin/env python3
"""overtake.py SOCKET TEXT COMMAND…: a relay from SOCKET to $OVN_NB_DB that lets another writer win a race.

It holds the first transaction that contains TEXT until COMMAND has ended, and then creates the file `overtaken`.
"""

import contextlib
import os
import pathlib
import socket
import subprocess
import sys
import threading

path, text, *command = sys.argv[1:]
pending = threading.Lock()


def copy(source, target, may_hold):
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 20):
            if may_hold and b'"transact"' in data and text.encode() in data and pending.acquire(blocking=False):
                subprocess.run(command, check=True)
                pathlib.Path("overtaken").touch()
            target.sendall(data)
        target.shutdown(socket.SHUT_RDWR)


with socket.socket(socket.AF_UNIX) as listener:
    listener.bind(path)
    listener.listen()
    while True:
        client, _ = listener.accept()
        server = socket.socket(socket.AF_UNIX)
        server.connect(os.environ["OVN_NB_DB"].removeprefix("unix:"))
        threading.Thread(target=copy, args=(client, server, True), daemon=True).start()
        threading.Thread(target=copy, args=(server, client, False), daemon=True).start()
