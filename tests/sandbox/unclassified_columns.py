#!/usr/bin/python3
"""unclassified_columns.py COLUMNS SCHEMA: fails for each column that the list lacks, and for each name that the schema lacks."""
import json
import sys
from fnmatch import fnmatchcase
from pathlib import Path

tables = json.loads(Path(sys.argv[2]).read_text())["tables"]
listed = {}
for place, kind, *names in (line.split() for line in Path(sys.argv[1]).read_text().splitlines() if line and line[0] != "#"):
    assert kind in ("probed", "partly", "unprobed", "ignored", "unsupported"), kind
    listed.setdefault(place, []).extend(names)

problems = [f"{table}.{column} is not classified" for table in tables for column in tables[table]["columns"]
            if not any(fnmatchcase(column, name) for name in listed.get(table, []) + listed["*"])]
problems += [f"{table}.{name} is not in the schema" for table in tables for name in listed.get(table, [])
             if not any(fnmatchcase(column, name) for column in tables[table]["columns"])]
sys.exit("\n".join(problems) or 0)
