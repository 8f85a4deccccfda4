#!/usr/bin/env python3
"""Tests that ./try and ./check wait for apt's locks, with the real apt-get in a scratch directory."""
import fcntl
import subprocess
import unittest

from scratch_repository import ROOT, ScratchRepository


class Install(ScratchRepository):
    def setUp(self):
        super().setUp()
        for path in ("var/lib/dpkg/status", "var/lib/apt/lists/partial/.keep", "var/cache/apt/archives/partial/.keep"):
            self.write(path, "")
        self.write("apt.conf", f'Dir "{self.root}/";\nDir::State::status "{self.root}/var/lib/dpkg/status";\n')
        self.env["APT_CONFIG"] = str(self.root / "apt.conf")

    def apt(self, arguments):
        return ["bash", "-euc", f'. "$0"; apt_when_free log {arguments}', ROOT / ".ci/install.sh"]

    def test_it_waits_for_each_lock(self):
        for path, command in (("var/lib/apt/lists/lock", "update"), ("var/lib/dpkg/lock-frontend", "install"),
                              ("var/cache/apt/archives/lock", "clean")):
            with open(self.root / path, "w") as lock:
                fcntl.lockf(lock, fcntl.LOCK_EX)
                waiting = subprocess.Popen(self.apt(command), cwd=self.root, env=self.env, stdout=subprocess.PIPE, text=True)
                self.assertIn(f"waiting for apt's lock {self.root / path}", waiting.stdout.readline())
            waiting.communicate(timeout=60)
            self.assertEqual(waiting.returncode, 0, path)

    def test_another_error_ends_it(self):
        result = self.call(*self.apt("install no-such-package"))
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn("no-such-package", (self.root / "log").read_text())


if __name__ == "__main__":
    unittest.main()
