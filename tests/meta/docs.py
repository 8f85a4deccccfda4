#!/usr/bin/env python3
"""docs.py ROOT KILN: checks that the docs match the program.

Every example validates, and so does every `toml` block that has [cluster]. Every `json` block is JSON, line by line if it is
a log. Every relative link and anchor has a target, and the index lists every page. Every `kiln WORD --OPTION` is a command
with that option. The command reference names the commands that have --json. Every page that the sources mention exists.
"""

import fnmatch
import functools
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import textwrap
import tomllib

from links import broken_links, links

root, kiln = pathlib.Path(sys.argv[1]), sys.argv[2]
wrong = []


def validate(place, path):
    done = subprocess.run([kiln, "validate", str(path)], capture_output=True, text=True)
    if done.returncode != 0:
        wrong.append(f"{place}: kiln validate: {done.stdout}{done.stderr}")


@functools.cache
def help_of(command):
    return subprocess.run([kiln, command, "--help"], capture_output=True, text=True).stdout


def is_json(text):
    try:
        json.loads(text)
        return True
    except ValueError:
        return False


manual = sorted((root / "docs").rglob("*.md"))
pages = [*sorted(root.glob("*.md")), root / "lab/README.md", root / "tests/compat/README.md", *manual]
examples = sorted([*(root / "examples").glob("*.toml"), *(root / "examples/company").glob("*.toml")])
commands = set(re.findall(r"^  (\w+) ", subprocess.run([kiln, "--help"], capture_output=True, text=True).stdout, re.M))
if not examples or not commands:
    wrong.append(f"found {len(examples)} examples and {len(commands)} commands")
for example in examples:
    validate(example.relative_to(root), example)

index = root / "docs/README.md"
listed = {target for _, target, _ in links(index)}
wrong += [f"docs/README.md: {page.relative_to(root)} is not listed" for page in manual if page != index and page.resolve() not in listed]

# Messages and comments refer to pages by their path.
for where in ("src", "examples", "schemas", "bench", "tests/fault", "tests/golden", "tests/lab", "tests/property", "tests/support"):
    for path in sorted(path for path in (root / where).rglob("*") if path.is_file()):
        for page in sorted(set(re.findall(r"\bdocs/[\w/-]+(?:\.md)?", path.read_text(errors="replace")))):
            if not (root / page).exists():
                wrong.append(f"{path.relative_to(root)}: there is no page {page}")

reference = " ".join((root / "docs/reference/commands.md").read_text().split())
named = re.search(r"These commands accept `--json`: (.*?)\.", reference)
said = set(re.findall(r"`(\w+)`", named[1])) if named else set()
have = {command for command in commands if "--json" in help_of(command)}
if said != have:
    wrong.append(f"docs/reference/commands.md: the list for --json wrongly has {sorted(said - have)} and lacks {sorted(have - said)}")

written = [path.read_text() for where in ("src", "tests") for path in (root / where).rglob("*_test.cc")]
tests = {".".join(named) for text in written for named in re.findall(r"^TEST(?:_[PF])?\((\w+),\s*(\w+)\)", text, re.M)}
# examples/everything.toml has every key of the schema.
def keys_of(schema, path=()):
    for key, value in schema.get("properties", {}).items():
        yield (*path, key)
        yield from keys_of(value, (*path, key))
    for more in (schema.get("additionalProperties"), schema.get("items")):
        if isinstance(more, dict):
            yield from keys_of(more, (*path, "*"))


def has(table, path):
    if not path:
        return True
    inner = table.values() if path[0] == "*" and isinstance(table, dict) else table if path[0] == "*" else [table.get(path[0])]
    return any(value is not None and (len(path) == 1 or (isinstance(value, (dict, list)) and has(value, path[1:]))) for value in inner)


