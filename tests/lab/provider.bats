#!/usr/bin/env bats
# The network provider, deployed on two of three nodes, with real traffic.
# shellcheck disable=SC2016,SC2034,SC2154 # the scripts for hosts contain `$`; clients read OS_*; common.bash sets $file and $root

# bats file_tags=timed
load common

# $lead has the northbound leader and a provider, and loses power. $other has the second provider.
setup_file() {
  local lead other third
  lab_deployed
  lead=$(leader)
  { echo "$lead"; printf 'n%s\n' 1 2 3 | grep -vx "$lead"; } > roles
  read -r lead other third <<< "$(xargs < roles)"
  sed -i 's/^\[nodes\.n.\.bridges\.br-phys\]$/&\nphysnet = "public"/' "$file"
  printf '\n[firewall]\nmanage = "nftables"\n' >> "$file"
  cp "$file" base.toml
  cat >> "$file" << TOML
[provider]
nodes = ["$lead", "$other"]
physnets = "public"
gateway-nodes = ["$other", "$third"]
region = "one"
users.admin = { role = "admin", password = { env = "PROVIDER_PASSWORD" } }
TOML
  cp "$file" provider.toml
  PROVIDER_PASSWORD='a "secret" \ $word' deployed
}
teardown_file() { lab_teardown; }
setup() {
  the_file
  read -r lead other third <<< "$(xargs < roles)"
  export PROVIDER_PASSWORD='a "secret" \ $word' no_proxy='*'
  eval "$(kiln provider env provider.toml)"
}

leader() {
  local node
  for node in n1 n2 n3; do
    if on "$node" ovn-appctl -t /run/ovn/ovnnb_db.ctl cluster/status OVN_Northbound | grep -qx 'Role: leader'; then echo "$node"; fi
  done
}
leads() { [ "$(leader)" = "$1" ]; }
# A leader hands over to any member that it is connected to, so the third member is stopped meanwhile.
make_leader() { # NODE
  local now spare
  eventually 60 eval '[ -n "$(leader)" ]'
  now=$(leader)
  [ "$now" != "$1" ] || return 0
  spare=$(printf 'n%s\n' 1 2 3 | grep -vx -e "$1" -e "$now")
  on "$spare" systemctl stop ovn-ovsdb-server-nb
  on "$now" ovn-appctl -t /run/ovn/ovnnb_db.ctl cluster/failure-test transfer-leadership
  eventually 60 leads "$1"
  on "$spare" systemctl start ovn-ovsdb-server-nb
  eventually 60 on "$spare" ovsdb-client --timeout=10 wait unix:/run/ovn/ovnnb_db.sock OVN_Northbound connected
}
value() { openstack "$@" -f value; }
namespace_of() { # NODE
  local name inode
  inode=$(on "$1" stat -Lc %i /proc/self/ns/net)
  for name in /run/netns/kl*-"$1"; do [ "$(stat -Lc %i "$name")" != "$inode" ] || echo "${name##*/}"; done
}
# at NODE COMMAND…: the command uses the Open vSwitch of the node.
at() {
  local pid
  pid=$(ip netns pids "$(namespace_of "$1")" | grep -Fx "$(pgrep -x ovs-vswitchd)")
  OVS_RUNDIR=/proc/$pid/root/run/openvswitch "${@:2}"
}
# machine NODE NAME MAC: a namespace whose veth is called NAME on the host.
machine() {
  on "$1" sh -ec 'ip netns add "$0"; ip link add "$0" up type veth peer name eth0 netns "$0"
    ip -n "$0" link set eth0 address "$1" up mtu 1400; ip netns exec "$0" ethtool -K eth0 tx off' "$2" "$3"
}
configure() { on "$1" sh -ec 'ip -n "$0" address add "$1/24" dev eth0; ip -n "$0" route add default via "${1%.*}.1"' "$2" "$3"; }
vm() { # NODE NAME MAC IP
  machine "$1" "$2" "$3"
  configure "$1" "$2" "$4"
  at "$1" "$KILN" vif plug "$2" "$(value port show "$2" -c id)" --mac "$3"
}
traffic_is_filtered() {
  eventually 90 ping_works "$third" outside 203.0.113.11
  eventually 60 ping_works "$other" web 10.0.2.11
  ping_fails "$third" db 10.0.1.11
}
# requests_begin: a client that tries the other provider when one fails, until requests_end.
requests_begin() {
  local token hosts
  token=$(value token issue -c id)
  hosts="$(address "$lead") $(address "$other")"
  rm -f stop answers
  while [ ! -e stop ]; do
    for host in $hosts; do
      status=$(curl -s -o /dev/null -w '%{http_code}' --connect-timeout 1 -m 30 -K - "https://$host:9696/v2.0/networks" \
        --cacert <(cat pki/ca.pem*) <<< "header = \"X-Auth-Token: $token\"") || true
      [ "$status" != 200 ] || break
    done
    echo "$status" >> answers
    sleep 0.1
  done 3>&- &
  requesting=$!
}
requests_end() {
  touch stop
  wait "$requesting"
  [ "$(sort -u answers)" = 200 ]
}

