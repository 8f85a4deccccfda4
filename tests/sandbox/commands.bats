# shellcheck shell=bash disable=SC2016,SC2154
#
# Each command that reads a deployment, with --sandbox. The configuration names a node and a remote, and no scenario may
# contact either: ssh and the remote only record that they were used.

load sandbox

setup() {
  own_directory
  mkdir bin
  printf '#!/bin/sh\ntouch "%s/contacted"\nexit 255\n' "$PWD" > bin/ssh
  chmod +x bin/ssh
  PATH=$PWD/bin:$PATH
  python3 -c 'import socket, pathlib
server = socket.socket(socket.AF_UNIX)
server.bind("remote.sock")
server.listen()
server.accept()
pathlib.Path("contacted").touch()' 3>&- &
  listener=$!
  eventually 30 test -S remote.sock
  kiln init --network --name shop > /dev/null
  sed -i 's/^name = "shop"/&\ncentral-ips = ["127.0.0.2"]/' "$file"
  northbound "unix:remote.sock" >> "$file"
  cat >> "$file" << 'TOML'
[ca]
mode = "provided"
passphrase = { command = "echo s3same" }
[nodes.n1]
address = "127.0.0.3"
[workloads]
vm1 = { node = "n1", port = "web/web1" }
vm2 = { node = "n1", port = "web/web2" }
[[checks]]
ping = { from = "vm1", to = "vm2" }
TOML
  kiln sandbox up --ovn 25.03 > /dev/null
}

teardown() {
  kill "$listener" 2> /dev/null || true
  end_sandboxes
  [ ! -e "$BATS_TEST_TMPDIR/contacted" ]
}

nbctl() { kiln exec --sandbox -- ovn-nbctl "$@"; }