everything = tomllib.loads((root / "examples/everything.toml").read_text())
for path in keys_of(json.loads((root / "schemas/kiln.schema.json").read_text())):
    elsewhere = path[0] == "defaults" and len(path) > 2 or path[2:3] in (("ssh",), ("logging",)) and has(everything, path[2:])
    elsewhere = elsewhere or path == ("cluster", "central-ips")  # excludes what most keys are for: datapath-only.toml
    elsewhere = elsewhere or path == ("packages", "files")  # wants a folder with packages
    elsewhere = elsewhere or path[0] in ("northbound", "southbound")  # of another mode: existing-ovn.toml
    elsewhere = elsewhere or path[:2] == ("provider", "sso") and path[2:] in (("group",), ("group-attribute",), ("role-id",))  # exclude `user`
    elsewhere = elsewhere or path in (("provider", "nodes"), ("provider", "program"))  # change what its paths mean
    elsewhere = elsewhere or path[2:] == ("certs", "*", "ca-cert")  # only for an adopted ovn-controller
    elsewhere = elsewhere or path[0] in ("modules", "variables")  # need a second file: examples/company
    elsewhere = elsewhere or path[-1] == "description" and has(everything, ("switches", "*", "description"))  # the same in each table
    elsewhere = elsewhere or path[0] == "git"  # wants signed commits
    elsewhere = elsewhere or path[:2] == ("ca", "sign")  # of another mode
    elsewhere = elsewhere or {"bgp", "uplink"} & set(path) and path[-1] in (root / "docs/guides/bgp.md").read_text()
    elsewhere = elsewhere or "uplink" in path and path[-1] in (root / "docs/guides/uplinks.md").read_text()
    if path[0] != "include" and path[-1] not in ("file", "command") and not elsewhere and not has(everything, path):
        wrong.append(f"examples/everything.toml: {'.'.join(path)} is missing")

blocks = 0
with tempfile.TemporaryDirectory() as folder:
    # The README includes the nodes that ./try writes.
    (pathlib.Path(folder) / "nodes.toml").write_text('[nodes."n[1-3]"]\naddress = "192.0.2.{n+10}"\n')
    for page in pages:
        text = page.read_text()
        name = page.relative_to(root)
        for run, language, block in re.findall(r"(^`[\w.]+`:\n\n)?^ *```(\w+)\n(.*?)^ *```$", text, re.M | re.S):
            blocks += 1
            block = textwrap.dedent(block)
            # What a page calls by a file's name is run with the page (tests/lab/run_page.py).
            if language == "toml" and "[cluster]" in block and not run:
                file = pathlib.Path(folder) / "kiln.toml"
                file.write_text(block)
                validate(name, file)
            if language == "json" and not is_json(block) and not all(is_json(line) for line in block.splitlines()):
                wrong.append(f"{name}: not JSON: {block}")
        wrong += [f"{name}: {problem}" for problem in broken_links(page)]
        for test in re.findall(r"`([A-Z]\w+\.(?:\w+\*?|\*))`", text) if name.name == "guarantees.md" else []:
            if not fnmatch.filter(tests, test):
                wrong.append(f"{name}: there is no test {test}")
        lines = "".join(f"\n$ {line}" for block in re.findall(r"^```sh\n(.*?)^```$", text, re.M | re.S) for line in block.splitlines())
        for word, rest in re.findall(r"(?:`|^ *\$ )kiln ([a-z]+)((?:[ \t][^`|\n]*)?)(?:`|\||$)", text + lines, re.M):
            if word not in commands:
                wrong.append(f"{name}: there is no command `kiln {word}`")
                continue
            for option in re.findall(r"(?<=\s)(--?[a-z][a-z-]*)", rest.split(" -- ")[0]):
                if not re.search(rf"(?<![\w-]){option}(?![\w-])", help_of(word)):
                    wrong.append(f"{name}: `kiln {word}` has no option {option}")

print(f"{len(pages)} pages, {blocks} blocks, {len(examples)} examples")
print(*wrong, sep="\n")
sys.exit(bool(wrong))
