#!/usr/bin/env python3
"""completion.py ROOT KILN: Tab completes, in a real bash, and in zsh and fish where they are installed."""

import json
import os
import pathlib
import pty
import re
import select
import shutil
import subprocess
import sys
import tempfile
import time

root, kiln = (pathlib.Path(path).resolve() for path in sys.argv[1:])
FILE = """[cluster]
name = "edge"
[ca]
passphrase = { env = "P" }
[nodes.n1]
address = "192.0.2.11"
"""
# What is typed, and what it has become after Tab.
CASES = {
    "kiln pl": "kiln plan",
    "kiln plan --excl": "kiln plan --exclude",
    "kiln plan --exclude n": "kiln plan --exclude n1",
    "kiln plan --exclude=n": "kiln plan --exclude=n1",
    "kiln logs ovn-n": "kiln logs ovn-northd",
    "kiln explain unknown-k": "kiln explain unknown-key",
    "kiln explain chassis/n2:u": "kiln explain chassis/n2:update",
    "kiln plan site.t": "kiln plan site.toml",
}
INTERACTIVE = {
    "bash": (["bash", "--norc", "--noprofile", "-i"], "source <(kiln completion bash)"),
    "zsh": (["zsh", "-f", "-i"], "bindkey -e; autoload -U compinit; compinit -u -D; source <(kiln completion zsh)"),
}


def read_until(terminal, pattern, shell):
    """What the shell has written once that is in it."""
    said, deadline = "", time.monotonic() + 20
    while not re.search(pattern, said, re.M):
        ready, _, _ = select.select([terminal], [], [], max(0, deadline - time.monotonic()))
        if not ready:
            sys.exit(f"{shell}: {pattern} did not come:\n{said}")
        said += os.read(terminal, 65536).decode(errors="replace").replace("\r", "")
    return said


def completed_in_a_terminal(shell):
    """Each line after Tab: `echo @@` is put before it, so that the shell says it."""
    command, start = INTERACTIVE[shell]
    process, terminal = pty.fork()
    if process == 0:
        os.execvp(command[0], command)
    os.write(terminal, f"PS1=; {start}; echo rea''dy\n".encode())
    read_until(terminal, r"^ready$", shell)
    lines = {}
    for typed in CASES:
        os.write(terminal, f"{typed}\t\x01echo @@\x05@@\n".encode())
        lines[typed] = re.search(r"^@@(.*?) ?@@$", read_until(terminal, r"^@@.*@@$", shell), re.M)[1]
    os.write(terminal, b"exit\n")
    os.close(terminal)
    os.waitpid(process, 0)
    return lines


def completed_by_fish():
    lines = {}
    for typed in CASES:
        script = f"kiln completion fish | source; complete -C '{typed}'"
        offered = subprocess.run(["fish", "--no-config", "-c", script], capture_output=True, text=True).stdout
        word = offered.splitlines()[0].split("\t")[0] if offered else ""
        lines[typed] = " ".join([*typed.split(" ")[:-1], word])
    return lines


with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    pathlib.Path("kiln.toml").write_text(FILE)
    pathlib.Path("site.toml").write_text(FILE)
    plan = json.loads((root / "tests/golden/plan/drift/plan.json").read_text())
    pathlib.Path("site.plan").write_text(json.dumps(plan | {"saved": {"file": "kiln.toml", "sources": {}, "made_at": ""}}))
    os.environ |= {"PATH": f"{kiln.parent}:{os.environ['PATH']}", "TERM": "dumb", "HOME": folder}
    wrong = []
    shells = [shell for shell in ("bash", "zsh", "fish") if shutil.which(shell)]
    for shell in shells:
        lines = completed_by_fish() if shell == "fish" else completed_in_a_terminal(shell)
        wrong += [f"{shell}: `{typed}` became `{lines[typed]}`, not `{want}`" for typed, want in CASES.items() if lines[typed] != want]

print(f"{len(CASES)} lines in {', '.join(shells)}")
for shell in sorted({"zsh", "fish"} - set(shells)):
    print(f"NOT CHECKED: {shell} is not installed")
print(*wrong, sep="\n")
sys.exit(bool(wrong) or "bash" not in shells)
