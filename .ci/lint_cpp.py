"""The lint jobs for C++.

Parsing headers takes most of the time, so clang-tidy reads the files of a layer as one batch. Each file is also compiled
alone, which shows missing includes.
"""
import functools
import hashlib
import json
import os
import re
import shlex
import sys
from collections import defaultdict
from pathlib import Path

from lint_jobs import Job, output_of, run

BUILD = Path("build/tidy")
COMPILER = "clang++-19"
TIDY = "clang-tidy-22"
# These checks ignore included files. A file that has their subject gets them in a run of its own.
MAIN_FILE_CHECKS = "misc-unused-alias-decls,misc-unused-using-decls,readability-redundant-preprocessor"
MAIN_FILE_SUBJECT = re.compile(r"\bnamespace \w+ =|\busing [\w:]*::[^=]*?;|^\s*#\s*if", re.M)
# A file gets in precompiled form only those of these headers that it includes anyway, so no missing include is hidden.
COSTLY_HEADERS = ("string", "base/error.h", "ovsdb/value.h", "model/spec.h", "model/plan.h", "nlohmann/json.hpp", "gtest/gtest.h")

Flags = tuple[str, ...]


def compile_flags() -> dict[str, Flags]:
    """The flags of each source, with paths relative to the checkout."""
    if not run(["cmake", "--fresh", "--preset", "dev", "-B", str(BUILD), f"-DCMAKE_CXX_COMPILER={COMPILER}"]):
        sys.exit("cannot configure the build for clang-tidy")
    flags: dict[str, Flags] = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        words = [word.replace(os.getcwd(), ".") for word in shlex.split(entry["command"])]
        flags.setdefault(os.path.relpath(entry["file"]), tuple(words[1:words.index("-o")]))
    return flags


@functools.cache
def direct_includes(file: str, flags: Flags) -> list[tuple[str, str]]:
    """Each included name, and its path if the file belongs to the project."""
    directories = [os.path.dirname(file), *(flag[2:] for flag in flags if flag.startswith("-I."))]
    found = []
    for name in re.findall(r'^\s*#\s*include\s*["<](.*?)[">]', Path(file).read_text(), re.M):
        paths = (os.path.normpath(os.path.join(directory, name)) for directory in directories)
        found.append((name, next(filter(os.path.isfile, paths), "")))
    return found


def includes(file: str, flags: Flags) -> tuple[set[str], set[str]]:
    """All names that a file includes through the project's headers, and the paths of the file and of those headers."""
    names, paths, unread = set(), {file}, [file]
    while unread:
        for name, path in direct_includes(unread.pop(), flags):
            names.add(name)
            if path and path not in paths:
                paths.add(path)
                unread.append(path)
    return names, paths


def file_including(names: list[str]) -> str:
    text = "".join(f'#include "{name}"  // NOLINT(bugprone-suspicious-include)\n' for name in names)
    path = BUILD / f"{hashlib.sha256(text.encode()).hexdigest()[:16]}.cc"
    path.write_text(text)
    return str(path)


def versions() -> str:
    """dpkg also lists packages that others merely mention, so any installation would change its whole answer."""
    packages = output_of("dpkg-query", "--show", "--showformat=${Package} ${Version}\n", "clang-19", "*-dev").splitlines()
    installed = [package for package in packages if not package.endswith(" ")]
    return "\n".join([output_of(TIDY, "--version").partition("Host CPU")[0], *installed])


def language_of(file: str) -> list[str]:
    return ["-xc++-header"] if file.endswith((".h", ".hpp")) else []


def alone(file: str, flags: Flags, shared_flags: Flags) -> Job:
    names, paths = includes(file, flags)
    if MAIN_FILE_SUBJECT.search(Path(file).read_text()):
        command = [TIDY, "--quiet", "--header-filter=^$", f"--checks=-*,clang-diagnostic-*,{MAIN_FILE_CHECKS}", file, "--"]
        return Job([*command, *flags, *language_of(file)], {*paths, ".clang-tidy"}, versions())
    prefix = file_including([name for name in COSTLY_HEADERS if name in names])
    if "gtest/gtest.h" in names:
        shared_flags += ("-DGTEST_HAS_PTHREAD=1",)  # as its CMake target does
    precompile = (COMPILER, *shared_flags, "-fpch-instantiate-templates", "-xc++-header", prefix, "-o", f"{prefix}.pch")
    return Job([COMPILER, *flags, "-fsyntax-only", "-include-pch", f"{prefix}.pch", *language_of(file), file],
               paths, versions(), precompile)


def batch(files: list[str], flags: Flags, new_files: set[str]) -> Job:
    unit = file_including([os.path.relpath(file, BUILD) for file in files])
    _, paths = includes(unit, flags)
    # Also the new headers of other batches, whose templates may be instantiated only here.
    reported = "|".join(f"/{re.escape(file)}$" for file in sorted(paths & new_files))
    return Job([TIDY, "--quiet", f"--header-filter={reported}", unit, "--", *flags], {*paths, ".clang-tidy"}, versions())


def batch_name(file: str) -> str:
    """Names are unique among the sources of a layer, and among its tests. A program's main file stands alone."""
    if re.search(r"\bint (main|LLVMFuzzerTestOneInput)\(", Path(file).read_text()):
        return file
    return "/".join(Path(file).parent.parts[:2]) + (" tests" if "_test." in file else "")


def clang_tidy(files: list[str]) -> list[Job]:
    sources = [file for file in files if file.endswith((".cc", ".cpp", ".cxx"))]
    headers = [file for file in files if language_of(file)]
    if not sources and not headers:
        return []
    built = compile_flags()
    if unlisted := [file for file in sources if file not in built]:
        sys.exit(f"add these files to a target in a CMakeLists.txt: {' '.join(unlisted)}")
    shared_flags = tuple(flag for flag in next(iter(built.values())) if all(flag in flags for flags in built.values()))
    batches: dict[tuple[str, Flags], list[str]] = defaultdict(list)
    single = []
    for file in sources + headers:
        nearest = file if file in built else max(built, key=lambda source: len(os.path.commonprefix([source, file])))  # noqa: B023
        batches[batch_name(file), built[nearest]].append(file)
        single.append(alone(file, built[nearest], shared_flags)._replace(alone=file))
    return [batch(members, flags, set(files)) for (_, flags), members in batches.items()] + single
