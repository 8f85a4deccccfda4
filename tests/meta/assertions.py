#!/usr/bin/env python3
"""Rejects shell assertions whose failure bats would ignore.

    assertions.py               check the .bats and .bash files below tests/
    assertions.py --self-test   check the rules on small examples

bats relies on `set -e`, which ignores a failure on the left of `&&`, a negated command, and everything inside a
function that is called as a condition. shfmt parses the files, so quoted text and here-documents are not mistaken for code.
"""
import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CHECKS = {"[", "test", "diff", "cmp", "false"}
JUMPS = {"break", "continue", "exit", "return", "skip"}
# Commands that call their arguments with `set -e` disabled.
CALLERS = {"run", "eventually"}

AND = "`a && b` ignores a failure of a; write one assertion a line"
NOT = "`! command` cannot fail here; write `run ! command`"
ALWAYS = "`|| true` makes this assertion always pass"
PIPE = "the result of the left side of this pipe is lost"
UNCHECKED = "`set -e` is disabled here, so this assertion is ignored; add `|| return`"


def nodes(tree):
    """Yields every node of a syntax tree."""
    pending = [tree]
    while pending:
        node = pending.pop()
        if isinstance(node, list):
            pending += node
        elif isinstance(node, dict) and "Offset" not in node:  # positions are most of the tree
            yield node
            pending += node.values()


def words(command):
    """Returns the words of a simple command. A word that is not plain text is an empty string."""
    if command.get("Type") != "CallExpr":
        return []
    return ["".join(part.get("Value", "") for part in word["Parts"]) for word in command.get("Args", [])]


def name(statement):
    return next(iter(words(statement.get("Cmd", {}))), "")


class Script:
    def __init__(self, path, text):
        self.path = path
        self.text = text.encode()
        parsed = subprocess.run(["shfmt", "-ln=bats", "--to-json"], input=self.text, stdout=subprocess.PIPE, check=False)
        if parsed.returncode:
            sys.exit(f"{path}: shfmt cannot parse this file")
        tree = list(nodes(json.loads(parsed.stdout)))
        self.statements = tree[0].get("Stmts", [])
        self.functions = {node["Name"]["Value"]: (self, node["Body"]) for node in tree if node.get("Type") == "FuncDecl"}
        self.loads = [words(node)[1] for node in tree if words(node)[:1] == ["load"]]

    def operator(self, command):
        if command.get("Type") != "BinaryCmd":
            return ""
        return self.text[command["OpPos"]["Offset"] :][:2].decode(errors="replace").rstrip()


class Checker:
    """Walks statements. `used` means that the exit status is examined, and `errexit` that `set -e` applies."""

    def __init__(self, script, functions, found):
        self.script, self.functions, self.found = script, functions, found
        self.calls = set()  # functions that are called without errexit

    def report(self, statement, problem):
        self.found.add((self.script.path, statement["Pos"]["Line"], problem))

    def is_assertion(self, statement, seen=()):
        """Whether the statement is a comparison, a quiet grep or `run` with a status, or a function that ends with one."""
        command = statement.get("Cmd", {})
        kind, called = command.get("Type"), name(statement)
        if kind == "TestClause" or called in CHECKS:
            return True
        if kind == "Block":
            return self.is_assertion(command["Stmts"][-1], seen)
        if self.script.operator(command) == "||":  # `[ a ] || return` only passes the failure on to the caller
            return bool(seen) and name(command["Y"]) != "skip" and self.is_assertion(command["X"], seen)
        if kind == "BinaryCmd":
            return self.is_assertion(command["Y"], seen)
        if called == "run":
            return bool(re.match(r"run (!|-\d)", " ".join(words(command))))
        if called == "grep":
            return any(word.startswith("-") and "q" in word for word in words(command))
        if called in self.functions and called not in seen:
            script, body = self.functions[called]
            return Checker(script, self.functions, self.found).is_assertion(body, (*seen, called))
        return False

    def sequence(self, statements, used, errexit):
        for statement in statements:
            self.statement(statement, used and statement is statements[-1], errexit)

    def statement(self, statement, used, errexit):
        command = statement.get("Cmd", {})
        if statement.get("Negated"):
            if not used:
                self.report(statement, NOT)
            used, errexit = True, False
        elif not used and not errexit and command.get("Type") != "Block" and self.is_assertion(statement):
            self.report(statement, UNCHECKED)
        match command.get("Type"):
            case "BinaryCmd":
                self.binary(statement, used, errexit)
            case "Block" | "Subshell":
                self.sequence(command["Stmts"], used, errexit)
            case "IfClause":
                while command:
                    self.sequence(command.get("Cond", []), True, False)
                    self.sequence(command.get("Then", []), used, errexit)
                    command = command.get("Else")
            case "ForClause" | "WhileClause":
                self.sequence(command.get("Cond", []), True, False)
                self.sequence(command["Do"], False, errexit)  # a loop keeps only the status of its last round
            case "CaseClause":
                for item in command.get("Items", []):
                    self.sequence(item.get("Stmts", []), used, errexit)
            case "FuncDecl":
                self.statement(command["Body"], True, True)
            case "TestDecl":
                self.statement(command["Body"], False, True)  # also the last line, which the next edit moves up
            case _:
                self.simple(statement, errexit)

    def binary(self, statement, used, errexit):
        command = statement["Cmd"]
        left, right, operator = command["X"], command["Y"], self.script.operator(command)
        if operator == "&&" and not used and name(right) not in JUMPS:
            self.report(statement, AND)
        if operator == "||" and name(right) in ("true", ":") and self.is_assertion(left) and "Redirs" not in left:
            self.report(statement, ALWAYS)
        if operator not in ("&&", "||") and (name(left) in ("run", "[", "test") or left["Cmd"]["Type"] == "TestClause"):
            self.report(statement, PIPE)
        self.statement(left, True, errexit and operator not in ("&&", "||"))
        self.statement(right, used, errexit)

    def simple(self, statement, errexit):
        if name(statement) in CALLERS:
            self.calls.update(words(statement["Cmd"])[1:])
        elif not errexit:
            self.calls.add(name(statement))
        for node in nodes(statement):
            if node.get("Type") == "CmdSubst":
                self.sequence(node.get("Stmts", []), True, False)


