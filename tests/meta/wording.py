#!/usr/bin/env python3
"""Rejects non-standard terms in the docs and in the golden output. docs/glossary.md has the standard ones.

Only words that are wrong in every context are listed. Interface names are exempt: code spans, link targets, JSON names, and
words that are part of a slug, option or path.

usage: wording.py             check the repository; prints file:line: term, and exits with 1 if there was any
       wording.py --self-test check that planted terms are found and that interface names are not
"""
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
FILES = ["*.md", "docs/**/*.md", "lab/README.md", "tests/compat/README.md", "tests/golden/**/*"]

# Each pattern, and what to write instead.
TERMS = {
    r"mend(s|ed|ing)?": "fix, repair",
    r"anew": "again, recreate, restart",
    r"put(s|ting)? off": "deferred",
    r"put(s|ting)? aside": "archive",
    r"(take[sn]?|took|put(s|ting)?) back": "roll back, restore",
    r"rest(s|ed|ing) on": "depends on",
    r"comes over": "overrides",
    r"centrals": "central nodes",
    r"kiln's own|of kiln's(?=[.,;:)])|beside kiln's": "managed, unmanaged",
    r"somebody else's": "unmanaged, external",
    r"folders?": "directory",
    r"(does|do|did) not answer": "is unreachable",
    r"as wanted": "up to date",
    r"prove[sdn]?|proof": "verify, verification",
    r"troubles?": "problem",
}
PATTERNS = {re.compile(r"(?<![\w/.-])(" + term.replace(" ", r"\s+") + r")(?![\w/-])", re.I): better
            for term, better in TERMS.items()}
# A code span may wrap once. Fenced blocks are checked, because they quote output and comments.
NAMES = re.compile(r'(?<!`)`[^`\n]+(\n[^`\n]+)?`(?!`)|\]\([^)\s]+\)|"[\w.-]+"')


def findings(text):
    """Sorted (line, term, replacement)."""
    prose = NAMES.sub(lambda name: re.sub(r"[^\n]", "_", name[0]), text)
    return sorted((prose.count("\n", 0, found.start()) + 1, " ".join(found[0].split()), better)
                  for pattern, better in PATTERNS.items() for found in pattern.finditer(prose))


def self_test():
    planted = 'Mend it.\nIt is put\n  off, `a` anew `b`.\n```text\ntwo centrals\n```\n{"mend": "in a folder"}\n'
    found = [(line, term) for line, term, _ in findings(planted)]
    assert found == [(1, "Mend"), (2, "put off"), (3, "anew"), (5, "centrals"), (7, "folder")], found
    names = '`mend` `kiln\nanew` "folder" [centrals-in-maintenance] kiln-centrals [a](#proof) recommend troubleshooting a.mend'
    assert not findings(names), findings(names)


def main():
    paths = sorted({path for pattern in FILES for path in ROOT.glob(pattern) if path.is_file()})
    problems = [f"{path.relative_to(ROOT)}:{line}: {term}: write {better}"
                for path in paths for line, term, better in findings(path.read_text(errors="replace"))]
    print(f"{len(paths)} files", *problems, sep="\n")
    return bool(problems) or not paths


if __name__ == "__main__":
    sys.exit(self_test() if sys.argv[1:] == ["--self-test"] else main())
