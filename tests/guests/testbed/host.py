"""A Linux machine, made of namespaces."""
import json
import os
import signal
import socket
import subprocess
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from .isolation import network_of

# The last command keeps the namespaces alive.
BOOT = """
mkdir "$1/etc" "$1/etc.work"
: > "$1/etc/resolv.conf"
echo 'hosts: files dns' > "$1/etc/nsswitch.conf"
echo '127.0.0.1 localhost' > "$1/etc/hosts"
mount -t overlay overlay -o "lowerdir=/etc,upperdir=$1/etc,workdir=$1/etc.work" /etc
mount -t tmpfs tmpfs /run
ip link set lo up
echo ready
exec sleep infinity
"""


def run(*command, check=True, timeout=120, **options):
    """Runs a command and returns its CompletedProcess. A failure raises an error that shows the output."""
    command = [str(word) for word in command]
    result = subprocess.run(command, capture_output=True, text=True, timeout=timeout, check=False, **options)
    if check and result.returncode:
        raise AssertionError(f"`{' '.join(command)}` exited with {result.returncode}:\n{result.stdout}{result.stderr}")
    return result


class Lookup(NamedTuple):
    addresses: set[str]  # empty if the name was not found
    seconds: float


class Host:
    """Has its own network stack, host name, /etc and /run. All other files are those of this machine."""

    def __init__(self, name, parent_directory):
        self.name = name
        self.directory = Path(tempfile.mkdtemp(prefix=name.replace("/", "_") + ".", dir=parent_directory))
        self.daemons = []
        self.init = subprocess.Popen(
            ["unshare", "--net", "--mount", "--uts", "sh", "-ec", BOOT, "boot", self.directory], stdout=subprocess.PIPE)
        with self.init.stdout as output:
            if not output.readline():
                raise AssertionError(f"cannot create the namespaces of {name}")
        self.enter = ["nsenter", f"--target={self.init.pid}", "--net", "--mount", "--uts"]
        self.sysctl("ipv4/ping_group_range", "0 0")
        # With the interval that cable() sets, duplicate address detection takes a tenth of a second.
        self.sysctl("ipv6/conf/default/router_solicitation_delay", 0)

    def __repr__(self):
        return self.name

    def run(self, *command, **options):
        try:
            return run(*self.enter, *command, **options)
        except AssertionError as error:
            error.add_note(self.last_log_lines())
            raise

    def last_log_lines(self):
        """A command often fails because a daemon has crashed or hangs, and the logs end with the testbed."""
        ended = [f"exited with {daemon.returncode}: {daemon.args[len(self.enter)]}" for daemon in self.daemons if daemon.poll()]
        logs = [f"{self}, {log.name}: {line}" for log in self.directory.glob("*.log")
                for line in log.read_text(errors="replace").splitlines()[-5:]]
        return "\n".join(ended + logs)

    def start(self, *command, log=None, **options):
        """Starts a daemon, which must stay in the foreground, and returns its Popen. It ends with the host."""
        with open(self.directory / f"{log or Path(command[0]).name}.log", "a") as output:
            daemon = subprocess.Popen([*self.enter, *map(str, command)], stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                      start_new_session=True, **options)
        self.daemons.append(daemon)
        return daemon

    def kill(self, daemon):
        """Ends a daemon and its children at once."""
        self.daemons.remove(daemon)
        with suppress(ProcessLookupError):
            os.killpg(daemon.pid, signal.SIGKILL)
        daemon.wait()

    def power_off(self):
        """Ends all programs and links without notice."""
        if not self.running:
            return
        for daemon in self.daemons[:]:
            self.kill(daemon)
        self.ip("link set group default down")  # the test's sockets keep the network namespace alive
        self.init.kill()
        self.init.wait()

    @property
    def running(self):
        return self.init.returncode is None

    def path(self, absolute):
        """Returns the path by which the test reaches a file of the host."""
        return Path(f"/proc/{self.init.pid}/root{absolute}")

    def ip(self, *commands):
        """Runs commands of ip(8), such as "link set eth0 up"."""
        self.run("ip", "-batch", "-", input="\n".join(commands))

    def sysctl(self, key, value):
        """Sets a key below /proc/sys/net."""
        with network_of(self.init.pid):
            Path("/proc/sys/net", key).write_text(str(value))

    def socket(self, *arguments):
        with network_of(self.init.pid):
            return socket.socket(*arguments)

    def cable(self, interface, peer, peer_interface, mac=None):
        """Connects a new interface to a new interface of another host. Both have MTU 1500."""
        address = f"address {mac}" if mac else ""
        self.ip(f"link add name {interface} {address} type veth peer name {peer_interface} netns {peer.init.pid}")
        # The userspace datapath neither completes checksums nor splits large segments. In the kernel, they would pass any MTU.
        self.run("ethtool", "--offload", interface, "tx", "off")
        self.sysctl(f"ipv6/neigh/{interface}/retrans_time_ms", 100)
        self.ip(f"link set dev {interface} up")
        peer.ip(f"link set dev {peer_interface} up")

    def addresses(self):
        """Returns the global addresses that are ready for use, those of IPv4 first."""
        links = json.loads(self.run("ip", "-json", "address", "show", "scope", "global").stdout)
        found = [each["local"] for link in links for each in link["addr_info"] if "local" in each and "tentative" not in each]
        return sorted(found, key=lambda address: ":" in address)

    @property
    def ip4(self):
        return [address for address in self.addresses() if ":" not in address][0]

    @property
    def ip6(self):
        return [address for address in self.addresses() if ":" in address][0]

    def mtu_to(self, address):
        """Returns the path MTU that the host assumes, from its routes and from ICMP errors."""
        with self.socket(family_of(address), socket.SOCK_DGRAM) as probe:
            probe.connect((address, 9))
            return path_mtu(probe)

    def lookup(self, name):
        """Resolves a name with glibc, in a new process, as most programs do."""
        start = time.monotonic()
        result = self.run("getent", "ahosts", name, check=False)
        if result.returncode not in (0, 2):
            raise AssertionError(f"getent failed in {self}: {result.stderr}")
        return Lookup({line.split()[0] for line in result.stdout.splitlines()}, time.monotonic() - start)


def family_of(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def path_mtu(connected_socket):
    ip_mtu, ipv6_mtu = (socket.IPPROTO_IP, 14), (socket.IPPROTO_IPV6, 24)
    return connected_socket.getsockopt(*(ipv6_mtu if connected_socket.family == socket.AF_INET6 else ip_mtu))
