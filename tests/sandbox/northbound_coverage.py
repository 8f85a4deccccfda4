#!/usr/bin/env python3
"""Checks that every column of a northbound schema is in the catalog or in northbound_coverage.txt, but not in both.

    northbound_coverage.py SCHEMA

The catalog is read from docs/reference/kinds.md, which is generated from it.
"""
import json
import re
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
STATUSES = {"supported", "daemon", "left-out"}


def catalog_columns(tables):
    """Returns the columns of the row kinds: those with a key, the marks, and those that hold other kinds."""
    page = (HERE.parents[1] / "docs/reference/kinds.md").read_text()
    kinds = re.findall(r"^- manages: The row of (\w+): (.*kiln-owner.*)", page, re.M)
    found = {(table, name) for table, text in kinds for name in re.findall(r"`(\w+)(?::kiln-owner)?`", text)}
    children = {table for table, _ in kinds if not tables[table].get("isRoot")}
    for table, _ in kinds:
        for name, column in tables[table]["columns"].items():
            key = column["type"].get("key") if isinstance(column["type"], dict) else None
            if isinstance(key, dict) and key.get("refTable") in children and key.get("refType") != "weak":
                found.add((table, name))
    return found


def listed_columns(tables):
    found = set()
    for line in (HERE / "northbound_coverage.txt").read_text().splitlines():
        if not line or line.startswith("#"):
            continue
        place, status, _reason = line.split(maxsplit=2)
        if status not in STATUSES:
            sys.exit(f"{place}: unknown status {status}")
        table, _, names = place.partition(".")
        found |= {(table, name) for name in (names.split(",") if names else tables[table]["columns"])}
    return found


def main(path):
    tables = json.loads(Path(path).read_text())["tables"]
    schema = {(table, name) for table in tables for name in tables[table]["columns"]}
    catalog, listed = catalog_columns(tables), listed_columns(tables)
    problems = [
        f"{table}.{name} {problem}"
        for columns, problem in (
            (schema - catalog - listed, "is neither in the catalog nor in northbound_coverage.txt"),
            (catalog & listed, "is in the catalog; remove it from northbound_coverage.txt"),
            ((catalog | listed) - schema, "is not in the schema"),
        )
        for table, name in sorted(columns)
    ]
    return "\n".join(problems) or 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
