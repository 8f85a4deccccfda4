#!/usr/bin/env python3
"""Lints the files that were added after the baseline commit. Older files are exempt, also after a move.

    lint.py LINTER... [FILE...]   run clang-tidy, ruff, mypy or shellcheck on all new files, or on the named ones
    lint.py --changed LINTER...   the same, but compile alone only the C++ files that changed in this round of CI
    lint.py --list                print the new files

A linter that is not installed is a failure.
"""
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

from changes import changed_files, git
from lint_cpp import clang_tidy
from lint_jobs import Job, output_of, run_jobs

BASELINE = "c31074240868e955a1cb2ee496fece3247b8ed4b"
# Recorded inputs and outputs are not source code.
DATA = ("tests/golden/", "tests/fuzz/corpus/", "tests/compat/samples/")


def changes(listing: str) -> Iterator[tuple[str, str, str]]:
    """Parses `git diff --name-status -z` into (status letter, old path, new path)."""
    fields = iter(listing.split("\0")[:-1])
    for status in fields:
        path = next(fields)
        yield status[0], path, next(fields) if status[0] == "R" else path


def new_files() -> list[str]:
    """Follows the baseline's files through each commit, so that later edits do not hide a move."""
    if subprocess.run(["git", "merge-base", "--is-ancestor", BASELINE, "HEAD"], check=False).returncode:
        sys.exit(f"cannot tell which files are new: {BASELINE} is not in the history; run `git fetch --unshallow`")
    options = ["--name-status", "-z", "--find-renames", "-l0"]
    with tempfile.TemporaryDirectory() as directory:
        # With a scratch index, git also sees untracked files and unstaged moves.
        env = os.environ | {"GIT_INDEX_FILE": f"{directory}/index"}
        shutil.copy2(git("rev-parse", "--git-path", "index").strip(), env["GIT_INDEX_FILE"])
        git("add", "--all", "--intent-to-add", env=env)
        present = set(git("ls-files", "-z", env=env).split("\0")[:-1])
        uncommitted = git("diff", *options, "HEAD", env=env)
        overall = git("diff", *options, BASELINE, env=env)
    old = set(git("ls-tree", "-r", "-z", "--name-only", BASELINE).split("\0"))
    history = git("log", "--reverse", "--first-parent", "--diff-merges=first-parent", "--format=", *options, f"{BASELINE}..HEAD")
    for status, before, after in changes(history + uncommitted):
        if status in "DR" and before in old:
            old.remove(before)
            if status == "R":
                old.add(after)
    # A move may also be a copy in one commit and a deletion in another, and a deletion may be reverted.
    differing = {after: status for status, _, after in changes(overall)}
    return sorted(path for path in present - old if differing.get(path, "R") != "R" and Path(path).is_file())


def written_in(files: list[str], suffixes: tuple[str, ...], interpreter: str) -> list[str]:
    def has_shebang(file: str) -> bool:
        with open(file, errors="replace") as text:
            return bool(re.match(rf"#!.*\b({interpreter})\b", text.readline(200)))

    return [file for file in files if file.endswith(suffixes) or has_shebang(file)]


def python_files(files: list[str]) -> list[str]:
    return written_in(files, (".py",), "python3?")


def ruff(files: list[str]) -> list[Job]:
    return [Job(["ruff", "check", "--quiet", file], [file, "ruff.toml"], output_of("ruff", "--version"))
            for file in python_files(files)]


def mypy(files: list[str]) -> list[Job]:
    # The last two options keep older modules exempt when a new one imports them.
    command = ["mypy", "--strict", "--cache-dir=build/mypy-cache", "--follow-imports=silent", "--allow-untyped-calls"]
    # A script imports its neighbours, but mypy looks beside a file only if its name ends in .py.
    return [Job(["env", f"MYPYPATH={Path(file).parent}", *command, file], [file, *map(str, Path(file).parent.glob("*.py"))],
                output_of("mypy", "--version"))
            for file in python_files(files) if not re.search(r"^tests/|_test\.py$", file)]


def shellcheck(files: list[str]) -> list[Job]:
    def options(file: str) -> list[str]:
        if file.endswith((".bats", ".bash")):  # these notes mistake each bats test for a subshell or for dead code
            return ["--shell=bash", "--exclude=SC2030,SC2031,SC2317"]
        return ["--shell=sh"] if file.startswith("src/") else []  # hosts run these with any POSIX shell

    settings = git("ls-files", "--cached", "--others", "--exclude-standard", "*.shellcheckrc").splitlines()
    scripts = written_in(files, (".sh", ".bash", ".bats"), "(ba|da)?sh|bats")
    return [Job(["shellcheck", "--exclude=SC1091", *options(file), file], [file, *settings], output_of("shellcheck", "--version"))
            for file in scripts]


# The program of each linter, and the function that returns its jobs.
LINTERS: dict[str, tuple[str, Callable[[list[str]], list[Job]]]] = {
    "clang-tidy": ("clang-tidy-22", clang_tidy),
    "mypy": ("mypy", mypy),
    "ruff": ("ruff", ruff),
    "shellcheck": ("shellcheck", shellcheck),
}


def lint(linter: str, files: list[str], changed: set[str] | None) -> bool:
    program, jobs = LINTERS[linter]
    if not shutil.which(program):
        print(f"{program} is not installed; `./check lint` installs it")
        return False
    due = [job for job in jobs(files) if changed is None or not job.alone or job.alone in changed]
    # Parallel runs of mypy would share one cache.
    return run_jobs(linter, due, 1 if linter == "mypy" else len(os.sched_getaffinity(0)))


def main(arguments: list[str]) -> int:
    os.chdir(Path(__file__).resolve().parents[1])
    # Where ./check installs the linters that Debian does not have.
    os.environ["PATH"] += "".join(f":{directory}" for directory in Path("build/conda").resolve().glob("*/bin"))
    if arguments == ["--list"]:
        sys.stdout.writelines(f"{file}\n" for file in new_files())
        return 0
    linters = [word for word in arguments if word in LINTERS]
    named = [word for word in arguments if word not in (*LINTERS, "--changed")]
    if not linters:
        print(__doc__, file=sys.stderr)
        return 64
    files = [file for file in new_files() if not file.startswith(DATA)]
    if unknown := [word for word in named if word not in files]:
        print(f"neither a linter nor a new file (see --list): {' '.join(unknown)}", file=sys.stderr)
        return 64
    changed = changed_files() if "--changed" in arguments else None
    failed = [linter for linter in linters if not lint(linter, named or files, changed)]
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