@test "the provider runs as its own user, and no secret is in a plan, a log or a readable file" {
  assert_converged
  [ "$(on "$lead" sh -c 'stat -c %U "/proc/$(systemctl show -p MainPID --value kiln-provider)"')" = kiln-provider ]
  run ! on "$third" id kiln-provider
  run ! on "$lead" runuser -u kiln -- cat /etc/kiln/provider/secret-user-admin
  run -1 grep -rF 'a "secret' apply.log state
  on "$lead" nft list table inet kiln | grep 'dport 9696 .* accept'
  PROVIDER_PASSWORD='' run -0 kiln plan
  shows "secret-user-admin of the network provider is neither compared nor changed"
  run -0 kiln status
  shows "$lead * provider"
  [ "$(kiln status --json | field nodes.2.binding_host_id)" = n3 ]
}

@test "what the CLI creates allows and denies real traffic" {
  openstack > made << COMMANDS
network create public --external --provider-network-type vlan --provider-physical-network public --provider-segment 100
subnet create public --network public --subnet-range 203.0.113.0/24 --no-dhcp
network create web
subnet create web --network web --subnet-range 10.0.1.0/24
network create db
subnet create db --network db --subnet-range 10.0.2.0/24
router create edge
router set edge --external-gateway public
router add subnet edge web
router add subnet edge db
security group create web
security group create db
security group rule create web --protocol icmp --remote-ip 203.0.113.0/24
security group rule create db --protocol icmp --remote-ip 10.0.1.0/24
port create web --network web --security-group web --mac-address 02:00:00:00:01:11 --fixed-ip ip-address=10.0.1.11
port create db --network db --security-group db --mac-address 02:00:00:00:02:11 --fixed-ip ip-address=10.0.2.11
floating ip create public --port web --floating-ip-address 203.0.113.11
COMMANDS
  vm "$other" web 02:00:00:00:01:11 10.0.1.11
  vm "$third" db 02:00:00:00:02:11 10.0.2.11
  machine "$third" outside 02:00:00:00:00:01
  on "$third" sh -ec 'ip -n outside address add 203.0.113.1/24 dev eth0; ovs-vsctl add-port br-phys outside tag=100'
  traffic_is_filtered
}

