# shellcheck shell=bash disable=SC2016,SC2154
#
# The example pipelines wait for approval, and turn the trailer `Allow-Loss` into --allow-loss, as in docs/guides/pipelines.md.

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

forge() { # FORGE EVENT [RUN]
  PATH=${KILN%/*}:$PATH /usr/bin/python3 -u "$root/tests/sandbox/forge.py" "$root/examples/ci/$1.yml" "${@:2}"
}

forge_pipeline() { forge "$1" push && forge "$1" approve; }

waits_for_approval() { # FORGE
  echo '[switches.ls1.ports.vm3]' >> "$file"
  push "Add a port"
  run -0 forge "$1" push
  shows "job plan"
  [ "$(ports)" = "ls1-vm1 ls1-vm2" ]
  run -0 forge "$1" unattended
  shows "job drift"
  [[ $output != *"job apply"* ]]
  run -0 forge "$1" approve
  [[ $output != *"job plan"* ]]
  [ "$(ports)" = "ls1-vm1 ls1-vm2 ls1-vm3" ]

  # The saved plan is applied, and not a new one.
  echo '[switches.ls1.ports.vm4]' >> "$file"
  push "Add another port"
  run -0 forge "$1" push
  ovn-nbctl lsp-add ls1 ls1-vm4
  run -5 forge "$1" approve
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

@test "the GitHub pipeline applies the saved plan only after approval" { waits_for_approval github; }
@test "the GitLab pipeline applies the saved plan only after approval" { waits_for_approval gitlab; }

@test "GitHub plans although the upload of findings fails, and applies no plan of an earlier commit" {
  echo '[switches.ls1.ports.vm3]' >> "$file"
  push "Add a port"
  KILN_UPLOAD_SARIF=true run -0 forge github push
  shows "Code Security*job plan"
  grep -qF 'gh workflow run kiln -f run=1`' summary.md
  push "Something else"
  run -0 forge github push
  run -1 forge github approve 1
  shows "no artifact"
  [ "$(ports)" = "ls1-vm1 ls1-vm2" ]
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
