#!/usr/bin/env python3
"""Every key, path and format version that the source stores is in the table of stored formats in docs/reference/compatibility.md.

A stored name is a string literal "kiln-…", or the first component of a path below /etc/kiln, /run/kiln or /var/lib/kiln.
A version is a numeric constant whose name ends in Format, Version or CurrentDefaults.
With --self-test, it verifies that planted names and versions are noticed.
"""

import functools
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = "docs/reference/compatibility.md"
NAME = re.compile(r'(?<=["`:])kiln-[a-z][a-z0-9-]*(?=["`A-Z])|/(?:etc|run|var/lib)/kiln/[a-z][a-z0-9-]*')
# Names of units, users, temporary files and chassis of a test.
NOT_STORED = {
    "kiln-bgp-links", "kiln-bridge-", "kiln-copy", "kiln-firewall", "kiln-guard", "kiln-provider", "kiln-reach", "kiln-relay",
    "kiln-sandbox", "kiln-sandbox-", "kiln-ssh-", "kiln-stopped", "kiln-support", "kiln-support-", "kiln-witness",
    "kiln-podman", "kiln-workload-", "/var/lib/kiln/install",
    # A key of routers whose value is only changed, and never read.
    "kiln-recompute",
    # Files that are generated from the configuration.
    "/etc/kiln/attach-hook",
    "/etc/kiln/firewall", "/etc/kiln/log-", "/etc/kiln/ovn", "/etc/kiln/ovn-controller", "/etc/kiln/ovn-nb", "/etc/kiln/ovn-northd",
    # Empty lock files.
    "/run/kiln/action", "/run/kiln/copies", "/run/kiln/guard",
}
VERSION = re.compile(r'\b(k\w*(?:Format|Version|CurrentDefaults)) *[={] *"?(?:kiln)?(\d+(?:\.\d+)?)')
# Each constant, and words from the first cell of its row.
VERSIONED = {
    "kAttachmentFormat": "attached interfaces",
    "kCheckRecordFormat": "results of the checks", "kCurrentDefaults": "defaults of the shorthands", "kFormat": "[backup]",
    "kJournalFormat": "[journal]", "kLeftFormat": "lock", "kLoadedFormat": "have loaded", "kPatchRecordVersion": "patch ids",
    "kPinsVersion": "[pins]", "kPlanFormat": "saved plan", "kPortsFileFormat": "ports of podman",
    "kProviderNetworksFormat": "files of the provider", "kRecordFormat": "objects of the provider",
    "kRolledBackFormat": "commit that was rolled back", "kTokenFormat": "tokens of the provider",
    "kUndoFormat": "record for a rollback",
}
NOT_VERSIONS = {"kOpenFlowVersion", "kRandomVersion"}


@functools.cache
def table() -> str:
    section = (ROOT / PAGE).read_text().split("\n## Stored formats\n")[1].split("\n## ")[0]
    return "\n".join(line for line in section.splitlines() if line.startswith("|"))


def is_listed(constant: str, version: str) -> bool:
    rows = [line.split(" | ") for line in table().splitlines()[2:]]
    return constant in VERSIONED and any(VERSIONED[constant] in row[0] and row[2] == version for row in rows)


def unlisted(source: str) -> list[str]:
    names = set(NAME.findall(source)) - NOT_STORED
    versions = [f"{name} = {version}" for name, version in VERSION.findall(source)
                if name not in NOT_VERSIONS and not is_listed(name, version)]
    return sorted(names - set(NAME.findall(table()))) + versions


def check() -> list[str]:
    sources = [path for path in sorted((ROOT / "src").rglob("*")) if path.suffix in (".cc", ".h", ".sh") and "_test" not in path.name]
    return [
        f"{path.relative_to(ROOT)}: `{name}` is not in the table of stored formats in {PAGE}"
        + (", or not in VERSIONED of this test" if " = " in name else "")
        for path in sources
        for name in unlisted(path.read_text())
    ]


def self_test() -> list[str]:
    found = unlisted('"kiln-owner" "kiln-own" "kiln-new-" + name, "external_ids:kiln-x" >/etc/kiln/new "/etc/kiln/deployment"')
    found += unlisted('>/run/kiln/new kPlanFormat = "2.0"; kPlanFormat = "2.1"; kCurrentDefaults = 99; kNewFormat{1};')
    planted = ["/etc/kiln/new", "kiln-new-", "kiln-own", "kiln-x",
               "/run/kiln/new", "kPlanFormat = 2.1", "kCurrentDefaults = 99", "kNewFormat = 1"]
    return [] if found == planted else [f"planted names: found {found}"]


if __name__ == "__main__":
    sys.exit("\n".join(self_test() if sys.argv[1:] == ["--self-test"] else check()) or 0)
