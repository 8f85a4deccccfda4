"""A sandbox OVN, and interfaces on its chassis that send and record frames."""
import json
import re
import shlex
import socket
import struct
import subprocess
import time
from pathlib import Path

PCAP_HEADER, RECORD_HEADER = 24, 16


def wait_for(condition, description, seconds=120):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {seconds} s for {description}")
        time.sleep(0.02)


class Sandbox:
    def __init__(self, directory):
        self.directory = Path(directory)
        words = shlex.split((self.directory / "variables").read_text())
        self.variables = dict(word.split("=", 1) for word in words if "=" in word)
        self.interfaces = {}  # by the name of the logical port
        self.read_up_to = {}
        self.count = 0
        self.control = socket.socket(socket.AF_UNIX)
        self.control.settimeout(120)
        self.control.connect(str(next(self.directory.glob("run/ovs-vswitchd.*.ctl"))))

    def run(self, *command):
        done = subprocess.run(command, env=self.variables, capture_output=True, text=True, timeout=120)
        if done.returncode:
            raise RuntimeError(f"{command[0]}: {done.stderr}")
        return done.stdout

    def appctl(self, method, *parameters):
        """Like ovs-appctl for ovs-vswitchd, without a process for each call."""
        self.control.sendall(json.dumps({"id": 0, "method": method, "params": parameters}).encode())
        text = b""
        while not text.endswith(b"}"):
            text += self.control.recv(1 << 20) or b"closed}"
        reply = json.loads(text)
        if reply["error"]:
            raise RuntimeError(f"{method}: {reply['error']}")
        return reply["result"]

    def settle(self):
        """Returns when the datapath follows the rows. ovn-northd needs a second turn for the bindings of the first."""
        for _ in range(2):
            self.run("ovn-nbctl", "--wait=hv", "sync")
        self.appctl("revalidator/purge")

    def plug(self, ports, bridge="br-int"):
        words = []
        for port in ports:
            self.count += 1
            name = self.interfaces[port] = f"guest{self.count}"
            self.read_up_to[port] = PCAP_HEADER
            words += ["--", "add-port", bridge, name, "--", "set", "Interface", name, "type=dummy", f"external_ids:iface-id={port}",
                      f"options:tx_pcap={self.directory / name}.pcap"]
        if words:
            self.run("ovs-vsctl", *words)

    def unplug_all(self):
        for name in self.interfaces.values():
            (self.directory / f"{name}.pcap").unlink()
        if self.interfaces:
            self.run("ovs-vsctl", *(word for name in self.interfaces.values() for word in ("--", "del-port", name)))
        self.interfaces = {}

    def frames_taken(self):
        return sum(map(int, re.findall(r"RX packets:(\d+)", self.appctl("dpctl/show", "-s"))))

    def send(self, frames):
        """Takes pairs of a port and a frame, and returns when the datapath has handled them."""
        for first in range(0, len(frames), 50):  # an interface queues only 100
            batch = frames[first:first + 50]
            expected = self.frames_taken() + len(batch)
            for port, frame in batch:
                self.appctl("netdev-dummy/receive", self.interfaces[port], frame.hex())
            wait_for(lambda expected=expected: self.frames_taken() >= expected, "the datapath to take the frames")

    def receive(self):
        """Returns the pairs of a port and a frame that have arrived since the last call."""
        frames = []
        for port, name in self.interfaces.items():
            data = (self.directory / f"{name}.pcap").read_bytes()
            while (start := self.read_up_to[port] + RECORD_HEADER) <= len(data):
                end = start + struct.unpack_from("I", data, start - 8)[0]
                if end > len(data):
                    break
                frames.append((port, data[start:end]))
                self.read_up_to[port] = end
        return frames
