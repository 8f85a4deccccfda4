"""`kiln serve` and Neutron side by side, each on a sandbox OVN with ovn-northd and a chassis. bench/provider describes it."""

import http.client
import json
import os
import pathlib
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from measure import KILN

NEUTRON = pathlib.Path(__file__).resolve().parents[1] / "tests/neutron"
CLIENTS = 8
ROUNDS = 5
CONFIGURATION = """[cluster]
name = "bench"
[northbound]
remote = "unix:{}/run/ovnnb_db.sock"
[provider.users.bench]
password = {{ env = "BENCH_PASSWORD" }}
"""


def send(port: int, headers: dict[str, str], path: str, body: Any = None) -> bytes:
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=600)
    connection.request("GET" if body is None else "POST", "/v2.0/" + path, None if body is None else json.dumps(body),
                       {"Content-Type": "application/json", **headers})
    response = connection.getresponse()
    answer = response.read()
    connection.close()
    if response.status >= 300:
        sys.exit(f"{path} on port {port}: {answer.decode()}")
    return answer


def with_children(pid: int) -> list[int]:
    def parent_of(stat: pathlib.Path) -> int:
        return int(stat.read_text().rpartition(")")[2].split()[1])

    return [pid, *(int(stat.parent.name) for stat in pathlib.Path("/proc").glob("[0-9]*/stat") if parent_of(stat) == pid)]


class Peer:
    """A server, with a member's network. `pids` are its processes, without those of OVN."""

    def __init__(self, port: int, headers: dict[str, str], pids: list[int]) -> None:
        self.port, self.headers, self.pids = port, headers, pids
        self.network = json.loads(send(port, headers, "networks", {"network": {}}))["network"]["id"]
        send(port, headers, "subnets", {"subnet": {"network_id": self.network, "cidr": "10.0.0.0/16", "ip_version": 4}})
        self.seconds: dict[str, list[float]] = {"create": [], "list": []}
        self.cpu = {"create": 0.0, "list": 0.0}

    def cpu_seconds(self) -> float:
        stats = [pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in self.pids]
        return sum(int(stat[11]) + int(stat[12]) for stat in stats) / os.sysconf("SC_CLK_TCK")

    def memory_mb(self) -> float:
        """Pages that its processes share count once."""
        lines = [line for pid in self.pids for line in pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()]
        return sum(int(line.split()[1]) for line in lines if line.startswith("Pss:")) * 1024 / 1e6

    def measure(self, name: str, work: Callable[[], Any]) -> Any:
        cpu, began = self.cpu_seconds(), time.perf_counter()
        result = work()
        self.seconds[name].append(time.perf_counter() - began)
        self.cpu[name] += self.cpu_seconds() - cpu
        return result

    def create(self, count: int) -> None:
        body = {"port": {"network_id": self.network, "name": "vm"}}
        with ThreadPoolExecutor(CLIENTS) as clients:
            self.measure("create", lambda: list(clients.map(lambda _: send(self.port, self.headers, "ports", body), range(count))))

    def list_all(self, expected: int) -> None:
        if len(json.loads(self.measure("list", lambda: send(self.port, self.headers, "ports")))["ports"]) != expected:
            sys.exit(f"the server on port {self.port} does not list {expected} ports")


def start_kiln() -> Peer:
    """It ends with the namespaces of tests/neutron/start."""
    directory = pathlib.Path("/dev/shm/kiln")
    subprocess.run([NEUTRON / "server/sandbox", directory], check=True)
    (directory / "provider.toml").write_text(CONFIGURATION.format(directory))
    log = directory / "serve.log"
    with log.open("w") as output:
        server = subprocess.Popen([KILN, "serve", directory / "provider.toml"], stderr=output,
                                  env={**os.environ, "BENCH_PASSWORD": "bench"})
    deadline = time.monotonic() + 120
    while "serving" not in log.read_text():
        if server.poll() is not None or time.monotonic() > deadline:
            sys.exit(log.read_text())
        time.sleep(0.05)
    login = {"auth": {"passwordCredentials": {"username": "bench", "password": "bench"}}}
    return Peer(9696, {"X-Auth-Token": json.loads(send(35357, {}, "tokens", login))["access"]["token"]["id"]}, [server.pid])


def compare_with_neutron(ports: int) -> None:
    workers = len(os.sched_getaffinity(0))
    if "NEUTRON_PIDS" not in os.environ:
        os.execve(NEUTRON / "start", ["start", "--workers", str(workers), sys.executable, *sys.argv], {**os.environ, "KILN": KILN})
    pids = [each for pid in os.environ["NEUTRON_PIDS"].split() for each in with_children(int(pid))]
    neutron = Peer(9697, {"X-User-Id": "bench", "X-Project-Id": "bench", "X-Roles": "member,reader"}, pids)
    kiln = start_kiln()
    batch = ports // ROUNDS
    for peer in [kiln, neutron] * ROUNDS:
        peer.create(batch)
    for peer in [kiln, neutron] * ROUNDS:
        peer.list_all(batch * ROUNDS)
    print(f"{batch * ROUNDS} ports; Neutron has {workers} workers; load average {os.getloadavg()[1]:.1f}")
    for name, unit, count in (("create", "a port", batch), ("list", "a list", 1)):
        ours, theirs = (statistics.median(peer.seconds[name]) / count * 1000 for peer in (kiln, neutron))
        our_cpu, their_cpu = (peer.cpu[name] / count / ROUNDS * 1000 for peer in (kiln, neutron))
        print(f"  {name:<7} kiln {ours:.1f} ms {unit}, Neutron {theirs:.0f} ms: {theirs / ours:.0f} times as fast;"
              f" CPU {our_cpu:.1f} ms and {their_cpu:.0f} ms")
    ours, theirs = kiln.memory_mb(), neutron.memory_mb()
    print(f"  memory  kiln {ours:.0f} MB, Neutron with MariaDB {theirs:.0f} MB: {ours / theirs:.3f} of it")
