"""The northbound database servers that bench/run measures against: on a lab host, or on this machine."""

import abc
import contextlib
import json
import os
import pathlib
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any

from measure import KILN, lab, timed

DATABASE = "OVN_Northbound"


def request(method: str, *parameters: Any) -> bytes:
    return json.dumps({"id": "asked", "method": method, "params": parameters}).encode()


def ovn_file(pattern: str) -> str:
    """A file of the OVN release that `kiln sandbox fetch --ovn 25.03` has downloaded."""
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME", pathlib.Path.home() / ".cache"))
    found = sorted(cache.glob("kiln/ovn/25.03*/" + pattern))
    if not found:
        sys.exit("OVN 25.03 is missing: run `kiln sandbox fetch --ovn 25.03`")
    return str(found[-1])


def cpu_ms(schedstat: str) -> float:
    return sum(int(line.split()[0]) for line in schedstat.splitlines()) / 1e6


class Server(abc.ABC):
    """A cluster of one member, on which ovn-northd does no work."""

    configuration: str  # the tables that lead kiln to the server
    remote = ""  # for a client without a configuration, if there is one
    exit_codes: tuple[int, ...]  # of a run that has written everything

    @abc.abstractmethod
    def cpu(self) -> float:
        """The CPU time of the server so far, in ms."""

    def settled_cpu(self) -> float:
        """cpu() once the server is idle. It frees a large request after the reply, which must not delay the next client."""
        before = self.cpu()
        for _ in range(600):
            time.sleep(0.05)
            now = self.cpu()
            if now - before < 2:
                return now
            before = now
        sys.exit("the database server is still busy after 30 s")

    @abc.abstractmethod
    def socket_path(self) -> contextlib.AbstractContextManager[str]:
        """A Unix socket that leads to the server, in the same way as kiln reaches it."""

    def send(self, requests: list[bytes]) -> tuple[float, int]:
        """Sends each request when the previous one is answered. Returns the time in ms and the bytes received."""
        start = time.perf_counter()
        size = 0
        with self.socket_path() as path, socket.socket(socket.AF_UNIX) as connection:
            connection.connect(path)
            for text in requests:
                connection.sendall(text)
                answer = bytearray()
                while not answer.endswith(b'"error":null}'):  # ovsdb-server writes this last
                    answer += connection.recv(1 << 20)
                assert b'"error":"' not in answer, answer[:500]
                size += len(answer)
        return (time.perf_counter() - start) * 1000, size


class LabServer(Server):
    exit_codes = (0, 1, 7)  # kiln reports that ovn-northd is paused

    def __init__(self, folder: str) -> None:
        self.folder = folder
        home = lab("path").strip()
        self.ssh = ["ssh", "-F", "none", "-i", f"{home}/key", "-o", f"UserKnownHostsFile={home}/known_hosts"]
        self.address = next(line.split('"')[1] for line in lab("toml").splitlines() if line.startswith("address"))
        node = lab("toml").split("[nodes.n1.bridges")[0].split("encap")[0] + 'services = ["central"]\n'
        self.configuration = '[cluster]\nname = "bench"\n[ca]\npassphrase = { env = "KILN_CA_PASSPHRASE" }\n' + node
        pathlib.Path(folder, "none.toml").write_text(self.configuration)
        timed(KILN, "apply", f"{folder}/none.toml", "--auto-approve")
        lab("exec", "n1", "--", "ovn-appctl", "-t", "ovn-northd", "pause")
        # Even when paused, it uses a whole processor as soon as rows change.
        lab("exec", "n1", "--", "sh", "-c", "chrt --all-tasks --idle --pid 0 $(cat /run/ovn/ovn-northd.pid)")

    def cpu(self) -> float:
        return cpu_ms(lab("exec", "n1", "--", "sh", "-c", "cat /proc/$(cat /run/ovn/ovnnb_db.pid)/task/*/schedstat"))

    @contextlib.contextmanager
    def socket_path(self) -> Iterator[str]:
        # Without a session, each request would take 44 ms more.
        path = f"{self.folder}/nb.sock"
        forward = ["-o", "StreamLocalBindUnlink=yes", "-L", f"{path}:/run/ovn/ovnnb_db.sock"]
        command = [*self.ssh, *forward, f"root@{self.address}", "echo; cat"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as ssh:
            assert ssh.stdout is not None
            ssh.stdout.readline()
            yield path


class LocalServer(Server):
    exit_codes = (0,)

    def __init__(self, path: str, pid: int) -> None:
        self.path = path
        self.pid = pid
        self.remote = f"unix:{path}"
        self.configuration = f'[cluster]\nname = "bench"\n[northbound]\nremote = "unix:{path}"\n'

    def cpu(self) -> float:
        return sum(cpu_ms(file.read_text()) for file in pathlib.Path(f"/proc/{self.pid}/task").glob("*/schedstat"))

    def socket_path(self) -> contextlib.AbstractContextManager[str]:
        return contextlib.nullcontext(self.path)


@contextlib.contextmanager
def lab_server(folder: str, keep: bool) -> Iterator[Server]:
    lab("down")
    lab("up", "--nodes", "1")
    try:
        yield LabServer(folder)
    finally:
        if not keep:
            lab("down")


@contextlib.contextmanager
def local_server(folder: str) -> Iterator[Server]:
    file, path = f"{folder}/nb.db", f"{folder}/nb.sock"
    schema = ovn_file("**/ovn-nb.ovsschema")
    subprocess.run([ovn_file("bin/ovsdb-tool"), "-voff", "create-cluster", file, schema, f"unix:{folder}/raft.sock"], check=True)
    command = [ovn_file("bin/ovsdb-server"), "--unixctl=none", f"--remote=punix:{path}", file]
    with subprocess.Popen(command, stderr=subprocess.DEVNULL) as process:
        try:
            wait = [ovn_file("bin/ovsdb-client"), "--timeout=30", "wait", f"unix:{path}", DATABASE, "connected"]
            subprocess.run(wait, check=True, stderr=subprocess.DEVNULL)
            server = LocalServer(path, process.pid)
            server.send([request("transact", DATABASE, {"op": "insert", "table": "NB_Global", "row": {}})])
            yield server
        finally:
            process.terminate()
