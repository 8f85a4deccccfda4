"""Runs one command of a check, measures its CPU time, and ends whatever it leaves behind."""
import hashlib
import os
import signal
import subprocess
import threading
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

# An interrupted command has this long to clean up. bats uses the time to remove its lab.
GRACE_SECONDS = 60
# chrt(1) alone has no effect between sessions if the kernel groups them (sched(7), "The autogroup feature").
IDLE = ["chrt", "--idle", "0", "sh", "-c", '{ echo 19 > /proc/self/autogroup; } 2> /dev/null; exec "$@"', "idle"]


class Ending(NamedTuple):
    problem: str  # empty if the command succeeded
    cpu: float | None  # seconds; None without a cgroup, because daemons would then be missing
    stopped: bool = False  # the run was stopped before the command ended


def create_cgroup(owner: Path) -> Path | None:
    """Creates a cgroup below that of this process. The caller has locked `owner`, so an existing one is of a killed run."""
    mounts = [line.split()[1] for line in Path("/proc/self/mounts").read_text().splitlines() if line.split()[2] == "cgroup2"]
    own = [line[4:] for line in Path("/proc/self/cgroup").read_text().splitlines() if line.startswith("0::/")]
    if not mounts or not own:
        return None
    group = Path(mounts[0], own[0], f"kiln-check-{hashlib.sha256(bytes(owner.resolve())).hexdigest()[:12]}")
    remove_cgroup(group)
    with suppress(OSError):
        group.mkdir()
        if (group / "cgroup.kill").exists():
            return group
        group.rmdir()
    return None


def remove_cgroup(group: Path) -> None:
    with suppress(OSError):
        (group / "cgroup.kill").write_text("1")
        for _ in range(500):
            if "populated 0" in (group / "cgroup.events").read_text():
                break
            time.sleep(0.01)
        for directory, _, _ in os.walk(group, topdown=False):
            os.rmdir(directory)


def cpu_seconds(*statistics: Path) -> float:
    lines = [line for file in statistics if file.exists() for line in file.read_text().splitlines()]
    return sum(int(line.split()[1]) for line in lines if line.startswith("usage_usec ")) / 1e6


def ends_within(process: subprocess.Popen[bytes], seconds: float) -> bool:
    with suppress(subprocess.TimeoutExpired):
        process.wait(seconds)
    return process.returncode is not None


def wait_for(process: subprocess.Popen[bytes], limit: float, yields_to: threading.Event | None, stop: threading.Event) -> Ending:
    deadline = time.monotonic() + limit
    while not stop.is_set() and time.monotonic() < deadline:
        if yields_to and yields_to.is_set():
            deadline = time.monotonic() + limit
        if ends_within(process, 0.2):
            return Ending(f"it ended with status {process.returncode}" if process.returncode else "", None)
    os.killpg(process.pid, signal.SIGINT)
    ends_within(process, GRACE_SECONDS)
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()
    return Ending(f"it did not end within {limit / 60:.0f} minutes", None, stop.is_set())


def run(command: list[str], log: Path, lock: Path, limit: float, yields_to: threading.Event | None,
        stop: threading.Event) -> Ending:
    """Runs the command in its own session. `limit` is in seconds, and only catches a command that hangs.

    With `yields_to`, the command has the lowest priority, and the limit does not apply while that event is set."""
    hosts = log.with_suffix(".hosts")  # the hosts of a lab have their own cgroups, and report here
    hosts.unlink(missing_ok=True)
    group = create_cgroup(lock)
    enter = ["sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', str(group)] if group else []
    # A shell makes a background job ignore SIGINT, and the tests that interrupt kiln would inherit that.
    environment = ["env", "--default-signal=INT,QUIT", f"KILN_LAB_CPU_LOG={hosts.resolve()}"]
    try:
        with log.open("w") as output:
            process = subprocess.Popen([*enter, *(IDLE if yields_to else []), *environment, *command],
                                       stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
        ending = wait_for(process, limit, yields_to, stop)
        return ending._replace(cpu=cpu_seconds(group / "cpu.stat", hosts)) if group else ending
    finally:
        if group:
            remove_cgroup(group)
