"""Finds the tests in the work tree. Each needs a row in the table.

A test has one of these names:

    FILE             the file's usual tests
    FILE:smoke       the scenarios of a sandbox file that are tagged `smoke`: the usual path of its feature
    FILE:extended    its scenarios on other OVN releases, and those that are tagged or named `extended`
    FILE:nightly     its GoogleTest cases that are named `Nightly`
    FILE:fuzz        a fuzz target under libFuzzer
    FILE:asan        under AddressSanitizer and UndefinedBehaviorSanitizer; DIRECTORY/:asan for a program of unit tests
    FILE:tsan        the same under ThreadSanitizer
    PART             a function in .ci/parts
"""
import ast
import functools
import re
from collections.abc import Iterator
from enum import Enum, auto
from pathlib import Path
from typing import NamedTuple

from changes import project_files

MAIN_RELEASE, OTHER_RELEASES = "25.03", ("23.03", "26.03")
THREADED_DIRECTORIES = ("src/doctor/", "src/engine/", "src/ovsdb/", "src/survey/", "src/transport/", "tests/fault/")


class Tier(Enum):
    PART = auto()
    GTEST = auto()
    CTEST = auto()  # other files that a CMakeLists.txt runs with add_test
    SANDBOX = auto()
    GUESTS = auto()
    LAB = auto()
    ARCHIVE = auto()


class Test(NamedTuple):
    path: str
    variant: str = ""

    @staticmethod
    def named(name: str) -> "Test":
        path, _, variant = name.partition(":")
        return Test(path, variant)

    @property
    def name(self) -> str:
        return f"{self.path}:{self.variant}" if self.variant else self.path

    @property
    def tier(self) -> Tier:
        if "/" not in self.path:
            return Tier.PART
        if self.path.endswith(("/", "_test.cc")):
            return Tier.GTEST
        if self.path == "tests/packaging/archive.bats":
            return Tier.ARCHIVE
        if self.path.endswith(".bats"):
            return Tier.SANDBOX if self.path.startswith("tests/sandbox/") else Tier.LAB
        return Tier.GUESTS if self.path.startswith("tests/guests/") else Tier.CTEST

    @property
    def preset(self) -> str:
        return self.variant if self.variant in ("asan", "tsan", "fuzz") else "release"

    def text(self) -> str:
        return Path(self.path).read_text(errors="replace")


def top_directory(path: str) -> str:
    return "/".join(path.split("/")[:2]) + "/"


def gtest_variant(case: str) -> str:
    """The variant that runs a GoogleTest case, given its full name."""
    return "nightly" if "Nightly" in case else "extended" if case.startswith("Extended") else ""


def gtests_in(file: Test) -> Iterator[Test]:
    text = file.text()
    instances: dict[str, list[str]] = {}
    for prefix, suite in re.findall(r"^INSTANTIATE_TEST_SUITE_P\(\s*(\w*),\s*(\w+)", text, re.M):
        instances.setdefault(suite, []).append(f"{prefix}/{suite}")
    cases = [f"{instance}.{name}" for suite, name in re.findall(r"^\w*TEST\w*\(\s*(\w+),\s*(\w+)", text, re.M)
             for instance in instances.get(suite, [suite])]
    yield from (Test(file.path, variant) for variant in {gtest_variant(case) for case in cases} or {""})
    directory = top_directory(file.path)
    if directory != "tests/fault/":
        yield Test(directory, "asan")
        if "extended" in map(gtest_variant, cases):
            yield Test(file.path, "asan")
    if directory in THREADED_DIRECTORIES:
        yield Test(directory, "tsan")


def sandbox_tests_in(file: Test) -> Iterator[Test]:
    text = file.text()
    if not re.search(r"^# bats file_tags=.*extended", text, re.M):
        yield file
    if re.search(r"^# bats .*smoke", text, re.M):
        yield Test(file.path, "smoke")
    if re.search(r"^# bats .*(extended|each-release)", text, re.M):
        yield Test(file.path, "extended")
    if re.search(r"^# bats .*sanitizer", text, re.M):
        yield from (Test(file.path, "asan"), Test(file.path, "tsan"))


def guest_tests_in(file: Test) -> Iterator[Test]:
    """A class runs on the releases in its attribute `releases`, which it can inherit, or else on all."""
    releases: dict[str, set[str]] = {}
    for case in ast.parse(file.text(), file.path).body:
        if isinstance(case, ast.ClassDef) and case.bases:
            own = [set(ast.literal_eval(line.value)) for line in case.body
                   if isinstance(line, ast.Assign) and ast.unparse(line.targets[0]) == "releases"]
            inherited = [releases[base] for base in map(ast.unparse, case.bases) if base in releases]
            releases[case.name] = [*own, *inherited, {MAIN_RELEASE, *OTHER_RELEASES}][0]
    variants = {"" if release == MAIN_RELEASE else "extended" for each in releases.values() for release in each}
    yield from (Test(file.path, variant) for variant in variants or {""})


def tests_in(path: str) -> list[Test]:
    file = Test(path)
    readers = {Tier.GTEST: gtests_in, Tier.SANDBOX: sandbox_tests_in, Tier.GUESTS: guest_tests_in}
    if file.tier in readers:
        return sorted(readers[file.tier](file))
    return [file, Test(path, "asan"), Test(path, "fuzz")] if path.endswith("_fuzz.cc") else [file]


@functools.cache
def meta_helpers() -> set[str]:
    """The modules in tests/meta that are not tests: those that another one imports, and the report of ./check coverage."""
    text = "\n".join(file.read_text(errors="replace") for file in Path("tests/meta").glob("*.py"))
    return {"coverage", *re.findall(r"^(?:from|import) (\w+)", text, re.M)}


def is_test_file(path: str) -> bool:
    if script := re.fullmatch(r"tests/meta/([^/]+)\.py", path):
        return script[1].endswith("_test") or script[1] not in meta_helpers()
    return bool(re.search(r"(\.bats|(?<!_for)_test\.cc|_fuzz\.cc|_test\.py|/test_\w+\.py)$", path))


def all_tests() -> list[Test]:
    """Leaves out other files that CTest runs. The part `ctest-list` checks that the table has those."""
    parts = re.findall(r"^part_(\w+)\(\)", Path(".ci/parts").read_text(), re.M)
    files = [test for path in project_files() if is_test_file(path) for test in tests_in(path)]
    return sorted({*files, *(Test(part.replace("_", "-")) for part in parts)})
