"""Sends numbered UDP datagrams on each connection, and records which of them arrive and which are answered."""
import ctypes
import os
import selectors
import socket
import struct
import threading
import time
from contextlib import suppress
from dataclasses import dataclass

from .deployment import PORTS

INTERVAL = 0.1
LATEST_ANSWER = 2.0  # a busy machine delays packets without losing them
REQUEST = struct.Struct("!II")  # the number of the connection, and of the datagram
LIBC = ctypes.CDLL(None, use_errno=True)
CLONE_NEWNET = 0x40000000


@dataclass
class Datagram:
    sent: float
    arrived: bool = False
    answered: bool = False


def enter(namespace):
    if LIBC.setns(namespace.fileno(), CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "setns")


class Traffic:
    """The sockets are in the guests' network namespaces, but belong to this process, so that they follow a guest through a
    reboot. `namespace_of` returns the path of a guest's namespace, or None."""

    def __init__(self, namespace_of):
        self.namespace_of = namespace_of
        self.connections = []  # all that there ever were; the position is the number
        self.datagrams = {}
        self.wanted = set()
        self.sockets = {}  # by guest, then by port or connection
        self.inodes = {}
        self.selector = selectors.DefaultSelector()
        self.is_running = True
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def close(self):
        self.is_running = False
        self.thread.join()

    def send_on(self, connections):
        for connection in connections:
            if connection not in self.datagrams:
                self.connections.append(connection)
                self.datagrams[connection] = []
        self.wanted = set(connections)

    def between(self, connection, start, end=float("inf")):
        if not self.thread.is_alive():
            raise RuntimeError("the sender has ended")
        return [datagram for datagram in self.datagrams.get(connection, [])[:] if start <= datagram.sent < end]

    def run(self):
        os.setpriority(os.PRIO_PROCESS, threading.get_native_id(), -15)
        with open("/proc/thread-self/ns/net") as self.home:
            while self.is_running:
                end = time.monotonic() + INTERVAL
                self.send_all()
                while (left := end - time.monotonic()) > 0:
                    for key, _ in self.selector.select(left):
                        self.receive(key.fileobj, is_server=key.data)
        for guest in list(self.sockets):
            self.detach(guest)

    def send_all(self):
        wanted = self.wanted
        for guest in {end for connection in wanted for end in (connection.source, connection.target)}:
            with suppress(OSError):  # its host is on the way down or up
                self.attach(guest, [connection for connection in wanted if connection.source == guest])
        for connection in wanted:
            datagrams = self.datagrams[connection]
            datagrams.append(Datagram(time.monotonic()))
            with suppress(OSError, KeyError):
                self.sockets[connection.source][connection].sendto(
                    REQUEST.pack(self.connections.index(connection), len(datagrams) - 1), (connection.address, connection.port))

    def attach(self, guest, connections):
        path = self.namespace_of(guest)
        inode = os.stat(path).st_ino if path and os.path.exists(path) else None
        if inode != self.inodes.get(guest):
            self.detach(guest)
        missing = [key for key in [*PORTS, *connections] if key not in self.sockets.get(guest, {})]
        if inode is None or not missing:
            return
        with open(path) as namespace:
            enter(namespace)
        try:
            self.inodes[guest] = inode
            for key in missing:
                one = socket.socket(socket.AF_INET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
                # Each connection keeps its own source port, so SNAT never has to choose another.
                one.bind(("", key if key in PORTS else 20000 + self.connections.index(key)))
                self.sockets.setdefault(guest, {})[key] = one
                self.selector.register(one, selectors.EVENT_READ, key in PORTS)
        finally:
            enter(self.home)

    def detach(self, guest):
        self.inodes.pop(guest, None)
        for one in self.sockets.pop(guest, {}).values():
            self.selector.unregister(one)
            one.close()

    def receive(self, one, is_server):
        with suppress(OSError):
            data, sender = one.recvfrom(REQUEST.size)
            connection, number = REQUEST.unpack(data)
            datagram = self.datagrams[self.connections[connection]][number]
            if is_server:
                datagram.arrived = True
                one.sendto(data, sender)
            elif time.monotonic() - datagram.sent <= LATEST_ANSWER:
                datagram.answered = True
