#!/usr/bin/env python3
"""Collects and summarises the results of ./check and tests/lab/run.

    results.py scenarios DIRECTORY FILE...   print a record for each scenario in the bats FILEs
    results.py not-run REASON FILE...        print a skipped record for each scenario in the bats FILEs
    results.py ctest JUNIT                   print a record for each test that CTest's report shows as skipped
    results.py summary RECORDS               list skips and failures, print the closing line, exit 1 on a failure

A record is one line of tab-separated fields: see Record.
"""
import re
import sys
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

OFTEN = Path(__file__).resolve().parents[1] / "tests/lab/often.txt"
TAP_RESULT = re.compile(r"^(not )?ok (\d+) (.*?)(?: in \d+ms)?(?: (# skip) ?(.*))?$", re.M)
# What bats prints below a failed scenario: the place and the command.
TAP_FAILURE = re.compile(r"^not ok (\d+) .*\n(?:#.*\n)*?#.*in test file \S+, (line \d+)\)\n#\s+(.*)", re.M)
# What GoogleTest prints for GTEST_SKIP, and what scripts print for a check that they leave out.
SKIP_NOTE = re.compile(r"^(?:(\S+:\d+): Skipped\n|NOT CHECKED: )(.*)", re.M)


class Record(NamedTuple):
    outcome: str  # passed, failed or skipped
    kind: str  # scenario, or check for everything else
    source: str  # a bats file, a test or a part of ./check
    name: str = ""  # of the scenario
    reason: str = ""


def scenario_names(file: str) -> list[str]:
    return re.findall(r"""^\s*@test\s+["']?(.*?)["']?\s+\{""", Path(file).read_text(), re.M)


def not_run(reason: str, file: str) -> list[Record]:
    return [Record("skipped", "scenario", file, name, reason) for name in scenario_names(file)]


def read_if_present(path: Path) -> str:
    return path.read_text(errors="replace") if path.exists() else ""


def reported(directory: Path, file: str) -> Iterator[Record]:
    """Reads what tests/lab/run left for one file. A scenario without a result has failed."""
    stem = Path(file).stem
    names = scenario_names(file)
    if reason := read_if_present(directory / f"{stem}.skipped").strip():
        yield from not_run(reason, file)
        return
    tap = read_if_present(directory / f"{stem}.tap")
    if (plan := re.search(r"^1\.\.(\d+)$", tap, re.M)) and int(plan[1]) != len(names):  # tags selected some of them
        names = [f"selected scenario {number}" for number in range(1, int(plan[1]) + 1)]
    missing = dict(enumerate(names, 1))
    failed = False
    causes = {number: f"{line}: {command}" for number, line, command in TAP_FAILURE.findall(tap)}
    for not_ok, number, name, skip, reason in TAP_RESULT.findall(tap):
        missing.pop(int(number), None)
        if not_ok:
            failed = True
            yield Record("failed", "scenario", file, name, causes.get(number, ""))
        else:
            yield Record("skipped" if skip else "passed", "scenario", file, name, reason)
    for name in missing.values():
        yield Record("failed", "scenario", file, name, "bats reported no result")
    status = read_if_present(directory / f"{stem}.status").strip()
    if not names:
        yield Record("failed", "check", file, reason="the file has no scenarios")
    elif status != "0" and not failed and not missing:
        yield Record("failed", "check", file, reason=f"bats ended with status {status or 'unknown'}")


def scenarios(directory: Path, file: str) -> list[Record]:
    records = list(reported(directory, file))
    often = [(OFTEN.parent / line).resolve() for line in OFTEN.read_text().splitlines() if not line.startswith("#")]
    if Path(file).resolve() in often and any(record.outcome == "skipped" for record in records):
        records.append(Record("failed", "check", file, reason="an `often` file must run in full"))
    return records


def ctest_skips(junit: str) -> Iterator[Record]:
    for case in ElementTree.parse(junit).iter("testcase"):
        test, output = case.get("name", ""), case.findtext("system-out", "")
        notes = SKIP_NOTE.findall(output)
        for place, reason in notes:
            yield Record("skipped", "check", test, Path(place).name, reason)
        for count in re.findall(r"YOU HAVE (\d+) DISABLED TEST", output):
            yield Record("skipped", "check", test, reason=f"{count} disabled in the source")
        if not notes and case.get("status") in ("notrun", "disabled"):
            yield Record("skipped", "check", test, reason=(output.strip() or "CTest did not run it").splitlines()[-1])


def list_skips(skipped: list[Record]) -> None:
    groups: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for record in skipped:
        groups[record.reason or "no reason was given"][record.source].append(record.name)
    for reason, sources in groups.items():
        print(f"\n== skipped: {reason}")
        for source, names in sources.items():
            print(f"  {source} ({len(names)})" if len(names) > 3 else "\n".join(label(source, name) for name in names))


def label(*fields: str) -> str:
    return "  " + ": ".join(field for field in fields if field)


def summary(records: list[Record]) -> int:
    """Every failure and skip counts. Passes count scenarios, or the parts of a run that has no scenarios."""
    skipped = [record for record in records if record.outcome == "skipped"]
    list_skips(skipped)
    counted = "scenario" if any(record.kind == "scenario" for record in records) else "check"
    passed = sum(record.outcome == "passed" and record.kind == counted for record in records)
    failed = [label(each.source, each.name, each.reason) for each in records if each.outcome == "failed"]
    if not passed and not failed:
        failed = [label(f"no {counted} ran")]
    if failed:
        print("\n== failed", *failed, sep="\n")
    print(f"\n{passed} passed, {len(failed)} failed, {len(skipped)} skipped")
    return 1 if failed else 0


def write(records: Iterable[Record]) -> None:
    for record in records:
        print(*(field.replace("\t", " ") for field in record), sep="\t")


def main(arguments: list[str]) -> int:
    match arguments:
        case ["scenarios", directory, *files]:
            write(record for file in files for record in scenarios(Path(directory), file))
        case ["not-run", reason, *files]:
            write(record for file in files for record in not_run(reason, file))
        case ["ctest", junit]:
            write(ctest_skips(junit))
        case ["summary", path]:
            return summary([Record(*line.split("\t")) for line in Path(path).read_text().splitlines()])
        case _:
            print(__doc__, file=sys.stderr)
            return 64
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
