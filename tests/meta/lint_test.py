#!/usr/bin/env python3
"""Tests which files .ci/lint.py selects, and that each linter can fail."""
import re
import shutil
import sys
import unittest

from scratch_repository import ROOT, ScratchRepository

OLD = "import os\n" + "".join(f"print({number})\n" for number in range(20))
PROJECT = """cmake_minimum_required(VERSION 3.25)
project(scratch CXX)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
add_library(scratch src/a_test.cc)
target_compile_options(scratch PRIVATE -Werror $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
"""


class Lint(ScratchRepository):
    def setUp(self):
        super().setUp()
        self.copy(".clang-tidy", "ruff.toml", ".ci/changes.py", ".ci/lint_cpp.py", ".ci/lint_jobs.py")
        self.write(".gitignore", "build/\n.ci/\n")
        self.write("old.py", OLD)
        self.commit()
        baseline = f'BASELINE = "{self.git("rev-parse", "HEAD")}"'
        self.write(".ci/lint.py", re.sub(r"BASELINE = .*", baseline, (ROOT / ".ci/lint.py").read_text(), count=1))

    def new_files(self):
        result = self.call(".ci/lint.py", "--list")
        self.assertEqual(result.returncode, 0, result.stdout)
        return result.stdout.split()

    def expect(self, linter, finding=None):
        result = self.call(".ci/lint.py", linter)
        self.assertEqual(result.returncode, 1 if finding else 0, result.stdout)
        self.assertIn(finding or ", 0 with findings", result.stdout)

    def test_committed_and_untracked_files_are_new(self):
        self.write("committed.py", OLD)
        self.commit()
        self.write("untracked.py", "")
        self.assertEqual(self.new_files(), ["committed.py", "untracked.py"])

    def test_an_old_file_stays_exempt_when_it_is_moved_and_rewritten(self):
        (self.root / "old.py").rename(self.root / "moved.py")
        self.assertEqual(self.new_files(), [])
        self.commit()
        self.write("moved.py", "rewritten = True\n")
        self.commit()
        self.git("mv", "moved.py", "again.py")
        self.commit()
        self.assertEqual(self.new_files(), [])
        self.write("old.py", "reused = True\n")
        self.assertEqual(self.new_files(), ["old.py"])

    def test_a_shallow_clone_fails(self):
        self.write("new.py", "")
        self.commit()
        self.git("clone", "--quiet", "--depth=1", self.root.as_uri(), "build/shallow")
        shutil.copytree(self.root / ".ci", self.root / "build/shallow/.ci")
        result = self.call("build/shallow/.ci/lint.py", "shellcheck")
        self.assertEqual(result.returncode, 1)
        self.assertIn("git fetch --unshallow", result.stdout)

    def test_a_missing_linter_fails(self):
        (self.root / "bin").mkdir()
        (self.root / "bin/git").symlink_to(shutil.which("git"))
        result = self.call(sys.executable, ".ci/lint.py", "ruff", PATH=str(self.root / "bin"))
        self.assertEqual(result.returncode, 1)
        self.assertIn("ruff is not installed", result.stdout)

    def need(self, program):
        self.env["PATH"] += f":{ROOT}/build/conda/{program}/bin"
        if not shutil.which(program, path=self.env["PATH"]):
            print(f"\nNOT CHECKED: {program} is not installed; `./check lint` installs it", flush=True)
            self.skipTest(f"{program} is not installed")

    def test_ruff(self):
        self.need("ruff")
        self.expect("ruff")
        self.write("tests/script", "#!/usr/bin/env python3\nimport os\n")
        self.expect("ruff", "F401")

    def test_mypy_leaves_out_tests(self):
        self.write("tests/untyped.py", "def f(a): return a\n")
        self.expect("mypy")
        self.write("untyped.py", "def f(a): return a\n")
        self.expect("mypy", "no-untyped-def")

    def test_shellcheck(self):
        self.write("tests/script", '#!/bin/sh\nls "$1"\n')
        self.expect("shellcheck")
        self.write("tests/script", "#!/bin/sh\nls $1\n")
        self.expect("shellcheck", "SC2086")

    def test_another_checkout_reuses_passes_but_not_failures(self):
        self.write("good", '#!/bin/sh\nls "$1"\n')
        self.write("bad", "#!/bin/sh\nls $1\n")
        self.commit()
        self.expect("shellcheck", "2 jobs, 0 cached, 1 with findings")
        self.git("clone", "--quiet", ".", "build/other")
        shutil.copytree(self.root / ".ci", self.root / "build/other/.ci")
        self.assertIn("2 jobs, 1 cached, 1 with findings", self.call("build/other/.ci/lint.py", "shellcheck").stdout)

    def test_named_files_are_linted_alone(self):
        self.write("good", '#!/bin/sh\nls "$1"\n')
        self.write("bad", "#!/bin/sh\nls $1\n")
        for file, status in [("good", 0), ("bad", 1), ("misspelt", 64)]:
            self.assertEqual(self.call(".ci/lint.py", "shellcheck", file).returncode, status, file)

    def test_only_installed_libraries_affect_the_cache_of_clang_tidy(self):
        def install(packages):
            self.write("build/dpkg/status", "".join(
                f"Package: {name}\nStatus: install ok installed\nArchitecture: all\nMaintainer: x\nDescription: x\n{fields}\n\n"
                for name, fields in {"clang-19": "Version: 1", **packages}.items()))

        self.need("clang-tidy-22")
        self.write("bin/dpkg-query", '#!/bin/sh\nexec /usr/bin/dpkg-query --admindir=build/dpkg "$@"\n')
        self.write("CMakeLists.txt", PROJECT)
        self.write("CMakePresets.json", '{"version": 6, "configurePresets": [{"name": "dev", "generator": "Ninja"}]}')
        self.write("src/a_test.cc", "int* none() { return nullptr; }\n")
        for packages, cached in [({"a-dev": "Version: 1"}, 0),
                                 ({"a-dev": "Version: 1", "browser": "Version: 1\nSuggests: b-dev"}, 2),
                                 ({"a-dev": "Version: 2"}, 0)]:
            install(packages)
            self.assertIn(f"2 jobs, {cached} cached", self.call(".ci/lint.py", "clang-tidy").stdout)

    def test_clang_tidy(self):
        self.need("clang-tidy-22")
        self.write("CMakeLists.txt", PROJECT)
        self.write("CMakePresets.json", '{"version": 6, "configurePresets": [{"name": "dev", "generator": "Ninja"}]}')
        self.write("src/a.h", "#pragma once\n#include <cstddef>\nstd::size_t size();\n")
        self.write("src/a_test.cc", '#include <cstddef>\n#include "a.h"\nint* none() { return nullptr; }\n')
        self.expect("clang-tidy")
        self.write("src/a.h", "#pragma once\nstd::size_t size();\n")
        self.expect("clang-tidy", "src/a.h:2:1: error: use of undeclared identifier 'std'")
        self.write("src/a.h", "#pragma once\n")
        self.write("src/a_test.cc", '#include <cstddef>\nusing std::byte;\n')
        self.expect("clang-tidy", "misc-unused-using-decls")
        self.write("src/a.h", "#pragma once\nstd::size_t size();\n")
        self.write("src/a_test.cc", '#include <cstddef>\n#include "a.h"\nint* none() { return 0; }\n')
        self.expect("clang-tidy", "4 jobs, 0 cached, 3 with findings")
        self.expect("clang-tidy", "src/a_test.cc:3:22: error: use nullptr")
        self.write("src/a.h", "#pragma once\ninline int* in_header() { return 0; }\n")
        self.expect("clang-tidy", "src/a.h:2:34: error: use nullptr")
        self.write("src/a.h", '#pragma once\n#include "b.h"\n')
        self.write("src/b.h", "#pragma once\nusing Result = int;\n")
        self.write("src/a_test.cc", '#include "a.h"\nResult none() { return 0; }\n')
        self.expect("clang-tidy")
        self.write("src/b.h", "#pragma once\nusing Result = int*;\n")
        self.expect("clang-tidy", "src/a_test.cc:2:24: error: use nullptr")
        self.write("src/unlisted.cc", "")
        self.expect("clang-tidy", "add these files to a target")


if __name__ == "__main__":
    unittest.main()
