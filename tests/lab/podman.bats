# shellcheck shell=bash disable=SC2016,SC2154
#
# Containers of real podman on logical ports. n1 is the central node and has the workloads; n2 is only a chassis, under RBAC.

# shellcheck source=common.bash
load common

networks() {
  the_file
  cat > "$file" <<'TOML'
[cluster]
name = "lab"

[central]
rbac = true

[firewall]
manage = "nftables"

[ca]
dir = "pki"
passphrase = { env = "KILN_CA_PASSPHRASE" }

[routers.edge]

[switches.web]
subnet = ["10.0.1.0/24", "fd00:1::/64"]
router = "edge"
mtu = 1380
dns-domain = "web.test"
dhcp-options = { classless_static_route = ["10.9.0.0/16, 10.0.1.21", "0.0.0.0/0, 10.0.1.1"] }
ports.web1 = { ip = ["10.0.1.11", "fd00:1::11"], mac = "02:00:00:00:01:11", security-groups = ["web"] }
ports.web2 = { ip = ["10.0.1.12", "fd00:1::12"] }
ports.near = { ip = ["10.0.1.21", "fd00:1::21"] }

[switches.db]
subnet = ["10.0.2.0/24", "fd00:2::/64"]
router = "edge"
ports.far = { ip = ["10.0.2.21", "fd00:2::21"] }

[switches.back]
subnet = "10.0.3.0/24"
ports.web1 = {}
ports.web2 = {}

[security-groups.web]
ingress = [{ tcp = 80 }]

[workloads.near]
node = "n1"
port = "web/near"

[workloads.far]
node = "n1"
port = "db/far"

TOML
  lab toml >> "$file"
  key n1 'services = ["central", "chassis", "switch"]'
  key n2 'services = ["chassis", "switch"]'
  key n1 'podman.networks = ["web"]'
  key n2 'podman.networks = ["web", "back"]'
}

# A container's root holds the host's /usr, so that no image is needed. Lab hosts delegate no cgroups, and their
# services may not create kernel keyrings.
install_podman() {
  on "$1" apt-get -qq install --no-install-recommends podman
  on "$1" sh -ec 'printf "[storage]\ndriver = \"vfs\"\nrunroot = \"/run/containers/storage\"\ngraphroot = \"/var/lib/containers/storage\"\n" > /etc/containers/storage.conf
    printf "[containers]\ncgroups = \"disabled\"\nkeyring = false\nvolumes = [\"/usr:/usr:ro\"]\n" > /etc/containers/containers.conf
    mkdir -p /srv/root/usr /srv/root/etc
    for name in bin sbin lib lib64; do ln -s "usr/$name" "/srv/root/$name"; done
    echo "hosts: dns" > /srv/root/etc/nsswitch.conf'
}

setup_file() {
  lab_setup --nodes 2
  lab offer podman
  for node in n1 n2; do install_podman "$node"; done
  networks
  deployed
}
teardown_file() { lab_teardown; }
setup() { the_file; }
teardown() {
  lab_collect_if_failed
  on n2 systemctl kill --signal CONT ovn-controller 2> /dev/null || true
  # podman fails once to remove a container whose conmon was killed.
  for node in n1 n2; do eventually 60 on "$node" podman rm --all --force --time 0; done
}

# container NODE 'OPTION...' COMMAND...
container() {
  # shellcheck disable=SC2086 # one word for each option
  on "$1" podman run --cap-add NET_RAW $2 --rootfs /srv/root "${@:3}"
}
start() { container "$1" "--detach --stop-timeout 0 $2" sleep 1000; }
inside() { on "$1" podman exec "${@:2}"; }
container_ports() { on "$1" ovs-vsctl list-ports br-int | grep '^kc-' || true; }
nothing_left() {
  [ -z "$(container_ports "$1")" ] || return
  [ -z "$(on "$1" sh -c 'ls /sys/class/net | grep ^kc-; ls /run/kiln/containers 2> /dev/null; true')" ]
}
is_unbound() { [ -z "$(on n1 ovn-sbctl --bare --columns=chassis find Port_Binding "logical_port=$1")" ]; }
pid_of() { on n2 podman inspect --format "{{.State.$2}}" "$1"; }
# One request, and no second try.
answers() { inside "$1" "$2" ping -n -q -c 1 -W 5 "$3"; }

@test "the first packet of the first container crosses the tunnel and the router" {
  for target in 10.0.2.21 fd00:2::21 10.0.1.21; do
    for node in n1 n2; do on "$node" sh -c 'ovs-appctl tnl/neigh/flush && ovs-appctl revalidator/purge'; done
    container n2 '--rm --network web --name web1' ping -n -q -c 1 -W 5 "$target"
    nothing_left n2
  done
  assert_converged
}

