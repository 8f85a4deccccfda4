#!/usr/bin/env python3
"""Reads the results of bats, GoogleTest and CTest, and prints the summary of a run.

    results.py summary RECORDS   list skips and failures, print the closing line, exit 1 on a failure

A record is one line of tab-separated fields: see Record.
"""
import json
import re
import sys
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

TAP_RESULT = re.compile(r"^(not )?ok (\d+) (.*?)(?: in \d+ms)?(?: (# skip) ?(.*))?$", re.M)
# What bats prints below a failed scenario: the place and the command.
TAP_FAILURE = re.compile(r"^not ok (\d+) .*\n(?:#.*\n)*?#.*in test file \S+, (line \d+)\)\n#\s+(.*)", re.M)
# What GoogleTest prints for GTEST_SKIP, and what scripts print for a check that they leave out.
SKIP_NOTE = re.compile(r"^(?:(\S+:\d+): Skipped\n|NOT CHECKED: )(.*)", re.M)


class Record(NamedTuple):
    outcome: str  # passed, failed or skipped
    kind: str  # scenario, or check for everything else
    source: str  # a test of the table, or a preparation
    name: str = ""  # of the scenario or case
    reason: str = ""


def read_if_present(path: Path) -> str:
    return path.read_text(errors="replace") if path.exists() else ""


def read_records(path: Path) -> list[Record]:
    return [Record(*line.split("\t")) for line in read_if_present(path).splitlines()]


def scenario_names(text: str) -> list[str]:
    return re.findall(r"""^\s*@test\s+["']?(.*?)["']?\s+\{""", text, re.M)


def tap_records(source: str, names: list[str], tap: str) -> Iterator[Record]:
    """A scenario without a result has failed."""
    if (plan := re.search(r"^1\.\.(\d+)$", tap, re.M)) and int(plan[1]) != len(names):  # tags selected some of them
        names = [f"selected scenario {number}" for number in range(1, int(plan[1]) + 1)]
    missing = dict(enumerate(names, 1))
    causes = {number: f"{line}: {command}" for number, line, command in TAP_FAILURE.findall(tap)}
    for not_ok, number, name, skip, reason in TAP_RESULT.findall(tap):
        missing.pop(int(number), None)
        if not_ok:
            yield Record("failed", "scenario", source, name, causes.get(number, ""))
        else:
            yield Record("skipped" if skip else "passed", "scenario", source, name, reason)
    for name in missing.values():
        yield Record("failed", "scenario", source, name, "bats reported no result")


def skip_notes(source: str, output: str) -> list[Record]:
    return [Record("skipped", "check", source, Path(place).name, reason) for place, reason in SKIP_NOTE.findall(output)]


def gtest_records(source: str, report: Path, output: str) -> Iterator[Record]:
    """The report does not say why a case was skipped, so skips come from the output."""
    for suite in json.loads(read_if_present(report) or "{}").get("testsuites", []):
        for case in suite["testsuite"]:
            name = f"{suite['name']}.{case['name']}"
            if "failures" in case:
                yield Record("failed", "check", source, name, case["failures"][0]["failure"].partition("\n")[0])
            elif case["result"] == "COMPLETED":
                yield Record("passed", "check", source, name)
            elif case["result"] != "SKIPPED":
                yield Record("skipped", "check", source, name, "it is disabled in the source")
    yield from skip_notes(source, output)


def ctest_records(source: str, report: Path) -> Iterator[Record]:
    for case in ElementTree.fromstring(read_if_present(report) or "<none/>").iter("testcase"):
        name, output = case.get("name", ""), case.findtext("system-out", "")
        notes = skip_notes(source, output)
        yield from notes
        if case.get("status") in ("run", "fail"):
            yield Record("passed" if case.get("status") == "run" else "failed", "check", source, name)
        elif not notes:
            yield Record("skipped", "check", source, name, (output.strip() or "CTest did not run it").splitlines()[-1])


def list_by_reason(heading: str, records: list[Record]) -> None:
    groups: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for record in records:
        groups[record.reason or "no reason was given"][record.source].append(record.name)
    for reason, sources in groups.items():
        print(f"\n== {heading}: {reason}")
        if len(sources) > 200:
            print(f"  {len(sources)} jobs")
            continue
        for source, names in sources.items():
            print(f"  {source} ({len(names)})" if len(names) > 3 else "\n".join(label(source, name) for name in names))


def label(*fields: str) -> str:
    return "  " + ": ".join(field for field in fields if field)


def summary(records: list[Record]) -> int:
    """Returns the exit status. A run in which nothing passed has failed."""
    skipped = [record for record in records if record.outcome == "skipped"]
    failed = [record for record in records if record.outcome == "failed"]
    passed = len(records) - len(skipped) - len(failed)
    if not passed and not failed:
        failed = [Record("failed", "check", "no test ran")]
    list_by_reason("skipped", skipped)
    list_by_reason("failed", [record for record in failed if record.reason.startswith("not run")])
    if causes := [label(each.source, each.name, each.reason) for each in failed if not each.reason.startswith("not run")]:
        print("\n== failed", *causes, sep="\n")
    print(f"\n{passed} passed, {len(failed)} failed, {len(skipped)} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(summary(read_records(Path(sys.argv[2]))) if sys.argv[1:2] == ["summary"] and len(sys.argv) == 3 else __doc__)
