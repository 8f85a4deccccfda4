"""The table that gives each test its class and cost, and the budgets of the classes."""
import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from inventory import Test, Tier, all_tests, is_test_file

PATH = Path("tests/classes.txt")
# In CPU minutes. The class `release` has no budget.
BUDGETS = {"core": 24, "always": 25, **{f"share-{number}": 30 for number in range(1, 10)}}
CHANGED_BUDGET = 20
# The name of a row that holds what a class costs to install, build and download.
SETUP = "setup"
ROW = re.compile(r"(\S+)\s+(\S+)\s+(~?)([0-9]{1,6}(?:\.[0-9]+)?)")


class Row(NamedTuple):
    test: Test
    test_class: str
    cost: float  # CPU seconds
    estimated: bool
    line: int

    def text(self) -> str:
        cost = f"{self.cost:.1f}" if self.cost < 10 else f"{self.cost:.0f}"
        return f"{self.test.name:<63} {self.test_class:<8} {'~' * self.estimated + cost:>6}"


class Table:
    def __init__(self) -> None:
        self.lines = PATH.read_text(encoding="utf-8-sig", errors="replace").splitlines()
        self.rows: list[Row] = []
        errors = []
        for number, line in enumerate(self.lines, 1):
            content = line.partition("#")[0].strip()
            if not content:
                continue
            if not (fields := ROW.fullmatch(content)):
                errors.append(f"{PATH}:{number}: error: write TEST CLASS SECONDS, such as `tests/lab/a.bats share-1 ~60`")
            elif fields[2] not in (*BUDGETS, "release"):
                errors.append(f"{PATH}:{number}: error: unknown class `{fields[2]}`; "
                              "write core, always, share-1 to share-9, or release")
            else:
                self.rows.append(Row(Test.named(fields[1]), fields[2], float(fields[4]), bool(fields[3]), number))
        if errors:
            sys.exit("\n".join(errors))
        self.by_test = {row.test: row for row in self.rows if row.test.path != SETUP}
        self.shares = sorted({row.test_class for row in self.by_test.values() if row.test_class.startswith("share-")})

    def tests(self, *classes: str) -> list[Test]:
        return [test for test, row in self.by_test.items() if row.test_class in classes]

    def cost(self, test: Test) -> float:
        return self.by_test[test].cost if test in self.by_test else 0

    def minutes(self, test_class: str, only_estimated: bool = False) -> float:
        return sum(row.cost for row in self.rows if row.test_class == test_class and (row.estimated or not only_estimated)) / 60

    def share_of(self, round_number: int) -> str:
        return f"share-{round_number % (len(self.shares) or 1) + 1}"

    def changed_tests(self, files: set[str], share: str) -> tuple[list[Test], list[Test]]:
        """Splits the other shares' tests in these files into the cheapest that fit the budget, and the others.

        Tests that need a sanitizer build never fit, because the build costs far more than they do."""
        candidates = [test for test in self.tests(*(each for each in self.shares if each != share)) if test.path in files]
        chosen, left, room = [], [], CHANGED_BUDGET * 60.0
        for test in sorted(candidates, key=lambda each: (self.cost(each), each)):
            if test.preset == "release" and self.cost(test) <= room:
                chosen.append(test)
                room -= self.cost(test)
            else:
                left.append(test)
        return chosen, left

    def problems(self) -> Iterator[str]:
        tests = set(all_tests())
        for test in sorted(tests - self.by_test.keys()):
            yield f"{PATH}: error: {test.name} is not listed; add a row `{test.name} CLASS SECONDS` (`./check costs` helps)"
        for row in self.rows:
            if row.test.path == SETUP:
                continue
            is_script = row.test.tier == Tier.CTEST and not row.test.variant and not is_test_file(row.test.path)
            if row.line != self.by_test[row.test].line:
                yield f"{PATH}:{row.line}: error: {row.test.name} is also on line {self.by_test[row.test].line}; delete one row"
            elif row.test not in tests and not (is_script and Path(row.test.path).is_file()):
                yield f"{PATH}:{row.line}: error: there is no test {row.test.name}; delete or rename the row"
            elif row.cost == 0:
                yield f"{PATH}:{row.line}: error: {row.test.name} has no cost; write its CPU seconds, at least 0.1"
        with_setup = {row.test_class for row in self.rows if row.test.path == SETUP}
        for test_class in sorted({row.test_class for row in self.by_test.values()} - with_setup - {"release"}):
            yield f"{PATH}: error: {test_class} has no cost for its setup; add a row `{SETUP} {test_class} SECONDS`"
        for test_class, budget in BUDGETS.items():
            if self.minutes(test_class) > budget:
                yield (f"{PATH}: error: {test_class} costs {self.minutes(test_class):.2f} CPU minutes, over its budget of "
                       f"{budget}; move tests to a class with room (`./check costs`), or make them cheaper")
        if self.shares != [f"share-{number + 1}" for number in range(len(self.shares))]:
            yield f"{PATH}: error: number the shares from 1 without a gap; it has {', '.join(self.shares)}"

    def totals(self) -> Iterable[str]:
        yield f"{'class':<8} {'tests':>5} {'CPU min':>8} {'estimated':>10} {'budget':>7}"
        for name in ("core", "always", *self.shares, "release"):
            yield (f"{name:<8} {len(self.tests(name)):>5} {self.minutes(name):>8.1f} "
                   f"{self.minutes(name, only_estimated=True):>10.1f} {BUDGETS.get(name, 'none'):>7}")

    def update(self, measured: dict[str, float]) -> int:
        """Writes the measured costs into their rows, and returns the number of those rows."""
        rows = [row._replace(cost=max(measured[test.name], 0.1), estimated=False)
                for test, row in self.by_test.items() if test.name in measured]
        for row in rows:
            comment = self.lines[row.line - 1].partition("#")[2]
            self.lines[row.line - 1] = row.text() + (f"  #{comment}" if comment else "")
        PATH.write_text("".join(f"{line}\n" for line in self.lines))
        return len(rows)
