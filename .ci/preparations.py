"""The installations, builds and downloads that the tests of a run need. Each becomes one job, shared by all tests."""
import os
import re
from pathlib import Path

from scheduler import Job, Load

PARTS = ".ci/parts"


def base_options(text: str) -> list[str]:
    """The options of `lab/lab base` for each image, beside the default one, that a lab file needs. Labs have no network."""
    starts = "\n".join(re.findall(r"(?:lab_setup|lab up|lab base) .*", text))
    hosts = re.findall(r"--bare|--vm|--kernel(?:=built)?|--release [a-z]+(?: --kernel)?", starts)
    release = [option for option in hosts if option.startswith("--release")][:1]
    offers = [" ".join([*release, "--offer", offer]) for offer in re.findall(r"lab offer ([a-z0-9-]+)", text)]
    return sorted(option for option in {*hosts, *offers} if "noble" not in option or os.environ.get("KILN_LAB_UBUNTU_MIRROR"))


class Preparations:
    def __init__(self, build: bool) -> None:
        self.builds = build  # if false, the caller has installed the packages and built kiln
        self.jobs: dict[str, Job] = {}

    def step(self, name: str, command: list[str], after: list[Job], load: Load = Load.SETUP, lock: str = "") -> Job:
        return self.jobs.setdefault(name, Job(name, command, load, after, lock=lock))

    def extend(self, job: Job, arguments: list[str]) -> list[Job]:
        assert isinstance(job.command, list)
        job.command += [argument for argument in dict.fromkeys(arguments) if argument not in job.command]
        return [job]

    def packages(self, *lists: str) -> list[Job]:
        return self.extend(self.step("install packages", [PARTS, "install_packages"], []), list(lists)) if self.builds else []

    def tools(self, name: str) -> list[Job]:
        """Programs that Debian 12 does not have."""
        return [self.step(f"install {name}", [PARTS, f"install_{name}"], self.packages(), lock="install")] if self.builds else []

    def configured(self, preset: str) -> list[Job]:
        after = [] if preset == "release" else self.packages("packages-clang.txt")
        return [self.step(f"configure {preset}", [PARTS, "configure", preset], after, lock=f"build {preset}")]

    def built(self, preset: str, target: str) -> list[Job]:
        """kiln is built first and alone, so that the scenarios run while the tests compile."""
        if not self.builds:
            return []
        name = f"build {'kiln' if target == 'kiln' else 'the tests'} ({preset})"
        job = self.step(name, [PARTS, "compile", preset], self.configured(preset), Load.BUILD, f"build {preset}")
        job.cost = 2 * (preset == "release") + (target == "kiln")  # only for the order
        return self.extend(job, [target])

    def kiln(self, preset: str) -> str:
        return str(Path((not self.builds and os.environ.get("KILN")) or f"build/{preset}/kiln").resolve())

    def ovn(self, preset: str, *releases: str) -> list[Job]:
        fetch = ["env", f"XDG_CACHE_HOME={Path('build/cache').resolve()}", self.kiln(preset), "sandbox", "fetch", "--ovn"]
        return [self.step(f"fetch OVN {release}", [*fetch, release], self.built(preset, "kiln") + self.packages(), lock="fetch")
                for release in releases]

    def lab(self, preset: str, text: str) -> list[Job]:
        """`text` is the lab file and its helpers."""
        forget = ["env", f"KILN={self.kiln(preset)}", PARTS, "forget_old_snapshots"]
        return [self.step("delete old snapshots", forget, self.built(preset, "kiln") + self.packages("lab/packages.txt")),
                *map(self.base_image, ["", *base_options(text)]),
                *(self.step(f"build {commit}", [PARTS, "build_released", commit], [], Load.BUILD)
                  for commit in re.findall(r"build/released/(\w+)", text))]

    def base_image(self, options: str) -> Job:
        name, command = f"lab base {options}".strip(), ["lab/lab", "base", *options.split()]
        if options == "--kernel=built":  # it compiles Linux on all cores
            return self.step(name, command, [self.base_image("--kernel"), *self.packages("lab/packages-linux.txt")], Load.BUILD)
        packages = ["lab/packages.txt", *(["lab/packages-vm.txt"] if options == "--vm" else [])]
        return self.step(name, command, self.packages(*packages), lock="lab base")
