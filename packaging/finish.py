#!/usr/bin/env python3
"""finish.py KILN PREFIX: the part of `cmake --install` that is made from the program.

Manual pages and completions, as it prints them.
"""

import gzip
import pathlib
import re
import subprocess
import sys

COMPLETIONS = {"bash": "bash-completion/completions/kiln", "zsh": "zsh/vendor-completions/_kiln",
               "fish": "fish/vendor_completions.d/kiln.fish"}

kiln, prefix = sys.argv[1], pathlib.Path(sys.argv[2])


def said(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def put(name, content):
    path = prefix / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)


for words in [[], *([command] for command in re.findall(r"^  (\w+) ", said(kiln, "--help"), re.M))]:
    put(f"share/man/man1/{'-'.join(['kiln', *words])}.1.gz", gzip.compress(said(kiln, "man", *words).encode(), mtime=0))
for shell, name in COMPLETIONS.items():
    put(f"share/{name}", said(kiln, "completion", shell).encode())
