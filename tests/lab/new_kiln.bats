#!/usr/bin/env bats
# A user of the last release switches to this kiln while traffic flows. That release deploys its own cloud and BGP examples,
# with relays, providers and a watcher. The scenarios continue from each other, and the connections stay open throughout.
#
# n1 to n4 are as in full_deployment.bash. n5 and n6 are the BGP gateways, and announce 192.0.2.0/24.
# shellcheck disable=SC2016,SC2154 # scripts for hosts contain `$`; common.bash sets $file and $root

# bats file_tags=timed
load common
load bgp
load full_deployment
load git

released=$root/build/released/be525148
examples=$released/examples
export XDG_CACHE_HOME=$root/build/cache # OVN for the checks
earlier() { KILN=$released/build/release/kiln "$@"; }

# NODE NAMESPACE ADDRESS:PORT
connections=(
  'n4 outside 203.0.113.11:443'  # floating IP
  'n4 outside 203.0.113.2:8443'  # port forward
  'n4 outside 203.0.113.80:443'  # load balancer
  'n2 db1 203.0.113.1:443'       # SNAT
  'n2 db1 10.0.1.13:443'         # between two nodes, through two security groups
  'n4 outside 198.51.100.11:443' # floating IP of the API
  'n4 guest 198.51.100.1:443'    # the same, outwards
  'n91 outside 192.0.2.80:80'    # load balancer behind BGP
  'n1 vm1 198.51.100.100:80'     # NAT behind BGP
)

setup_file() {
  lab_setup --nodes 4
  lab up --nodes 6 --kernel
  full_environment
  write_configuration
  in_git
  earlier deployed
  git add pki
  push "Add the CA"
  earlier deployed
  create_api_objects
  start_traffic
  git clone -q site.git one
  printf '\n[switches.db.ports.db2]\nsecurity-groups = ["db"]\n' >> "$file"
  push "Add a database server"
  earlier kiln plan -o earlier.plan
  for command in watch status doctor; do earlier eventually 120 in_clone "$command"; done
}
teardown_file() { lab_teardown; }
setup() { full_environment; }

write_configuration() {
  local peer
  lab peer
  for peer in n91 n92; do eventually 60 at_peer "$peer" "neighbor hosts password $KILN_BGP_PASSWORD"; done
  full_configuration
  sed -i '/^\[firewall\]/,/^$/d' "$file" # the kernel of n5 and n6 has no nftables
  key n5 'services = ["chassis", "switch"]\nbgp = { interfaces = ["eth2", "eth3"] }'
  key n6 'services = ["chassis", "switch"]\nbgp = { interfaces = ["eth2", "eth3"], daemon = "frr" }'
  {
    sed -n '/^\[nodes/q; s/203\.0\.113\./192.0.2./; s/"n2", "n3"/"n5", "n6"/; /^\[bgp\]/,$p' "$examples/bgp.toml"
    sed -n '/^# Refuse a change/,$p' "$examples/cloud.toml"
    printf '\n[watch]\napply = ["drift", "renew"]\n'
  } >> "$file"
}

in_clone() { XDG_STATE_HOME=$PWD/one.state kiln "$1" one/kiln.toml; }

in_background() { # NODE NAMESPACE ARGUMENT…
  on "$1" sh -c 'cat > /root/connections.pl' < "$root/tests/lab/connections.pl"
  eventually 60 on "$1" ip netns exec "$2" true
  on "$1" systemd-run --quiet ip netns exec "$2" perl /root/connections.pl "${@:3}"
}
serve() { in_background "$1" "$2" serve "$3"; } # start_endpoints calls it

start_traffic() {
  local connection node namespace peer
  start_endpoints
  serve n1 vm2 8080
  serve n91 outside 80
  for connection in "${connections[@]}"; do
    read -r node namespace peer <<< "$connection"
    in_background "$node" "$namespace" use "$peer" "/root/$namespace-$peer.log"
  done
  for connection in "${connections[@]}"; do eventually 120 has_rounds "$connection" 1; done
}

rounds_of() { # CONNECTION
  local node namespace peer
  read -r node namespace peer <<< "$1"
  on "$node" cat "/root/$namespace-$peer.log"
}
has_rounds() { [ "$(rounds_of "$1" | wc -l)" -ge "$2" ]; }

# Waits for two more rounds of each connection, so that one that hangs has been recorded.
nothing_is_lost() {
  local connection lost=0
  for connection in "${connections[@]}"; do
    eventually 30 has_rounds "$connection" "$(($(rounds_of "$connection" | wc -l) + 2))" || return
    if rounds_of "$connection" | grep -nv '^ok$' | sed "s/^/$connection, round /" | grep .; then lost=1; fi
  done
  return "$lost"
}

# The northbound rows, and each host's files, Open vSwitch settings and running daemons. NB_Global has the watcher's heartbeat.
state() {
  local node table
  for table in $(on n1 ovsdb-client --no-headings -f csv list-tables unix:/run/ovn/ovnnb_db.sock OVN_Northbound | sort); do
    if [ "$table" != NB_Global ]; then dumped n1 nb OVN_Northbound "$table"; fi
  done
  for node in n1 n2 n3 n4 n5 n6; do
    on "$node" sh -c 'find /etc/kiln /etc/systemd/system /etc/bird /etc/frr /usr/local/lib -type f -printf "%p %T@\n" 2> /dev/null | sort
      ovs-vsctl get open . external_ids; systemctl show -p Id,InvocationID "ovn*" "ovs*" "kiln*" bird frr | sort'
  done
}

provider_runs() { on "$1" cmp /usr/local/lib/kiln-provider/kiln - < "$KILN"; }

@test "status and doctor keep their exit codes" {
  run -0 in_clone status
  run -0 in_clone doctor
  nothing_is_lost
}

@test "the watcher changes nothing" {
  state > before
  grep -q '^/usr/local/lib/kiln-provider/kiln ' before
  run -0 in_clone watch
  state | diff before -
  nothing_is_lost
}

@test "a plan that the earlier release saved applies" {
  run -0 kiln apply earlier.plan
  shows "UDP from port 53 was not tried"
  on n1 ovn-nbctl get Logical_Switch_Port db-db2 addresses
  earlier provider_runs n1
  nothing_is_lost
}

@test "the first apply loses no connection" {
  run -2 kiln plan --detailed-exitcode
  run -0 apply
  nothing_is_lost
  for node in n1 n2 n3; do
    provider_runs "$node"
    provider_writes "$node"
  done
  assert_converged
  for command in watch status doctor; do run -0 in_clone "$command"; done
  ping_fails n2 db1 10.0.1.11
  ping_fails n4 outside 198.51.100.11
  nothing_is_lost
}

@test "the connections notice an outage" {
  on n1 ovn-nbctl --wait=hv lsp-set-enabled db-db1 disabled
  run ! nothing_is_lost
  shows "n2 db1 203.0.113.1:443, round *lost*n2 db1 10.0.1.13:443, round *lost"
}
