"""`./check release`: runs every test that has no pass from an earlier run, and records each result."""
import re
import sys
from collections import Counter

import history
from changes import changed_since, modification_times, states_since, tree_state
from inventory import Test, Tier
from jobs import Jobs
from progress import run_jobs
from scheduler import PREPARATIONS, Outcome
from table import Row, Table


def is_affected(row: Row, changed: set[str]) -> bool:
    """Whether a test must run again although it passed before these files changed."""
    path = row.test.path
    reads_all_sources = (row.test.tier == Tier.PART and row.test_class != "release") or path.startswith("tests/meta/")
    inputs = re.compile(r".*packages.*\.txt" if path == "bare-debian" else re.escape(path))
    return reads_all_sources or any(map(inputs.match, changed))


def run_release(table: Table, since: str, again: list[Test]) -> int:
    """Keeps the passes of this state of the tree, and of the commits from `since` on, except those of `again`."""
    state, times = tree_state(), modification_times()
    states = {state, *(states_since(since) if since else ())}
    passes = history.release_passes()
    recorded = {commit for commit, _ in passes.values()}
    changed = {commit: changed_since(commit) for commit in (recorded & states) - {state}}

    def holds(row: Row, commit: str) -> bool:
        return commit == state or (commit in changed and not is_affected(row, changed[commit]))

    kept = {test: passes[test.name] for test, row in table.by_test.items()
            if test.name in passes and test not in again and holds(row, passes[test.name][0])}
    counts = Counter(commit for commit, _ in kept.values())
    notes = "".join(f"\n== passed in an earlier run at {commit}: {count} of the tests\n" for commit, count in counts.items())
    print(f"{notes}release check at {state}; tests to run: {len(table.by_test) - len(kept)}".lstrip())
    if "+" in state:
        print("the work tree has uncommitted or untracked files, so passes count only while those stay the same")
    if other := sorted(recorded - states):
        print(f"passes at {', '.join(other)} do not count; `./check release --since COMMIT` keeps those of a commit")
    sys.stdout.flush()
    notes += f"\n== {history.RELEASE} has each result; `./check release` continues with the tests that have not passed\n"

    def finished(outcome: Outcome) -> None:
        history.record_cost(outcome)
        if outcome.job.load not in PREPARATIONS:
            history.record_release(outcome, state if modification_times() == times else "edited during the run")

    jobs = Jobs(table, (test for test in table.by_test if test not in kept))
    earlier = [record for _, records in kept.values() for record in records]
    impossible = [record._replace(outcome="failed") for record in jobs.not_run]
    return run_jobs(jobs.all(), earlier + impossible, notes=notes, finished=finished)
