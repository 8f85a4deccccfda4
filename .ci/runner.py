#!/usr/bin/env python3
"""The forms of ./check: which tests each selects from the table. `./check --help` describes them.

With --built as the first argument, nothing is installed or built, and the variable KILN may name the kiln under test.
"""
import os
import re
import shutil
import signal
import sys
import textwrap
from collections import Counter
from collections.abc import Callable, Container
from contextlib import suppress
from pathlib import Path
from typing import NoReturn

import history
from changes import changed_files, current_round
from inventory import Test, Tier, all_tests, is_test_file, tests_in
from jobs import Jobs
from progress import run_jobs
from release import run_release
from results import Record, summary
from scheduler import Job, Load
from table import CHANGED_BUDGET, PATH, Table

NIGHTLY: dict[str, Callable[[Test], bool]] = {
    "fuzz": lambda test: test.variant == "fuzz",
    "tsan": lambda test: test.variant == "tsan",
    "tidy": lambda test: test.path == "clang-tidy-all",
    "gcc": lambda test: test.path == "gcc",
    "package": lambda test: test.path == "reproducible-package",
    "pairs": lambda test: test.variant == "nightly",
    "verdicts": lambda test: test.path.startswith("verdicts-"),
    "lab": lambda test: test.path.startswith("tests/nightly/"),
}
# The variants that run for a file that is named on the command line, and for each option of tests/sandbox/run.
USUAL_VARIANTS = ["", "smoke", "extended"]
VARIANTS = {"--main": ["", "smoke"], "--rest": ["extended"], "--sanitizer": ["asan"]}


def misuse(problem: str) -> NoReturn:
    print(f"./check: {problem}; see `./check --help`", file=sys.stderr)
    sys.exit(64)


def run(jobs: Jobs, verbose: bool = False) -> int:
    return run_jobs(jobs.all(), jobs.not_run, verbose=verbose)


def require_sound(table: Table) -> None:
    if problems := list(table.problems()):
        sys.exit(summary([Record("failed", "check", problem) for problem in problems]))


def named(table: Table, words: list[str], variants: Container[str] = USUAL_VARIANTS) -> list[Test]:
    """A word is the name of a row, or a file, which stands for its tests of these variants. It need not be listed yet."""
    tests = []
    for word in words:
        test = Test.named(word)
        if Path(test.path).is_file():
            test = test._replace(path=os.path.relpath(test.path))
        known = tests_in(test.path) if is_test_file(test.path) and Path(test.path).is_file() else list(table.by_test)
        wanted = [test.variant] if ":" in word else variants
        found = [each for each in known if each.path == test.path and each.variant in wanted]
        if not found:
            misuse(f"unknown option `{word}`" if word.startswith("-") else
                   f"`{word}` is neither a row of {PATH} nor the path of a test file from the project's root")
        tests += found
    return tests


def listing(heading: str, tests: list[Test]) -> str:
    names = " ".join(test.name for test in tests)
    lines = textwrap.wrap(names, 130, initial_indent="  ", subsequent_indent="  ", break_on_hyphens=False)
    return "\n".join([f"\n== not in this run: {heading}", *lines, ""]) if tests else ""


def check_classes(table: Table, classes: list[str], of_round: bool = False) -> int:
    require_sound(table)
    round_number = current_round()
    changed: list[Test] = []
    if of_round:
        classes = [*classes, table.share_of(round_number)]
        changed, left = table.changed_tests(changed_files(), classes[-1])
        print(f"round {round_number}: {', '.join(classes)}, and {len(changed)} changed tests of other shares", flush=True)
        notes = listing(f"changed, but over the budget of {CHANGED_BUDGET} CPU minutes; run them with `./check TEST…`", left)
        for other in [*table.shares, "release"]:
            tests = [test for test in table.tests(other) if test not in changed]
            notes += listing(f"`./check {other.replace('-', ' ')}`", tests) if other not in classes else ""
    else:
        others = Counter(row.test_class.partition("-")[0] for row in table.by_test.values() if row.test_class not in classes)
        notes = f"\n== not in this run: how many tests the other classes of {PATH} have\n"
        notes += "".join(f"  {name}: {count}\n" for name, count in sorted(others.items()))
    jobs = Jobs(table, table.tests(*classes) + changed)
    return run_jobs(jobs.all(), jobs.not_run, stop_early="core" in classes, notes=notes)


def check_release(table: Table, words: list[str]) -> int:
    require_sound(table)
    since = ""
    if words[:1] == ["--fresh"]:
        history.RELEASE.unlink(missing_ok=True)
        words = words[1:]
    elif words in (["--since"], ["--since", ""]):
        misuse("--since needs a commit")
    elif words[:1] == ["--since"]:
        since, words = words[1], words[2:]
    return run_release(table, since, named(table, words, {test.variant for test in table.by_test}))


def quick_tests(table: Table) -> list[Test]:
    return [test for test in {*all_tests(), *table.by_test} if test.tier in (Tier.GTEST, Tier.CTEST)
            and not test.variant and test.path != "tests/meta/lint_test.py"]


def tier_tests(table: Table, directory: str, words: list[str]) -> list[Test]:
    variants = USUAL_VARIANTS
    if directory == "sandbox" and words and words[0] in VARIANTS:
        variants, words = VARIANTS[words[0]], words[1:]
    tests = named(table, words, {*USUAL_VARIANTS, *variants}) if words else all_tests()
    return [test for test in tests if (words or test.path.startswith(f"tests/{directory}/")) and test.variant in variants]


