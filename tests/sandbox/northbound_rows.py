#!/usr/bin/env python3
"""Prints the logical rows of the database in $OVN_NB_DB, one on each line, without the columns that daemons write.

    northbound_rows.py                   with kiln's marks
    northbound_rows.py --without-marks   without them
    northbound_rows.py --remove-marks    prints nothing, and removes the marks from the database
"""
import json
import os
import subprocess
import sys

DAEMON_COLUMNS = {"_version", "dynamic_addresses", "status", "tag", "up"}
SERVER_TABLES = {"Connection", "NB_Global", "SSL"}


def client(*arguments):
    command = ["ovsdb-client", arguments[0], os.environ["OVN_NB_DB"], *arguments[1:]]
    return json.loads(subprocess.run(command, check=True, capture_output=True, text=True).stdout)


def transact(operations):
    results = client("transact", json.dumps(["OVN_Northbound", *operations]))
    if any(result is None or "error" in result for result in results):
        sys.exit(str(results))
    return results


def without_marks(ids):
    return ["map", [pair for pair in ids[1] if not pair[0].startswith("kiln")]]


def main(option=""):
    tables = sorted(client("get-schema", "OVN_Northbound")["tables"])
    results = transact({"op": "select", "table": table, "where": []} for table in tables)
    rows = [(table, row) for table, result in zip(tables, results, strict=True) for row in result["rows"]]
    for _, row in rows:
        if option and "external_ids" in row:
            row["external_ids"] = without_marks(row["external_ids"])
    if option == "--remove-marks":
        transact(
            {"op": "update", "table": table, "where": [["_uuid", "==", row["_uuid"]]], "row": {"external_ids": ids}}
            for table, row in rows
            if (ids := row.get("external_ids"))
        )
        return
    lines = [
        f"{table} {json.dumps({name: row[name] for name in row.keys() - DAEMON_COLUMNS}, sort_keys=True)}\n"
        for table, row in rows
        if table not in SERVER_TABLES
    ]
    sys.stdout.writelines(sorted(lines))


if __name__ == "__main__":
    main(*sys.argv[1:])
