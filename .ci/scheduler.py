"""Runs jobs in parallel, each as soon as its preparations are done and the machine has room for it.

The machine has two slots for each core, because a scenario waits for daemons about half of the time. Work without
deadlines runs beside them at the lowest priority, and uses the time that they leave. No job is retried, and none is left
out for time.
"""
import fcntl
import os
import re
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from dataclasses import dataclass, field
from enum import Enum, auto
from pathlib import Path
from typing import NamedTuple

import processes
from results import Record, skip_notes

LOGS = Path("build/check")
CORES = len(os.sched_getaffinity(0))


class Load(Enum):
    """How a job uses the machine. Jobs start in this order."""
    SETUP = auto()  # one slot; a failure fails the jobs that come after it
    STATIC = auto()  # one slot; a quick check of the sources
    TIMED = auto()  # a whole core, and no busy job beside it: a lab that counts lost packets, or has hosts with a kernel
    LAB = auto()  # one slot
    BUSY = auto()  # one slot; it can keep a core busy
    BUILD = auto()  # all cores in the background; a failure fails the jobs that come after it
    PARALLEL = auto()  # all cores in the background
    BACKGROUND = auto()  # one core in the background
    ALONE = auto()  # the whole machine


SLOTS = {Load.SETUP: 1, Load.STATIC: 1, Load.TIMED: 2, Load.LAB: 1, Load.BUSY: 1}
BACKGROUND_CORES = {Load.BUILD: CORES, Load.PARALLEL: CORES, Load.BACKGROUND: 1}
PREPARATIONS = (Load.SETUP, Load.BUILD)


class CannotRun(Exception):
    """A job cannot work out its command. The message says why."""


@dataclass(eq=False)
class Job:
    name: str
    command: list[str] | Callable[[], list[str]]  # a function if it depends on the result of a preparation
    load: Load
    after: list["Job"] = field(default_factory=list)
    cost: float = 0  # CPU seconds, from the table
    lock: str = ""  # jobs with the same lock never overlap, also across runs; the default is the name
    read: Callable[[Path], list[Record]] | None = None  # the results, given the log; the default is the exit status

    def __post_init__(self) -> None:
        self.lock = self.lock or self.name

    @property
    def log(self) -> Path:
        return LOGS / f"{file_name(self.name)}.log"

    @property
    def report(self) -> Path:
        """For a command that writes its results to a file."""
        return self.log.with_suffix(".results")


class Outcome(NamedTuple):
    job: Job
    records: list[Record]
    seconds: float | None = None  # None if the job did not run to its end
    cpu: float | None = None

    @property
    def failed(self) -> bool:
        return any(record.outcome == "failed" for record in self.records)


def file_name(name: str) -> str:
    return re.sub(r"[^\w-]+", "-", name).strip("-")


def not_run(job: Job, outcome: str, reason: str) -> Outcome:
    return Outcome(job, [Record(outcome, "check", job.name, reason=reason)])


def records_of(job: Job, problem: str) -> list[Record]:
    if job.read:
        records = job.read(job.log)
    else:
        records = skip_notes(job.name, job.log.read_text(errors="replace"))
        if not problem and not records and job.load not in PREPARATIONS:
            records = [Record("passed", "check", job.name)]
    if not any(record.outcome == "failed" for record in records) and (problem or (job.read and not records)):
        records.append(Record("failed", "check", job.name, reason=problem or "it ran no test"))
    return records


def execute(job: Job, yields_to: threading.Event | None, stop: threading.Event) -> Outcome:
    lock = LOGS / f"{file_name(job.lock)}.lock"
    with lock.open("w") as held:
        fcntl.flock(held, fcntl.LOCK_EX)
        for earlier in (job.log, job.report):
            earlier.unlink(missing_ok=True)
        began = time.monotonic()
        try:
            command = job.command() if callable(job.command) else job.command
        except CannotRun as error:
            return not_run(job, "failed", str(error))
        limit = (7200 if job.load in (*PREPARATIONS, Load.PARALLEL) else 1200) + 10 * job.cost
        ending = processes.run(command, job.log, lock, limit, yields_to, stop)
        if ending.stopped:
            return not_run(job, "skipped", "the run was stopped")
        return Outcome(job, records_of(job, ending.problem), time.monotonic() - began, ending.cpu)


class Scheduler:
    def __init__(self, jobs: list[Job], started: Callable[[Job], None]) -> None:
        self.stop = threading.Event()  # set it to interrupt the running jobs and skip the others
        self.foreground = threading.Event()  # set while a job has a slot
        self.started = started
        self.slots = int(os.environ.get("KILN_LAB_JOBS") or 2 * CORES)
        self.waiting = sorted(jobs, key=lambda job: (job.load.value, -job.cost))
        self.running: dict[Future[Outcome], Job] = {}
        self.done: dict[Job, Outcome] = {}
        self.has_scenarios = any(job.load in (Load.TIMED, Load.LAB) for job in jobs)

    def is_ready(self, job: Job) -> bool:
        is_locked = any(other.lock == job.lock for other in self.running.values())
        return not is_locked and all(earlier in self.done for earlier in job.after)

    def fits(self, job: Job, ready: list[Job]) -> bool:
        running = [other.load for other in self.running.values()]
        if Load.ALONE in (job.load, *running):
            return not running
        if job.load in BACKGROUND_CORES:
            if job.load != Load.BUILD and any(other.load == Load.BUILD for other in self.waiting):
                return False  # other jobs wait for the build
            return sum(BACKGROUND_CORES.get(load, 0) for load in running) + BACKGROUND_CORES[job.load] <= CORES
        used = sum(SLOTS.get(load, 0) for load in running)
        if used and used + SLOTS[job.load] > self.slots:
            return False
        timed, queued = running.count(Load.TIMED), {other.load for other in ready}
        if job.load == Load.TIMED:  # ordinary labs get half of the cores, because they use the time that these leave
            return 2 * timed < CORES or Load.LAB not in queued
        if job.load == Load.LAB:
            return timed > 0 or Load.TIMED not in queued  # or the timed job would never find room
        return job.load != Load.BUSY or not (timed or any(other.load == Load.TIMED for other in self.waiting))

    def start_next(self, pool: ThreadPoolExecutor) -> bool:
        ready = [job for job in self.waiting if self.is_ready(job)]
        for job in ready:
            failed = [each.name for each in job.after if each.load in PREPARATIONS and self.done[each].failed]
            if self.stop.is_set():
                future = pool.submit(not_run, job, "skipped", "the run was stopped")
            elif failed:
                future = pool.submit(not_run, job, "failed", f"not run, because `{failed[0]}` failed")
            elif self.fits(job, ready):
                self.started(job)
                is_idle = self.has_scenarios and job.load in BACKGROUND_CORES
                future = pool.submit(execute, job, self.foreground if is_idle else None, self.stop)
            else:
                continue
            self.waiting.remove(job)
            self.running[future] = job
            return True
        return False

    def outcomes(self) -> Iterator[Outcome]:
        """Runs the jobs, and yields one outcome for each."""
        LOGS.mkdir(parents=True, exist_ok=True)
        with ThreadPoolExecutor(self.slots + CORES + 1) as pool:
            try:
                while self.waiting or self.running:
                    while self.start_next(pool):
                        pass
                    if any(job.load in SLOTS for job in self.running.values()):
                        self.foreground.set()
                    else:
                        self.foreground.clear()
                    for future in wait(self.running, return_when=FIRST_COMPLETED).done:
                        job = self.running.pop(future)
                        self.done[job] = future.result()
                        yield self.done[job]
            except BaseException:
                self.stop.set()
                raise
