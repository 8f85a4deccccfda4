#!/usr/bin/env python3
"""finish.py KILN PREFIX: the part of `cmake --install` that is made from the program.

Manual pages and completions, as it prints them; the libraries that each release of Debian and Ubuntu has in another
version, with their copyrights; and a bill of materials (CycloneDX 1.5), from what dpkg knows of all that it is made of.
"""

import gzip
import json
import pathlib
import re
import shutil
import subprocess
import sys
import urllib.parse

BROUGHT = ("libgit2.", "libsimdjson.", "libfmt.", "libmbed", "libhttp_parser.", "libssh2.", "libpugixml.")
COMPILED_IN = ("CLI/CLI.hpp", "boost/version.hpp", "nlohmann/json.hpp", "toml++/toml.h")
COMPLETIONS = {"bash": "bash-completion/completions/kiln", "zsh": "zsh/vendor-completions/_kiln",
               "fish": "fish/vendor_completions.d/kiln.fish"}

kiln, prefix = sys.argv[1], pathlib.Path(sys.argv[2])


def said(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def put(name, content):
    path = prefix / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)  # a kiln that runs has it mapped
    path.write_bytes(content)


def component(path, is_brought):
    # dpkg may know it below /lib or /usr/lib.
    package = said("dpkg-query", "-S", "*" + str(path.resolve()).removeprefix("/usr")).split(": ")[0]
    name, version, architecture = said("dpkg-query", "-Wf", "${Package} ${Version} ${Architecture}", package).split()
    if is_brought:
        put(f"share/doc/kiln/libraries/{name}.copyright", pathlib.Path("/usr/share/doc", name, "copyright").read_bytes())
    return {"type": "library", "name": name, "version": version,
            "purl": f"pkg:deb/debian/{urllib.parse.quote(name)}@{urllib.parse.quote(version)}?arch={architecture}",
            "properties": [{"name": "kiln:shipped", "value": str(is_brought).lower()}]}


for words in [[], *([command] for command in re.findall(r"^  (\w+) ", said(kiln, "--help"), re.M))]:
    put(f"share/man/man1/{'-'.join(['kiln', *words])}.1.gz", gzip.compress(said(kiln, "man", *words).encode(), mtime=0))
for shell, name in COMPLETIONS.items():
    put(f"share/{name}", said(kiln, "completion", shell).encode())

if shutil.which("dpkg-query"):  # elsewhere it runs with the libraries that it was built with
    components = [component(pathlib.Path("/usr/include", header), True) for header in COMPILED_IN]
    for name, path in re.findall(r"(\S+) => (\S+)", said("ldd", kiln)):
        if name.startswith(BROUGHT):
            put(f"lib/kiln/{name}", pathlib.Path(path).read_bytes())
        components.append(component(pathlib.Path(path), name.startswith(BROUGHT)))
    itself = {"type": "application", "name": "kiln", "version": said(kiln, "version").split()[1],
              "licenses": [{"license": {"id": "Apache-2.0"}}]}
    bill = {"bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1, "metadata": {"component": itself},
            "components": [each for _, each in sorted({each["name"]: each for each in components}.items())]}
    put("share/kiln/sbom.cdx.json", (json.dumps(bill, indent=2) + "\n").encode())