@test "a container has the MAC, addresses, routes, MTU and resolver of its port" {
  start n2 '--network web --name web1'
  run -0 inside n2 web1 ip address show eth0
  shows 'mtu 1380*02:00:00:00:01:11*10.0.1.11/24*fd00:1::11/64 scope global nodad'
  run -0 inside n2 web1 ip route
  shows 'default via 10.0.1.1 *10.9.0.0/16 via 10.0.1.21'
  run -0 inside n2 web1 ip -6 route show default
  shows 'default via fd00:1::1 '
  run -0 inside n2 web1 getent ahostsv4 near
  shows '10.0.1.21'
  run -0 on n2 podman inspect --format '{{.NetworkSettings.Networks.web.IPAddress}} {{.NetworkSettings.Networks.web.Gateway}}' web1
  [ "$output" = '10.0.1.11 10.0.1.1' ]
  assert_converged
  run -0 kiln plan
  [[ $output != *unmanaged* ]]
  run -0 kiln status
  run -0 kiln doctor
  run -0 kiln ports --port web/web1
  shows 'web/web1*n2'
}

@test "the security group admits TCP to port 80, and nothing else" {
  listen='use IO::Socket::INET; my @s = map { IO::Socket::INET->new(LocalPort => $_, Listen => 5) } 80, 81;
    while (my $c = $s[0]->accept) { print $c "x" x 100000; close $c }'
  container n2 '--detach --network web --name web1' perl -e "$listen"
  fetch() { on n1 ip netns exec far timeout "$2" bash -c 'wc -c < "/dev/tcp/10.0.1.11/$1"' - "$1"; }
  eventually 60 fetch 80 10
  [ "$(fetch 80 30)" = 100000 ]
  inside n2 web1 bash -c ': < /dev/tcp/127.0.0.1/81'
  run -124 on n1 ip netns exec far timeout 3 bash -c ': < /dev/tcp/10.0.1.11/81'
  ping_fails n1 far 10.0.1.11
}

@test "two networks, restart, connect and disconnect" {
  start n2 '--network web --network back --name web1'
  start n2 '--network web --name web2'
  on n2 podman network connect back web2
  back=$(on n2 podman inspect --format '{{.NetworkSettings.Networks.back.IPAddress}}' web2)
  answers n2 web1 "$back"
  answers n2 web2 10.0.2.21
  on n2 podman restart web2
  answers n2 web1 "$back"
  on n2 podman network disconnect back web2
  [ "$(container_ports n2 | wc -l)" = 3 ]
  on n2 systemctl restart openvswitch-switch
  eventually 90 answers n2 web2 10.0.2.21
}

@test "an unknown, occupied or contradicted port is refused, and its user is not disturbed" {
  start n2 '--network web --name web1'
  run ! start n2 '--rm --network web --name web3'
  shows 'switch `web` has no port `web3`'
  run ! start n2 '--rm --network web --name near'
  shows 'it belongs to workload near on n1'
  run ! start n2 '--rm --network web:alias=web1 --name second'
  shows 'port web-web1 is in use on this node, by container'
  run ! start n1 '--rm --network web --name web1'
  shows 'port web-web1 is in use on node n2'
  run ! start n2 '--rm --network web --name web2 --ip 10.0.1.99'
  shows 'does not have the address 10.0.1.99'
  run ! start n2 '--rm --network web --name web2 --mac-address 02:00:00:00:00:99'
  shows 'remove --mac-address'
  run ! on n2 podman network create --driver kiln more
  shows 'podman.networks'
  run ! on n2 setpriv --reuid kiln /usr/local/libexec/netavark/kiln create
  shows 'rootless podman cannot'
  answers n2 web1 10.0.2.21
  [ "$(container_ports n2 | wc -l)" = 1 ]
  nothing_left n1
  on n2 podman stop web1
  container n1 '--rm --network web --name web1' ping -n -q -c 1 -W 5 10.0.2.21
}

@test "a port that differs in OVN is refused until the next apply" {
  on n1 ovn-nbctl --wait=sb lsp-set-addresses web-web2 '02:00:00:00:00:77 10.0.1.77'
  run ! start n2 '--rm --network web --name web2'
  shows 'in OVN: run `kiln apply`'
  apply
  container n2 '--rm --network web --name web2' ping -n -q -c 1 -W 5 10.0.2.21
}

@test "no port stays after a kill or a failed start" {
  start n2 '--network web --name web1'
  on n2 podman kill web1
  eventually 60 nothing_left n2
  on n2 podman start web1
  on n2 kill -9 "$(pid_of web1 Pid)"
  eventually 60 nothing_left n2
  run ! container n2 '--network web --name web2' /no/such/program
  nothing_left n2

  # Without conmon, podman does not notice the end of the container.
  on n2 podman start web1
  pid=$(pid_of web1 Pid)
  on n2 kill -9 "$(pid_of web1 ConmonPid)"
  for _ in 1 2 3 4; do on n2 /usr/local/libexec/netavark/kiln sweep; done
  on n2 nsenter --target "$pid" --net ping -n -q -c 1 -W 5 10.0.2.21
  on n2 kill -9 "$pid"
  eventually 120 nothing_left n2
  eventually 60 is_unbound web-web1
}

