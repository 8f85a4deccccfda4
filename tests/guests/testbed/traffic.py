"""Connections with real sockets. The test's process opens them inside the hosts, and one event loop runs them all."""
import asyncio
import errno
import os
import socket
import sys
import threading
from dataclasses import dataclass
from typing import Literal

from .host import Host, family_of, path_mtu
from .servers import TOKEN_SIZE, Servers

STREAM_SIZE = 16384
RESEND_SECONDS = 0.5
# Hundreds of first packets at once would overflow the queues of Open vSwitch.
START_INTERVAL = 0.003
SO_BINDTOIFINDEX = 62


@dataclass(frozen=True)
class Connection:
    source: Host
    address: str
    protocol: Literal["tcp", "udp", "icmp"] = "tcp"
    port: int | None = None
    size: int | None = None  # of the data each way; by default 16 KiB for TCP, and else as much as fits one packet
    source_address: str | None = None  # the host need not have it, so it can be forged
    source_port: int = 0
    replies: int = 1  # that UDP and ICMP must get, one after the other

    def __post_init__(self):
        if self.protocol not in ("tcp", "udp", "icmp") or (self.port is None) != (self.protocol == "icmp"):
            raise ValueError(f"{self}: write tcp or udp with a port, or icmp without one")
        if self.size is not None and self.size < TOKEN_SIZE:
            raise ValueError(f"{self}: the size must be at least {TOKEN_SIZE}")

    def __repr__(self):
        source = f"{self.source} as {self.source_address}" if self.source_address else self.source
        return f"{source} -> {self.address} {self.protocol}" + (f" {self.port}" if self.port else "")


@dataclass(frozen=True)
class Outcome:
    """Is true if all data arrived and came back unchanged."""
    connection: Connection
    error: str | None
    reached: Host | None  # the host that received data, even if its reply was lost
    seen_source: str | None  # the client's address as that host saw it
    reached_port: int | None
    connected: bool  # connect() succeeded for TCP, or a first datagram was answered
    retransmissions: int  # of the TCP client

    def __bool__(self):
        return self.error is None

    def __repr__(self):
        arrival = f", reached {self.reached} from {self.seen_source}" if self.reached else ""
        return f"{self.connection}: {self.error or 'worked'}{arrival}"


