# shellcheck shell=bash disable=SC2016,SC2154
#
# docs/guides/hosts.md on real hosts, with RBAC and a firewall. n4 runs only a relay, for zone a (n1). The central
# node n3 runs the relay of zone b (n2 and n3).
# bats file_tags=timed

# shellcheck source=common.bash
load common

setup_file() {
  lab_deployed
  lab up --nodes 4
  deployment
  for node in n1 n2 n3; do key "$node" 'services = ["central", "chassis", "switch"]'; done
  key n4 'services = ["switch"]'
  for node in n1 n4; do key "$node" 'zone = "a"'; done
  for node in n2 n3; do key "$node" 'zone = "b"'; done
  sed -i '/^\[central\]/a rbac = true\ninactivity-probe-ms = 10000' "$file"
  printf '\n[firewall]\nmanage = "nftables"\n\n[rollout]\ncanary = ["n2"]\n' >> "$file"
  deployed
}
teardown_file() { lab_teardown; }
setup() { the_file; }

add_relays() {
  key n3 'services = ["central", "chassis", "switch", "relay"]'
  key n4 'services = ["relay", "switch"]'
}

# server_of NODE: the address and port to which its ovn-controller is connected.
server_of() { on "$1" ss -Htnp state established | awk '/"ovn-controller"/ { print $4 }'; }
uses() { [[ $(server_of "$1") == *"$2" ]]; } # NODE [ADDRESS]:PORT

# Every chassis receives a change and writes its confirmation.
chassis_follow() { on n1 ovn-nbctl --timeout=60 --wait=hv sync; }

# as NODE HOLDER PROGRAM ARGUMENT...: runs a client with the key of this daemon.
as() {
  on "$1" "/usr/bin/$3" -t 10 -p "/etc/kiln/pki/$2/key.pem" -c "/etc/kiln/pki/$2/cert.pem" -C /etc/kiln/pki/ca.pem "${@:4}"
}
n1_through_relay() { as n1 ovn-controller ovn-sbctl --no-leader-only "--db=ssl:$(address n4):16643" "$@"; }

@test "turning relays on loses no packet, and the canary moves first" {
  add_relays
  kiln plan "$file" -o relays.plan
  ping_begins n1 vm1 172.16.255.22
  run -0 kiln apply relays.plan
  ping_ends n1
  shows "n2*set the external_ids*n1*set the external_ids*n3*set the external_ids"
  for node in n1 n2 n3; do uses "$node" :16643; done
  [ "$(on n1 ovs-vsctl get open . external_ids:ovn-remote | grep -o "$(address n4):16643" | wc -l)" = 9 ]
  chassis_follow
  run -0 kiln status "$file"
  shows "relay"
  run -0 kiln doctor "$file"
  shows "2 relays serve the southbound database"
  assert_converged
}

@test "a relay enforces RBAC, is behind the firewall, and has no key for the northbound database" {
  n1_through_relay set Chassis n1 external_ids:by=n1
  run ! n1_through_relay set Chassis n2 external_ids:by=n1
  shows "RBAC rules"
  run -0 as n1 ovn-controller ovsdb-client transact "ssl:$(address n4):16643" \
    '["Kiln_Relay",{"op":"update","table":"Connection","where":[],"row":{"role":""}}]'
  shows "permission error"
  unreachable "$(address n4)" 16643
  as n3 ovn-northd ovsdb-client list-dbs "ssl:$(address n1):6641"
  run ! as n3 kiln-relay ovsdb-client list-dbs "ssl:$(address n1):6641"
}

@test "losing a relay loses no packet, and its chassis fall back to the other zone" {
  # One connection in ten goes to the other zone at first.
  on n3 systemctl stop kiln-relay
  for node in n1 n2 n3; do eventually 60 uses "$node" "$(address n4):16643"; done
  on n3 systemctl start kiln-relay
  ping_begins n1 vm1 172.16.255.22
  lab cut n4
  for node in n1 n2 n3; do eventually 120 uses "$node" "$(address n3):16643"; done
  chassis_follow
  ping_ends n1
  lab heal n4
  lab reboot n4
  eventually 120 kiln plan "$file" --detailed-exitcode
  assert_converged
}

