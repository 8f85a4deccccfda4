#!/usr/bin/env python3
"""Tests tests/lab/run and the closing line of ./check with tiny bats files. No lab is started and nothing is compiled."""
import unittest

from scratch_repository import ROOT, ScratchRepository

PAST, FUTURE = "1", "9999999999"
MAIN_LABS = ["bring_up", "drift", "member_down"]


class Runner(ScratchRepository):
    def setUp(self):
        super().setUp()
        self.copy("check", ".ci/results.py", "tests/lab/run", "tests/lab/common.bash")
        self.install_script("why_no_lab() { :; }")
        self.write("bin/cmake", "#!/bin/sh\n")
        self.write("bin/npm", "#!/bin/sh\n")
        self.write("lab/lab", '#!/bin/sh\n[ "$1" = apart ] || exit 0\nshift\nexec "$@"\n')
        self.write("lab/hosts.sh", "")
        self.write("build/release/kiln", "")
        self.write("tests/meta/assertions.py", "#!/bin/sh\n")
        self.write("tests/lab/often.txt", "# comment\nusual.bats\n")
        self.suite("usual", "true", often=True)
        self.suite("rare", "true")
        self.env["KILN_LAB_JOBS"] = "1"

    def install_script(self, overrides):
        self.write(".ci/install.sh", (ROOT / ".ci/install.sh").read_text() + "install_packages() { :; }\n"
                   "install_from_conda() { echo conda >> build/tools; }\n" + overrides)

    def suite(self, name, *bodies, often=False, top=""):
        lines = ["# bats file_tags=often" if often else "", "load common", "teardown() { :; }", top]
        lines.append(f'setup() {{ in_time; echo {name} >> "$root/build/order"; }}')
        lines += [f'@test "scenario {number}" {{\n{body}\n}}' for number, body in enumerate(bodies, 1)]
        self.write(f"tests/lab/{name}.bats", "\n".join(lines) + "\n")

    def expect(self, closing, *command, **env):
        result = self.call(*(command or ["./check", "lab"]), **env)
        self.assertEqual(result.stdout.splitlines()[-1], closing, result.stdout)
        self.assertEqual(result.returncode, 0 if ", 0 failed" in closing else 1, result.stdout)
        return result.stdout

    def order(self):
        return (self.root / "build/order").read_text().split()

    def test_often_files_run_first_then_kernel_labs_then_the_most_recently_changed(self):
        self.write("tests/lab/often.txt", "kernel.bats\nusual.bats\n")
        self.suite("kernel", "true", often=True, top="# lab up --kernel")
        self.commit()
        self.suite("a_middle", "true", top="# lab up --kernel")
        self.commit()
        self.suite("z_recent", "true")
        self.commit()
        self.suite("uncommitted", "true")
        self.expect("6 passed, 0 failed, 0 skipped")
        self.assertEqual(self.order(), ["kernel", "usual", "a_middle", "uncommitted", "z_recent", "rare"])

    def test_other_files_run_beside_a_file_that_needs_a_core_before_a_second_one_does(self):
        self.write("bin/nproc", "#!/bin/sh\necho 2\n")
        self.write("tests/lab/often.txt", "first.bats\nsecond.bats\nusual.bats\n")
        self.suite("first", 'eventually 60 grep -x rare "$root/build/order"', often=True, top="# lab up --kernel")
        self.suite("second", 'grep -x rare "$root/build/order"', often=True, top="# lab up --kernel")
        self.expect("4 passed, 0 failed, 0 skipped", KILN_LAB_JOBS="2")

    def test_skips_are_listed_with_their_reason(self):
        self.suite("rare", "true", 'skip "no mirror"')
        output = self.expect("2 passed, 0 failed, 1 skipped")
        self.assertIn("== skipped: no mirror\n  tests/lab/rare.bats: scenario 2\n", output)

    def test_failures_are_listed_with_their_line_and_command(self):
        self.suite("rare", "[ 1 = 2 ]", "true", "helper 3", "run -0 false", top="helper() { false; }")
        failed = self.expect("2 passed, 3 failed, 0 skipped").split("== failed")[-1]
        self.assertIn("scenario 1: line 7: `[ 1 = 2 ]' failed\n", failed)
        self.assertIn("scenario 3: line 13: `helper 3' failed\n", failed)
        self.assertIn("scenario 4: line 16: `run -0 false' failed, expected exit code 0, got 1\n", failed)

    def test_often_files_have_their_own_time_limit(self):
        output = self.expect("1 passed, 0 failed, 1 skipped", KILN_LAB_UNTIL=PAST, KILN_LAB_OFTEN_UNTIL=FUTURE)
        self.assertIn("== skipped: no time was left\n  tests/lab/rare.bats", output)

    def test_an_often_file_that_is_dropped_for_time_fails(self):
        self.expect("0 passed, 1 failed, 2 skipped", KILN_LAB_UNTIL=PAST)

    def test_a_skipped_scenario_of_an_often_file_fails(self):
        self.suite("usual", "true", "skip", often=True)
        self.expect("1 passed, 1 failed, 1 skipped", "tests/lab/run", "./tests/lab/usual.bats")

    def test_an_often_file_that_is_untagged_or_deleted_stops_the_run(self):
        self.suite("usual", "true")
        self.assertIn("-tests/lab/usual.bats", self.expect("0 passed, 1 failed, 2 skipped", "./check", "all"))
        (self.root / "tests/lab/usual.bats").unlink()
        self.expect("0 passed, 1 failed, 1 skipped", "./check", "all")
        self.expect("0 passed, 1 failed, 0 skipped")

    def test_a_file_that_would_pass_on_retry_fails(self):
        self.suite("rare", '[ -e "$root/build/tried" ] || { touch "$root/build/tried"; false; }')
        self.expect("1 passed, 1 failed, 0 skipped")

    def test_scenarios_behind_a_failed_setup_fail(self):
        self.suite("rare", "true", "true", top="setup_file() { false; }")
        self.expect("1 passed, 2 failed, 0 skipped")

    def test_a_failed_teardown_fails(self):
        self.suite("rare", "true", top="teardown_file() { false; }")
        self.expect("2 passed, 1 failed, 0 skipped")

    def test_a_file_that_was_never_started_fails(self):
        self.write("lab/lab", "#!/bin/sh\n")
        self.expect("0 passed, 2 failed, 0 skipped")

    def test_a_run_in_which_everything_is_skipped_fails(self):
        self.expect("0 passed, 1 failed, 1 skipped", "./check", "lab", "tests/lab/rare.bats", KILN_LAB_UNTIL=PAST)

    def test_a_failed_build_closes_with_a_failure(self):
        self.write("bin/cmake", "#!/bin/sh\nexit 1\n")
        self.expect("0 passed, 1 failed, 0 skipped")

    def without_a_lab(self):
        """Replaces every tool of a full ./check by one that logs its name, on a machine that cannot run the lab."""
        self.install_script("why_no_lab() { echo the lab needs root; }")
        for name in MAIN_LABS:
            self.suite(name, "true")
        for tool in ("bin/clang-format-19", "bin/shellcheck", ".ci/lint.py", "packaging/deb", "tests/packaging/run",
                     "tests/meta/spelling.py", "tests/meta/taplo", "tests/meta/pipelines"):
            self.write(tool, f"#!/bin/sh\necho {tool} >> build/tools\n")
        self.write("tests/sandbox/run", "#!/bin/sh\nprintf 'passed\\tscenario\\ta.bats\\tone\\n' >> $KILN_LAB_RESULTS\n")
        self.write("tests/guests/run", '#!/bin/sh\necho "guests$1" >> build/tools\n')
        self.write("lab/lab", "#!/bin/sh\necho lab/lab >> build/tools\nexit 1\n")
        self.write("CMakePresets.json", """{"version": 6,
            "configurePresets": [{"name": "release", "binaryDir": "build/release"}],
            "testPresets": [{"name": "release", "configurePreset": "release"},
                            {"name": "asan", "configurePreset": "release"}]}""")
        self.write("build/release/CTestTestfile.cmake", "".join(
            f'add_test({label} sh -c "echo {label} >> ../tools")\nset_tests_properties({label} PROPERTIES LABELS {label})\n'
            for label in ("meta", "fault", "unit", "lint", "extended")))

    def test_without_a_lab_everything_else_runs_and_the_lab_is_listed(self):
        self.without_a_lab()
        result = self.call("./check", "all", CI="")
        self.assertEqual(result.returncode, 0, result.stdout)
        self.assertEqual(result.stdout.splitlines()[-1], "3 passed, 0 failed, 5 skipped")
        self.assertRegex(result.stdout, r"== skipped: the lab needs root\n(.*\n){3}.*rare.bats.*\n.*usual.bats")
        tools = set((self.root / "build/tools").read_text().split())
        self.assertLessEqual({"meta", "fault", "extended", "unit", ".ci/lint.py", "packaging/deb", "tests/packaging/run"}, tools)
        self.assertLessEqual({"guests--main", "guests--rest"}, tools)
        self.assertNotIn("lab/lab", tools)

    def test_without_a_lab_ci_fails(self):
        self.without_a_lab()
        result = self.call("./check", "all", CI="true")
        self.assertEqual(result.returncode, 1, result.stdout)
        self.assertIn("lab scenarios of the main job: FAILED", result.stdout)

    def test_the_default_run_needs_neither_conda_nor_npm(self):
        self.without_a_lab()
        self.expect("1 passed, 0 failed, 3 skipped", "./check")
        tools = set((self.root / "build/tools").read_text().split())
        self.assertLessEqual({"meta", "fault", "unit"}, tools)
        self.assertEqual(tools & {"conda", "lint", "tests/meta/taplo", "tests/meta/pipelines"}, set())

    def test_a_failed_part_stops_the_default_run(self):
        self.without_a_lab()
        self.write("tests/meta/spelling.py", "#!/bin/sh\nexit 1\n")
        self.expect("0 passed, 1 failed, 3 skipped", "./check")
        self.assertFalse((self.root / "build/tools").exists())

    def test_a_build_that_fails_in_the_background_stops_the_default_run(self):
        self.without_a_lab()
        self.write("bin/cmake", "#!/bin/sh\necho no compiler\nexit 1\n")
        output = self.expect("0 passed, 1 failed, 3 skipped", "./check")
        self.assertIn("no compiler", output)
        self.assertNotIn("unit and golden tests", output)

    def test_a_failed_part_ends_the_build_in_the_background(self):
        self.without_a_lab()
        self.write("bin/cmake", "#!/bin/sh\nexec flock build/building sh -c ': > build/began; exec sleep 600'\n")
        self.write("tests/meta/spelling.py", "#!/bin/sh\nuntil [ -e build/began ]; do sleep 0.1; done\nexit 1\n")
        self.expect("0 passed, 1 failed, 3 skipped", "./check")
        self.assertEqual(self.call("flock", "--wait", "60", "build/building", "true").returncode, 0)

    def test_a_sandbox_run_that_fails_in_the_background_fails_the_default_run(self):
        self.without_a_lab()
        self.write("tests/sandbox/run", "#!/bin/sh\nexit 1\n")
        self.assertIn("sandbox scenarios on one release: FAILED", self.expect("0 passed, 1 failed, 3 skipped", "./check"))

    def test_a_guest_run_that_fails_in_the_background_fails_the_default_run(self):
        self.without_a_lab()
        self.write("tests/guests/run", "#!/bin/sh\nexit 1\n")
        self.assertIn("guest scenarios on one release: FAILED", self.expect("1 passed, 1 failed, 3 skipped", "./check"))

    def test_failures_and_skips_in_the_background_of_the_rest_are_reported(self):
        self.without_a_lab()
        self.write("tests/meta/pipelines", "#!/bin/sh\necho NOT CHECKED: no actionlint\n")
        self.write("packaging/deb", "#!/bin/sh\necho no cpack\nexit 1\n")
        output = self.expect("2 passed, 1 failed, 3 skipped", "./check", "rest")
        for text in ("no cpack\n", "== skipped: no actionlint\n", "== failed\n  package\n"):
            self.assertIn(text, output)
        self.assertIn("extended", (self.root / "build/tools").read_text().split())

    def with_a_lab(self):
        working_lab = (self.root / "lab/lab").read_text()
        self.without_a_lab()
        self.write("lab/lab", working_lab)

    def test_ci_runs_each_lab_file_once(self):
        self.with_a_lab()
        self.copy(".ci/run")
        self.expect("4 passed, 0 failed, 0 skipped", ".ci/run")
        self.assertEqual(self.order(), [*MAIN_LABS, "usual", "rare"])

    def test_ci_may_have_no_time_for_any_optional_file_but_none_may_fail(self):
        self.with_a_lab()
        rest = ("./check", "rest")
        output = self.expect("3 passed, 0 failed, 1 skipped", *rest, CI="true", KILN_LAB_UNTIL=PAST, KILN_LAB_OFTEN_UNTIL=FUTURE)
        self.assertIn("== skipped: no time was left\n  tests/lab/rare.bats", output)
        self.suite("rare", "false")
        self.expect("3 passed, 1 failed, 0 skipped", *rest, CI="true")
        self.suite("rare", 'skip "no mirror"')
        self.expect("3 passed, 1 failed, 1 skipped", *rest, CI="true")

    def sandbox_file(self, text):
        self.copy("tests/sandbox/run")
        self.write("tests/sandbox/a.bats", text)

    def test_the_parts_of_the_sandbox_tier_cover_each_scenario_and_release_once(self):
        self.sandbox_file("".join(f'# bats test_tags={tag}\n@test "{tag}" {{\necho {body} >> build/order\n}}\n' for tag, body in (
            ("other", "plain"), ("extended", "extended"), ("each-release", "$KILN_OVN_RELEASES"))))
        for part in ("--main", "--rest"):
            self.expect("2 passed, 0 failed, 0 skipped", "tests/sandbox/run", part)
        self.assertEqual(self.order(), ["plain", "25.03", "extended", "23.03", "26.03"])

    def test_a_sanitizer_report_fails_a_file_whose_scenarios_pass(self):
        self.sandbox_file('# bats test_tags=sanitizer\n@test "a" {\neval "$ASAN_OPTIONS"; echo overflow > "$log_path.1"\n}\n')
        self.assertIn("overflow", self.expect("1 passed, 1 failed, 0 skipped", "tests/sandbox/run", "--sanitizer"))

    def test_skipped_ctest_tests_are_listed(self):
        self.write("tests/meta/spelling.py", "#!/bin/sh\n")
        self.write("CMakePresets.json", """{"version": 6, "configurePresets": [{"name": "release", "binaryDir": "build/release"}],
            "testPresets": [{"name": "release", "configurePreset": "release"}]}""")
        self.write("build/release/CTestTestfile.cmake", r"""
            add_test(shard printf "src/a_test.cc:7: Skipped\\nno tool\\n")
            add_test(script echo "NOT CHECKED: no shell")
            add_test(code sh -c "echo no counters && exit 77")
            set_tests_properties(code PROPERTIES SKIP_RETURN_CODE 77)""")
        output = self.expect("2 passed, 0 failed, 3 skipped", "./check", "quick")
        for listed in ("no tool\n  shard: a_test.cc:7", "no shell\n  script", "no counters\n  code"):
            self.assertIn(f"== skipped: {listed}\n", output)


if __name__ == "__main__":
    unittest.main()
