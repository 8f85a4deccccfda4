#!/usr/bin/env python3
"""Tests the table of classes, and which tests each form of ./check selects from it."""
import os
import signal
import subprocess
import unittest

from scratch_check import ScratchCheck

GUESTS = 'class A(TestCase):\n    releases = ("25.03",)\nclass B(A):\n    pass\n'


class Table(ScratchCheck):
    def setUp(self):
        super().setUp()
        self.part("usual")

    def refused(self, *problems):
        output = self.expect(f"0 passed, {len(problems)} failed, 0 skipped")
        for problem in problems:
            self.assertIn(problem, output)
        self.assertEqual(self.order(), [])

    def test_each_test_that_is_not_listed_fails_the_run(self):
        files = {
            "tests/lab/a.bats": ("", [""]),
            "tests/new/a.bats": ("", [""]),
            "tests/meta/a_test.py": ("from helper import a\n", [""]),
            "tests/meta/helper.py": ("", []),
            "tests/meta/glossary.py": ("", [""]),
            "tests/new/test_a.py": ("", [""]),
            "tests/sandbox/a.bats": ("# bats test_tags=each-release,sanitizer,smoke\n", ["", ":smoke", ":extended", ":asan", ":tsan"]),
            "tests/sandbox/b.bats": ("# bats file_tags=extended\n", [":extended"]),
            "tests/guests/a_test.py": (GUESTS, [""]),
            "tests/guests/b_test.py": (GUESTS + "class C(TestCase):\n    pass\n", ["", ":extended"]),
            "tests/fuzz/a_fuzz.cc": ("", ["", ":asan", ":fuzz"]),
            "src/base/a_test.cc": ("TEST(A, a) {}\nTEST(ExtendedA, a) {}\n", ["", ":extended", ":asan"]),
            "src/base/a_for_test.cc": ("", []),
            "tests/fault/a_test.cc": ("TEST(A, NightlyA) {}\nTEST_P(B, b) {}\nINSTANTIATE_TEST_SUITE_P(Extended, B, c);\n",
                                      [":nightly", ":extended"]),
        }
        for path, (text, _) in files.items():
            self.write(path, text)
        self.part("forgotten", test_class=None)
        names = [path + variant for path, (_, variants) in files.items() for variant in variants]
        self.refused(*(f"error: {name} is not listed" for name in [*names, "src/base/:asan", "tests/fault/:tsan", "forgotten"]))

    def test_a_row_without_a_test_or_a_cost_and_a_second_row_fail_the_run(self):
        self.suite("a", cost=0)
        self.row("tests/lab/gone.bats")
        self.row("tests/lab/a.bats:extended")
        self.write("tests/classes.txt", self.read("tests/classes.txt") + "usual always 1\n")
        self.refused(":1: error: usual is also on line 9", ":2: error: tests/lab/a.bats has no cost",
                     ":3: error: there is no test tests/lab/gone.bats", ":4: error: there is no test tests/lab/a.bats:extended")

    def test_a_class_may_reach_its_budget_but_not_exceed_it(self):
        self.row("usual", "release", 999999)
        for name, minutes in (("core", 24), ("always", 25), ("share-1", 30)):
            self.part(name[:5], test_class=name, cost=f"~{minutes * 60 - 10}")
        listed = self.read("tests/classes.txt")
        self.write("tests/classes.txt", listed + "setup core 10\nsetup always 10\nsetup share-1 10\n")
        self.expect("1 passed, 0 failed, 0 skipped")
        self.order()
        self.write("tests/classes.txt", listed + "setup core 11\nsetup always 11\nsetup share-1 11\n")
        self.refused("core costs 24.02 CPU minutes", "always costs 25.02", "share-1 costs 30.02")

    def test_a_gap_between_shares_fails_the_run(self):
        self.part("a", test_class="share-2")
        self.refused("number the shares from 1")

    def test_a_class_without_a_setup_row_fails_the_run(self):
        self.write("tests/classes.txt", "usual core 1\n")
        self.refused("add a row `setup core SECONDS`")

    def test_a_malformed_row_is_reported_with_its_line(self):
        for row in ("a core", "a core -1", "a core 1,5", "a core nan", "a share-10 1", "a Core 1"):
            self.write("tests/classes.txt", f"# comment\n{row}\n")
            result = self.call("./check")
            self.assertEqual(result.returncode, 1, row)
            self.assertIn("tests/classes.txt:2: error: ", result.stdout)

    def test_a_file_saved_on_windows_works(self):
        self.write("tests/classes.txt", "\ufeffusual\tcore\t~1.5 # note\r\n\r\nsetup core 1")
        self.write(".ci/round", "\ufeff3\r\n")
        self.expect("1 passed, 0 failed, 0 skipped")

    def test_a_round_that_is_no_number_is_refused(self):
        for text in ("", "-1", "two", "1 2"):
            self.write(".ci/round", text)
            self.assertIn(".ci/round: error: ", self.call("./check", "rest").stdout)
        self.assertEqual(self.order(), [])

    def test_a_new_file_runs_before_it_is_listed(self):
        self.suite("new", test_class=None)
        self.expect("1 passed, 0 failed, 0 skipped", "./tests/lab/new.bats")

    def test_unknown_arguments_are_refused(self):
        self.commit()
        for arguments in (["qiuck"], ["lab", "tests/lab/none.bats"], ["share", "1"], ["nightly", "all"],
                          ["release", "--since"], ["costs", "update"]):
            self.assertEqual(self.call("./check", *arguments).returncode, 64, arguments)

    def test_costs_end_quietly_if_nobody_reads_them(self):
        self.commit()
        result = self.call("bash", "-c", "exec > >(true); wait $!; ./check costs")
        self.assertEqual((result.returncode, result.stdout), (-signal.SIGPIPE, ""))


