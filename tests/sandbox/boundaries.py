#!/usr/bin/env python3
"""boundaries.py DATABASE: checks the northbound after each transaction in its file, and prints how many changed ports.

Each port of a host must be in a port group that has an ingress drop, the ACL for the replies of routers, and exactly one
ingress rule.
"""
import json
import pathlib
import subprocess
import sys
import tempfile

QUERY = ["OVN_Northbound",
         {"op": "select", "table": "Logical_Switch_Port", "where": [["type", "==", ""]], "columns": ["_uuid", "name"]},
         {"op": "select", "table": "Port_Group", "where": [], "columns": ["ports", "acls"]},
         {"op": "select", "table": "ACL", "where": [["direction", "==", "to-lport"]], "columns": ["_uuid", "action", "match"]}]


def uuids(value):
    return {atom[1] for atom in value[1]} if value[0] == "set" else {value[1]}


def port_count(lines):
    with tempfile.NamedTemporaryFile() as prefix:
        prefix.write(b"".join(lines))
        prefix.flush()
        answer = subprocess.run(["ovsdb-tool", "query", prefix.name, json.dumps(QUERY)], capture_output=True, check=True)
    ports, groups, acls = (result["rows"] for result in json.loads(answer.stdout))
    actions = {acl["_uuid"][1]: "replies" if "icmp4.type == {0, 3, 11}" in acl["match"] else acl["action"] for acl in acls}
    protected = set()
    for group in groups:
        if sorted(actions[acl] for acl in uuids(group["acls"]) if acl in actions) == ["allow-related", "drop", "replies"]:
            protected |= uuids(group["ports"])
    unprotected = [port["name"] for port in ports if port["_uuid"][1] not in protected]
    if unprotected:
        sys.exit(f"after transaction {len(lines) // 2}, {len(unprotected)} ports lack their rules, such as {unprotected[0]}")
    return len(ports)


def main(path):
    lines = pathlib.Path(path).read_bytes().splitlines(keepends=True)  # each record is a header and a line of JSON
    counts = [port_count(lines[:end]) for end in range(2, len(lines) + 1, 2)]
    print(sum(before != after for before, after in zip(counts, counts[1:], strict=False)))


if __name__ == "__main__":
    main(*sys.argv[1:])