@test "this file or another runs every command that has --sandbox" {
  for command in $(kiln --help | awk '/^  [a-z]/ { print $1 }'); do
    kiln "$command" --help | grep -qE '^ +--sandbox ' || continue
    grep -qE "(kiln|KILN\"?) $command .*--sandbox" "$root"/tests/sandbox/*.{bats,bash} || { echo "no scenario: $command"; false; }
  done
}

@test "doctor, explain, ports, history and lock describe the sandbox" {
  run -1 kiln doctor --sandbox
  shows "WARN*check: plan*add --sandbox to any kiln command"
  run -0 kiln explain --sandbox logical-switch/web
  shows "logical-switch/web: create"
  run -0 kiln history --sandbox
  shows "has no runs"
  apply --sandbox
  run -0 kiln doctor --sandbox
  run -0 kiln ports --sandbox
  shows "db/db1*down"
  run -0 --separate-stderr kiln history --sandbox --json
  [ "$(field runs.0.result <<< "$output")" = complete ]
  run -0 kiln history --local
  shows "has no runs"
  run -0 kiln lock status --sandbox
  shows "northbound free (token 1"
  run -0 kiln lock break --sandbox --reason "a test"
  run -0 kiln lock status --sandbox
  shows "broken by*a test"
}

@test "verify and trace judge the rows of the sandbox, also for workloads" {
  sed -i '/^on-failed-check/d' "$file" # with it, a sandbox does not record the checks between workloads
  run -1 kiln verify --sandbox
  [[ $output != *"passed"* ]]
  apply --sandbox
  run -0 kiln verify --sandbox
  shows "ping vm1 to vm2*3 checks passed"
  [[ ${lines[0]} == *"left out: 1 node" ]]
  nbctl --wait=sb acl-add web to-lport 2000 icmp4 drop
  run -1 kiln verify --sandbox
  shows "ping vm1 to vm2*denied"
  run -1 kiln status --sandbox
  shows "ping vm1 to vm2*it has failed since"
  run -0 --separate-stderr kiln trace --sandbox vm1 vm2 icmp
  shows "unmanaged ACL*icmp4*denied"
  run -0 --separate-stderr kiln trace vm1 vm2 icmp
  shows "allowed"
}

@test "audit and import read the sandbox" {
  apply --sandbox
  run -0 kiln audit --sandbox
  run -0 kiln import --sandbox copy.toml
  shows "kiln plan --sandbox copy.toml"
  [[ $output != *warning* ]]
  run ! grep -F '[northbound]' copy.toml
  grep -F 10.0.2.1/24 copy.toml
  nbctl acl-add web to-lport 10 'outport == @nowhere' drop
  run -2 kiln audit --sandbox "$file"
  shows nowhere
  run -64 kiln audit --sandbox nb.db
  run -64 kiln import --sandbox --host 127.0.0.3 other.toml
}

@test "a backup of the sandbox restores it, and is kept apart from those of the deployment" {
  apply --sandbox
  run -0 kiln backup --sandbox
  backup=$(echo backups/shop.sandbox-*)
  cp -r "$backup" backups/shop-20200101T000000Z
  sed -i 's/"shop.sandbox"/"shop"/; s/"time": *"[^"]*"/"time": "2020-01-01T00:00:00Z"/' backups/shop-20200101T000000Z/backup.json
  nbctl lsp-del web-web2
  run -0 kiln restore --sandbox --name shop --out before "$backup"
  run -0 kiln plan --sandbox --detailed-exitcode
  nbctl lsp-del web-web2
  run -0 kiln restore --sandbox --name shop --out before-again backups/shop-20200101T000000Z
  run -0 kiln plan --sandbox --detailed-exitcode
  run -1 kiln restore --name shop "$backup"
  shows "is a backup of a sandbox"
  run -0 kiln backup --sandbox --keep 1
  [ -d backups/shop-20200101T000000Z ]
}

@test "logs, support and exec reach the daemons of the sandbox" {
  run -0 kiln logs --sandbox ovn-northd
  shows "sandbox ovn-northd*ovn-northd lock acquired"
  [[ $output != *ovs-vswitchd* ]]
  run -0 kiln logs --sandbox
  run -64 kiln logs --sandbox relay
  shows "a sandbox has no log of a relay"
  "$KILN" logs --sandbox -f nb > followed 2>&1 3>&- &
  follower=$!
  eventually 30 grep -q 'ovsdb-server' followed
  kiln exec --sandbox -- ovn-appctl -t nb vlog/set unixctl:dbg
  kiln exec --sandbox -- ovn-appctl -t nb ovsdb-server/list-dbs
  eventually 30 grep -q 'received request ovsdb-server/list-dbs' followed
  kill -INT "$follower"
  [ "$(grep -c 'received request ovsdb-server/list-dbs' followed)" = 1 ]
  run -7 kiln exec --sandbox "$file" -- sh -c 'exit 7'
  run -0 kiln support --sandbox -o bundle.tar.gz
  tar -xzf bundle.tar.gz
  grep -q 'lock acquired' kiln-support/sandbox/ovn-northd.log
  grep -q 'switches.web' kiln-support/file.txt
  run ! grep -r s3same kiln-support
}

@test "drops finds the packets that the sandbox dropped, at their line in a module" {
  apply --sandbox
  run -0 kiln drops --sandbox
  shows "No drops*Set \`log = true\`"
  cat > tenant.toml << 'TOML'
[security-groups."${name}"]
log = true
[switches."${name}".ports]
a.addresses = ["02:00:00:00:00:0a 10.9.0.10"]
b = { addresses = ["02:00:00:00:00:0b 10.9.0.11"], security-groups = "${name}" }
TOML
  printf '[modules."t[1-2]"]\nsource = "tenant.toml"\n' >> "$file"
  apply --sandbox
  eval "$(kiln sandbox env)"
  for port in t1-a t1-b t2-a t2-b; do
    ovs-vsctl add-port br-int "$port" -- set Interface "$port" type=dummy "external_ids:iface-id=$port"
    ovn-nbctl --timeout=60 wait-until Logical_Switch_Port "$port" up=true
  done
  ovn-nbctl --wait=hv sync
  for port in t1-a t2-a t2-a; do
    ovs-appctl netdev-dummy/receive "$port" \
      'eth(src=02:00:00:00:00:0a,dst=02:00:00:00:00:0b),eth_type(0x0800),ipv4(src=10.9.0.10,dst=10.9.0.11,proto=17,tos=0,ttl=64,frag=no),udp(src=40000,dst=69)'
  done
  all_logged() { [ "$(kiln drops --sandbox --json | field dropped)" = 3 ]; }
  eventually 30 all_logged
  run -0 kiln drops --sandbox
  shows "2 drop t2/ingress.drop tenant.toml:1 in t2*By line*3 0 tenant.toml:1*2 t2/a t2/b udp/69*1 t1/a t1/b udp/69"
  run -0 kiln drops --sandbox --port t1/b
  shows "1 packet dropped"
  run -64 kiln drops --sandbox --group t3

  # A copy that ends too early is a gap, but a quiet sandbox is none.
  echo '2020-01-01T00:00:00.000Z|00001|vlog|INFO|opened log file' > old.log
  run -1 kiln drops --sandbox --log old.log
  shows "old.log: the log ends at 2020-01-01T00:00:00.000Z, before the time of --since"
  run -0 kiln drops --sandbox --since "$(date -u -d '+1 hour' +%FT%TZ)"
}

@test "graph and report draw the sandbox" {
  apply --sandbox
  run -0 kiln graph --sandbox --format dot
  shows "router edge*kiln-sandbox-*leader of OVN_Northbound"
  run -0 kiln report --sandbox --no-reachability
  shows "web/web1"
}

@test "the options for the source and the output mean the same in each command" {
  run -1 kiln test --sandbox
  apply --sandbox
  run -0 kiln test --sandbox --format json --json-into test.json
  run -0 --separate-stderr kiln verify --sandbox --json
  [ "$(field checks.0.id <<< "$output")" = "$(field checks.0.id < test.json)" ]
  run -0 kiln verify --local
  shows "3 checks passed"
  run -0 kiln trace --local --format json web/web1 db/db1 tcp/22
  run -0 kiln report --local
  shows "configuration only*Reachability*@db*web/web1"
  [[ $output != *"not available"* ]]
  [[ $output != *"pending changes"* ]]
  run -0 kiln status --sandbox --format html --json-into status.json
  shows "healthy*Reachability*web/web1"
  [ "$(field cluster < status.json)" = shop ]
  run -0 kiln logs --sandbox -n 3 --json-into logs.json
  [ "$(grep -c '^{' logs.json)" = 3 ]
  run -0 --separate-stderr kiln audit --sandbox --format sarif --json-into audit.json
  [ "$(field version <<< "$output")" = 2.1.0 ]
  [ "$(< audit.json)" = "$(kiln audit --sandbox --json)" ]
  run -0 --separate-stderr kiln ports --local --pin --json-into ports.json
  [ -z "$output" ]
  grep -q web/web1 ports.json
}

@test "provider env leads to the provider of the sandbox" {
  printf '[provider]\nhost = "api.example.net"\n[provider.users.ann]\npassword = { env = "ANN" }\n' >> "$file"
  run -0 kiln provider env --sandbox
  shows "OS_AUTH_URL='http://127.0.0.1:35357/v3'*OS_USERNAME='ann'"
  run -64 kiln provider register --sandbox
  shows "does not take --sandbox"
}

@test "a node cannot be named together with --sandbox" {
  for command in "plan --node n1" "logs n1" "drops --node n1" "support --node n1" "backup --survivor n1" "exec n1"; do
    rest=()
    [[ $command != exec* ]] || rest=(-- true)
    # shellcheck disable=SC2086 # a command with its arguments
    run ! kiln $command --sandbox "${rest[@]}"
    shows "a sandbox has no nodes"
  done
}

@test "without --sandbox, the stand-ins notice a contact" {
  run -255 kiln exec n1 -- true
  rm contacted
  run -1 kiln audit --northbound unix:remote.sock
  eventually 30 test -e contacted
  rm contacted
}
