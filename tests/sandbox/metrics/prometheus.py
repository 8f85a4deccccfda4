#!/usr/bin/env python3
"""Queries a running Prometheus, for tests/lab/prometheus.bash.

prometheus.py ADDRESS query QUERY [LABEL…]        prints these labels of each result, or else its value
prometheus.py ADDRESS dashboard CONFIG [PATTERN]  runs the dashboard's queries as Grafana does for that configuration

A query of the dashboard must have a result, unless it matches PATTERN. Then it must have none.
"""

import json
import re
import string
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path

DASHBOARD = Path(__file__).resolve().parents[3] / "packaging/monitoring/dashboard.json"


def get(address, path, parameters):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(f"http://{address}/api/v1/{path}?{urllib.parse.urlencode(parameters)}", timeout=60) as response:
            return json.load(response)["data"]
    except urllib.error.HTTPError as error:
        sys.exit(f"{parameters}: {error.read().decode()}")


def query(address, expression, *labels):
    results = get(address, "query", {"query": expression})["result"]
    for line in sorted(" ".join(one["metric"].get(label, "-") for label in labels) or one["value"][1] for one in results):
        print(line)


def choose_variables(address, variables, config):
    chosen = {}
    for variable in variables:
        if variable["type"] != "query":
            continue
        selector, label = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]).groups()
        offered = get(address, f"label/{label}/values", {"match[]": string.Template(selector).substitute(chosen)})
        if not offered or (label == "config" and config not in offered):
            sys.exit(f"the variable {variable['name']} offers {offered}")
        chosen[variable["name"]] = config if label == "config" else offered[0]
    return chosen


def dashboard(address, config, without="^$"):
    document = json.loads(DASHBOARD.read_text())
    variables = choose_variables(address, document["templating"]["list"], config)
    targets = [(panel["title"], target) for panel in document["panels"] if panel["type"] != "row" for target in panel["targets"]]
    wrong = [] if targets else ["the dashboard has no queries"]
    for title, target in targets:
        parameters = {"query": string.Template(target["expr"]).substitute(variables)}
        if target.get("instant"):
            results = get(address, "query", parameters)["result"]
        else:
            now = time.time()
            results = get(address, "query_range", {**parameters, "start": now - 1, "end": now, "step": 1})["result"]
        if bool(results) == bool(re.search(without, target["expr"])):
            wrong.append(f"{title}: {len(results)} results of {parameters['query']}")
        for label in re.findall(r"{{(\w+)}}", target["legendFormat"]):
            if results and not any(label in one["metric"] for one in results):
                wrong.append(f"{title}: no result has the label `{label}` of the legend")
    if wrong:
        sys.exit("\n".join(wrong))


if __name__ == "__main__":
    {"query": query, "dashboard": dashboard}[sys.argv[2]](sys.argv[1], *sys.argv[3:])
