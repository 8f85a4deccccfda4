"""forge.py PIPELINE push|approve|unattended [RUN]

Runs an example pipeline for the repository site.git, with the rules of a private repository on a free plan:
`environment` stops no job, and GitHub refuses the upload of SARIF. Each job has its own checkout.

push        runs the jobs for the newest commit of main
approve     does what a person does to apply the plan of RUN, by default the newest
unattended  only lists the jobs of a schedule and of a merge request
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import yaml

Table = dict[Any, Any]
RUNS = Path("runs").resolve()


def checkout(job: str, commit: str) -> None:
    subprocess.run(["git", "clone", "-q", "site.git", job], check=True)
    subprocess.run(["git", "-C", job, "reset", "-q", "--hard", commit], check=True)


def shell(job: str, script: str, run: int) -> int:
    variables = {
        "XDG_STATE_HOME": str(Path(job, "state").resolve()),
        "GITHUB_STEP_SUMMARY": str(Path("summary.md").resolve()),
        "GITHUB_RUN_ID": str(run),
    }
    return subprocess.run(["bash", "-eo", "pipefail", "-c", script], cwd=job, env=os.environ | variables, check=False).returncode


def upload(job: str, paths: list[str], artifact: Path) -> None:
    artifact.mkdir(parents=True)
    for path in paths:
        shutil.copy(Path(job, path), artifact)


def holds(condition: str, context: Table) -> bool:
    """Supports only `A == B && …`, and fails on any other expression."""

    def value(word: str) -> str:
        return word[1:-1] if word[0] in "'\"" else str(context[word])

    terms = [term.split(" == ") for term in condition.split(" && ") if term != "always()"]
    return all(value(left) == value(right) for left, right in terms)


def github_step(name: str, job: Table, step: Table, context: Table) -> int:
    run = context["github.run_id"]
    if "run" in step:
        return shell(name, step["run"], run)
    given = {key: re.sub(r"\$\{\{ (\S+) }}", lambda m: str(context[m[1]]), str(text)) for key, text in step.get("with", {}).items()}
    match step["uses"].split("@")[0]:
        case "actions/checkout":
            checkout(name, context["github.sha"])
        case "actions/upload-artifact":
            upload(name, given["path"].split(), RUNS / str(run) / given["name"])
        case "actions/download-artifact":
            reads_other_runs = "github-token" in given and job.get("permissions", {}).get("actions") == "read"
            artifact = RUNS / str(given.get("run-id", run) if reads_other_runs else run) / given["name"]
            if not artifact.is_dir():
                print("no artifact", given["name"])
                return 1
            shutil.copytree(artifact, name, dirs_exist_ok=True)
        case "github/codeql-action/upload-sarif":
            print("Code Security must be enabled for this repository")
            return 1
        case action:
            sys.exit(f"unknown action {action}")
    return 0


def github(pipeline: Table, event: str, commit: str, run: int, planned: int) -> int:
    triggers = pipeline[True]  # YAML 1.1 reads the key `on` as a boolean
    trigger = {"approve": "workflow_dispatch", "merge_request": "pull_request"}.get(event, event)
    context = {
        "github.event_name": trigger,
        "github.ref": "refs/pull/1/merge" if event == "merge_request" else "refs/heads/main",
        "github.sha": commit,
        "github.run_id": run,
        "github.token": "token",
        "github.repository": "site",
        "github.event.pull_request.head.repo.full_name": "site" if event == "merge_request" else "",
        "vars.KILN_UPLOAD_SARIF": os.environ.get("KILN_UPLOAD_SARIF", ""),
    } | {f"inputs.{name}": planned for name in (triggers[trigger] or {} if event == "approve" else {}).get("inputs", {})}
    done: set[str | None] = {None}
    for name, job in pipeline["jobs"].items():
        if job.get("needs") not in done or not holds(job.get("if", "always()"), context):
            continue
        print("job", name)
        done.add(name)
        if event not in ("push", "approve"):
            continue
        shutil.rmtree(name, ignore_errors=True)
        for step in job["steps"]:
            code = github_step(name, job, step, context) if holds(step.get("if", "always()"), context) else 0
            if code != 0 and not step.get("continue-on-error"):
                return code
    return 0


def gitlab(pipeline: Table, event: str, commit: str, run: int) -> int:
    source = {"approve": "push", "merge_request": "merge_request_event"}.get(event, event)
    branch = "" if event == "merge_request" else "main"
    context = {"$CI_PIPELINE_SOURCE": source, "$CI_COMMIT_BRANCH": branch, "$CI_DEFAULT_BRANCH": "main"}
    jobs = {name: job for name, job in pipeline.items() if "script" in job}
    for name, job in sorted(jobs.items(), key=lambda item: pipeline["stages"].index(item[1]["stage"])):
        rule = next((rule for rule in job["rules"] if holds(rule["if"], context)), None)
        if rule is None or ((job | rule).get("when") == "manual") != (event == "approve"):
            continue
        print("job", name)
        if source != "push":
            continue
        shutil.rmtree(name, ignore_errors=True)
        checkout(name, commit)
        for artifact in (RUNS / str(run)).iterdir():
            shutil.copytree(artifact, name, dirs_exist_ok=True)
        code = shell(name, "\n".join(job["script"]), run)
        # `when: manual` outside a rule allows the job to fail.
        if code != 0 and not (job | rule).get("allow_failure", job.get("when") == "manual"):
            return code
        if "artifacts" in job:
            upload(name, job["artifacts"]["paths"], RUNS / str(run) / name)
    return 0


def main(path: str, action: str, chosen: str = "") -> int:
    pipeline = yaml.safe_load(Path(path).read_text())
    commit = subprocess.check_output(["git", "-C", "site.git", "rev-parse", "main"], text=True).strip()
    run = len(list(RUNS.glob("*"))) + (action == "push")
    (RUNS / str(run)).mkdir(parents=True, exist_ok=True)
    planned = int(chosen or run)
    for event in ["schedule", "merge_request"] if action == "unattended" else [action]:
        if "jobs" in pipeline:
            code = github(pipeline, event, commit, run if event == "push" else 0, planned)
        else:
            code = gitlab(pipeline, event, commit, planned)
        if code != 0:
            return code
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
