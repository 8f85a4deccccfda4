#!/usr/bin/env python3
"""Compares the drift cases of tests/sandbox/drift_fields.bats with the catalog of row kinds.

    drift_cases.py               fail if a column has no line in tests/sandbox/drift_rows.txt
    drift_cases.py --ran FILE    fail if a column or a mark has no "RESOURCE ATTRIBUTE" line in FILE
    drift_cases.py --catalog     print "KIND TABLE ATTRIBUTE..." for each row kind
    drift_cases.py --self-test   check that a new column and a new kind are reported

The catalog is read from docs/reference/kinds.md. That page is generated, and a unit test fails when it is out of date.
"""
import re
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/reference/kinds.md"
CASES = ROOT / "tests/sandbox/drift_rows.txt"
# The marks, by the names that plans give them. drift_fields.bats generates their cases.
MARKS = {
    "external_ids:kiln-owner": "kiln-owner",
    "external_ids:kiln-protect": "protect",
    "external_ids:kiln-keys": "kiln-keys",
    "external_ids:kiln-owner-UUID": "kiln-owner",
    "external_ids:kiln-protect-UUID": "protect",
}
# Columns for which the schema allows only one value.
CONSTANT = {("meter-band", "action")}


def catalog(page):
    """Returns {kind: (table, attributes)} for the row kinds."""
    kinds = {}
    for section in page.split("\n## ")[1:]:
        row = re.search(r"^- manages: The row of (\w+): (.*`external_ids:kiln-owner.*)", section, re.M)
        if row:
            kinds[section.split()[0]] = (row[1], [MARKS.get(name, name) for name in re.findall(r"`(.+?)`", row[2])])
    return kinds


def uncovered(kinds, cases, generated=()):
    """Returns "KIND ATTRIBUTE" for each attribute without a case. A case for one key of a map covers the column."""
    lines = [line.split() for line in cases.splitlines() if line.strip() and not line.startswith("#")]
    covered = {(words[0].split("/")[0], words[1].split(":")[0]) for words in lines}
    return [
        f"{kind} {attribute}"
        for kind, (_, attributes) in kinds.items()
        for attribute in attributes
        if attribute not in generated and (kind, attribute) not in covered | CONSTANT
    ]


class SelfTest(unittest.TestCase):
    def missing(self, page):
        return uncovered(catalog(page), CASES.read_text(), MARKS.values())

    def test_a_new_column_is_reported(self):
        page = PAGE.read_text().replace("The row of NAT: ", "The row of NAT: `planted`, ")
        self.assertIn("nat planted", self.missing(page))

    def test_a_new_kind_is_reported(self):
        page = PAGE.read_text() + "\n## planted\n\n- manages: The row of Planted: `name`, `external_ids:kiln-owner`.\n"
        self.assertIn("planted name", self.missing(page))

    def test_a_mark_that_was_not_changed_is_reported(self):
        self.assertIn("nat protect", uncovered(catalog(PAGE.read_text()), CASES.read_text()))


def main(arguments):
    kinds = catalog(PAGE.read_text())
    sources = "".join(path.read_text() for path in (ROOT / "src/catalog").glob("*.cc"))
    tables = set(re.findall(r'\.table = "(\w+)"', sources))
    if not tables or tables != {table for table, _ in kinds.values()}:
        return f"{PAGE} and src/catalog do not list the same tables; regenerate the page"
    match arguments:
        case ["--catalog"]:
            for kind, (table, attributes) in kinds.items():
                print(kind, table, *attributes)
            return 0
        case ["--ran", path]:
            missing = uncovered(kinds, Path(path).read_text())
        case []:
            missing = uncovered(kinds, CASES.read_text(), MARKS.values())
        case _:
            return __doc__
    return "\n".join(f"no drift case for {each}; add one to {CASES.relative_to(ROOT)}" for each in missing) or 0


if __name__ == "__main__":
    if sys.argv[1:] == ["--self-test"]:
        unittest.main(argv=sys.argv[:1])
    sys.exit(main(sys.argv[1:]))
