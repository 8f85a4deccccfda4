"""A test case that runs copies of the project's scripts in a temporary git repository."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class ScratchRepository(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        # The run that started this test must not pass on its variables.
        self.env = {"PATH": f"{self.root}/bin:{os.environ['PATH']}", "HOME": str(self.root / "build"), "LANG": "C.UTF-8"}
        self.commits = 0
        self.write(".gitignore", "build/\n")
        (self.root / "build").mkdir()
        self.git("init", "--quiet")

    def write(self, path, text):
        file = self.root / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def copy(self, *paths):
        for path in paths:
            (self.root / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / path, self.root / path)

    def call(self, *command, **env):
        return subprocess.run(command, cwd=self.root, env=self.env | env, text=True, check=False,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def git(self, *arguments, **env):
        result = self.call("git", "-c", "user.name=test", "-c", "user.email=test@localhost", *arguments, **env)
        self.assertEqual(result.returncode, 0, result.stdout)
        return result.stdout.strip()

    def commit(self):
        self.commits += 1
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message=change", GIT_COMMITTER_DATE=f"{1_700_000_000 + self.commits} +0000")