class Rounds(ScratchCheck):
    def setUp(self):
        super().setUp()
        self.commit()
        for name, test_class in (("c", "core"), ("a", "always"), ("s1", "share-1"), ("s2", "share-2"), ("r", "release")):
            self.part(name, test_class=test_class)

    def raise_round(self, number):
        self.write(".ci/round", f"{number}\n")
        self.commit()

    def test_ci_runs_core_always_and_the_share_of_the_round(self):
        for number, share, other in ((1, "s2", 1), (2, "s1", 2)):
            self.raise_round(number)
            output = self.expect("2 passed, 0 failed, 0 skipped", program=".ci/run")
            self.assertEqual(self.order(), ["c", "a", share])
            self.assertIn(f"not in this run: `./check share {other}`\n  s{other}\n", output)
            self.assertIn("not in this run: `./check release`\n  r\n", output)

    def test_each_form_runs_its_classes(self):
        self.commit()
        for arguments, ran in (("all", "c a s1"), ("always", "a"), ("share 2", "s2"), ("release", "c a s1 s2 r")):
            self.expect(f"{len(ran.split())} passed, 0 failed, 0 skipped", *arguments.split())
            self.assertEqual(self.order(), ran.split())

    def test_changed_files_of_other_shares_run_up_to_the_budget_and_the_others_are_named(self):
        costs = {"cheap": 100, "middle": 400, "dear": 750}
        for name in ("unchanged", "cheap", "middle"):
            self.suite(name, test_class="share-2", cost=costs.get(name, 1), tier="sandbox")
        self.commit()
        self.write(".ci/round", "2\n")
        self.suite("middle", ": edited", test_class="share-2", cost=400, tier="sandbox")
        self.commit()
        self.suite("cheap", top="# bats file_tags=sanitizer", test_class="share-2", cost=100, tier="sandbox")
        self.row("tests/sandbox/cheap.bats:asan", "share-2")
        self.row("tests/sandbox/cheap.bats:tsan", "release")
        self.suite("dear", test_class="share-2", cost=750, tier="sandbox")
        output = self.expect("4 passed, 0 failed, 0 skipped", "rest")
        self.assertEqual(sorted(self.order()), ["a", "cheap", "middle", "s1"])
        self.assertIn("`./check TEST…`\n  tests/sandbox/cheap.bats:asan tests/sandbox/dear.bats\n", output)

    def test_core_needs_only_the_short_lists_of_apt(self):
        self.suite("a", tier="sandbox")
        self.suite("b", tier="sandbox", test_class="share-1")
        self.expect("2 passed, 0 failed, 0 skipped")
        self.assertNotIn("extra", self.read("build/packages"))
        self.assertFalse((self.root / "build/conda-packages").exists())
        self.expect("2 passed, 0 failed, 0 skipped", "share", "1")
        self.assertIn("tests/sandbox/packages-extra.txt", self.read("build/packages"))


