#!/usr/bin/env python3
"""Today's guard.sh rolls back, or disarms, the guard that a killed run of a release left on its node.

The script and the sample are moved below a scratch directory, and systemctl and ip are shell functions.
"""

import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
UNIT = "etc/systemd/system/kiln-bridge-br-more.service"
# ip knows one link, br-more, whose addresses are in a file.
STAND_INS = """
systemctl() { echo "$*" >>systemctl.log; }
ip() {
  case $* in
    '-o address show dev br-more '*) sed 's/^/2: br-more inet /' addresses ;;
    'address delete '*' dev br-more') sed -i "\\|^$3$|d" addresses ;;
    'address replace '*' dev br-more') echo "$3" >>addresses ;;
    *) return 1 ;;
  esac
}
"""


class ArmedGuard(unittest.TestCase):
    sample = HERE / "samples/c310742/host/var/lib/kiln/guard"

    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.guard = self.root / "var/lib/kiln/guard"
        shutil.copytree(self.sample, self.guard, ignore=shutil.ignore_patterns("files"))
        shutil.copytree(self.sample / "files", f"{self.guard}/files{self.root}")
        (self.guard / "paths").write_text(self.moved((self.sample / "paths").read_text()))
        (self.root / UNIT).parent.mkdir(parents=True)
        (self.root / UNIT).write_text("the unit that cut the node off\n")
        (self.root / "addresses").write_text("10.252.0.125/30\n")

    def moved(self, text):
        return re.sub(r"(?<![\w$}])/(?=(?:etc|lib|run|usr|var)/)", f"{self.root}/", text)

    def call(self, function):
        script = self.moved((HERE.parents[1] / "src/transport/shell/guard.sh").read_text())
        done = subprocess.run(["sh", "-ec", STAND_INS + script + function], cwd=self.root, capture_output=True,
                              text=True, check=False)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertFalse(self.guard.exists())

    def test_rollback_restores_unit_and_address(self):
        self.call("roll_back")
        self.assertEqual((self.root / UNIT).read_text(), (self.sample / "files" / UNIT).read_text())
        self.assertEqual((self.root / "addresses").read_text(), "10.99.0.1/24\n")
        calls = (self.root / "systemctl.log").read_text().splitlines()
        self.assertIn("--quiet enable -- kiln-bridge-br-more.service", calls)
        self.assertLess(calls.index("reset-failed -- kiln-bridge-br-more.service"),
                        calls.index("restart -- kiln-bridge-br-more.service"))

    def test_disarming_keeps_the_change(self):
        self.call("disarm_guard")
        self.assertEqual((self.root / UNIT).read_text(), "the unit that cut the node off\n")
        self.assertEqual((self.root / "addresses").read_text(), "10.252.0.125/30\n")


class ArmedGuardOfBe525148(ArmedGuard):
    sample = HERE / "samples/be525148/host/var/lib/kiln/guard"


if __name__ == "__main__":
    unittest.main()