class Client:
    """One socket. An error in opening it is a mistake of the test and is raised; an error of the network is an outcome."""

    def __init__(self, connection, servers):
        self.connection, self.servers = connection, servers
        self.token = os.urandom(TOKEN_SIZE)
        self.connected = False
        self.error = None
        family = family_of(connection.address)
        icmp = socket.IPPROTO_ICMP if family == socket.AF_INET else socket.IPPROTO_ICMPV6
        kind = {"tcp": (socket.SOCK_STREAM,), "udp": (socket.SOCK_DGRAM,), "icmp": (socket.SOCK_DGRAM, icmp)}
        self.socket = connection.source.socket(family, *kind[connection.protocol])
        self.socket.setblocking(False)
        if connection.source_port:  # with these options, Linux would also give one free port to several clients
            self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
        if "fe80:" in connection.address + (connection.source_address or ""):
            self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
        if connection.source_address or connection.source_port:
            self.socket.setsockopt(socket.IPPROTO_IP, socket.IP_TRANSPARENT, 1)
            scope = (0, self.socket.getsockopt(socket.SOL_SOCKET, SO_BINDTOIFINDEX)) if family == socket.AF_INET6 else ()
            self.socket.bind((connection.source_address or "", connection.source_port, *scope))
        if connection.source_port and connection.protocol == "udp":
            self.connect_or_close()

    def connect_or_close(self):
        """Until it is connected, a socket on a server's port takes the server's datagrams."""
        try:
            self.socket.connect((self.connection.address, self.connection.port))
        except OSError as error:
            self.error = os.strerror(error.errno)
            self.socket.close()

    async def attempt(self, timeout, mtu, size):
        size = size or self.connection.size
        if not self.error:  # a stream that has lost data cannot be used again
            try:
                await (self.stream(timeout, size) if self.connection.protocol == "tcp" else self.datagrams(timeout, size, mtu))
            except OSError as error:
                self.error = os.strerror(error.errno) if error.errno else str(error)
        if self.connection.protocol == "icmp" and self.token not in self.servers.arrivals:
            self.servers.note_waiting_pings()
        return Outcome(self.connection, self.error, *self.servers.arrivals.get(self.token, (None, None, None)), self.connected,
                       self.retransmissions())

    def retransmissions(self):
        """tcpi_total_retrans of struct tcp_info."""
        is_open = self.connected and self.connection.protocol == "tcp"
        info = self.socket.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 104) if is_open else bytes(104)
        return int.from_bytes(info[100:], sys.byteorder)

    async def stream(self, timeout, size):
        loop = asyncio.get_running_loop()
        if not self.connected:
            self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            await within(timeout, loop.sock_connect(self.socket, (self.connection.address, self.connection.port)), "no answer")
            self.connected = True
        data = self.token + os.urandom((size or STREAM_SIZE) - TOKEN_SIZE)
        sending = asyncio.create_task(loop.sock_sendall(self.socket, data))
        received = 0
        try:
            while received < len(data):
                part = await within(timeout, loop.sock_recv(self.socket, 1 << 18), f"stalled after {received} bytes")
                if not part or part != data[received:received + len(part)]:
                    raise OSError(f"{'wrong data' if part else 'closed'} after {received} bytes")
                received += len(part)
        finally:
            sending.cancel()
            await asyncio.gather(sending, return_exceptions=True)

    async def datagrams(self, timeout, size, mtu):
        for _ in range(self.connection.replies):
            await self.datagram(timeout, size, mtu)
            self.connected = True

    async def datagram(self, timeout, size, mtu):
        loop = asyncio.get_running_loop()
        ipv4 = self.socket.family == socket.AF_INET
        header = bytes([8 if ipv4 else 128]) + bytes(7) if self.connection.protocol == "icmp" else b""
        for _ in range(max(1, round(timeout / RESEND_SECONDS))):
            self.socket.connect((self.connection.address, self.connection.port or 0))  # this also refreshes the path MTU
            data = self.token.ljust(size or min(mtu, path_mtu(self.socket)) - (28 if ipv4 else 48), b"\xa5")
            try:
                self.socket.send(header + data)
                if (await asyncio.wait_for(loop.sock_recv(self.socket, 65535), RESEND_SECONDS))[len(header):] == data:
                    return
            except TimeoutError:
                continue
            except OSError as error:
                if error.errno != errno.EMSGSIZE:  # the next packet fits the path
                    raise
        raise OSError("no answer")


async def within(seconds, awaitable, problem):
    try:
        return await asyncio.wait_for(awaitable, seconds)
    except TimeoutError:
        raise OSError(problem) from None


class Stream:
    """A TCP connection that stays open. Testbed.check() sends more data through it."""

    def __init__(self, client):
        self.client = client
        self.connection = client.connection

    @property
    def reached(self):
        return self.client.servers.arrivals[self.client.token][0]

    def __repr__(self):
        return repr(self.connection)


class Traffic:
    """Runs the event loop in a thread, so that the servers also answer while the test does something else."""

    def __init__(self):
        self.loop = asyncio.new_event_loop()
        self.thread = threading.Thread(target=self.loop.run_forever, daemon=True)
        self.thread.start()
        self.servers = Servers()
        self.clients = []

    def wait(self, coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop).result()

    def set_listening(self, listening, services):
        """Opens or closes each (host, protocol, port)."""
        async def change():
            for service in services:
                (self.servers.listen if listening else self.servers.close)(*service)
        self.wait(change())

    def client(self, connection):
        self.clients.append(Client(connection, self.servers))
        return self.clients[-1]

    def attempt(self, clients, timeout, mtu, size=None):
        async def one(number, client):
            await asyncio.sleep(number * START_INTERVAL)
            return await client.attempt(timeout, mtu, size)

        async def together():
            return await asyncio.gather(*(one(number, client) for number, client in enumerate(clients)))
        return self.wait(together())

    def close(self):
        async def cancel():
            for task in self.servers.tasks:
                task.cancel()
            await asyncio.gather(*self.servers.tasks, return_exceptions=True)
        self.set_listening(False, list(self.servers.sockets))
        self.wait(cancel())
        self.loop.call_soon_threadsafe(self.loop.stop)
        self.thread.join()
        self.loop.close()
        for client in self.clients:
            client.socket.close()