class Release(ScratchCheck):
    def setUp(self):
        super().setUp()
        self.part("first", cost=3)
        self.part("second", "[ ! -e build/fail ]\n[ ! -e build/skip ] || echo NOT CHECKED: no tool\n"
                  "[ ! -e build/edit ] || { echo x >> lab/hosts.sh; git checkout -q .; }\n"
                  "[ ! -p build/pipe ] || { echo $$ > build/pipe; exec sleep 600; }", "share-1", cost=2)
        self.part("third", test_class="release")
        self.commit()

    def runs(self, names, *arguments):
        self.order()
        self.expect("3 passed, 0 failed, 0 skipped", "release", *arguments)
        self.assertEqual(self.order(), names.split())

    def test_it_continues_after_an_interruption(self):
        for number in (signal.SIGINT, signal.SIGKILL):
            os.mkfifo(self.root / "build/pipe")
            with subprocess.Popen(["./check", "release", "--fresh"], cwd=self.root, env=self.env, stdout=subprocess.PIPE) as check:
                sleeper = os.pidfd_open(int(self.call("timeout", "120", "cat", "build/pipe").stdout))
                check.send_signal(number)
                self.assertNotEqual(check.wait(), 0)
            if number == signal.SIGKILL:
                signal.pidfd_send_signal(sleeper, number)
            os.close(sleeper)
            (self.root / "build/pipe").unlink()
            with open(self.root / "build/check/release.jsonl", "a") as progress:
                progress.write('\n{"format": 1, "test": "sec')
            self.runs("second third")
            self.runs("")

    def test_a_failed_or_skipped_test_runs_again(self):
        for cause, closing in (("fail", "2 passed, 1 failed, 0 skipped"), ("skip", "2 passed, 0 failed, 1 skipped")):
            self.write(f"build/{cause}", "")
            self.expect(closing, "release", "second")
            (self.root / "build" / cause).unlink()
            self.runs("second")

    def test_a_pass_counts_only_for_the_sources_that_it_ran_on(self):
        self.runs("first second third")
        self.write("new.txt", "")
        self.runs("first second third")
        self.commit()
        self.write("build/edit", "")
        self.runs("first second third")
        (self.root / "build/edit").unlink()
        self.runs("second third")

    def test_since_keeps_earlier_passes_except_those_of_changed_files_and_quick_parts(self):
        for name in ("changed", "named", "same"):
            self.suite(name, tier="sandbox")
        self.commit()
        self.expect("6 passed, 0 failed, 0 skipped", "release")
        self.suite("changed", ": edited", tier="sandbox")
        self.commit()
        for words, names in (("HEAD~ tests/sandbox/named.bats", "changed first named second"), ("HEAD", "same third")):
            self.order()
            self.expect("6 passed, 0 failed, 0 skipped", "release", "--since", *words.split())
            self.assertEqual(sorted(self.order()), names.split())

    def test_it_fails_on_a_machine_without_the_lab(self):
        self.override("why_no_lab() { echo the lab needs root; }")
        self.suite("a")
        self.expect("3 passed, 1 failed, 0 skipped", "release")


if __name__ == "__main__":
    unittest.main()
