#!/usr/bin/env python3
"""Tests how ./check runs tests and reports their results."""
import os
import subprocess
import unittest

from scratch_check import ScratchCheck

WAIT_FOR = 'eventually 60 grep -x {} "$root/build/order"'


def wait_for_file(path):
    return f"timeout 120 sh -c 'until [ -e {path} ]; do sleep 0.1; done'"


class Scenarios(ScratchCheck):
    def test_skips_are_listed_with_their_reason(self):
        self.suite("a", "true", 'skip "no mirror"')
        output = self.expect("1 passed, 0 failed, 1 skipped", "lab")
        self.assertIn("== skipped: no mirror\n  tests/lab/a.bats: scenario 2\n", output)

    def test_in_ci_a_lab_may_skip_only_ubuntu(self):
        self.suite("a", "true", "needs_ubuntu", 'skip "no tool"')
        output = self.expect("1 passed, 1 failed, 1 skipped", CI="true")
        self.assertRegex(output, "== skipped: KILN_LAB_UBUNTU_MIRROR is not set.*\n  tests/lab/a.bats: scenario 2\n")

    def test_base_images_are_built_first_and_ubuntu_only_with_a_mirror(self):
        self.suite("a", top="# lab up --release bookworm\n# lab offer trixie\n# lab up --release noble")
        bases = ["base", "base --release bookworm", "base --release bookworm --offer trixie"]
        for mirror, more in (("", []), ("file:/none", ["base --release noble"])):
            self.write("build/lab-calls", "")
            self.expect("1 passed, 0 failed, 0 skipped", program="tests/lab/run", KILN_LAB_UBUNTU_MIRROR=mirror)
            self.assertEqual([call for call in self.read("build/lab-calls").splitlines() if call != "frozen"], bases + more)
        self.assertFalse((self.root / "build/compiled").exists())

    def test_failures_are_listed_with_their_line_and_command(self):
        self.suite("a", "[ 1 = 2 ]", "true", "helper 3", "run -0 false", top="helper() { false; }")
        failed = self.expect("1 passed, 3 failed, 0 skipped").split("== failed")[-1]
        self.assertIn("scenario 1: line 7: `[ 1 = 2 ]' failed\n", failed)
        self.assertIn("scenario 3: line 13: `helper 3' failed\n", failed)
        self.assertIn("scenario 4: line 16: `run -0 false' failed, expected exit code 0, got 1\n", failed)

    def test_a_file_that_would_pass_on_retry_fails(self):
        self.suite("a", '[ -e "$root/build/tried" ] || { touch "$root/build/tried"; false; }')
        self.expect("0 passed, 1 failed, 0 skipped")

    def test_scenarios_behind_a_failed_setup_fail(self):
        self.suite("a", "true", "true", top="setup_file() { false; }")
        self.expect("0 passed, 2 failed, 0 skipped")

    def test_a_failed_teardown_fails(self):
        self.suite("a", "true", top="teardown_file() { false; }")
        self.expect("1 passed, 1 failed, 0 skipped")

    def test_a_file_that_was_never_started_or_has_no_scenario_fails(self):
        self.suite("a")
        self.write("lab/lab", "#!/bin/sh\n")
        self.write("tests/sandbox/b.bats", "")
        self.row("tests/sandbox/b.bats")
        self.expect("0 passed, 2 failed, 0 skipped")

    def test_a_run_in_which_everything_is_skipped_fails(self):
        self.suite("a", "skip")
        self.expect("0 passed, 1 failed, 1 skipped")

    def test_without_a_lab_its_scenarios_are_skipped_and_fail_in_ci(self):
        self.override("why_no_lab() { echo the lab needs root; }")
        self.suite("a", "true", "true")
        self.suite("b", tier="sandbox")
        self.assertIn("== skipped: the lab needs root\n  tests/lab/a.bats", self.expect("1 passed, 0 failed, 2 skipped"))
        self.expect("1 passed, 2 failed, 0 skipped", CI="true")
        self.assertFalse((self.root / "build/lab-calls").exists())

    def test_the_variants_of_a_sandbox_file_cover_each_scenario_and_release_once(self):
        self.write("tests/classes.txt", "")
        self.write("tests/sandbox/a.bats", "".join(
            f'# bats test_tags={tag}\n@test "{tag}" {{\necho {body} >> build/order\n}}\n'
            for tag, body in (("other", "plain"), ("smoke", "smoke"), ("extended", "extended"),
                              ("each-release", "$KILN_OVN_RELEASES"))))
        self.expect("3 passed, 0 failed, 0 skipped", "--main", program="tests/sandbox/run")
        self.expect("2 passed, 0 failed, 0 skipped", "--rest", program="tests/sandbox/run")
        self.assertEqual(self.order(), ["plain", "25.03", "smoke", "extended", "23.03", "26.03"])
        self.expect("5 passed, 0 failed, 0 skipped", "sandbox")

    def test_a_sanitizer_report_fails_a_file_whose_scenarios_pass(self):
        self.suite("a", 'eval "$ASAN_OPTIONS"; echo overflow > "$log_path.1"', top="# bats file_tags=sanitizer", tier="sandbox")
        self.assertIn("overflow", self.expect("1 passed, 1 failed, 0 skipped", "--sanitizer", program="tests/sandbox/run"))

    def test_the_results_of_guests_count_and_none_is_a_failure(self):
        self.write("tests/guests/a_test.py", "")
        self.row("tests/guests/a_test.py")
        self.write("tests/guests/run", "#!/bin/sh\nprintf 'passed\\tscenario\\ta\\tone\\n' >> $KILN_LAB_RESULTS\n")
        self.expect("1 passed, 0 failed, 0 skipped")
        self.expect("1 passed, 0 failed, 0 skipped", "guests", "-k", "one")
        self.write("tests/guests/run", "#!/bin/sh\n")
        self.expect("0 passed, 1 failed, 0 skipped")


