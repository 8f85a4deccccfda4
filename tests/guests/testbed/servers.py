"""Echo servers in the hosts. They record where each probe arrived, and from which address."""
import asyncio
import socket
from contextlib import suppress

# Each probe begins with a random token of this length.
TOKEN_SIZE = 16


def unmapped(address):
    return address.removeprefix("::ffff:").partition("%")[0]


class Servers:
    """All methods run in the event loop."""

    def __init__(self):
        self.arrivals = {}  # (host, source address, local port) by token
        self.sockets = {}  # by (host, protocol, port)
        self.tasks = set()

    def listen(self, host, protocol, port):
        if (host, protocol, port) in self.sockets:
            return
        if protocol == "icmp":  # the kernel replies, and these sockets get a copy of each request
            readers = {host.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP): self.note_ping,
                       host.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6): self.note_ping}
        else:
            server = host.socket(socket.AF_INET6, socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM)
            server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)  # a client may send from this port
            server.bind(("::", port))
            if protocol == "tcp":
                server.listen(1024)
            else:
                server.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
            readers = {server: self.accept if protocol == "tcp" else self.echo_datagram}
        self.sockets[host, protocol, port] = list(readers)
        for server, reader in readers.items():
            server.setblocking(False)
            asyncio.get_running_loop().add_reader(server, self.read, reader, host, server)

    def close(self, host, protocol, port):
        for server in self.sockets.pop((host, protocol, port), []):
            asyncio.get_running_loop().remove_reader(server)
            server.close()

    @staticmethod
    def read(reader, host, server):
        with suppress(OSError):  # such as no route for the reply, which the client reports as a failure
            reader(host, server)

    def note_waiting_pings(self):
        """The kernel's reply can reach the client before the event loop has read the copy of the request."""
        for (host, protocol, _), servers in self.sockets.items():
            for server in servers if protocol == "icmp" else []:
                with suppress(OSError):
                    while True:
                        self.note_ping(host, server)

    def note_ping(self, host, server):
        packet, source = server.recvfrom(65535)
        message, request = (packet[(packet[0] & 15) * 4:], 8) if server.family == socket.AF_INET else (packet, 128)
        if message[0] == request:
            self.arrivals[message[8:8 + TOKEN_SIZE]] = host, unmapped(source[0]), None

    def echo_datagram(self, host, server):
        data, destination, _, source = server.recvmsg(65535, 256)
        self.arrivals[data[:TOKEN_SIZE]] = host, unmapped(source[0]), server.getsockname()[1]
        # From the address that the client used. With the interface too, Linux would send it even without a route.
        server.sendmsg([data], [(level, kind, info[:16] + bytes(4)) for level, kind, info in destination], 0, source)

    def accept(self, host, server):
        connection, source = server.accept()
        task = asyncio.create_task(self.echo_stream(host, connection, source))
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)

    async def echo_stream(self, host, connection, source):
        loop = asyncio.get_running_loop()
        connection.setblocking(False)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        token = b""
        with connection, suppress(OSError):
            while data := await loop.sock_recv(connection, 1 << 18):
                token += data[:TOKEN_SIZE - len(token)]
                self.arrivals[token] = host, unmapped(source[0]), connection.getsockname()[1]
                await loop.sock_sendall(connection, data)
