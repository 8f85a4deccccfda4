#!/usr/bin/env python3
"""Every key and path that the source stores is in the table of stored formats in docs/reference/releases.md.

A stored name is a string literal "kiln-…", or the first component of a path below /etc/kiln or /var/lib/kiln.
With --self-test, it verifies that planted names are noticed.
"""

import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = "docs/reference/releases.md"
NAME = re.compile(r'(?<=["`:])kiln-[a-z][a-z0-9-]*(?=["`A-Z])|/(?:etc|var/lib)/kiln/[a-z][a-z0-9-]*')
# Names of units, users, temporary files and chassis of a test.
NOT_STORED = {
    "kiln-bgp-links", "kiln-bridge-", "kiln-copy", "kiln-firewall", "kiln-guard", "kiln-provider", "kiln-reach", "kiln-relay",
    "kiln-sandbox", "kiln-sandbox-", "kiln-ssh-", "kiln-stopped", "kiln-support", "kiln-support-", "kiln-witness",
    "kiln-podman", "kiln-workload-", "/var/lib/kiln/install",
    # Files that are generated from the configuration.
    "/etc/kiln/firewall", "/etc/kiln/log-", "/etc/kiln/ovn", "/etc/kiln/ovn-controller", "/etc/kiln/ovn-nb", "/etc/kiln/ovn-northd",
}


def unlisted(source: str) -> list[str]:
    names = set(NAME.findall(source)) - NOT_STORED
    if not names:
        return []
    section = (ROOT / PAGE).read_text().split("\n## Stored formats\n")[1].split("\n## ")[0]
    table = "\n".join(line for line in section.splitlines() if line.startswith("|"))
    return sorted(names - set(NAME.findall(table)))


def check() -> list[str]:
    sources = [path for path in sorted((ROOT / "src").rglob("*")) if path.suffix in (".cc", ".h", ".sh") and "_test" not in path.name]
    return [
        f"{path.relative_to(ROOT)}: `{name}` is not in the table of stored formats in {PAGE}"
        for path in sources
        for name in unlisted(path.read_text())
    ]


def self_test() -> list[str]:
    found = unlisted('"kiln-owner" "kiln-own" "kiln-new-" + name, "external_ids:kiln-x" >/etc/kiln/new "/etc/kiln/deployment"')
    return [] if found == ["/etc/kiln/new", "kiln-new-", "kiln-own", "kiln-x"] else [f"planted names: found {found}"]


if __name__ == "__main__":
    sys.exit("\n".join(self_test() if sys.argv[1:] == ["--self-test"] else check()) or 0)
