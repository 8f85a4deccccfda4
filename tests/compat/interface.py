#!/usr/bin/env python3
"""Checks that everything in released_interface.txt is still offered, with the same type. Additions pass.

usage: interface.py ROOT KILN                       check a source tree and its binary
       interface.py --record ROOT KILN [OUTPUTS...] add a release to the snapshot (see README.md)
"""

import pathlib
import re
import sys

from interface_facts import JSON_TYPES, Facts, binary_facts, collect, output_facts, source_facts

SNAPSHOT = pathlib.Path(__file__).with_name("released_interface.txt")
HEADER = "# What released versions of kiln offer to programs. Lines are only ever added or extended: see README.md.\n"


def read_snapshot(path: pathlib.Path = SNAPSHOT) -> Facts:
    lines = [line.partition(" = ") for line in path.read_text().splitlines() if not line.startswith("#")]
    return {name: set(words.split()) for name, _, words in lines}


def write_snapshot(facts: Facts, path: pathlib.Path = SNAPSHOT) -> None:
    lines = [f"{name} = {' '.join(sorted(words))}" if words else name for name, words in sorted(facts.items())]
    path.write_text(HEADER + "\n".join(lines) + "\n")


def find_breaks(released: Facts, current: Facts) -> list[str]:
    """One line for each released fact that a program can no longer rely on."""
    breaks = []
    for name, words in released.items():
        if name not in current:
            breaks.append(f"{name}: is gone")
            continue
        kind = name.partition(" ")[0]
        # A key of the configuration may become optional, and may accept more types. An output may do neither.
        lost = words - current[name] - ({"required"} if kind == "toml" else set())
        new_types = (current[name] - words) & set(JSON_TYPES.values()) if kind in ("json", "schema") else set()
        if lost or new_types:
            breaks.append(f"{name}: was `{' '.join(sorted(words))}`, is `{' '.join(sorted(current[name]))}`")
    for name in sorted(current.keys() - released.keys()):
        table = re.sub(r"[\w-]+$", "", name).removesuffix(".")
        if name.startswith("toml ") and "required" in current[name] and (table in released or table == "toml "):
            breaks.append(f"{name}: is new and required, so existing configurations are refused")
    return breaks


def main(arguments: list[str]) -> int:
    records = arguments[:1] == ["--record"]
    paths = [pathlib.Path(argument) for argument in arguments[records:]]
    if len(paths) < 2 or (len(paths) > 2 and not records):
        print(__doc__, file=sys.stderr)
        return 64
    released = read_snapshot()
    current = collect(source_facts(paths[0]), binary_facts(paths[1], released), *map(output_facts, paths[2:]))
    if records:
        write_snapshot({name: released.get(name, set()) | current.get(name, set()) for name in released | current})
        return 0
    breaks = find_breaks(released, current) if released else [f"{SNAPSHOT} is empty"]
    for line in breaks:
        print(line)
    if breaks:
        print("Programs rely on these. Restore them, and add the new form beside them (docs/reference/compatibility.md).")
        return 1
    print(f"all {len(released)} released facts hold, and {len(current) - len(released)} are new")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
