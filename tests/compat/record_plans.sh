#!/bin/bash
# record_plans.sh KILN RELEASE WORK: saves and applies a series of plans on a new two-node lab with a released binary, and
# copies them to samples/RELEASE/plans. See README.md.
set -euo pipefail
[ $# = 3 ] || { echo "usage: record_plans.sh KILN RELEASE WORK" >&2; exit 64; }
here=$(dirname "$(realpath "$0")")
samples=$here/samples/$2
mkdir "$3" "$samples/plans"
# shellcheck source=control.bash
. "$here/control.bash"
control_machine "$(realpath "$1")" "$(realpath "$3")"
cd "$3/site"

lab() { "$here/../../lab/lab" "$@"; }
# shellcheck disable=SC2154 # control_machine sets it
kiln() { "${as_control[@]}" "$@"; }
add_key() { sed -i "s|^\[$1\]\$|&\n$2|" kiln.toml; }

record() { # NAME
  git add kiln.toml
  git -c user.name=sample -c user.email=sample@example.net commit --quiet --message "$1"
  kiln plan -o "$1.plan"
  kiln apply "$1.plan" --allow-delete 50
  kiln plan --detailed-exitcode
  install -m 644 "$1.plan" "$samples/plans"
}

deploy() {
  git init --quiet
  cp "$(lab path)"/{key,known_hosts} .
  cat > kiln.toml <<'TOML'
[cluster]
name = "sample"

[ca]
passphrase = { env = "KILN_CA_PASSPHRASE" }

[switches.ls1.ports]
a.addresses = ["02:00:00:00:01:0a 10.1.0.10"]
b.addresses = ["02:00:00:00:01:0b 10.1.0.11"]

[workloads]
a = { node = "n1", port = "ls1/a", ip = "10.1.0.10/24" }
b = { node = "n2", port = "ls1/b", ip = "10.1.0.11/24" }

[[checks]]
ping = { from = "a", to = "b" }

TOML
  lab toml | sed "s|$(lab path)/||" >> kiln.toml
  add_key nodes.n1 'services = ["central", "chassis", "switch"]'
  add_key nodes.n2 'services = ["chassis", "switch"]'
  record 1-deploy
  cp kiln.toml first.toml
  add_key switches.ls1.ports 'c.addresses = ["02:00:00:00:01:0c 10.1.0.12"]'
  record 2-add-port
}

create() {
  add_key workloads 'c = { node = "n2", port = "ls1/c" }'
  cat >> kiln.toml <<'TOML'

[nodes.n2.bridges.br-more]
datapath = "netdev"
address = "10.99.0.1/24"

[firewall]
manage = "nftables"

[logging.ovn-controller]
levels = ["pinctrl:file:dbg"]

[clients.monitor]
node = "n2"

[dhcp-options.office]
cidr = "10.2.0.0/24"
options = { server_id = "10.2.0.1", server_mac = "02:00:00:00:02:01", lease_time = "3600", router = "10.2.0.1", domain_name = "a.test" }

[switches.ls2]
load-balancers = ["web"]
ports.d = { addresses = ["02:00:00:00:02:0d 10.2.0.13"], port-security = true, dhcpv4-options = "office" }

[switches.outside]

[load-balancers.web]
vips = { "10.3.0.80:80" = "10.2.0.13:80" }

[ha-chassis-groups.gateways]
members.first = { chassis-name = "n1", priority = 10 }

[routers.r1]
ports.ls1 = { switch = "ls1", networks = ["10.1.0.1/24"] }
ports.ls2 = { switch = "ls2", networks = ["10.2.0.1/24"] }
ports.outside = { switch = "outside", networks = ["10.3.0.2/24"], ha-chassis-group = "gateways" }
nat.all = { type = "snat", external-ip = "10.3.0.2", logical-ip = "10.2.0.0/24" }
routes.default = { ip-prefix = "0.0.0.0/0", nexthop = "10.3.0.1" }
policies.block = { priority = 100, match = "ip4.dst == 10.4.0.0/24", action = "drop" }

[address-sets.offices]
addresses = ["10.4.0.0/24"]

[port-groups.web]
ports = ["ls1/a", "ls2/d"]
acls.http = { direction = "to-lport", priority = 1000, match = "outport == @web && ip4.src == $offices", action = "drop" }
TOML
  record 3-create
}

change() {
  sed -i 's/10\.4\.0/10.5.0/; s/10\.99\.0/10.98.0/; s/3600/600/; s/13:80/13:8080/; s/priority = 10/&1/; s/pinctrl/binding/
    s/a\.test/b.test/; s/^a = {/& mtu = 1300,/; s|"ls1/a", "ls2/d"|"ls1/b", "ls2/d"|' kiln.toml
  printf '\n[central]\ninactivity-probe-ms = 45000\nnorthd-threads = 2\nelection-timer-ms = 20000\n' >> kiln.toml
  record 4-update
  sed -i 's/^b = { node = "n2"/b = { node = "n1"/; s|^ports.d = {|ports.e = { moved = "ls2/d",|; s|"ls2/d"\]|"ls2/e"]|' kiln.toml
  record 5-move
  sed 's/^b = { node = "n2"/b = { node = "n1"/' first.toml > kiln.toml
  record 6-delete
}

copy_from_node() { lab exec n1 -- tar -cC / "$@" | tar -xC "$samples/marks"; }

# A unit that ends right after its restart leaves the list of pending units.
record_client() {
  local directory=etc/kiln/pki/client-incus
  incus_stand_in | lab exec n1 -- sh -e
  printf '\n[clients.incus]\ntype = "incus"\nnode = "n1"\n' >> kiln.toml
  add_key switches.ls1.ports 'bare.addresses = ["02:00:00:00:01:0e"]'
  add_key workloads 'bare = { node = "n1", port = "ls1/bare" }'
  record 8-client
  copy_from_node etc/kiln/{incus,pki/ca.pem} "$directory/loaded" etc/systemd/system/kiln-workload-bare.service
  copy_from_node --dereference "$directory/cert.pem"
  lab exec n1 -- sh -ec "touch /run/incus-ends; rm /$directory/loaded"
  if kiln apply --auto-approve; then exit 1; fi
  copy_from_node "$directory/restarting"
  lab exec n1 -- sh -ec 'rm /run/incus-ends; systemctl start incus.service'
  kiln apply --auto-approve
}

# The plug-in is called as netavark does it, with a network namespace in place of a container.
record_container() {
  add_key nodes.n1 'podman.networks = ["pods"]'
  cat >> kiln.toml <<'TOML'

[routers.edge]

[switches.pods]
subnet = ["10.6.0.0/24", "fd00:6::/64"]
router = "edge"
dns-domain = "pods.test"
ports.web = { ip = ["10.6.0.11", "fd00:6::11"], mac = "02:00:00:00:06:11" }
ports.off = { enabled = false }
TOML
  record 9-podman
  lab exec n1 -- ip netns add container
  printf '{"container_id":"%s","container_name":"web","network":{"name":"pods"},"network_options":{"interface_name":"eth0"}}\n' \
    "$(sha256sum <<< web | cut -c1-64)" > "$samples/marks/netavark-request.json"
  lab exec n1 -- /usr/local/libexec/netavark/kiln setup /run/netns/container \
    < "$samples/marks/netavark-request.json" | cat > "$samples/marks/netavark-answer.json"
  copy_from_node etc/kiln/podman etc/containers/networks run/kiln/containers
}

# Copies the marks and files of the features that c310742 lacks, while a workload is moving.
record_marks() {
  local pid
  cp first.toml kiln.toml
  add_key nodes.n1.bridges.br-phys 'physnet = "public"'
  add_key nodes.n1 'controller-options = { ovn-cms-options = "enable-chassis-as-gw", ovn-monitor-all = "true" }'
  sed -i 's/^a = {/& type = "internal",/' kiln.toml
  printf '\n[provider]\nnodes = ["n1"]\nusers.admin = { role = "admin", password = { env = "PROVIDER_PASSWORD" } }\n' >> kiln.toml
  record 7-provider
  mkdir "$samples/marks"
  if [[ $(kiln vif --help) == *netavark* ]]; then
    record_client
    record_container
  fi
  cp kiln.toml "$samples/marks"
  copy_from_node etc/kiln/{provider-user,provider/{kiln.toml,networks.json}}
  lab exec n1 -- ovsdb-client backup | cat > "$samples/marks/Open_vSwitch.db"
  sed -i 's/^b = { node = "n2"/b = { node = "n1"/' kiln.toml
  "${as_control[@]}" apply --auto-approve &
  pid=$!
  lab exec n1 -- ovn-nbctl --timeout 60 wait-until Logical_Switch_Port ls1-b external_ids:kiln-move=b
  kill -KILL "$pid"
  lab exec n1 -- ovsdb-client backup unix:/run/ovn/ovnnb_db.sock | cat > "$samples/marks/OVN_Northbound.db"
}

deploy
create
change
[[ $(kiln --help) != *'  serve '* ]] || record_marks
