#!/usr/bin/env python3
"""Finds the tests that a CMakeLists.txt adds for a script, a fuzz target or a benchmark.

As a program, it fails if CTest has a test that belongs to no row of the table.
"""
import functools
import json
import re
import subprocess
import sys
from pathlib import Path

from inventory import Test, Tier
from scheduler import CannotRun
from table import PATH, Table

# The runner selects the cases of GoogleTest programs itself.
GTEST = re.compile(r"\w+/\d+-of-\d+$|(fault|extended|nightly)/|kiln_\w+_NOT_BUILT")


@functools.cache
def commands(preset: str) -> dict[str, list[str]]:
    listing = subprocess.run(["ctest", "--preset", preset, "--show-only=json-v1"], capture_output=True, check=False)
    if listing.returncode:
        raise CannotRun(f"ctest cannot list the tests of the preset {preset}")
    return {test["name"]: test.get("command", []) for test in json.loads(listing.stdout)["tests"]}


def names_of(test: Test, preset: str) -> list[str]:
    """A script is named in the command. tests/fuzz/NAME_fuzz.cc is fuzz/NAME, and bench/NAME.cc is bench/NAME."""
    path = Path(test.path).resolve()
    by_convention = f"{path.parent.name}/{path.name.removesuffix('.cc').removesuffix('_fuzz')}"
    return [name for name, command in commands(preset).items() if name == by_convention or str(path) in command]


def target_of(test: Test) -> str:
    path = Path(test.path)
    if path.name.endswith("_fuzz.cc"):
        return path.name.replace("_fuzz.cc", "_replay")
    return f"kiln_{path.stem}" if path.suffix == ".cc" else "kiln"


def command(test: Test, preset: str, report: Path) -> list[str]:
    names = names_of(test, preset)
    if not names:
        raise CannotRun("no test of CTest runs this file; add one to its CMakeLists.txt")
    return ["ctest", "--preset", preset, "--no-tests=error", "--tests-regex", f"^({'|'.join(map(re.escape, names))})$",
            "--output-junit", str(report.resolve()), "--test-output-size-passed", "1000000"]


def unlisted() -> list[str]:
    listed = {name for test in Table().by_test if test.tier == Tier.CTEST for name in names_of(test, "release")}
    return [f"{PATH}: error: CTest's {name} is not listed; add a row for the file that it runs"
            for name in commands("release") if name not in listed and not GTEST.match(name)]


if __name__ == "__main__":
    sys.exit("\n".join(unlisted()) or 0)
