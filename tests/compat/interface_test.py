#!/usr/bin/env python3
"""interface_test.py ROOT KILN: interface.py reports planted removals and type changes, and accepts additions.

The changes are planted in a copy of the files that it reads, and in a wrapper around the real binary.
"""

import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile

# Each entry: a file, a regular expression, its replacement, and the facts that must be reported.
IN_FILES = [
    ("src/cli/exit_code.h", r"stale = 5", "stale = 11", ["exit-code stale"]),
    ("src/cli/exit_code.h", r"  usage = 64,", "  added = 12,\n  usage = 64,", []),
    ("docs/reference/messages.md", r"## unknown-key\n", "## unknown-name\n", ["slug unknown-key"]),
    ("tests/golden/outputs/status.json", r'"reachable"', '"up"', ["json status nodes[].reachable"]),
    ("tests/golden/outputs/status.json", r'"ports": 0', '"ports": "0"', ["json status chassis[].ports"]),
    ("tests/golden/outputs/status.json", r'"healthy"', '"added": 1, "healthy"', []),
    ("tests/golden/outputs/watch.json", r'"in_charge": ""(?=,\n  "left": null)', '"in_charge": null',
     ["json watch in_charge"]),
    ("tests/golden/outputs/apply.json", r"nothing-to-do", "no-changes", ["json-value apply result"]),
    ("tests/golden/outputs/metrics.prom", r"kiln_node_up gauge", "kiln_node_up counter", ["metric kiln_node_up"]),
    ("tests/golden/outputs/metrics.prom", r"(kiln_raft_leader.*)database=", r"\1db=",
     ["metric-label kiln_raft_leader database"]),
    ("tests/golden/outputs/doctor-metrics.prom", r'state="unbound"', 'state="free"',
     ["metric-label kiln_doctor_gateways state"]),
    ("tests/golden/outputs/apply.rollback.json", r'"kept"', '"left"',
     ["json apply rollback.kept", "json apply rollback.kept[]"]),
    ("tests/golden/outputs/ports.json", r'"disabled"', '"off"', ["json-value ports ports[].state"]),
    ("docs/reference/doctor.md", r"\| `tunnels` \|", "| `overlay` |", ["json-value doctor checks[].check"]),
    ("schemas/plan.schema.json", r'"server_id"', '"sid"', ["schema plan steps[].actions[]<kick-member>.server_id"]),
    ("schemas/event.schema.json", r'"heartbeat"', '"tick"', ["schema-value event event"]),
]
# Each entry: a pattern of sh for the arguments, the commands to run instead, and the facts that must be reported.
IN_BINARY = [
    ("--help", 'kiln "$@" | sed "/^  version /d"', ["command version", "flag version --help"]),
    ("'plan --help'", 'kiln "$@" | sed "s/--detailed-exitcode/--added-flag/; s/-o, --out/    --out/"',
     ["flag plan --detailed-exitcode", "flag plan -o"]),
    ("'init --help'", 'kiln "$@" | sed "s/--force /--force WHEN /"', ["flag init --force"]),
    ("'ca --help'", 'kiln "$@" | sed "s/|rotate//"', ["command ca rotate"]),
    ("*--graph=dot*", "exit 64", ["flag-value plan --graph"]),
    ("'ports '*' csv'", 'kiln "$@" | sed "1s/port,name/name,port/"', ["csv-column ports port", "csv-column ports name"]),
    ("'validate missing.toml'", "exit 1", ["exit-code of `kiln validate missing.toml`"]),
    ("'plan '*' --json'", 'kiln "$@" | sed "s/exit_code/code/"; exit 3', ["json error exit_code"]),
    ("schema", f"kiln schema | {shlex.quote(sys.executable)} -c " + shlex.quote("""
import json, sys
schema = json.load(sys.stdin)
tables = {name: table.get("properties") for name, table in schema["properties"].items()}
del tables["cluster"]["adopt"]
tables["central"]["count"]["type"] = "string"
tables["ca"]["mode"]["anyOf"][0]["enum"].remove("provided")
tables["ssh"]["port"]["type"] = ["integer", "string"]
tables["ssh"]["added"] = tables["ssh"]["needed"] = {"type": "string"}
schema["properties"]["ssh"]["required"] = ["needed", "user"]
json.dump(schema, sys.stdout)
"""), ["toml cluster.adopt", "toml central.count", "toml-value ca.mode", "toml ssh.needed", "toml ssh.user"]),
]


def plant(source, kiln, root):
    for directory in ("schemas", "tests/golden/outputs"):
        shutil.copytree(source / directory, root / directory)
    for name in ("src/cli/exit_code.h", "docs/reference/messages.md", "docs/reference/doctor.md"):
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source / name, root / name)
    for name, pattern, replacement, _ in IN_FILES:
        (root / name).write_text(re.sub(pattern, replacement, before := (root / name).read_text()))
        if (root / name).read_text() == before:
            sys.exit(f"{name}: cannot plant a change, because nothing matches {pattern}")
    cases = "".join(f"  {pattern}) {commands} ;;\n" for pattern, commands, _ in IN_BINARY)
    (root / "kiln").write_text(f'#!/bin/sh\nkiln() {{ {shlex.quote(str(kiln))} "$@"; }}\n'
                               f'case $* in\n{cases}  *) kiln "$@" ;;\nesac\n')
    (root / "kiln").chmod(0o755)


def main():
    source, kiln = (pathlib.Path(argument).resolve() for argument in sys.argv[1:])
    with tempfile.TemporaryDirectory() as directory:
        root = pathlib.Path(directory)
        plant(source, kiln, root)
        done = subprocess.run([sys.executable, pathlib.Path(__file__).with_name("interface.py"), root, root / "kiln"],
                              stdout=subprocess.PIPE, text=True, check=False)
    expected = {name for entry in IN_FILES + IN_BINARY for name in entry[-1]}
    reported = {line.partition(": ")[0] for line in done.stdout.splitlines()[:-1]}
    problems = [f"not reported: {name}" for name in sorted(expected - reported)]
    # All flags of the removed command are gone with it.
    problems += [f"wrongly reported: {name}" for name in sorted(reported - expected) if name.split()[1] != "version"]
    if done.returncode != 1:
        problems.append(f"interface.py exited with {done.returncode}")
    print("\n".join(problems) or f"all {len(expected)} planted breaks were reported, and no addition")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