@test "a stopped or frozen relay is reported and repaired, and an added listener is reported" {
  on n4 systemctl stop kiln-relay
  run -1 kiln status "$file"
  run -0 apply
  on n4 systemctl kill -s STOP kiln-relay
  run -2 kiln doctor "$file"
  shows "the relay does not respond"
  run -0 apply
  on n4 ovs-appctl -t /run/kiln-relay/relay.ctl ovsdb-server/add-remote ptcp:7000
  run -2 kiln doctor "$file"
  shows "the remote ptcp:7000 was added to the running server"
  on n4 ovs-appctl -t /run/kiln-relay/relay.ctl ovsdb-server/remove-remote ptcp:7000
  assert_converged
}

@test "a relay that runs a replaced ovsdb-server is restarted" {
  pid=$(on n4 cat /run/kiln-relay/relay.pid)
  on n4 sh -c 'cp /usr/sbin/ovsdb-server /usr/sbin/new && mv /usr/sbin/new /usr/sbin/ovsdb-server'
  printf '\n[packages]\novs = "%s"\n' "$(on n4 ovsdb-server --version | grep -oE '[0-9]+\.[0-9]+' | head -n 1)" >> "$file"
  run -0 apply
  shows "restart the southbound relay with Open vSwitch"
  [ "$(on n4 cat /run/kiln-relay/relay.pid)" != "$pid" ]
  assert_converged
}

@test "relays get a new CA without a restart" {
  pid=$(on n4 cat /run/kiln-relay/relay.pid)
  run -0 kiln ca rotate "$file" --auto-approve
  [ "$(on n4 cat /run/kiln-relay/relay.pid)" = "$pid" ]
  n1_through_relay set Chassis n1 external_ids:by=new-key
  assert_converged
}

@test "relays follow when RBAC is turned off and on" {
  ping_begins n1 vm1 172.16.255.22
  sed -i 's/^rbac = true/rbac = false/' "$file"
  run -0 apply
  n1_through_relay set Chassis n2 external_ids:by=n1
  assert_converged
  sed -i 's/^rbac = false/rbac = true/' "$file"
  run -0 apply
  run ! n1_through_relay set Chassis n2 external_ids:by=again
  shows "RBAC rules"
  chassis_follow
  ping_ends n1
  assert_converged
}

@test "turning relays off loses no packet and leaves nothing" {
  key n3 'services = ["central", "chassis", "switch"]'
  key n4 'services = ["switch"]'
  ping_begins n1 vm1 172.16.255.22
  run -0 apply
  ping_ends n1
  for node in n1 n2 n3; do uses "$node" :6642; done
  chassis_follow
  for node in n3 n4; do
    [ -z "$(on "$node" find /etc /run -name '*kiln-relay*')" ]
    run -0 on "$node" nft list ruleset
    [[ $output != *16643* ]]
  done
  assert_converged
}

@test "the tools of a chassis work through a relay, import finds relays, and destroy removes them" {
  add_relays
  key n4 'services = ["chassis", "relay", "switch"]'
  run -0 apply
  run -0 kiln exec n4 -- ovn-sbctl --timeout=20 get Chassis n2 name
  shows n2
  kiln import --ssh-known-hosts "$(lab path)/known_hosts" --ssh-identity "$(lab path)/key" --host "$(address n1)" \
    --host "$(address n2)" --host "$(address n3)" --host "$(address n4)" imported.toml
  [ "$(grep -c '^services = .*"relay"' imported.toml)" = 2 ]
  run -0 kiln destroy "$file" --name lab
  for node in n3 n4; do
    [ -z "$(on "$node" find /etc /run -name '*kiln-relay*')" ]
    [ -z "$(on "$node" nft list ruleset)" ]
  done
}
