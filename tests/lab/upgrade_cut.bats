# shellcheck shell=bash disable=SC2016,SC2154
#
# Three centrals go from OVN 25.03 to 26.03, and everything that can be cut on the way is: the next run goes on, and nothing
# stays held.

# shellcheck source=common.bash
load common
load upgrade

setup_file() {
  lab_deployed
  lab offer sid
  printf '\n[packages]\novn = "26.03"\n' >> "$file"
}
teardown_file() { lab_teardown; }
setup() { the_file; }

version() { on "$1" dpkg-query -W -f '${Version} ${Status}' ovn-central; }
offered_version() { on "$1" sh -c 'dpkg-deb --field /srv/lab-offer/"$0"_*.deb Version' "$2"; }
# as_before NODE: what a run has begun there and not ended holds nothing: its daemons run, and its workload is reached.
as_before() {
  [ "$(on "$1" sh -c 'ls /run/systemd/system | grep -c "^ov.*service$"')" = 0 ]
  on "$1" systemctl is-active ovn-controller ovn-ovsdb-server-nb ovn-ovsdb-server-sb
  ping_works n1 vm1 172.16.255.22
}
# comes_up NUMBER: a new port on n1 works.
comes_up() {
  cat >> "$file" <<TOML

[switches.ls1.ports.vm$1]
addresses = ["02:ac:10:ff:01:$1 172.16.255.$1"]

[workloads.vm$1]
node = "n1"
port = "ls1/vm$1"
ip = "172.16.255.$1/24"
TOML
  run apply --node n1
  eventually 60 ping_works n1 "vm$1" 172.16.255.22 || { echo "$output" >&2; return 1; }
}

@test "a package that cannot be fetched" {
  on n1 sh -c 'mkdir /srv/away && mv /srv/lab-offer/ovn-common* /srv/away/'
  run ! apply --node n1
  shows "ovn-common"
  as_before n1
  [[ $(version n1) == 25.03* ]]
  on n1 sh -c 'mv /srv/away/* /srv/lab-offer/'
}

@test "kiln dies once it has masked ovn-northd, and dpkg while it unpacks" {
  dies 'n1 .*did mask ovn-northd' --node n1
  on n1 timeout 60 sh -c 'until pkill -KILL -f "status-fd.*--unpac[k]"; do sleep 0.01; done' &
  run apply --node n1
  wait $!
  eventually 120 on n1 sh -c '! pgrep -x apt-get'
  run -4 apply --node n1
  [ "$(version n1)" = "$(offered_version n1 ovn-central) install ok installed" ]
  as_before n1
}

@test "a disk that is full" {
  on n2 sh -c 'cp -a /usr/share/ovn /srv/was && mount -t tmpfs -o size=$(du -sk /srv/was | cut -f1)k tmpfs /usr/share/ovn &&
    cp -a /srv/was/. /usr/share/ovn/ && (cat /dev/zero > /usr/share/ovn/full || true)' 2> /dev/null
  run ! apply --node n2
  shows "No space left on device"
  as_before n2
  on n2 umount /usr/share/ovn
  run -4 apply --node n2
  [ "$(version n2)" = "$(offered_version n2 ovn-central) install ok installed" ]
  as_before n2
}

@test "half-way each node reboots, certificates are made anew, and new ports come up" {
  for node in 1 2 3; do
    lab reboot "n$node"
    comes_up "3$node"
  done
  on n3 rm -r /etc/kiln/pki/ovn-northd
  on n1 rm -r /etc/kiln/pki/ovn-controller
  dies 'n3 .*did issue certificate' # and with it the whole upgrade begins
  comes_up 34
}

@test "kiln dies while the databases are converted" {
  dies 'did convert OVN_Northbound'
  run -0 apply
  for node in n1 n2 n3; do
    [ "$(on "$node" ovsdb-client get-schema-version unix:/run/ovn/ovnsb_db.sock OVN_Southbound)" = 21.8.0 ]
    [[ $(on "$node" systemctl is-enabled ovn-northd) != masked ]]
  done
  ping_works n1 vm31 172.16.255.22
  assert_converged
}