def problems(texts):
    """Returns the sorted (path, line, problem) of the scripts in {path: text}."""
    scripts = {path: Script(path, text) for path, text in texts.items()}
    helpers = {Path(path).stem: script for path, script in scripts.items() if path.endswith(".bash")}

    def functions_of(script):
        loaded = [functions_of(helpers[Path(each).stem]) for each in script.loads if Path(each).stem in helpers]
        return {key: value for functions in [*loaded, script.functions] for key, value in functions.items()}

    found = set()
    for script in scripts.values():
        functions = functions_of(script)
        checker = Checker(script, functions, found)
        checker.sequence(script.statements, False, True)
        pending, done = checker.calls, set()
        while pending := (pending - done) & functions.keys():
            called = pending.pop()
            done.add(called)
            owner, body = functions[called]
            checker = Checker(owner, functions, found)
            checker.statement(body, True, False)
            pending |= checker.calls
    return sorted(found)


class SelfTest(unittest.TestCase):
    def found(self, body, helpers=":"):
        texts = {"t.bats": f'load h\n@test "t" {{\n{body}\ntrue\n}}\n', "h.bash": helpers}
        return [problem for _, _, problem in problems(texts)]

    def test_ignored_failures_are_rejected(self):
        for body, problem in [
            ("[ a = b ] && [ c = c ]", AND),
            ("[[ a == b ]] &&\n  [[ c == c ]]", AND),
            ("true; grep -q a b && grep -q c d", AND),
            ("for n in 1 2; do [ a = b ] && [ c = c ]; done", AND),
            ("if true; then true; else [ a = b ] && [ c = c ]; fi", AND),
            ("case a in a) one && two ;; esac", AND),
            ("{ one && two; }", AND),
            ("! grep -q a b", NOT),
            ("! one | two", NOT),
            ("! [ a = a ]", NOT),
            ("one || ! two", NOT),
            ("[ a = b ] || true", ALWAYS),
            ("run one | grep a", PIPE),
            ("[ a = b ] | cat", PIPE),
            ("x=$([ a = b ]; echo)", UNCHECKED),
        ]:
            with self.subTest(body):
                self.assertEqual(self.found(body), [problem])

    def test_helpers_are_checked_as_they_are_called(self):
        two = "f() { [ a = b ]; [ c = c ]; }"
        for body, helpers, expected in [
            ("f", "f() { one && two; three; }", [AND]),
            ("f", "f() { for n; do ! one; done; }", [NOT]),
            ("f", two, []),
            ("eventually 5 f", two, [UNCHECKED]),
            ("run -0 f", two, [UNCHECKED]),
            ("g || return", two + "\ng() { f; }", [UNCHECKED]),
            ("eventually 5 f", "is() { [ a = b ]; }\nf() { for n; do is; done; }", [UNCHECKED]),
            ("run -0 f", "is() { [ a = b ] || return 1; }\nf() { is; two; }", [UNCHECKED]),
            ("run -0 f", "f() { run ! one; two; }", [UNCHECKED]),
            ("eventually 5 f", "f() { [ a = b ] || return; one && two; }", []),
        ]:
            with self.subTest(body=body, helpers=helpers):
                self.assertEqual(self.found(body, helpers), expected)

    def test_effective_assertions_are_accepted(self):
        for body in [
            "[[ a == b && c == d ]]",
            "run ! grep -q a b",
            "one && two || return 1",
            "! one || { echo no; return 1; }",
            "if ! one && two; then three; fi",
            "for n; do [ a = b ] && continue; one; done",
            "sh -c '! one && two'",
            "cat <<END\n! one && two\nEND",
        ]:
            with self.subTest(body):
                self.assertEqual(self.found(body), [])


def main():
    paths = [path for suffix in ("bats", "bash") for path in (ROOT / "tests").rglob(f"*.{suffix}")]
    if not paths:
        return "no bats files were found"
    found = problems({str(path.relative_to(ROOT)): path.read_text() for path in paths})
    return "\n".join(f"{path}:{line}: {problem}" for path, line, problem in found) or 0


if __name__ == "__main__":
    if sys.argv[1:] == ["--self-test"]:
        unittest.main(argv=sys.argv[:1])
    sys.exit(main())
