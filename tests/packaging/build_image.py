#!/usr/bin/env python3
"""build_image.py CONTAINERFILE CONTEXT ROOT MIRROR: runs the steps of a Containerfile without a container engine.

FROM creates a fresh Debian root in ROOT from MIRROR, as Debian's own images are created. An instruction or a form of one
that this script does not implement is an error. It needs root and mmdebstrap.
"""

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def instructions(text: str) -> list[list[str]]:
    joined = re.sub(r"^\s*#.*\n", "", text, flags=re.MULTILINE).replace("\\\n", "")
    return [line.split(maxsplit=1) for line in joined.splitlines() if line.strip()]


def create_root(image: str, root: Path, mirror: str) -> None:
    match = re.fullmatch(r"debian:([a-z]+)-slim", image)
    if not match:
        sys.exit(f"cannot create the image {image}")
    proxies = subprocess.run(["apt-config", "dump", "Acquire::http::Proxy", "Acquire::https::Proxy"],
                             check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()
    options = [f"--aptopt={option}" for option in ['Acquire::Check-Valid-Until "false";', *proxies]]
    options += [f"--dpkgopt=path-exclude=/usr/share/{name}/*" for name in ("doc", "info", "locale", "man")]
    options.append("--dpkgopt=force-unsafe-io")
    subprocess.run(["mmdebstrap", "--mode=root", "--variant=minbase", "--quiet", *options, match[1], root, mirror], check=True)
    # Debian's images start no service during an installation, and an engine provides the host's name resolution.
    policy = root / "usr/sbin/policy-rc.d"
    policy.write_text("#!/bin/sh\nexit 101\n")
    policy.chmod(0o755)
    for name in ("etc/hosts", "etc/resolv.conf"):
        shutil.copyfile(Path("/", name), root / name)


def run(command: list[str], root: Path) -> None:
    subprocess.run(["unshare", "--pid", "--fork", "--kill-child", f"--root={root}", "--mount-proc",
                    "/usr/bin/env", "-i", f"PATH={PATH}", "HOME=/root", *command], check=True)


def add(pattern: str, target: str, context: Path, root: Path) -> None:
    archives = sorted(context.glob(pattern))
    if not archives or not pattern.endswith(".tar.gz") or not target.endswith("/"):
        sys.exit(f"cannot unpack {pattern} into {target}")
    for archive in archives:
        subprocess.run(["tar", "-xzf", archive, "-C", root / target.lstrip("/")], check=True)


def main() -> None:
    containerfile, context, root = map(Path, sys.argv[1:4])
    for word, rest in instructions(containerfile.read_text(encoding="utf-8")):
        print(word, rest, flush=True)
        if word == "FROM":
            create_root(rest, root, sys.argv[4])
        elif word == "RUN":
            run(["/bin/sh", "-c", rest], root)
        elif word == "ADD":
            pattern, target = rest.split()
            add(pattern, target, context, root)
        elif word == "CMD":  # An engine would only record it.
            run(json.loads(rest), root)
        else:
            sys.exit(f"{word} is not implemented")


if __name__ == "__main__":
    main()
