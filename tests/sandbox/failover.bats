#!/usr/bin/env bats
# `kiln test --down`: a real chassis is killed, and OVN decides where its gateways go.
# shellcheck disable=SC2154 # sandbox.bash sets $file and $root

load sandbox

setup() {
  own_directory
  cp "$root/examples/checks.toml" "$file"
}

# nodes COUNT: the configuration runs its own databases, so kiln knows every chassis.
nodes() { printf '[ca]\npassphrase = { env = "P" }\n[nodes."n[1-%d]"]\naddress = "192.0.2.{n}"\n' "$1" >> "$file"; }
leftovers() { pgrep -f "$TMPDIR/kiln-sandbox" || ls -A "$TMPDIR"; }
nothing_left() { [ -z "$(leftovers)" ]; }
has_file() { compgen -G "$TMPDIR/kiln-sandbox-*/$1"; }
# The stopped chassis is in the directory 1, and the witness in 2.
is_failing_over() { has_file 2/ovn-controller.pid && ! has_file 1; }

# bats test_tags=each-release,sanitizer,smoke
@test "OVN moves the gateway on each release, and nothing is left behind" {
  for release in "${releases[@]}"; do
    kiln sandbox fetch --ovn "$release"
    run -0 kiln test --ovn "$release" --down n1 --json-into result.json
    shows "Failover (*.? s): gateway port edge-public of router edge moved from n1 to n2 Checks:*4 checks passed; down: n1"
    [ "$(field failover.gateways < result.json)" = '[{"from": "n1", "port": "edge-public", "reason": null, "router": "edge", "to": "n2"}]' ]
    # BFD gives up after three intervals of a second, and the last packet may be one interval old.
    [ "$(field failover.took_ms < result.json)" -ge 1000 ]
    nothing_left
  done
}

@test "the failure of a standby moves nothing, and equal priorities are ranked by name" {
  run -0 kiln test --down n2 --json-into result.json
  [ "$(field failover < result.json)" = '{"gateways": [], "took_ms": null}' ]
  sed -i 's/priority = 20/priority = 10/' "$file"
  run -0 kiln test --down n2 --format markdown
  shows "Failover (*moved from n2 to n1"
}

# bats test_tags=each-release
@test "a group without another member loses its gateway, and the failed checks name the node" {
  for release in "${releases[@]}"; do
    kiln sandbox fetch --ovn "$release"
    run -1 kiln test --ovn "$release" --down n1 --down n2
    lost='gateway port edge-public of router edge is lost: all its chassis are down (n1, n2)'
    shows "Failover: $lost*web servers reach the internet*$lost*customers reach the shop*$lost*2 checks passed, 2 failed"
  done
}

@test "a gateway router stays on its stopped chassis" {
  sed -i '/^ha-chassis-group =/d; s/^\[routers.edge\]/&\noptions = { chassis = "n1" }/' "$file"
  sed -i '/^\[\[checks/,$d' "$file"
  printf '[[checks]]\nfrom = "%s"\nto = "%s"\ntcp = 443\n' @web 198.51.100.7 198.51.100.7 203.0.113.80 >> "$file"
  run -0 kiln test --down n2
  shows "no gateway had to move*2 checks passed"
  run -1 kiln test --down n1
  lost='gateway router edge is lost: its chassis n1 is down'
  shows "Failover: $lost*@web reaches*$lost*198.51.100.7 reaches*$lost*0 checks passed, 2 failed"
  run -0 kiln trace web/web1 198.51.100.7 tcp/443 --down n1
  shows "denied*its chassis n1 is down"
}

@test "a probe that an ACL drops is not blamed on a lost gateway" {
  run -0 kiln trace web/web1 db/db1 tcp/22 --down n1 --down n2
  shows "dropped by ACL db/default"
  [[ $output != *"is lost"* ]]
}

# bats test_tags=each-release
@test "the last chassis of a deployment does not take the gateway, but one of two does" {
  cp "$file" base.toml
  nodes 2
  for release in "${releases[@]}"; do
    kiln sandbox fetch --ovn "$release"
    run -1 kiln test --ovn "$release" --down n1
    shows "is lost: n1 is down, and n2 needs a BFD session with another chassis to be active*2 checks passed, 2 failed"
  done
  run -1 kiln test --down n2
  shows "is lost: n2 is down, and n1 needs a BFD session"
  cp base.toml "$file"
  nodes 3
  run -0 kiln test --down n1
  shows "moved from n1 to n2"
}

@test "without --down there is no further chassis" {
  "$KILN" test --json > result.json 3>&- &
  while kill -0 "$!" 2> /dev/null; do
    run -1 has_file 1
    sleep 0.05
  done
  wait "$!"
  [ "$(field failover < result.json)" = null ]
}

@test "a daemon of a further chassis that dies ends the run without a verdict" {
  "$KILN" test --down n1 > out 2>&1 3>&- &
  eventually 60 has_file 2/ovn-controller.pid
  kill -KILL "$(cat "$TMPDIR"/kiln-sandbox-*/2/ovs-vswitchd.pid)"
  code=0
  wait "$!" || code=$?
  [ "$code" = 1 ]
  run -0 cat out
  shows "ovs-vswitchd has stopped"
  [[ $output != *passed* ]]
  nothing_left
}

@test "SIGKILL leaves nothing while the further chassis start or run" {
  for stage in "has_file 1/ovsdb-server.log" "has_file 2/ovs-vswitchd.log" is_failing_over; do
    "$KILN" test --down n1 > /dev/null 2>&1 3>&- &
    # shellcheck disable=SC2086
    eventually 60 $stage
    kill -KILL "$!"
    wait "$!" || true
    eventually 20 nothing_left
  done
}

@test "unmanaged gateway chassis fail over in a copy of the live database" {
  kiln sandbox up --ovn 25.03
  eval "$(kiln sandbox env)"
  sed -i '/^ha-chassis-group =/d; /^\[\[checks/,$d' "$file"
  northbound "$OVN_NB_DB" >> "$file"
  run ! apply # the router has no gateway yet
  ovn-nbctl lrp-set-gateway-chassis edge-public a 20 -- lrp-set-gateway-chassis edge-public b 10
  run -0 kiln trace web/web2 198.51.100.7 tcp/443 --live --down a
  shows "NAT rule edge/web*allowed"
  run -0 kiln trace web/web2 198.51.100.7 tcp/443 --live --down a --down b
  shows "denied*is lost: all its chassis are down (a, b)"
}

@test "the failover works while a link of the machine goes up and down" {
  unshare --map-root-user --net true || skip "this user cannot create a network namespace"
  # shellcheck disable=SC2016
  run -0 unshare --map-root-user --net sh -ec '
    timeout 120 "$0" test --ovn 25.03 --down n1 &
    while kill -0 "$!" 2> /dev/null; do
      ip link set lo up
      ip link set lo down
      sleep 0.2
    done
    wait "$!"' "$KILN"
  shows "moved from n1 to n2*4 checks passed"
}
