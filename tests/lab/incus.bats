# shellcheck shell=bash disable=SC2016,SC2154
#
# A real Incus cluster on n1 and n4, with a container on each. The central nodes are n1 to n3 at first, and n4 to n6 at the
# end. The scenarios build on each other.

# shellcheck source=common.bash
load common

setup_file() {
  local node
  lab_setup --nodes 6
  lab offer incus-base n1 n4
  for node in n1 n4; do
    on "$node" sh -c 'DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends install incus-base' > /dev/null
    on "$node" systemctl start incus.socket
  done
  the_file
  cat > "$file" <<'TOML'
[cluster]
name = "lab"

[central]
rbac = true
election-timer-ms = 4000

[ca]
passphrase = { env = "KILN_CA_PASSPHRASE" }

[clients.incus]
type = "incus"
nodes = "all"

TOML
  lab toml | awk -v RS= -v ORS='\n\n' '!/^\[nodes\.n[2356]\.bridges/' | sed '/^\[nodes\.n[2356]\]$/,/^$/{/^encap/d}' >> "$file"
  centrals n1 n2 n3
}
teardown_file() { lab_teardown; }
setup() { the_file; }

centrals() { # NODE...
  local node services
  for node in n1 n2 n3 n4 n5 n6; do
    services=
    [[ " $* " != *" $node "* ]] || services='"central", '
    [[ $node != n[14] ]] || services+='"chassis", "switch"'
    key "$node" "services = [$services]"
  done
}

incus() { on "${member:-n1}" timeout 120 incus --force-local "$@"; }

form_cluster() {
  local token
  incus config set "core.https_address=$(address n1):8443"
  incus storage create d dir
  incus profile device add default root disk path=/ pool=d
  incus cluster enable n1
  token=$(incus cluster add n4 --quiet)
  member=n4 incus admin init --preseed <<YAML
cluster:
  enabled: true
  server_address: $(address n4):8443
  cluster_token: $token
YAML
}

import_image() {
  mkdir -p image/rootfs/{bin,sbin,etc,dev,proc,sys}
  cp "$(command -v busybox)" image/rootfs/bin/
  ln -s ../bin/busybox image/rootfs/sbin/init
  echo '::respawn:/bin/busybox sleep 86400' > image/rootfs/etc/inittab
  printf 'architecture: x86_64\ncreation_date: 1\n' > image/metadata.yaml
  tar -C image -cz metadata.yaml rootfs | on n1 sh -c 'cat > /root/image.tgz'
  incus image import /root/image.tgz --alias busybox
}

create_networks() {
  local node
  for node in n1 n4; do
    on "$node" sh -c 'ovs-vsctl add-br br-up -- set bridge br-up datapath_type=netdev && ip link set br-up up'
    incus network create UP --type=physical parent=br-up --target "$node"
  done
  incus network create UP --type=physical ipv4.gateway=10.77.0.1/24 ipv4.ovn.ranges=10.77.0.100-10.77.0.120 \
    ipv6.gateway=fd77::1/64 dns.nameservers=10.77.0.1
  incus network create o1 --type=ovn network=UP ipv4.address=10.77.2.1/24 ipv4.nat=true ipv6.address=fd77:2::1/64 ipv6.nat=true
}

launch() { # CONTAINER NODE ADDRESS
  local member=$2
  incus launch busybox "$1" --quiet --network o1 --target "$2" --device "eth0,ipv4.address=$3" < /dev/null
  incus exec "$1" -- /bin/busybox ip link set eth0 up < /dev/null
  run -0 incus exec "$1" -- /bin/busybox udhcpc -n -q -t 20 -s /bin/busybox < /dev/null
  shows "lease of $3 obtained"
  incus exec "$1" -- /bin/busybox ip address add "$3/24" dev eth0 < /dev/null
}

# The ping runs in the network namespace of c1, so that it outlives the Incus daemon.
traffic_begins() {
  local pid
  pid=$(incus info c1 | sed -n 's/^PID: //p')
  on n1 sh -c 'ip netns delete c1 2> /dev/null; ip netns attach c1 "$1"' - "$pid"
  ping_begins n1 c1 10.77.2.12
}

creates_networks() {
  local member
  for member in n1 n4; do
    incus network create trial --type=ovn network=UP ipv4.address=10.77.9.1/24 ipv4.nat=true ipv6.address=none
    incus network delete trial
  done
}

restart_databases() { # NODE...
  local node
  for node; do
    on "$node" systemctl restart ovn-ovsdb-server-nb ovn-ovsdb-server-sb
    eventually 90 on "$node" ovn-nbctl --timeout=10 --wait=sb sync
  done
}

started() { on "$1" systemctl show -p InvocationID --value incus.service; }

@test "apply connects Incus, and its containers reach each other" {
  form_cluster
  run -0 apply
  [ "$(incus config get network.ovn.northbound_connection)" = "ssl:$(address n1):6641,ssl:$(address n2):6641,ssl:$(address n3):6641" ]
  import_image
  create_networks
  launch c1 n1 10.77.2.11
  launch c2 n4 10.77.2.12
  traffic_begins
  creates_networks
  ping_ends n1
  before=$(started n1)
  assert_converged
  [ "$(started n1)" = "$before" ]
}

