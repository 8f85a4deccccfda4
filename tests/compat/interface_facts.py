"""Lists what a build of kiln offers to programs, as facts that can be compared.

A fact has a name, such as "json status nodes[].name", and a set of words, such as its types. README.md says
where each kind of fact comes from. Only commands that contact no host are run.
"""

import collections
import functools
import json
import pathlib
import re
import subprocess
import tempfile
from collections.abc import Iterator
from typing import Any

Facts = dict[str, set[str]]
Fact = tuple[str, str]  # a name and one word; "" where the name says everything

JSON_TYPES = {dict: "object", list: "array", str: "string", bool: "boolean", int: "integer", float: "number",
              type(None): "null"}
USAGE_ERROR = 64
# Fields whose values programs compare with fixed words.
ENUMERATED_FIELDS = {"check", "class", "outcome", "ran_on", "result", "served", "verdict"}
ENUMERATED_PATHS = {"ports ports[].state", "plan access[].effect", "trace protocol"}
ENUMERATED_LABELS = ENUMERATED_FIELDS | {"source", "state"}
# The fields of these objects depend on their `type`. plan.schema.json has them, generated from the code.
TYPED_OBJECTS = ("steps[].actions[]", "steps[].gates[]", "steps[].guards[]")
# The keys of these objects are data: node names, addresses, paths and step ids.
MAPS = ("address_owners", "applied", "change_origins", "digests", "origins", "rows")

FILES = {
    "valid.toml": '[cluster]\nname = "edge"\n[ca]\npassphrase = { env = "P" }\n[nodes.n1]\naddress = "192.0.2.11"\n',
    "invalid.toml": '[cluster]\nname = "edge"\nnames = 1\n[nodes.n1]\naddress = "192.0.2.11"\n'
                    '[nodes.n2]\naddress = "192.0.2.11"\n',
    "port.toml": '[cluster]\nname = "edge"\n[switches.web]\nsubnet = "10.0.1.0/24"\nports.web1 = {}\n',
    "untidy.toml": '[cluster]\nname="edge"\n',
}
# Command lines whose exit code is a fact, and the name of their JSON output if they have one.
RUNS = {
    "--version": "", "help plan": "", "completion bash": "", "completion zsh": "", "completion fish": "",
    "man plan": "", "explain unknown-key": "", "explain no-such-slug": "", "no-such-command": "",
    "validate --no-such-flag": "", "validate valid.toml": "", "validate missing.toml": "",
    "fmt --check untidy.toml": "", "show valid.toml": "",
    "validate invalid.toml --diagnostics=json": "validate", "validate missing.toml --diagnostics=json": "validate",
    "plan invalid.toml --json": "error", "plan missing.toml --json": "error",
    "ports port.toml --local --json": "ports", "vif netavark info": "netavark-info", "vif netavark create": "netavark-error",
}


class Binary:
    """Runs kiln in a scratch directory that holds FILES."""

    def __init__(self, path: pathlib.Path, directory: pathlib.Path) -> None:
        self.path = path.resolve()
        self.directory = directory
        for name, text in FILES.items():
            (directory / name).write_text(text)

    def run(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.path, *words], cwd=self.directory, env={"HOME": str(self.directory)},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)


def words_in(text: str) -> set[str]:
    return set(re.findall(r"[a-z][a-z-]*", text))


def accepted_values(kiln: Binary, command: str, flag: str, description: str, released: Facts) -> set[str]:
    """The fixed words that the parser accepts as the flag's value. `--help` keeps the command from running."""
    known = released.get(f"flag-value {command} {flag}", set())
    refusal = kiln.run(command, f"{flag}=?", "--help")
    if refusal.returncode != USAGE_ERROR:
        return known
    candidates = known | words_in(description) | words_in(refusal.stderr.partition("\n")[0].partition("?")[2])
    return {word for word in candidates if kiln.run(command, f"{flag}={word}", "--help").returncode == 0}


def command_facts(kiln: Binary, released: Facts) -> Iterator[Fact]:
    """The help is generated from the table that the parser uses."""
    values: dict[tuple[str, str], set[str]] = {}  # commands share options, so each is tried once
    for command in re.findall(r"^  ([a-z][a-z-]*) ", kiln.run("--help").stdout, re.MULTILINE):
        text = kiln.run(command, "--help").stdout
        yield f"command {command}", ""
        operands = re.findall(r"^usage: kiln \S+ \[options\](.*)", text, re.MULTILINE)[0]
        for subcommand in words_in(operands):
            yield f"command {command} {subcommand}", ""
        for short, flag, value, description in re.findall(
                r"^  (?:(-\w), |    )(--[a-z-]+)( [A-Z]+\b)?(.*(?:\n {20,}.*)*)", text, re.MULTILINE):
            for name in (short, flag) if short else (flag,):
                yield f"flag {command} {name}", "value" if value else "switch"
            if value and (flag, description) not in values:
                values[flag, description] = accepted_values(kiln, command, flag, description, released)
            for word in values.get((flag, description), set()):
                yield f"flag-value {command} {flag}", word


def run_facts(kiln: Binary) -> Iterator[Fact]:
    for line, output in RUNS.items():
        done = kiln.run(*line.split())
        yield f"exit-code of `kiln {line}`", str(done.returncode)
        if output and done.stdout:
            yield from document_facts(output, json.loads(done.stdout))


