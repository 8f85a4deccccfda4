#!/usr/bin/env python3
"""Tests tests/fault/figures with a script in place of the fault tests."""
import unittest

from scratch_repository import ROOT, ScratchRepository

FAULT_TESTS = """#!/bin/sh
touch unpacked
echo 'Growth: 324 kill points'
echo 'turned back, Growth: 108 kill points'
echo '[==========] 38 tests from 5 test suites ran. (12000 ms total)'
echo '[  PASSED  ] 38 tests.'
"""


class Figures(ScratchRepository):
    def setUp(self):
        super().setUp()
        self.write("build/fault_tests", FAULT_TESTS)
        result = self.call(ROOT / "tests/fault/figures", "build/fault_tests")
        self.assertEqual(result.returncode, 0, result.stdout)
        self.lines = result.stdout.splitlines()

    def test_the_tests_write_beside_their_program(self):
        self.assertEqual(list(self.root.rglob("unpacked")), [self.root / "build/unpacked"])

    def test_it_reports_the_sums_and_the_time(self):
        self.assertIn("kill points 432", self.lines)
        self.assertIn("tests passed 38 in 12 s", self.lines)


if __name__ == "__main__":
    unittest.main()
