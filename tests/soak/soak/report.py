"""Counts the results, and saves each violation so that it can be replayed."""
import json
import time
import tomllib
from collections import Counter
from dataclasses import asdict

import tomli_w

from .networks import Network

MOST_DETAILS = 8


class Tally:
    def __init__(self):
        self.start = time.monotonic()
        self.kinds = Counter()  # of the edits that reached a plan
        self.counts = Counter()
        self.violations = []

    def __str__(self):
        edits, counts, seconds = self.kinds.total(), self.counts, time.monotonic() - self.start
        return "\n".join([
            f"{edits} edits: " + ", ".join(f"{count} {kind}" for kind, count in sorted(self.kinds.items())),
            f"  {counts['changed']} changed connections, {counts['refused']} were refused, "
            f"{counts['deferred']} had deferred changes",
            f"not counted: {counts['invalid']} invalid edits, {counts['unplanned']} that plan rejected, "
            f"{counts['revert']} reverts, {counts['restart']} restarts",
            *([f"{counts['save'] + counts['save-and-restart']} saved files, {counts['save-and-restart']} of them with a restart of the server; "
               f"{counts['unapplied']} edits were never applied"] if counts["save"] + counts["save-and-restart"] else []),
            f"{counts['losses']} losses named in applied plans, {counts['false losses']} of them did not occur",
            f"{len(self.violations)} violations; {seconds:.0f} s, {seconds / max(edits, 1):.1f} s for each edit",
        ])


def describe(title, violations):
    lines = [f"VIOLATION {title}"]
    for requirement, details in violations:
        lines += [f"  {requirement}:", *(f"    {each}" for each in details[:MOST_DETAILS])]
        lines += [f"    and {len(details) - MOST_DETAILS} more"] * (len(details) > MOST_DETAILS)
    return "\n".join(lines)


def save(directory, network, apply, title, violations, output):
    directory.mkdir(parents=True, exist_ok=True)
    case = {"title": title, "kind": apply.kind, "allowed": apply.allowed, "exit-code": apply.code,
            "violations": dict(violations), "changes": list(map(str, apply.changes)), "network": asdict(network)}
    files = {"before.toml": tomli_w.dumps(apply.before.configuration), "after.toml": tomli_w.dumps(apply.after.configuration),
             "plan.json": json.dumps(apply.plan, indent=1), "case.json": json.dumps(case, indent=1), "apply.txt": output}
    for name, text in files.items():
        (directory / name).write_text(text)


def load(directory):
    """Returns the start network, the configurations before and after the edit, and the rest of the case."""
    case = json.loads((directory / "case.json").read_text())
    before, after = (tomllib.loads((directory / name).read_text()) for name in ("before.toml", "after.toml"))
    return Network(**case["network"]), before, after, case