@test "audit finds no error in the rows of Incus" {
  incus network create o2 --type=ovn network=UP ipv4.address=10.77.3.1/24 ipv4.nat=true ipv6.address=none
  incus network create isolated --type=ovn network=none ipv4.address=10.77.4.1/24 ipv6.address=none
  incus network peer create o1 to-o2 o2 < /dev/null
  incus network peer create o2 to-o1 o1 < /dev/null
  incus network acl create web < /dev/null
  incus network acl rule add web ingress action=allow protocol=icmp4 source=@internal
  incus network acl rule add web ingress action=allow protocol=tcp destination_port=80,8000-8080 source=@external
  incus network acl rule add web egress action=allow
  incus network set o1 security.acls=web
  incus network set UP ipv4.routes=10.77.8.0/24
  incus network forward create o1 10.77.8.1 target_address=10.77.2.11 < /dev/null
  incus network forward port add o1 10.77.8.1 tcp 80 10.77.2.12 8080
  incus network load-balancer create o1 10.77.8.2 healthcheck=true < /dev/null
  incus network load-balancer backend add o1 10.77.8.2 c2 10.77.2.12 80
  incus network load-balancer port add o1 10.77.8.2 tcp 80 c2
  on n1 ovsdb-client backup unix:/run/ovn/ovnnb_db.sock > nb.db
  run -0 kiln audit nb.db
  incus network load-balancer delete o1 10.77.8.2
  incus network unset o1 security.acls
  assert_converged
}

@test "Incus keeps working through a renewal" {
  traffic_begins
  before=$(started n4)
  run -0 kiln certs reissue client-incus "$file" -y
  [ "$(started n4)" != "$before" ]
  creates_networks
  ping_ends n1
  assert_converged
}

@test "Incus keeps working through a rotation of the CA and restarts of the databases" {
  traffic_begins
  run -0 kiln ca rotate "$file" -y
  restart_databases n1 n2 n3
  creates_networks
  ping_ends n1
  assert_converged
}

@test "doctor reports a client that keeps an old certificate, until apply has restarted it" {
  cp "$file" managed.toml
  sed -i '/^type = "incus"/d; s/^nodes = "all"/nodes = ["n1", "n4"]/' "$file"
  run -0 apply
  run ! on n1 test -L /etc/ovn/key_host
  run -0 kiln ca rotate "$file" -y
  restart_databases n1 n2 n3
  run ! kiln doctor "$file"
  shows "n4*TLS handshakes*client incus*keep failing"
  cp managed.toml "$file"
  run -0 apply
  run kiln doctor "$file"
  [[ $output != *"keep failing"* ]]
  creates_networks
  assert_converged
}

@test "Incus keeps working while every central node is replaced" {
  traffic_begins
  centrals n4 n5 n6
  run -0 apply
  [ "$(incus config get network.ovn.northbound_connection)" = "ssl:$(address n4):6641,ssl:$(address n5):6641,ssl:$(address n6):6641" ]
  creates_networks
  ping_ends n1
  assert_converged
}

@test "a unit that ends after its restart stops the run before the next node" {
  local node
  for node in n2 n3; do
    on "$node" sh -c 'printf "[Service]\nExecStart=sh -c \"test -e /run/broken || sleep 9999\"\n" > /etc/systemd/system/cms.service'
    on "$node" systemctl start cms
  done
  printf '[clients.cms]\nnodes = ["n2", "n3"]\nrestart = "cms"\n' >> "$file"
  before=$(on n3 systemctl show -p InvocationID cms)
  on n2 touch /run/broken
  for _ in 1 2; do
    run ! apply
    shows "cms.service ended soon after its restart"
  done
  run -0 kiln certs reissue client-cms "$file" -y
  run ! apply
  shows "cms.service ended soon after its restart"
  [ "$(on n3 systemctl show -p InvocationID cms)" = "$before" ]
  on n2 rm /run/broken
  run -0 apply
  on n2 systemctl is-active cms
  [ "$(on n3 systemctl show -p InvocationID cms)" != "$before" ]
  assert_converged
}

@test "a changed option or link is drift, and a file of the user is kept" {
  incus config set "network.ovn.northbound_connection=ssl:$(address n4):6641"
  on n4 rm /etc/ovn/cert_host
  run -0 changes
  shows "client-service/n1/incus network.ovn.northbound_connection"
  shows "incus/n4 /etc/ovn/cert_host"
  run -0 apply
  on n4 sh -c 'rm /etc/ovn/cert_host && touch /etc/ovn/cert_host'
  run -7 apply
  shows "/etc/ovn/cert_host on n4 already exists and is not managed by kiln"
  on n4 rm /etc/ovn/cert_host
  run -0 apply
  creates_networks
  assert_converged
}
