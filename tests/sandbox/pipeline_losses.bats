# shellcheck shell=bash disable=SC2016,SC2154
#
# The example pipelines turn the trailer `Allow-Loss` into --allow-loss, as in docs/guides/ci.md.

load network

setup() {
  network_applied
  for port in vm1 vm2; do
    ovs-vsctl add-port br-int "$port" -- set Interface "$port" type=dummy "external_ids:iface-id=ls1-$port"
    ovn-nbctl --timeout 60 wait-until Logical_Switch_Port "ls1-$port" up=true
  done
  in_git
  git clone -q site.git runner
}

pipeline() (cd runner && PATH=${KILN%/*}:$PATH XDG_STATE_HOME=$PWD/state "$root/examples/ci/timer/kiln-pipeline" "$PWD/kept")

# The commands of the jobs `plan` and `apply`. Each job has its own checkout, and `apply` gets only the artefacts.
forge_pipeline() { # FORGE
  local job
  for job in plan apply; do
    rm -rf "$job"
    git clone -q site.git "$job"
    /usr/bin/python3 -c '
import shutil, sys, yaml
pipeline, name = yaml.safe_load(open(sys.argv[1])), sys.argv[2]
jobs = pipeline.get("jobs", pipeline)
if name == "apply":
    plan = jobs["plan"]
    for path in plan["artifacts"]["paths"] if "artifacts" in plan else plan["steps"][-1]["with"]["path"].split():
        shutil.copy("plan/" + path, "apply")
print(*jobs[name].get("script", [step["run"] for step in jobs[name].get("steps", []) if "run" in step]), sep="\n")
' "$root/examples/ci/$1.yml" "$job" > "$job.sh" || return
    (cd "$job" && PATH=${KILN%/*}:$PATH XDG_STATE_HOME=$PWD/state GITHUB_STEP_SUMMARY=summary.md bash -eo pipefail "../$job.sh") || return
  done
}

accepts_losses() { # PIPELINE…
  printf '[safety]\non-loss = "refuse"\n' >> "$file"
  push $'Refuse losses\n\nAllow-Loss: *'
  run -0 "$@"
  sed -i '/^\[switches.ls1.ports.vm[12]\]/,/^$/d' "$file"
  echo '[switches.ls1]' >> "$file"
  push $'Remove both ports\n\nAllow-Loss: ls1/vm1'
  run -4 "$@"
  shows "ls1/vm2"
  push $'Plain text\n\nAllow-Loss: $(touch expanded) `touch expanded`\nAllow-Loss: x --allow-loss=ls1/vm2\nAllow-Loss: --help\nAllow-Loss:'
  run -4 "$@"
  shows '$(touch expanded) `touch expanded`*accepts nothing'
  [ -z "$(find . -name expanded)" ]
  [ "$(ports)" = "ls1-vm1 ls1-vm2" ]
  push $'Accept the other loss\n\nAllow-Loss: */vm2'
  push "Something else"
  run -0 "$@"
  [ -z "$(ports)" ]
}

@test "the timer accepts the losses in the trailers since the last applied commit, and no others" { accepts_losses pipeline; }
@test "so does the GitHub pipeline" { accepts_losses forge_pipeline github; }
@test "so does the GitLab pipeline" { accepts_losses forge_pipeline gitlab; }

@test "a trailer of the first commit is read, although no commit was applied" {
  git -c gpg.format=ssh commit -q --amend "-S$PWD/ann" -m $'First\n\nAllow-Loss: ls1/vm1'
  git push -q --force origin main
  run -0 forge_pipeline gitlab
  [ "$(< apply/site.losses)" = --allow-loss=ls1/vm1 ]
}