@test "a libvirt domain is plugged in through the hook, and gets its address by DHCP" {
  port=$(value port create guest --network web --mac-address 52:54:00:00:00:77 --fixed-ip ip-address=10.0.1.77 -c id)
  echo "<interface type='bridge'><mac address='52:54:00:00:00:77'/><source bridge='ovirtmgmt'/><model type='virtio'/><driver name='qemu'/></interface>" > nic.xml
  PATH=${KILN%/*}:$PATH _hook_domxml=nic.xml provider_type=EXTERNAL_NETWORK plugin_type=OVIRT_PROVIDER_OVN vnic_id=$port \
    "$root/packaging/vdsm/before_device_create/50_kiln"
  echo "<domain type='qemu'><name>guest</name><memory unit='MiB'>64</memory><os><type arch='x86_64'>hvm</type><boot dev='network'/></os>
    <devices>$(cat nic.xml)</devices></domain>" > guest.xml
  mkdir -p virt/etc
  printf '%s\n' 'user = "root"' 'group = "root"' 'security_driver = "none"' 'cgroup_controllers = []' 'namespaces = []' \
    'stdio_handler = "file"' 'remember_owner = 0' > virt/etc/qemu.conf
  # libvirt runs here, in the network namespace of the node. It looks up its default user and group at every start.
  { cat /etc/passwd; echo 'libvirt-qemu:x:64055:64055::/:/bin/false'; } > passwd
  { cat /etc/group; echo 'libvirt-qemu:x:64055:'; } > group
  at "$other" ip netns exec "$(namespace_of "$other")" sh -ec 'mount --bind passwd /etc/passwd
    mount --bind group /etc/group; exec virt-qemu-run --root "$PWD/virt" guest.xml' > virt.log 2>&1 3>&- &
  virt=$!
  eventually 90 test -e virt/run/qemu/guest.pid || { cat virt.log; false; }
  leased=0
  eventually 120 on "$other" grep 'DHCPACK 52:54:00:00:00:77 10.0.1.77' /var/log/ovn/ovn-controller.log || leased=$?
  state=$(value port show guest -c status)
  kill "$(cat virt/run/qemu/guest.pid)"
  is_unplugged() { ! on "$other" ovs-vsctl port-to-br vnet0; }
  eventually 60 is_unplugged || leased=plugged
  kill -KILL "$(cat virt/run/qemu/driver.pid)" || true # it does not always end with its domain
  wait "$virt" || true
  [ "$leased $state" = "0 ACTIVE" ]
}

@test "a migration loses at most 1 of 600 pings, and one iface-id on two hosts otherwise fails the doctor" {
  openstack > made << COMMANDS
port create moving --network web --security-group db --mac-address 02:00:00:00:01:21 --fixed-ip ip-address=10.0.1.21 --host $other
port create pinger --network web --mac-address 02:00:00:00:01:22 --fixed-ip ip-address=10.0.1.22
COMMANDS
  port=$(value port show moving -c id)
  requests() { [ "$(on "$lead" ovn-sbctl --bare --columns=options find Port_Binding "logical_port=$port")" = "requested-chassis=$1" ]; }
  vm "$other" moving 02:00:00:00:01:21 10.0.1.21
  vm "$lead" pinger 02:00:00:00:01:22 10.0.1.22
  machine "$third" moving 02:00:00:00:01:21
  eventually 60 ping_works "$lead" pinger 10.0.2.11 # the first packet of a tunnel is lost to ARP
  ping_begins "$lead" pinger 10.0.1.21 0.016
  openstack port set moving --host "$third"
  eventually 60 requests "$other,$third"
  at "$third" "$KILN" vif plug moving "$port"
  eventually 60 on "$third" ovs-vsctl get Interface moving external_ids:ovn-installed
  configure "$third" moving 10.0.1.21
  at "$other" "$KILN" vif unplug moving
  eventually 60 requests "$third"
  eventually 60 on "$lead" sh -c "ovn-nbctl lsp-get-up $port | grep -x up"
  sent=$(wc -l < ping.log)
  has_enough() { [ "$(wc -l < ping.log)" -gt "$((sent + 60))" ] && grep -q 'icmp_seq=60[1-9] ' ping.log; }
  eventually 60 has_enough
  on "$lead" pkill -INT -x ping
  wait "$pinging" || true
  lost=$(grep ' time=' ping.log | grep -o 'icmp_seq=[0-9]*' | cut -d= -f2 | sort -nu | awk 'END { print $1 - NR }')
  echo "# $lost pings lost" >&3
  ((lost <= 1))
  at "$other" "$KILN" vif plug moving "$port"
  run ! kiln doctor
  shows "moving on n? and moving on n?: they compete"
  at "$other" "$KILN" vif unplug moving
}

@test "an update and a repair go one node at a time, and no request fails" {
  requests_begin
  sed -i 's/^region = "one"/region = "two"/' "$file" provider.toml
  run -0 apply
  on "$other" sh -c 'echo other > /etc/kiln/provider/secret-user-admin; rm /usr/local/lib/kiln-provider/libz.so.1; systemctl stop kiln-provider'
  run ! kiln status
  shows "provider stopped"
  run -0 apply
  requests_end
  assert_converged
}

@test "the gateways move before their node loses its mapping" {
  sed -i "s/^gateway-nodes = .*/gateway-nodes = [\"$third\"]/; /^\[nodes.$other.bridges.br-phys\]/{n;d}" "$file"
  run -0 kiln plan
  shows "provider-gateways"
  run -0 apply
  [ "$(on "$lead" ovn-nbctl --no-leader-only --bare --columns=chassis_name list HA_Chassis)" = "$third" ]
  traffic_is_filtered
  [ "$(value floating ip list -c Status --long)" = ACTIVE ]
  cp provider.toml "$file"
  run -0 apply
  kiln provider sync --check
}

@test "traffic and requests continue through a CA rotation" {
  requests_begin
  ping_begins "$other" web 10.0.2.11
  run -0 kiln ca rotate -y
  ping_ends "$other"
  requests_end
  eventually 30 openstack network create rotated
  traffic_is_filtered
}

@test "a restore brings back objects, projects and quotas" {
  openstack project create kept
  token=$(value token issue -c id)
  quota() { curl -fsS --cacert pki/ca.pem -H "X-Auth-Token: $token" "https://$(address "$other"):9696/v2.0/quotas/kept" "$@"; }
  quota -X PUT --json '{"quota": {"port": 7}}'
  kiln backup
  backup=$(echo backups/*)
  quota -X DELETE
  printf '%s\n' 'project delete kept' 'network delete rotated' | openstack
  run -0 kiln restore "$backup" --db nb --name lab
  [ "$(quota | field quota.port)" = 7 ]
  [ "$(value project show kept -c name) $(value network show rotated -c name)" = "kept rotated" ]
}

@test "traffic and requests continue when the leader's node loses power" {
  make_leader "$lead"
  OS_AUTH_URL=https://$(address "$other"):35357/v3
  ping_begins "$other" web 10.0.2.11
  lab kill "$lead"
  eventually 120 openstack security group rule create web --protocol icmp --remote-ip 10.0.2.0/24
  eventually 120 ping_works "$third" db 10.0.1.11
  ping_ends "$other"
  ping_works "$third" outside 203.0.113.11
  lab start "$lead"
  eventually 180 mended
}

provider_is_gone() {
  local node
  for node in "$lead" "$other"; do
    [ -z "$(on "$node" sh -c 'find /etc /usr/local/lib /run -maxdepth 4 -path "*kiln*provider*" 2> /dev/null; grep kiln-provider /etc/passwd /etc/group; true')" ]
  done
}

@test "without [provider], apply leaves nothing of it" {
  cp base.toml "$file"
  run -0 apply
  provider_is_gone
  assert_converged
}

@test "destroy removes the provider too" {
  cp provider.toml "$file"
  run -0 apply
  on "$lead" systemctl is-active kiln-provider
  # kiln does not delete a bridge with unmanaged ports.
  for node in n1 n2 n3; do
    on "$node" sh -ec 'for port in web db moving pinger outside; do ovs-vsctl --if-exists del-port "$port"; done'
  done
  run -0 kiln destroy "$file" --name lab
  provider_is_gone
}
