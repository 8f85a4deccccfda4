"""How each kind of test runs, and what it needs."""
import os
import re
import subprocess
from collections.abc import Callable, Iterable
from pathlib import Path

import ctests
import gtests
from inventory import MAIN_RELEASE, OTHER_RELEASES, Test, Tier
from preparations import PARTS, Preparations
from results import Record, ctest_records, gtest_records, read_records, scenario_names, tap_records
from scheduler import Job, Load
from table import Table

BATS = ["bats", "--timing", "--print-output-on-failure", "--formatter", "tap"]
# The bats tags that select the scenarios of each variant of a sandbox file.
SANDBOX_TAGS = {"": ["!extended,!smoke"], "smoke": ["smoke"], "extended": ["extended", "each-release"],
                "asan": ["sanitizer"], "tsan": ["sanitizer"]}
# The only reason for which CI accepts a skipped lab scenario.
NO_UBUNTU = "KILN_LAB_UBUNTU_MIRROR is not set"


def in_ci() -> bool:
    return os.environ.get("CI") == "true"


def why_no_lab() -> str:
    return subprocess.run([PARTS, "why_no_lab"], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def has_tag(text: str, tag: str) -> bool:
    return bool(re.search(rf"^# bats file_tags=(.*[, ])?{tag}(,|$)", text, re.M))


def with_helpers(test: Test) -> str:
    names = [name for name in re.findall(r"^load (\S+)", test.text(), re.M) if Path(name).name != "common"]
    helpers = [Path(test.path).parent / f"{name}.bash" for name in names]
    return "\n".join([test.text(), *(helper.read_text() for helper in helpers if helper.is_file())])


def reader_of_tap(test: Test) -> Callable[[Path], list[Record]]:
    def read(log: Path) -> list[Record]:
        records = list(tap_records(test.name, scenario_names(test.text()), log.read_text(errors="replace")))
        if test.tier == Tier.LAB and in_ci():
            return [each._replace(outcome="failed", reason=f"skipped in CI: {each.reason}")
                    if each.outcome == "skipped" and not each.reason.startswith(NO_UBUNTU) else each for each in records]
        return records
    return read


class Jobs:
    def __init__(self, table: Table, tests: Iterable[Test], preset: str = "release", build: bool = True) -> None:
        self.table = table
        self.default_preset = preset  # for the tests whose variant does not name one
        self.needs = Preparations(build)
        self.tests: list[Job] = []
        self.not_run: list[Record] = []  # the tests that this machine cannot run
        self.no_lab = why_no_lab()
        for test in dict.fromkeys(tests):
            self.add(test)

    def add(self, test: Test) -> None:
        obstacle = self.no_lab if test.tier in (Tier.LAB, Tier.GUESTS, Tier.ARCHIVE) else ""
        if test.tier == Tier.GUESTS and not obstacle and not Path("/dev/net/tun").exists():
            obstacle = "the guest scenarios need /dev/net/tun"
        if obstacle:
            self.not_run += [Record("failed" if in_ci() else "skipped", "scenario", test.name, name, obstacle)
                             for name in scenario_names(test.text()) or [""]]
            return
        job = Job(test.name, [], Load.BUSY, cost=self.table.cost(test))
        describe: dict[Tier, Callable[[Job, Test, str], None]]
        describe = {Tier.PART: self.part, Tier.GTEST: self.gtest, Tier.CTEST: self.ctest, Tier.SANDBOX: self.sandbox,
                    Tier.GUESTS: self.guests, Tier.LAB: self.lab, Tier.ARCHIVE: self.archive}
        describe[test.tier](job, test, self.default_preset if test.preset == "release" else test.preset)
        self.tests.append(job)

    def add_guests_with_options(self, arguments: list[str]) -> None:
        """One job for tests/guests/run, which selects the scenarios and releases itself."""
        test = Test("tests/guests/run")
        job = Job(test.name, [], Load.ALONE, cost=600)
        self.guests(job, test, self.default_preset, arguments)
        self.tests.append(job)

    def all(self) -> list[Job]:
        return [*self.needs.jobs.values(), *self.tests]

    def packages(self, test: Test, directory: str, *extra: str) -> list[Job]:
        """The class core does without the lists in `extra`, which take minutes to install."""
        is_core = test in self.table.by_test and self.table.by_test[test].test_class == "core"
        return self.needs.packages(f"{directory}/packages.txt", *(() if is_core else extra))

    def part(self, job: Job, test: Test, preset: str) -> None:
        function = f"part_{test.path.replace('-', '_')}"
        declaration = re.search(rf"^{function}\(\).*# (\w+)((?: \w+)*)$", Path(PARTS).read_text(), re.M)
        assert declaration, f"{PARTS}: the first line of {function} must end with a comment, such as `# static`"
        needs: dict[str, Callable[[], list[Job]]] = {
            "cmake": lambda: self.needs.configured(preset),
            "kiln": lambda: self.needs.built(preset, "kiln"),
            "linters": lambda: self.needs.tools("linters"),
            "linux": lambda: [self.needs.base_image("--kernel=built")],
            "neutron": lambda: (self.needs.ovn(preset, MAIN_RELEASE)
                                + self.needs.packages("tests/sandbox/packages.txt", "tests/neutron/packages.txt")),
            "npm": lambda: self.needs.tools("npm"),
            "ovn": lambda: (self.needs.ovn(preset, MAIN_RELEASE, *OTHER_RELEASES)
                            + self.needs.packages("tests/sandbox/packages.txt", "tests/guests/packages.txt")),
        }
        job.command, job.load = [PARTS, function], Load[declaration[1].upper()]
        job.after = self.packages(test, "tests/meta") + [each for need in declaration[2].split() for each in needs[need]()]

    def gtest(self, job: Job, test: Test, preset: str) -> None:
        job.command = lambda: gtests.command(test, preset, job.report)
        job.after = self.needs.built(preset, gtests.target_of(test))
        job.read = lambda log: list(gtest_records(test.name, job.report, log.read_text(errors="replace")))
        if test.path.startswith("tests/fault/"):  # simulated hosts and a simulated clock
            job.load = Load.BACKGROUND

    def ctest(self, job: Job, test: Test, preset: str) -> None:
        if test.variant == "fuzz":
            job.command, job.load = [PARTS, "fuzz", Path(test.path).name.removesuffix("_fuzz.cc")], Load.ALONE
            job.cost = float(os.environ.get("KILN_FUZZ_SECONDS") or job.cost)
            job.after = self.needs.built(preset, Path(test.path).stem)
            return
        job.command = lambda: ctests.command(test, preset, job.report)
        job.after = self.packages(test, "tests/meta") + self.needs.built(preset, ctests.target_of(test))
        job.read = lambda _: list(ctest_records(test.name, job.report))
        if test.path == "tests/meta/lint_test.py":
            job.after += self.needs.tools("linters")

    def sandbox(self, job: Job, test: Test, preset: str) -> None:
        releases = OTHER_RELEASES if test.variant == "extended" else (MAIN_RELEASE,)
        tags = [word for tag in SANDBOX_TAGS[test.variant] for word in ("--filter-tags", tag)]
        job.command = ["env", f"KILN={self.needs.kiln(preset)}", f"KILN_OVN_RELEASES={' '.join(releases)}",
                       PARTS, "sandbox", *BATS, *tags, test.path]
        job.lock, job.read = test.path, reader_of_tap(test)
        browser = ["tests/browser/packages.txt"] if "tests/browser" in test.text() else []
        job.after = [*self.packages(test, "tests/sandbox", "tests/sandbox/packages-extra.txt", *browser),
                     *self.needs.built(preset, "kiln"), *self.needs.ovn(self.default_preset, MAIN_RELEASE, *releases)]
        if test.variant == "extended" and re.search(r"\btofu\b", test.text()):
            job.after += self.needs.tools("opentofu")

    def guests(self, job: Job, test: Test, preset: str, arguments: list[str] | None = None) -> None:
        releases, option = (OTHER_RELEASES, "--rest") if test.variant else ((MAIN_RELEASE,), "--main")
        job.command = ["env", f"KILN={self.needs.kiln(preset)}", f"KILN_LAB_RESULTS={job.report}",
                       "tests/guests/run", *(arguments or [option, "--jobs=1", test.path])]
        job.read = lambda _: read_records(job.report)
        job.after = self.packages(test, "tests/guests") + self.needs.built(preset, "kiln") + self.needs.ovn(preset, *releases)

    def lab(self, job: Job, test: Test, preset: str) -> None:
        text = with_helpers(test)
        # Each file has its own network, so all labs have the same addresses and can share snapshots.
        apart = [] if has_tag(text, "online") else ["lab/lab", "apart"]
        job.command = ["env", f"KILN={self.needs.kiln(preset)}", *apart, *BATS, test.path]
        job.load = Load.TIMED if has_tag(text, "timed") or re.search(r"lab up .*--(kernel|vm)", text) else Load.LAB
        job.read = reader_of_tap(test)
        extra = [str(file) for file in sorted(Path("tests").glob("*/packages*.txt"))]
        job.after = self.packages(test, "lab", *extra) + self.needs.built(preset, "kiln") + self.needs.lab(preset, text)
        if "build/cache" in text:
            job.after += self.needs.ovn(preset, MAIN_RELEASE)

    def archive(self, job: Job, test: Test, preset: str) -> None:
        job.command, job.read = ["tests/packaging/run", "--formatter", "tap"], reader_of_tap(test)
        job.after = self.packages(test, "tests/packaging") + self.needs.built(preset, "kiln")