def inventory_facts(kiln: Binary) -> Iterator[Fact]:
    """The formats of `kiln ports` in which kiln chooses the names."""
    def listing(form: str) -> str:
        return kiln.run("ports", "port.toml", "--local", "--format", form).stdout
    for position, column in enumerate(listing("csv").partition("\n")[0].split(","), 1):
        yield f"csv-column ports {column}", str(position)
    for variable in re.findall(r" (\w+)=", listing("ansible")):
        yield f"ansible-variable ports {variable}", ""


def document_facts(output: str, value: Any, path: str = "") -> Iterator[Fact]:
    """The type of every value in one JSON document."""
    if path:
        yield f"json {output} {path}", JSON_TYPES[type(value)]
    if isinstance(value, str) and (path.rpartition(".")[2] in ENUMERATED_FIELDS or f"{output} {path}" in ENUMERATED_PATHS):
        yield f"json-value {output} {path}", value
    if isinstance(value, list):
        for item in value:
            yield from document_facts(output, item, path + "[]")
    if isinstance(value, dict) and not (output == "plan" and path in TYPED_OBJECTS):
        for key, item in value.items():
            yield from document_facts(output, item, f"{path}.{'*' if path in MAPS else key}".lstrip("."))


def output_facts(directory: pathlib.Path) -> Iterator[Fact]:
    """NAME.json and NAME.CASE.json hold one or more documents of the output NAME, and *.prom holds metrics."""
    decoder = json.JSONDecoder()
    for path in directory.glob("*.json"):
        text = path.read_text().strip()
        while text:
            document, end = decoder.raw_decode(text)
            yield from document_facts(path.name.partition(".")[0], document)
            text = text[end:].lstrip()
    for path in directory.glob("*.prom"):
        text = path.read_text()
        for name, kind in re.findall(r"^# TYPE (\w+) (\w+)", text, re.MULTILINE):
            yield f"metric {name}", kind
        for name, labels in re.findall(r"^(\w+)\{(.*)\} ", text, re.MULTILINE):
            for label, value in re.findall(r'(\w+)="([^"]*)"', labels):
                yield f"metric-label {name} {label}", value if label in ENUMERATED_LABELS else ""


def schema_facts(kind: str, prefix: str, root: Any, schema: Any, path: str = "") -> Iterator[Fact]:
    """The types and enumerated values of every key of a JSON Schema, and whether the key is required."""
    inner = functools.partial(schema_facts, kind, prefix, root)
    if "$ref" in schema:
        schema = root["definitions"][schema["$ref"].rpartition("/")[2]]
    for alternative in schema.get("anyOf", []) + schema.get("oneOf", []):
        properties = alternative.get("properties", {})
        tags = [properties[key]["enum"][0] for key in ("type", "event") if "enum" in properties.get(key, {})]
        yield from inner(alternative, path + "".join(f"<{tag}>" for tag in tags))
    types = schema.get("type", [])
    for name in [types] if isinstance(types, str) else types:
        yield f"{kind} {prefix}{path or '.'}", name
    for value in schema.get("enum", []):
        yield f"{kind} {prefix}{path}", JSON_TYPES[type(value)]
        if isinstance(value, str) and path != "format_version":
            yield f"{kind}-value {prefix}{path}", value or '""'
    for key, value in schema.get("properties", {}).items():
        place = f"{path}.{key}".lstrip(".")
        yield f"{kind} {prefix}{place}", "required" if key in schema.get("required", []) else "optional"
        yield from inner(value, place)
    for keyword, suffix in (("additionalProperties", ".*"), ("items", "[]")):
        if isinstance(schema.get(keyword), dict):
            yield from inner(schema[keyword], path + suffix)


def source_facts(root: pathlib.Path) -> Iterator[Fact]:
    for name, code in re.findall(r"^  (\w+) = (\d+),", (root / "src/cli/exit_code.h").read_text(), re.MULTILINE):
        yield f"exit-code {name}", code
    for slug in re.findall(r"^## (\S+)$", (root / "docs/reference/messages.md").read_text(), re.MULTILINE):
        yield f"slug {slug}", ""
    for check in re.findall(r"^\| `([a-z-]+)` \|", (root / "docs/reference/doctor.md").read_text(), re.MULTILINE):
        yield "json-value doctor checks[].check", check
    for path in (root / "schemas").glob("*.schema.json"):
        if (name := path.name.partition(".")[0]) != "kiln":
            schema = json.loads(path.read_text())
            # An output may come to have a field always. It may not stop having one.
            yield from (fact for fact in schema_facts("schema", f"{name} ", schema, schema) if fact[1] != "optional")
    yield from output_facts(root / "tests/golden/outputs")


def binary_facts(path: pathlib.Path, released: Facts) -> Iterator[Fact]:
    with tempfile.TemporaryDirectory() as directory:
        kiln = Binary(path, pathlib.Path(directory))
        yield from command_facts(kiln, released)
        yield from run_facts(kiln)
        yield from inventory_facts(kiln)
        schema = json.loads(kiln.run("schema").stdout)
        yield from schema_facts("toml", "", schema, schema)


def collect(*sources: Iterator[Fact]) -> Facts:
    facts: Facts = collections.defaultdict(set)
    for source in sources:
        for name, word in source:
            facts[name].update(word.split())
    return dict(facts)
