"""Four lab hosts, a learning switch with the outside, and the kiln under test."""
import os
import signal
import subprocess
import tempfile
import threading
import tomllib
from pathlib import Path

import tomli_w

from .deployment import HOSTS, NEXT_HOP, OUTSIDE, node_of

LAB = Path(__file__).resolve().parents[3] / "lab/lab"
SWITCH = "eth2"  # also the name of the hosts' NIC on it
ARP_INTERVAL = 2.0
LONGEST_COMMAND = 900


def run(*command, check=True, **options):
    result = subprocess.run(command, capture_output=True, text=True, timeout=LONGEST_COMMAND, stdin=subprocess.DEVNULL, **options)
    if check and result.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))} exited with {result.returncode}: {result.stderr}")
    return result


class Site:
    def __init__(self):
        self.name = f"soak-{os.getpid()}"
        self.directory = tempfile.TemporaryDirectory(prefix="kiln-soak-")
        self.path = Path(self.directory.name)
        self.environment = {key: value for key, value in os.environ.items() if key != "CI"} | {
            "KILN_CA_PASSPHRASE": "only-for-this-lab", "KILN_PROGRESS": "actions", "XDG_STATE_HOME": str(self.path / "state")}
        self.switch_namespace = None
        self.closed = threading.Event()
        self.transcript = []

    def start(self):
        self.lab("up", "--nodes", str(len(HOSTS)))
        self.switch_namespace = self.lab("wire", SWITCH, *HOSTS).stdout.strip()
        self.outside = f"{self.switch_namespace}-{OUTSIDE}"
        self.tables = tomllib.loads(self.lab("toml").stdout)
        run("ip", "netns", "delete", self.outside, check=False)  # a killed run leaves it behind
        run("ip", "netns", "add", self.outside)
        self.switch("add", OUTSIDE, "up", "master", SWITCH, "type", "veth", "peer", "name", "eth0", "netns", self.outside)
        run("ip", "netns", "exec", self.outside, "sh", "-ec",
            f"ip address add {NEXT_HOP}/24 dev eth0; ip link set eth0 up; ethtool -K eth0 tx off")
        threading.Thread(target=self.forget_neighbours, daemon=True).start()

    def close(self):
        self.closed.set()
        if self.switch_namespace:
            run("ip", "netns", "delete", self.outside, check=False)
        self.lab("down")
        self.directory.cleanup()

    def forget_neighbours(self):
        """A router repeats its ARP requests every few minutes, and then every node that answers can draw the traffic."""
        while not self.closed.wait(ARP_INTERVAL):
            run("ip", "-n", self.outside, "neighbour", "flush", "all", check=False)

    def lab(self, *arguments, check=True):
        return run(LAB, "--name", self.name, *arguments, check=check)

    def on(self, node, script, check=True):
        return self.lab("exec", node, "--", "sh", "-ec", script, check=check).stdout.strip()

    def switch(self, *arguments):
        run("ip", "-n", self.switch_namespace, "link", *arguments)

    def namespace_of(self, guest):
        if guest == OUTSIDE:
            return f"/run/netns/{self.outside}"
        for cgroups in ("/sys/fs/cgroup/unified", "/sys/fs/cgroup"):
            members = Path(cgroups, f"{self.switch_namespace}-{node_of(guest)}", "payload/init.scope/cgroup.procs")
            if members.exists() and (pids := members.read_text().split()):
                return f"/proc/{min(pids, key=int)}/root/run/netns/{guest}"
        return None

    def write(self, deployment):
        (self.path / "kiln.toml").write_text(tomli_w.dumps(deployment.configuration(self.tables)))

    def kiln(self, *arguments, kill_after=0):
        """Returns the exit code, and stdout with stderr. With `kill_after`, kiln gets SIGKILL after so many actions."""
        lines = []
        with subprocess.Popen(["timeout", str(LONGEST_COMMAND)] * (not kill_after) + [os.environ["KILN"], *arguments], text=True,
                              cwd=self.path, env=self.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL if "--json" in arguments else subprocess.STDOUT) as process:
            for line in process.stdout:
                lines.append(line)
                if kill_after and sum(" did " in each for each in lines) == kill_after:
                    process.send_signal(signal.SIGKILL)
                    break
        output = "".join(lines)
        shown = "" if "--json" in arguments else output
        self.transcript.append(f"$ kiln {' '.join(arguments)}\n{shown}exit {process.returncode}\n")
        return process.returncode, output
