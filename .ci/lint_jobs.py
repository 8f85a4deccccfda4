"""Runs the commands of a linter. A command that passed is not run again until one of its inputs changes.

The record of passes is outside the checkout, and contains no path of it, so all checkouts share it.
"""
import functools
import hashlib
import os
import subprocess
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

PASSES = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "kiln-lint/1")


class Job(NamedTuple):
    command: list[str]
    inputs: Iterable[str]  # every file that can change the result
    versions: str  # of the tools and libraries
    preparation: tuple[str, ...] = ()  # a command to run first, once for all jobs that name it
    alone: str = ""  # the C++ file that this job compiles outside its batch


@functools.cache
def output_of(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


@functools.cache
def file_hash(path: str) -> str:
    return hashlib.sha256(Path(path).read_bytes()).hexdigest()


def pass_record(job: Job) -> Path:
    key = [job.command, job.versions, [(path, file_hash(path)) for path in sorted(job.inputs)]]
    return PASSES / hashlib.sha256(repr(key).encode()).hexdigest()


def run(command: Iterable[str]) -> bool:
    """Runs a command, and prints its output only if it fails."""
    words = list(command)
    result = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", check=False)
    if result.returncode:
        print(f"{words[0]} failed:\n{result.stdout}", flush=True)
    return result.returncode == 0


def run_and_record(job: Job) -> bool:
    if not run(job.command):
        return False
    # A file that was edited meanwhile may not be the one that passed.
    if all(file_hash.__wrapped__(path) == file_hash(path) for path in job.inputs):
        pass_record(job).touch()
    return True


def run_jobs(linter: str, jobs: list[Job], threads: int) -> bool:
    PASSES.mkdir(parents=True, exist_ok=True)
    due = [job for job in jobs if not pass_record(job).exists()]
    with ThreadPoolExecutor(threads) as pool:
        if not all(list(pool.map(run, {job.preparation for job in due if job.preparation}))):
            return False
        passed = list(pool.map(run_and_record, due))
    print(f"{linter}: {len(jobs)} jobs, {len(jobs) - len(due)} cached, {passed.count(False)} with findings", flush=True)
    return all(passed)
