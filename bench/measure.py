"""What the scripts here have in common: a program that is timed, a lab, ports of a file."""

import os
import pathlib
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass

ROOT = pathlib.Path(__file__).resolve().parent.parent
KILN = os.environ.get("KILN", str(ROOT / "build/release/kiln"))
PORTS_OF_A_SWITCH = 100
TICK = os.sysconf("SC_CLK_TCK")


def timed(*command, expect=(0,), output=None):
    """Runs a command; (wall, own CPU, CPU of its children, peak RSS in MiB), times in ms. `output` takes its stdout."""
    start = time.perf_counter()
    with tempfile.TemporaryFile() as log:
        child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output or log, stderr=log)
        os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOWAIT)
        wall = (time.perf_counter() - start) * 1000
        stat = pathlib.Path(f"/proc/{child.pid}/stat").read_text().rsplit(")", 1)[1].split()
        own = sum(int(ticks) for ticks in stat[11:13]) * 1000 / TICK  # proc(5): utime, stime
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        if child.returncode not in expect:
            log.seek(0)
            sys.exit(f"{' '.join(command)}: exit code {child.returncode}\n{log.read().decode()}")
    both = (usage.ru_utime + usage.ru_stime) * 1000
    return wall, own, max(both - own, 0), usage.ru_maxrss / 1024


@dataclass
class Usage:
    cpu: float  # in seconds
    memory: float  # the peak of the sum, in MB


def descendants(root: int) -> dict[int, Usage]:
    """A process and all that it has started, each with its usage so far."""
    found = {}
    pending = [root]
    while pending:
        process = pathlib.Path(f"/proc/{pending.pop()}")
        try:
            stat = (process / "stat").read_text().rsplit(")", 1)[1].split()  # proc(5): utime, stime, rss
            pending += [int(child) for task in process.glob("task/*/children") for child in task.read_text().split()]
        except OSError:  # it has ended
            continue
        found[int(process.name)] = Usage((int(stat[11]) + int(stat[12])) / TICK, int(stat[21]) * os.sysconf("SC_PAGE_SIZE") / 1e6)
    return found


def usage_of(*command: str) -> Usage:
    """Runs a command, and samples it and its daemons ten times a second."""
    latest: dict[int, Usage] = {}
    peak = 0.0
    with tempfile.TemporaryFile("w+") as log, subprocess.Popen(command, stdout=log, stderr=log) as child:
        while child.poll() is None:
            running = descendants(child.pid)
            latest |= running
            peak = max(peak, sum(each.memory for each in running.values()))
            time.sleep(0.1)
        log.seek(0)
        if child.returncode != 0:
            sys.exit(f"{' '.join(command)}: exit code {child.returncode}\n{log.read()[-3000:]}")
    return Usage(sum(each.cpu for each in latest.values()), peak)


def lab(*words):
    """lab/lab with a lab of the name `bench`; what it prints."""
    return subprocess.run([str(ROOT / "lab/lab"), "--name", "bench", *words], check=True, stdout=subprocess.PIPE, text=True).stdout


def port_address(number: int) -> str:
    mac = f"02:00:00:{number >> 16 & 255:02x}:{number >> 8 & 255:02x}:{number & 255:02x}"
    return f"{mac} 10.{number >> 16 & 255}.{number >> 8 & 255}.{number & 255}"


def port(number, switch="big"):
    """A logical switch port of the file, with an address of its own."""
    return f'[switches.{switch}.ports.p{number}]\naddresses = ["{port_address(number)}"]\n'
