"""What earlier runs in this checkout left in build/check: the measured costs, and the progress of `./check release`.

Both files only grow by whole lines, and the last line of a test counts. An interrupted run therefore loses nothing.
"""
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from results import Record, read_if_present
from scheduler import LOGS, Outcome

COSTS, RELEASE = LOGS / "costs.jsonl", LOGS / "release.jsonl"
FORMAT = 1


def append(file: Path, **fields: object) -> None:
    with file.open("a") as lines:
        lines.write(f"\n{json.dumps({'format': FORMAT, **fields})}")  # the newline also ends a line that a kill cut off


def entries(file: Path) -> Iterator[dict[str, Any]]:
    for line in read_if_present(file).splitlines():
        try:
            entry = json.loads(line)
        except ValueError:
            continue
        if isinstance(entry, dict) and entry.get("format") == FORMAT:
            yield entry


def passed_in_full(outcome: Outcome) -> bool:
    return outcome.seconds is not None and all(record.outcome == "passed" for record in outcome.records)


def record_cost(outcome: Outcome) -> None:
    if outcome.cpu is not None and passed_in_full(outcome):
        append(COSTS, test=outcome.job.name, cpu=round(outcome.cpu, 1))


def measured_costs() -> dict[str, float]:
    return {entry["test"]: entry["cpu"] for entry in entries(COSTS)}


def record_release(outcome: Outcome, state: str) -> None:
    append(RELEASE, test=outcome.job.name, commit=state, passed=passed_in_full(outcome), records=outcome.records)


def release_passes() -> dict[str, tuple[str, list[Record]]]:
    """The tests whose last run passed without a skip, each with the state of the tree and its results."""
    last = {entry["test"]: entry for entry in entries(RELEASE)}
    return {name: (entry["commit"], [Record(*fields) for fields in entry["records"]])
            for name, entry in last.items() if entry["passed"]}
