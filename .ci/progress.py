"""Runs the jobs of a check, shows their progress, and prints the summary."""
import signal
import time
from collections.abc import Callable
from pathlib import Path

import history
from results import Record, read_if_present, summary
from scheduler import PREPARATIONS, Job, Load, Outcome, Scheduler


def machine_cpu_seconds() -> float:
    user, nice, system, _, _, interrupts, soft_interrupts = map(int, Path("/proc/stat").read_text().split()[1:8])
    return (user + nice + system + interrupts + soft_interrupts) / 100


def minutes(seconds: float) -> str:
    return f"{int(seconds) // 60} min {int(seconds) % 60} s"


def times(outcome: Outcome) -> str:
    return f"{outcome.seconds or 0:5.0f} s" + (f" {outcome.cpu:6.1f} CPU s" if outcome.cpu is not None else "")


def announce(job: Job) -> None:
    if job.load in PREPARATIONS:
        print(f"{job.name} (output in {job.log})", flush=True)


def show(outcome: Outcome, progress: str, verbose: bool) -> None:
    job = outcome.job
    if outcome.seconds is None:  # the summary has the reason
        return
    if outcome.failed or outcome.seconds >= 2 or (verbose and job.load not in PREPARATIONS):
        print(f"{progress} {'FAILED' if outcome.failed else 'ok':<6} {times(outcome)}  {job.name}", flush=True)
    if outcome.failed or (verbose and job.load not in PREPARATIONS):
        print(read_if_present(job.log), end="", flush=True)


def run_jobs(jobs: list[Job], records: list[Record], *, verbose: bool = False, stop_early: bool = False, notes: str = "",
             finished: Callable[[Outcome], None] = history.record_cost) -> int:
    """Returns the exit status. `records` are results that the summary also counts, and `notes` stand before it.

    With `stop_early`, a failed preparation or static check stops the run."""
    began, cpu_before = time.monotonic(), machine_cpu_seconds()
    scheduler = Scheduler(jobs, announce)
    records, outcomes = list(records), []

    def interrupt(number: int, _: object) -> None:
        if not scheduler.stop.is_set():
            records.append(Record("failed", "check", "./check", reason=f"interrupted by {signal.Signals(number).name}"))
        scheduler.stop.set()

    for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if each != signal.SIGHUP or signal.getsignal(each) != signal.SIG_IGN:  # as under nohup
            signal.signal(each, interrupt)
    for outcome in scheduler.outcomes():
        outcomes.append(outcome)
        records += outcome.records
        if outcome.seconds is not None or outcome.failed:
            finished(outcome)
        show(outcome, f"[{len(outcomes):>3}/{len(jobs)}]", verbose)
        if stop_early and outcome.failed and outcome.job.load in (*PREPARATIONS, Load.STATIC):
            scheduler.stop.set()

    print(f"{notes}\n== the most expensive jobs")
    for outcome in sorted(outcomes, key=lambda each: -(each.cpu or each.seconds or 0))[:10]:
        print(f"{times(outcome)}  {outcome.job.name}")
    setup = sum(outcome.cpu or 0 for outcome in outcomes if outcome.job.load in PREPARATIONS)
    wall, cpu = time.monotonic() - began, machine_cpu_seconds() - cpu_before
    print(f"\ntook {minutes(wall)}; the machine used {minutes(cpu)} of CPU time"
          + (f", {setup:.0f} s of it for the setup" if setup else ""))
    return summary(records)
