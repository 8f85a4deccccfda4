#!/usr/bin/python3
"""Checks the alert rules, their tests, the dashboard and the reference against the metrics that kiln prints.

The metrics are those in tests/golden/outputs, which kiln's own code renders.
"""

import json
import re
import sys
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[3]
SELECTOR = re.compile(r"\b(kiln_\w+)(?:\{(.*?)\})?")
MATCHER = re.compile(r'(\w+)=~?"([^"]*)"')
FIXED_LABELS = {"result", "source", "state", "verdict"}  # the golden files have all their values


def printed_metrics():
    """The help text of each metric, and the values of its labels."""
    helps, labels = {}, {}
    for path in (ROOT / "tests/golden/outputs").glob("*.prom"):
        for line in path.read_text().splitlines():
            if line.startswith("# HELP "):
                name, text = line.split(" ", 3)[2:]
                helps[name], labels[name] = text, {}
            elif not line.startswith("#"):
                name, matchers = SELECTOR.match(line).groups()
                for label, value in MATCHER.findall(matchers):
                    labels[name].setdefault(label, set()).add(value)
    return helps, labels


def unknown_names(expression, labels):
    for name, matchers in SELECTOR.findall(expression):
        if name not in labels:
            yield f"kiln prints no {name}"
            continue
        for label, values in MATCHER.findall(matchers):
            if label != "instance" and label not in labels[name]:
                yield f"{name} has no label {label}"
            elif label in FIXED_LABELS and not set(values.split("|")) <= labels[name][label]:
                yield f"{name} has no {label} {values}"


def table_rows(prefix):
    for line in (ROOT / "docs/reference/metrics.md").read_text().splitlines():
        if line.startswith(f"| `{prefix}"):
            yield tuple(cell.strip() for cell in line.replace("`", "").strip("|").split("|"))


def differences(documented, actual):
    yield from (f"the reference lacks {row}" for row in sorted(actual - documented))
    yield from (f"the reference has the wrong row {row}" for row in sorted(documented - actual))


def problems():
    helps, labels = printed_metrics()
    groups = yaml.safe_load((ROOT / "packaging/monitoring/alerts.yml").read_text())["groups"]
    rules = [rule for group in groups for rule in group["rules"]]
    tests = yaml.safe_load(Path(__file__).with_name("alerts_test.yml").read_text())["tests"]
    dashboard = json.loads((ROOT / "packaging/monitoring/dashboard.json").read_text())

    expressions = [rule["expr"] for rule in rules]
    expressions += [series["series"] for test in tests for series in test["input_series"]]
    expressions += [variable["query"] for variable in dashboard["templating"]["list"]]
    expressions += [target["expr"] for panel in dashboard["panels"] for target in panel.get("targets", [])]
    for expression in expressions:
        yield from unknown_names(expression, labels)

    cases = {(case["alertname"], bool(case["exp_alerts"])) for test in tests for case in test["alert_rule_test"]}
    for rule in rules:
        for fires in (True, False):
            if (rule["alert"], fires) not in cases:
                yield f"{rule['alert']} {'fires' if fires else 'is silent'} in no test"

    own_labels = {name: ", ".join(sorted(set(labels[name]) - {"cluster", "config"})) for name in helps}
    yield from differences(set(table_rows("kiln_")), {(name, own_labels[name], text) for name, text in helps.items()})
    yield from differences(
        {row[:3] for row in table_rows("Kiln")},
        {(rule["alert"], rule["labels"]["severity"], rule.get("for", "")) for rule in rules},
    )


if __name__ == "__main__":
    sys.exit("\n".join(problems()) or None)