class Scheduling(ScratchCheck):
    def test_static_checks_start_first_then_timed_labs_then_the_most_expensive(self):
        self.part("busy")
        self.suite("cheap")
        self.suite("dear", cost=2)
        self.suite("timed", top="# bats file_tags=timed")
        self.part("static", load="static")
        self.expect("5 passed, 0 failed, 0 skipped")
        self.assertEqual(self.order(), ["static", "timed", "dear", "cheap", "busy"])

    def test_other_labs_run_beside_a_timed_one_but_busy_tests_do_not(self):
        self.suite("timed", WAIT_FOR.format("ordinary") + '\nrun ! grep busy "$root/build/order"', top="# lab up --kernel")
        self.suite("ordinary", WAIT_FOR.format("timed"))
        self.suite("busy", tier="sandbox")
        self.expect("3 passed, 0 failed, 0 skipped", KILN_LAB_JOBS="4")

    def test_linux_is_compiled_at_the_lowest_priority(self):
        self.suite("a", top="# lab up --kernel=built")
        self.write("lab/lab", self.read("lab/lab").replace('echo "$@"', 'echo "$@" "$(chrt --pid $$ | grep -o SCHED_.*)"'))
        self.expect("1 passed, 0 failed, 0 skipped")
        self.assertIn("base --kernel=built SCHED_IDLE\n", self.read("build/lab-calls"))

    def test_a_failed_test_does_not_stop_the_others(self):
        self.part("a", "false", cost=2)
        self.part("b", "echo NOT CHECKED: no tool", load="background")
        self.part("c")
        output = self.expect("1 passed, 1 failed, 1 skipped")
        self.assertIn("== skipped: no tool\n  b\n", output)
        self.assertIn("== failed\n  a: it ended with status 1\n", output)

    def test_a_failed_build_fails_the_tests_that_need_it(self):
        self.override("compile() { echo no compiler; false; }")
        self.suite("a", tier="sandbox")
        self.assertIn("no compiler", self.expect("0 passed, 3 failed, 0 skipped", "sandbox"))
        self.assertEqual(self.order(), [])

    def test_a_failed_static_check_ends_the_build_and_the_default_run(self):
        self.override("compile() { flock build/building sh -c ': > build/began; exec sleep 600'; }")
        self.part("a", f"{wait_for_file('build/began')}; false", load="static")
        self.part("b", load="busy kiln")
        self.assertIn("== skipped: the run was stopped\n", self.expect("0 passed, 1 failed, 2 skipped", KILN_LAB_JOBS="2"))
        self.assertTrue((self.root / "build/began").exists())
        self.assertEqual(self.call("flock", "--wait", "60", "build/building", "true").returncode, 0)

    def test_the_cost_includes_a_daemon_which_ends_with_its_test(self):
        self.write("spin.py", "import time\nwhile time.process_time() < 1: pass\nopen('build/spun', 'w')\ntime.sleep(600)\n")
        self.part("a", f"setsid -f flock build/daemon python3 spin.py\n{wait_for_file('build/spun')}\n"
                  'echo usage_usec 100000000 >> "$KILN_LAB_CPU_LOG"', cost="~7")
        if os.geteuid() or "cgroup2" not in self.read("/proc/self/mounts"):
            print("\nNOT CHECKED: costs are measured only as root, with cgroup2")
            self.skipTest("no cgroup")
        self.expect("1 passed, 0 failed, 0 skipped")
        self.assertEqual(self.call("flock", "--nonblock", "build/daemon", "true").returncode, 0)
        self.assertEqual(self.call("./check", "costs", "--update").returncode, 0)
        self.assertRegex(self.read("tests/classes.txt"), r"^a +core +10[1-9]\n")