def check_coverage(table: Table, words: list[str]) -> int:
    profiles = Path("build/coverage/profiles").resolve()
    shutil.rmtree(profiles, ignore_errors=True)
    os.environ["LLVM_PROFILE_FILE"] = f"{profiles}/%c%m.profraw"
    extended = [test for test in all_tests() if test.tier == Tier.GTEST and test.variant == "extended"]
    labs = [] if words == ["quick"] else tier_tests(table, "lab", words)
    jobs = Jobs(table, quick_tests(table) + extended + labs, "coverage")
    if labs:  # the scenarios of the packages pack this build
        release = jobs.needs.built("release", "kiln")
        for job in jobs.tests:
            job.after += release
    report = Job("coverage", ["tests/meta/coverage.py", "build/coverage"], Load.BUSY, jobs.all())
    return run_jobs([*jobs.all(), report], jobs.not_run, finished=lambda outcome: print(
        report.log.read_text() if outcome.job is report and not outcome.failed else "", end=""))


def check_builds(table: Table) -> int:
    jobs = Jobs(table, [Test("clang-tidy")])
    for target in ("kiln", "unit_tests"):
        jobs.needs.built("asan", target)
    return run(jobs)


def show_costs(table: Table, update: bool) -> int:
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # A reader such as `head` may close the pipe early.
    measured = history.measured_costs()
    if update:
        print(f"updated {table.update(measured)} rows of {PATH}")
        table = Table()
    print(*table.totals(), sep="\n")
    print(f"round {current_round()} runs {table.share_of(current_round())}")
    for test in all_tests():
        if test not in table.by_test and test.name in measured:
            print(f"{test.name} cost {max(measured[test.name], 0.1)} CPU seconds in its last run")
    problems = list(table.problems())
    print(*problems, sep="\n", end="\n" * bool(problems))
    return 1 if problems else 0


def main(arguments: list[str]) -> int:
    table = Table()
    match arguments:
        case [] | ["main" | "often" | "core"]:
            return check_classes(table, ["core"])
        case ["rest"]:
            return check_classes(table, ["always"], of_round=True)
        case ["all"]:
            return check_classes(table, ["core", "always"], of_round=True)
        case ["always"]:
            return check_classes(table, ["always"])
        case [first, *_] if first == "share" or first.startswith("share-"):
            if (share := "-".join(arguments)) not in table.shares:
                misuse(f"name a share from 1 to {len(table.shares)}")
            return check_classes(table, [share])
        case ["release", *words]:
            return check_release(table, words)
        case ["quick"]:
            return run(Jobs(table, [Test("spelling"), *quick_tests(table)]))
        case ["guests", *words] if any(word.startswith("-") for word in words):
            jobs = Jobs(table, [])
            jobs.add_guests_with_options(words)
            return run(jobs, verbose=True)
        case ["lab" | "sandbox" | "guests" as directory, *words]:
            return run(Jobs(table, tier_tests(table, directory, words)), verbose=bool(words))
        case ["--built", "lab" | "sandbox" as directory, *words]:
            jobs = Jobs(table, tier_tests(table, directory, words), build=False)
            return run_jobs(jobs.all(), jobs.not_run, verbose=True, finished=lambda _: None)
        case ["lint"]:
            return run(Jobs(table, map(Test, ["ruff", "mypy", "shellcheck-new", "clang-tidy"])), verbose=True)
        case ["tidy"]:
            return run(Jobs(table, [Test("clang-tidy")]), verbose=True)
        case ["builds"]:
            return check_builds(table)
        case ["coverage", *words]:
            return check_coverage(table, words)
        case ["nightly", *parts]:
            if unknown := [part for part in parts if part not in NIGHTLY]:
                misuse(f"unknown part of nightly: {unknown[0]}")
            tests = [test for test in all_tests() if any(NIGHTLY[part](test) for part in parts or NIGHTLY)]
            return run(Jobs(table, tests), verbose=True)
        case ["costs"] | ["costs", "--update"]:
            return show_costs(table, update=len(arguments) == 2)
        case ["main" | "often" | "core" | "rest" | "all" | "always" | "quick" | "lint" | "tidy" | "builds" | "costs", *_]:
            misuse(f"{arguments[0]} does not take `{' '.join(arguments[1:])}`")
    return run(Jobs(table, named(table, arguments)), verbose=True)


def prepare_environment() -> None:
    """Debian's Python has the modules that apt installs, and starts faster than the shim of a version manager."""
    os.chdir(Path(__file__).resolve().parents[1])
    python = Path("build/bin/python3").absolute()
    python.parent.mkdir(parents=True, exist_ok=True)
    with suppress(FileExistsError):
        python.symlink_to(sys.executable)
    os.environ["PATH"] = f"{python.parent}:{os.environ['PATH']}"
    os.environ["LSAN_OPTIONS"] = f"suppressions='{Path('tests/lsan.supp').resolve()}':print_suppressions=0"


if __name__ == "__main__":
    prepare_environment()
    if not re.fullmatch(r"([1-9][0-9]*)?", os.environ.get("KILN_LAB_JOBS", "")):
        misuse("KILN_LAB_JOBS must be a number from 1")
    sys.exit(main(sys.argv[1:]))
