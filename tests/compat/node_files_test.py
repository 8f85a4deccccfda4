#!/usr/bin/env python3
"""Today's clients.sh and containers.sh understand the files that be525148 left on its node.

The scripts and the samples are moved below a scratch directory, and the host's programs are shell functions.
"""

import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
SHELL = HERE.parents[1] / "src/transport/shell"
CLIENT = "etc/kiln/pki/client-incus"
UNCHANGED = 10
# The unit is inactive until it is restarted.
SYSTEMCTL = """
sleep() { :; }
write_file() { printf %b "$3" >"$1"; }
systemctl() {
  case $* in
    restart*) echo "$3" >>restarted ;;
    *--value*) echo inactive ;;
    show*) echo ActiveState=active ;;
  esac
}
"""
# Only the namespace in $namespace_in_use has a process.
CONTAINER_TOOLS = """
lock_containers() { :; }
remove_ports_without_link() { :; }
remove_link() { echo "$1" >>removed; }
xargs() { echo "$namespace_in_use"; }
is_empty() { [ "$1" != "$namespace_in_use" ]; }
"""


class NodeFiles(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for directory in ("etc/kiln/pki", "run/kiln"):
            shutil.copytree(HERE / "samples/be525148/marks" / directory, self.root / directory)

    def call(self, scripts, commands):
        text = "".join((SHELL / name).read_text() for name in scripts).replace("[ -S /run/openvswitch/db.sock ]", "true")
        moved = re.sub(r"(?<![\w$}])/(?=(?:etc|run)/kiln)", f"{self.root}/", text)
        done = subprocess.run(["sh", "-ec", moved + commands], cwd=self.root, capture_output=True, text=True, check=False)
        self.assertEqual(done.stderr, "")
        return done.returncode

    def restart_client(self, settings):
        return self.call(["start_limit.sh", "clients.sh"], f"{SYSTEMCTL}restart_client {CLIENT} '{settings}' incus.service")

    def sweep(self, namespace):
        self.assertEqual(self.call(["containers.sh"], f"{CONTAINER_TOOLS}namespace_in_use='{namespace}'; sweep_containers"), 0)

    def test_a_client_that_has_loaded_its_files_is_not_restarted(self):
        settings = (self.root / CLIENT / "loaded").read_text().partition("certificate ")[0]
        self.assertEqual(self.restart_client(settings), UNCHANGED)
        self.assertFalse((self.root / "restarted").exists())

    def test_a_unit_that_ended_after_its_restart_does_not_count_as_stopped(self):
        self.assertEqual(self.restart_client("format 1\n"), 0)
        self.assertEqual((self.root / "restarted").read_text(), "incus.service\n")
        self.assertFalse((self.root / CLIENT / "restarting").exists())

    def test_the_record_of_a_container_has_its_namespace_and_its_remaining_sweeps(self):
        (record,) = (self.root / "run/kiln/containers").iterdir()
        namespace, sweeps = record.read_text().split()
        self.sweep("net:[1]")
        self.assertEqual(record.read_text(), f"{namespace} {int(sweeps) - 1}\n")
        self.sweep(namespace)
        self.assertEqual(record.read_text(), f"{namespace} 3\n")
        self.assertFalse((self.root / "removed").exists())


if __name__ == "__main__":
    unittest.main()