class Programs(ScratchCheck):
    def test_each_googletest_case_runs_with_its_file_and_variant(self):
        sources = {"src/a/x_test.cc": 'TEST(X, passes) {}\nTEST(X, skips) { GTEST_SKIP() << "no tool"; }\n'
                                      "TEST(X, DISABLED_old) {}\nTEST(ExtendedX, fails) { FAIL(); }\n",
                   "src/a/y_test.cc": "TEST(Y, crashes) { abort(); }\n",
                   "src/a/cases.h": "TEST(Z, has_no_row) {}\n",
                   "src/a/unbuilt_test.cc": "TEST(W, passes) {}\n"}
        for path, text in sources.items():
            self.write(path, text)
        self.row("src/a/x_test.cc")
        (self.root / "build/release/src/a").mkdir(parents=True)

        def build(*paths):
            subprocess.run(["clang++-19", "-include", "gtest/gtest.h", "-xc++", "-", "-lgtest_main", "-lgtest", "-o",
                            "build/release/src/a/kiln_a_test"], cwd=self.root, text=True, check=True,
                           input="".join(f'#line 1 "{path}"\n{sources[path]}' for path in paths))

        build("src/a/x_test.cc", "src/a/y_test.cc")
        output = self.expect("1 passed, 0 failed, 2 skipped", "src/a/x_test.cc:")
        self.assertIn("== skipped: no tool\n  src/a/x_test.cc", output)
        self.assertIn("== skipped: it is disabled in the source\n  src/a/x_test.cc: X.DISABLED_old", output)
        self.assertIn("ExtendedX.fails: src/a/x_test.cc:4", self.expect("0 passed, 1 failed, 0 skipped", "src/a/x_test.cc:extended"))
        self.expect("0 passed, 1 failed, 0 skipped", "src/a/y_test.cc")
        self.assertIn("add the file to its CMakeLists.txt", self.expect("0 passed, 1 failed, 0 skipped", "src/a/unbuilt_test.cc"))
        build("src/a/x_test.cc", "src/a/cases.h")
        self.assertIn("has cases in src/a/cases.h", self.expect("0 passed, 1 failed, 0 skipped", "src/a/x_test.cc:"))

    def test_ctest_runs_the_tests_of_a_script_and_each_needs_a_row(self):
        self.write("CMakePresets.json", """{"version": 6, "configurePresets": [{"name": "release", "binaryDir": "build/release"}],
            "testPresets": [{"name": "release", "configurePreset": "release"}]}""")
        self.write("tests/meta/a.sh", '#!/bin/sh\necho "$2"\nexit "$1"\n')
        script = self.root / "tests/meta/a.sh"
        self.write("build/release/CTestTestfile.cmake", f"""
            add_test(note {script} 0 "NOT CHECKED: no shell")
            add_test(code {script} 77 "no counters")
            set_tests_properties(code PROPERTIES SKIP_RETURN_CODE 77)
            add_test(fails {script} 1)
            add_test(forgotten true)""")
        self.row("tests/meta/a.sh")
        self.part("list", ".ci/ctests.py")
        output = self.expect("1 passed, 2 failed, 2 skipped")
        for text in ("no shell\n  tests/meta/a.sh", "no counters\n  tests/meta/a.sh: code", "CTest's forgotten is not listed"):
            self.assertIn(text, output)


if __name__ == "__main__":
    unittest.main()
