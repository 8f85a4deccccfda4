#!/usr/bin/env bats
# The life of one deployment with every feature. Each scenario continues from the one before, and ends with real
# requests, real traffic and doctor.
# shellcheck disable=SC2016,SC2154 # scripts for hosts contain `$`; common.bash sets $file

load common
load recovery
load full_deployment

setup_file() { full_deployment; }
teardown_file() { lab_teardown; }
setup() { full_environment; }

# all_works PROVIDER-NODE…
all_works() {
  paths_work "$@"
  run -0 kiln doctor
  assert_converged
}

@test "the deployment works" {
  all_works n1 n2 n3
  run -0 kiln doctor
  shows "7 test writes were accepted*probes arrived through 12 tunnels*5 of 5 guests answered*2 next hops answer*18 HTTPS requests"
}

# doctor_trials.bats has many more faults.
@test "doctor finds faults that only its active tests can show" {
  on n1 nft 'add table inet other; add chain inet other in { type filter hook input priority 5; }
    add rule inet other in iifname eth0 tcp dport 35357 reject'
  on n1 ovs-ofctl set-frags br-int drop
  on n4 sh -ec 'ip -n guest link set guest address 02:00:00:00:09:99; ip -n outside address add 203.0.113.80/32 dev outside100'
  run -2 kiln doctor
  on n1 nft delete table inet other
  on n1 ovs-ofctl set-frags br-int normal
  on n4 sh -ec 'ip -n guest link set guest address 02:00:00:00:09:11; ip -n outside address delete 203.0.113.80/32 dev outside100'
  shows "a request from n2 to the provider's Identity API"
  shows "br-int drops all IP fragments"
  shows "uses the MAC address 02:00:00:00:09:99"
  shows "also answers for 203.0.113.80"
}

@test "logs, the support bundle and status cover the provider and the relays" {
  run -0 kiln logs n1 provider
  shows "n1 provider serving the Networking API"
  run -0 kiln logs n4 relay -n 10000
  shows "n4 relay *connected"
  [[ $output != *"column present"* ]]
  kiln support -o support.tar.gz
  tar -xzOf support.tar.gz --wildcards '*/n3/configuration.txt' '*/n3/state.txt' > n3.txt
  for text in 'physnets = ' 'ExecStart=/usr/sbin/ovsdb-server' 'dport 16643' 'relay.ctl memory/show'; do grep -qF "$text" n3.txt; done
  tar -xzOf support.tar.gz > all.txt
  run -1 grep -F "$PROVIDER_PASSWORD" all.txt
  on n4 systemctl stop kiln-relay
  run -1 kiln status
  on n4 systemctl start kiln-relay
  shows "problem: n4: kiln-relay* is inactive"
  eventually 60 kiln status
}

@test "the plan of an imported configuration is empty" {
  for node in n1 n2 n3 n4; do hosts+=(--host "$(address "$node")"); done
  run -0 kiln import imported.toml "${hosts[@]}" --ssh-identity "$(lab path)/key" --ssh-known-hosts "$(lab path)/known_hosts"
  [[ $output != *"differs from the hosts"* ]]
  grep 'TODO: set KILN_PROVIDER_PASSWORD_ADMIN' imported.toml
  KILN_PROVIDER_PASSWORD_ADMIN=$PROVIDER_PASSWORD run -0 kiln plan imported.toml --detailed-exitcode
}

@test "one apply replaces a central node" {
  lab up --nodes 5
  { echo; lab toml | sed -n '/^\[nodes\.n5\]$/,$p'; } >> "$file"
  key n5 'services = ["central", "chassis", "switch"]'
  state n1 absent
  run -0 apply
  [ -z "$(on n1 sh -c 'find /etc/kiln /usr/local/lib/kiln-provider -type f 2> /dev/null; nft list tables')" ]
  sed -i '/^\[nodes\.n1[].]/,/^$/d' "$file"
  lab kill n1
  all_works n2 n3 n5
}

@test "an upgrade of OVN" {
  lab offer sid n2 n3 n4 n5
  printf '\n[packages]\novn = "26.03"\n' >> "$file"
  run -0 apply
  on n4 ovn-appctl -t ovn-controller version | grep 26.03
  all_works n2 n3 n5
}

@test "a rotation of the CA" {
  cp pki/ca.pem old-ca.pem
  run -0 kiln ca rotate -y
  run -1 cmp pki/ca.pem old-ca.pem
  all_works n2 n3 n5
}

@test "all hosts lose power, and come back without an apply" {
  lab kill n2 n3 n4 n5
  lab start n2 n3 n4 n5
  start_endpoints
  all_works n2 n3 n5
}

@test "a restore brings back the API's floating IP" {
  rm -rf backups
  kiln backup
  api n2 DELETE "floatingips/$(api n2 GET floatingips | field floatingips.0.id)"
  on n2 ovn-nbctl --timeout=60 --wait=hv lb-del shop
  run ! connects n4 outside 198.51.100.11:443 '.*'
  run -0 kiln restore backups/* --db nb --name lab
  all_works n2 n3 n5
}

@test "both databases are recovered after two central nodes, with a gateway and a relay, are lost" {
  lab kill n3 n5
  for node in n3 n5; do state "$node" dead; done
  sed -i 's/^nodes = \["n2", "n3"\]/nodes = ["n2"]/' "$file"
  eventually 60 without_majority n2
  run kiln recover --db nb --auto-approve
  [[ $status == [07] ]] # changes that need the southbound database are deferred
  run -0 kiln recover --db sb --auto-approve
  all_works n2
}
