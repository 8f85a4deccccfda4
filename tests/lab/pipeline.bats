# shellcheck shell=bash disable=SC2016,SC2154
#
# docs/guides/pipelines.md, monitoring.md, troubleshooting.md and the schedule of backup.md.

# shellcheck source=common.bash
load common
load git

setup_file() { lab_deployed; in_git; git clone -q site.git runner; }
teardown_file() { lab_teardown; }
setup() { the_file; }

pipeline() (cd runner && PATH=${KILN%/*}:$PATH XDG_STATE_HOME=$PWD/state "$root/examples/ci/timer/kiln-pipeline" "$PWD/kept")

@test "what is pushed is applied, and others see by whom" {
  printf '[switches.pushed]\n[nodes.n2.logging.nb]\nlevels = ["raft:file:warn"]\n' >> "$file"
  push "Add a switch"
  run -0 pipeline
  has_switch pushed
  grep -q "$(sha256sum < "$file" | cut -d' ' -f1)" runner/kept/*.plan
  run -0 kiln history --host-timeout 60s
  shows "Runs from other machines*apply*$(now) complete"
  run -0 kiln status
  shows "last applied commit: $(now) n2: last changed*commit $(now)"
  assert_converged
}

@test "drift fails the pipeline, and a plan tells it from what a commit wants" {
  push Signed
  run -0 kiln status
  shows "commit $(now), which is not applied"
  run -0 pipeline
  shows "record the commit"
  on n2 ovs-vsctl set open . external_ids:ovn-remote-probe-interval=7000
  run -2 pipeline
  grep ovn-remote-probe-interval runner/kept/drift.md
  printf '[nodes.n3.logging.nb]\nlevels = ["raft:file:warn"]\n[routers.r1.ports.a]\nswitch = "pushed"\nnetworks = ["10.9.0.1/24"]\n' >> "$file"
  push "Add a router"
  run -0 kiln plan --since HEAD~
  shows "Changes from commits since $(now HEAD~):*n3 *Changes from drift: ~ n2 chassis/n2*"
  from_commits=${output#*Changes from commits}
  [[ ${from_commits%%Changes from drift*} != *" n2 "* ]]
  run -0 kiln explain chassis/n2:external-ids
  shows "written kiln.toml:*: commit *, Ann, 20*: First"
}

@test "pages and pictures, as a browser and graphviz show them" {
  kiln plan --format=html > plan.html
  kiln report > report.html
  for page in plan report; do for text in '>+ router r1<' '>~ n2<' '>n1<' 'leader of OVN_Northbound' 'geneve tunnels' 'expires in'; do
    grep -qF "$text" "$page.html"
  done; done
  "$root/tests/lab/browse.py" "$root/build/screenshots" plan.html report.html
  kiln graph --format=dot | dot -Tsvg | grep -q 'router r1'
  kiln graph --local | python3 -c 'import sys, xml.dom.minidom; xml.dom.minidom.parse(sys.stdin)'
}

@test "all that an apply says on stderr is an event" {
  apply --progress=json --json 2> events > /dev/null
  run -0 python3 -c 'import json; print(*(json.loads(line)["event"] for line in open("events")))'
  shows "looking*message*run-started step-started*action-done*step-done*run-ended"
  assert_converged
}

@test "an encrypted backup of the hosts passes a drill and is restored" {
  age-keygen -o key
  age-keygen -y key > recipients
  newest=$(kiln backup --to kept --encrypt-to recipients --json | field folder)
  run -1 grep -r ls1-vm1 kept
  run -0 kiln restore --drill --identity key "$newest"
  shows "OVN_Northbound started with all*OVN_Southbound started with all"
  on n1 ovn-nbctl lr-del r1
  run -0 kiln restore --db nb --name lab --identity key "$newest"
  assert_converged
}

@test "exec finds the sockets, and hands words and exit code on" {
  run -0 kiln exec n2 -- ovn-nbctl --bare get Logical_Switch ls1 name
  [ "$output" = ls1 ]
  run -0 kiln exec n3 "$file" -- ovn-appctl -t sb cluster/status OVN_Southbound
  on n3 sh -c 'mkdir /root/aside; mv /etc/kiln/ovn.env /usr/local/bin/ovn-sbctl /root/aside'
  run -0 kiln exec n3 -- ovn-sbctl get Chassis n3 name
  run -42 kiln exec n1 -- sh -c 'echo "$0"; exit 42' "a 'b' \$c --help"
  [ "$output" = "a 'b' \$c --help" ]
  run -3 kiln exec n9 -- true
  run -64 kiln exec n1 ovn-nbctl show
}

@test "an archive for support has logs, says who is silent, and has no secret" {
  on n1 sh -c '{ echo "said $0"; echo "Password: canary"; echo "Authorization: Bearer canary"; cat /etc/kiln/pki/ovn-controller/key.pem; echo goes on; } >> /var/log/ovn/ovn-controller.log' \
    "$KILN_CA_PASSPHRASE"
  printf '[notify]\nurl = "https://example.net/canary"\nsecret-url = { command = "echo canary" }\n' >> "$file"
  on n3 systemctl stop 'ssh*'
  run -0 kiln support -o support.tar.gz
  tar -xzf support.tar.gz
  run -1 grep -rF -e canary -e "$KILN_CA_PASSPHRASE" -e "$(on n1 sed -n 2p /etc/kiln/pki/ovn-controller/key.pem)" kiln-support
  cd kiln-support
  grep -x 'goes on' nodes/n1/logs.txt
  grep -q OVN_NB_DB nodes/n2/configuration.txt
  grep -q ovn-northd nodes/n2/journal.txt
  grep . nodes/n3/unknown.txt
  grep -q leader status.txt
}
