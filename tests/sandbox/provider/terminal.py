"""A server in a terminal. $KILN is the program, and $PROVIDER a free address."""

import os
import pty
import select
import signal
import time
import unittest

from client import Client


class Terminal(unittest.TestCase):
    def setUp(self):
        self.pid, self.terminal = pty.fork()
        if self.pid == 0:
            signal.signal(signal.SIGHUP, signal.SIG_DFL)
            os.execv(os.environ["KILN"], ["kiln", "serve", "--listen", os.environ["PROVIDER"]])
        self.process = os.pidfd_open(self.pid)
        self.addCleanup(os.waitpid, self.pid, 0)
        self.addCleanup(os.kill, self.pid, signal.SIGKILL)
        self.read_until(b"serving")

    def read_until(self, words):
        output, deadline = b"", time.monotonic() + 60
        while words not in output:
            self.assertTrue(select.select([self.terminal], [], [], max(0, deadline - time.monotonic()))[0], output)
            output += os.read(self.terminal, 4096)

    def assert_ends_with_terminal(self):
        os.close(self.terminal)
        self.assertTrue(select.select([self.process], [], [], 60)[0], "the server outlived its terminal")

    def test_sighup_reloads(self):
        for _ in range(2):
            os.kill(self.pid, signal.SIGHUP)
            self.read_until(b"reloaded the configuration")
        Client().expect(200, "GET", "networks")
        self.assert_ends_with_terminal()

    def test_the_server_ends_with_its_terminal(self):
        self.assert_ends_with_terminal()
