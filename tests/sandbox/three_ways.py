#!/usr/bin/env python3
"""three_ways.py FILE [OPTION…]: applies FILE directly, as a saved plan and by `kiln watch`, each time to the same rows.

It fails unless all ways leave the same rows and report the same findings, and the first two exit with the same code.
The database at $OVN_NB_DB is put back after each way. `kiln watch` has no options, so it is left out if there are any.
"""

import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile

KILN = os.environ["KILN"]
WRITTEN_BY_OVN = ("up", "status", "dynamic_addresses", "tag", "_version")
COUNTERS = ("nb_cfg", "sb_cfg", "hv_cfg", "nb_cfg_timestamp", "sb_cfg_timestamp", "hv_cfg_timestamp")


def call(method, *params):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(os.environ["OVN_NB_DB"].removeprefix("unix:"))
        connection.sendall(json.dumps({"id": 0, "method": method, "params": ["OVN_Northbound", *params]}).encode())
        answer = b""
        while not answer.endswith(b'"error":null}'):
            answer += connection.recv(1 << 20)
    return json.loads(answer)["result"]


def read_rows():
    tables = list(call("get_schema")["tables"])
    results = call("transact", *({"op": "select", "table": table, "where": []} for table in tables))
    return {(table, row.pop("_uuid")[1]): {name: value for name, value in row.items() if name not in WRITTEN_BY_OVN + COUNTERS}
            for table, result in zip(tables, results, strict=True) for row in result["rows"]}


def put_back(before):
    now = read_rows()
    operations = []
    for table, uuid in before.keys() | now.keys():
        where = [["_uuid", "==", ["uuid", uuid]]]
        row = before.get((table, uuid))
        if row is None:
            operations.append({"op": "delete", "table": table, "where": where})
        elif (table, uuid) not in now:
            operations.append({"op": "insert", "table": table, "uuid": uuid, "row": row})
        elif row != now[table, uuid]:
            operations.append({"op": "update", "table": table, "where": where, "row": row})
    errors = [result for result in call("transact", *operations) if result and "error" in result]
    assert not errors, errors


def kiln(scratch, *words):
    state = tempfile.mkdtemp(dir=scratch)
    return subprocess.run([KILN, *words], capture_output=True, text=True, check=False, env={**os.environ, "XDG_STATE_HOME": state})


def findings(run):
    """The slugs of the errors and warnings, and the problems that remain."""
    report = json.loads(run.stdout or "{}")
    slugs = set(re.findall(r"^\S.*(?:error|warning): .* \[([a-z-]+)\]$", run.stderr, re.MULTILINE))
    problems = {(trouble["resource"], trouble["seen"]) for trouble in report.get("troubles", [])}
    problems.update(re.findall(r"^(\S+) on \S+: (.*?)(?: \(\S+:\d+\))?; fix: ", "\n".join(report.get("remaining", [])), re.MULTILINE))
    return slugs, problems


def directly(scratch, file, options):
    return kiln(scratch, "apply", file, "--auto-approve", "--json", *options)


def as_saved_plan(scratch, file, options):
    planned = kiln(scratch, "plan", file, "-o", f"{scratch}/saved.plan", *(word for word in options if not word.startswith("--allow-delete")))
    if planned.returncode == 3:
        planned.stdout = ""
        return planned
    return kiln(scratch, "apply", f"{scratch}/saved.plan", "--json", *(word for word in options if word.startswith(("--sandbox", "--allow-delete"))))


def by_watcher(scratch, file, _options):
    clone = pathlib.Path(scratch, "clone")
    clone.mkdir()
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", f"{scratch}/key"], check=True)
    (clone / "signers").write_text("a@localhost " + pathlib.Path(scratch, "key.pub").read_text())
    shutil.copy(file, clone / "kiln.toml")
    with open(clone / "kiln.toml", "a") as text:
        text.write('\n[git]\nallowed-signers = "signers"\n[watch]\nbranch = "main"\napply = ["everything"]\n')
    git = ["git", "-C", clone, "-c", "user.name=a", "-c", "user.email=a@localhost", "-c", "gpg.format=ssh"]
    for words in (["init", "-q", "-b", "main"], ["add", "."], ["commit", "-q", f"-S{scratch}/key", "-m", "All"], ["remote", "add", "origin", "."]):
        subprocess.run([*git, *words], check=True)
    return kiln(scratch, "watch", clone / "kiln.toml", "--json")


def difference(one, other):
    if isinstance(one, dict):
        one, other = ({key: row for key, row in a.items() if b.get(key) != row} for a, b in ((one, other), (other, one)))
    return f"{str(one)[:1000]}\ninstead of {str(other)[:1000]}"


def main(file, *given):
    options = [word for word in " ".join(given).replace("--allow-delete ", "--allow-delete=").split() if word not in ("--json", "-v", "--verbose")]
    before = read_rows()
    results = {}
    with tempfile.TemporaryDirectory() as scratch:
        for way in (directly, as_saved_plan) if options else (directly, as_saved_plan, by_watcher):
            run = way(scratch, file, options)
            rows = {key: row for key, row in read_rows().items() if key[0] != "NB_Global"}
            results[way] = run, {"rows": rows, "findings": findings(run), "exit code": run.returncode}
            put_back(before)
    first, expected = results.pop(directly)
    for way, (run, seen) in results.items():
        for part, value in seen.items():
            if value != expected[part] and (way, part) != (by_watcher, "exit code"):
                sys.exit(f"{way.__name__}: other {part} than a direct apply: {difference(value, expected[part])}\n"
                         f"{run.stderr[-1500:]}{run.stdout[-1500:]}\n--- directly\n{first.stderr[-1500:]}")


main(*sys.argv[1:])