@test "no port stays if the plug-in is killed while it waits for ovn-controller" {
  on n2 systemctl kill --signal STOP ovn-controller
  start n2 '--rm --network web --name web1' &
  starting=$!
  has_port() { [ -n "$(container_ports n2)" ]; }
  eventually 60 has_port
  plugin=$(on n2 pgrep -f '^/usr/local/lib/kiln-podman/ld.so .* netavark setup')
  on n2 kill -9 "$(on n2 pgrep -P "$plugin")" "$plugin"
  code=0
  wait "$starting" || code=$?
  on n2 systemctl kill --signal CONT ovn-controller
  [ "$code" != 0 ]
  eventually 120 nothing_left n2
}

@test "no port stays after a power cut, and the container starts again" {
  start n2 '--network web --name web1'
  on n2 sync
  lab kill n2
  lab start n2
  eventually 120 on n2 systemctl is-active ovn-controller kiln-podman
  eventually 120 nothing_left n2
  eventually 120 is_unbound web-web1
  on n2 podman start web1
  answers n2 web1 10.0.2.21
  assert_converged
}

@test "a container that starts before the chassis has registered waits for it" {
  on n2 systemctl stop ovn-controller
  on n1 ovn-sbctl --if-exists chassis-del n2
  on n2 systemd-run --quiet --on-active=3 --timer-property=AccuracySec=1 systemctl start ovn-controller
  start n2 '--network web --name web2'
  answers n2 web2 10.0.1.21
}

@test "a container with a restart policy is back after a reboot, although the southbound database starts late" {
  on n2 systemctl enable podman-restart.service
  start n2 '--restart always --network web --name web1'
  on n1 systemctl stop ovn-ovsdb-server-sb
  lab reboot n2
  eventually 120 on n2 pgrep -f '^/usr/local/lib/kiln-podman/ld.so .* netavark setup'
  # The plug-in has had a query refused once it sleeps.
  eventually 60 on n2 pgrep -fx 'sleep 1'
  on n1 systemctl start ovn-ovsdb-server-sb
  eventually 180 answers n2 web1 10.0.2.21
  on n2 systemctl disable podman-restart.service
}

@test "a node keeps its chassis while a container runs" {
  start n2 '--network web --name web2'
  cp "$file" whole.toml
  key n2 'state = "absent"'
  run -7 apply
  shows 'a container on n2 uses port web-web2'
  on n2 systemctl is-active ovn-controller
  answers n2 web2 10.0.1.21
  mv whole.toml "$file"
  apply
  assert_converged
}

@test "vif plug and unplug work on a node from the control machine" {
  on n2 sh -ec 'ip netns add vm; ip link add tap9 up type veth peer name eth0 netns vm'
  kiln vif plug --node n2 tap9 web/web2 --mac 02:00:00:00:00:09
  eventually 60 on n2 ovs-vsctl get Interface tap9 external_ids:ovn-installed
  run ! start n2 '--rm --network web --name web2'
  shows 'in use on this node, by interface tap9'
  run -1 kiln vif plug --node n2 tap10 web-web1 "$file"
  shows 'n2: *Open vSwitch cannot use tap10'
  run -1 kiln vif plug --node n2 tap10 web/near
  shows 'port web-near is in use on n1'
  run -3 kiln vif plug --node n2 tap9 web/wbe2
  shows 'there is no port `web/wbe2`'
  run -3 kiln vif unplug --node n9 tap9
  shows 'no node `n9`'
  kiln vif unplug --node n2 tap9
  run -0 on n2 ovs-vsctl list-ports br-int
  [[ $output != *tap* ]]
  # The same on the node itself, with the plug-in's copy of kiln.
  copy=/usr/local/lib/kiln-podman
  on n2 "$copy/ld.so" --library-path "$copy" "$copy/kiln" vif plug tap9 web-web2
  [ "$(on n2 ovs-vsctl get Interface tap9 external_ids:iface-id)" = web-web2 ]
  on n2 "$copy/ld.so" --library-path "$copy" "$copy/kiln" vif unplug tap9
  run ! on n2 ovs-vsctl list Interface tap9
}

@test "apply repairs the files, keeps a network of the user, and removes only its own" {
  on n2 sh -ec 'podman network prune --force; chmod 644 /usr/local/lib/kiln-podman/ld.so; podman network create db'
  apply
  start n2 '--network back --name web1'
  kiln import --host "$(address n1)" --host "$(address n2)" --ssh-identity "$(lab path)/key" --ssh-known-hosts "$(lab path)/known_hosts" imported.toml
  grep -Fx 'podman = { networks = ["back", "web"] }' imported.toml

  key n2 'podman.networks = ["web", "back", "db"]'
  run kiln plan "$file"
  shows 'podman on n2 has an unmanaged network db'
  key n2 'podman.networks = []'
  run kiln plan "$file"
  shows 'a container on n2 uses port back-web1 of network back'
  on n2 podman rm --force web1
  apply
  assert_converged
  [ "$(on n2 podman network ls --format '{{.Name}}' | xargs)" = 'db podman' ]
  kiln destroy --name lab
  for node in n1 n2; do
    [ -z "$(on "$node" find /etc /usr/local -path '*kiln-podman*' -o -path '/etc/kiln/podman*' -o -path '*/netavark/kiln' -o -name web.json)" ]
  done
}
