# shellcheck shell=bash disable=SC2016,SC2154
#
# `kiln destroy` takes away what kiln made and nothing else, once the cluster's name is said.

# shellcheck source=common.bash
load common

setup_file() {
  lab_setup --nodes 2
  the_file
  deployment
  for node in n1 n2; do on "$node" sh -c 'find /etc /usr/local /run/netns -xdev 2>/dev/null | sort > /root/before; ip -br link > /root/links'; done
  deployed
}
teardown_file() { lab_teardown; }
setup() { the_file; }

# left NODE: what is there now and was not before kiln came.
left() {
  on "$1" sh -c 'find /etc /usr/local /run/netns -xdev 2>/dev/null | sort | comm -13 /root/before - |
    grep -vE "^/etc/(openvswitch|default|init.d|rc.\.d|ovn|logrotate.d|ld.so|alternatives|apparmor|systemd/system/(multi-user.target.wants|ovs|openvs)|cron|kernel|modprobe|ssl|perl|python|.*\.dpkg)|^/run/netns$|cache$"' || true
}

assert_nothing_left() { # NODE
  [ -z "$(left "$1")" ] || [ "$(left "$1")" = /etc/kiln-theirs ] || { left "$1"; false; }
}

@test "without a name, or with another, nothing is done" {
  run -4 kiln destroy "$file"
  [[ $output == *"use --name"*"nothing was changed"* ]]
  run -4 kiln destroy "$file" --name other
  [[ $output == *'`other` does not match the cluster name'* ]]
  assert_converged
}

@test "what is protected stays, and what it needs" {
  sed -i 's/^\[workloads.vm2\]$/&\nprotect = true/' "$file"
  run -0 apply
  run -7 kiln destroy "$file" --name lab
  dumped n2 nb OVN_Northbound Logical_Switch_Port name | grep -q ls1-vm1 # no row is deleted without a backup
  on n2 ip netns exec vm2 true
  on n2 systemctl is-active ovs-vswitchd
  ping_fails n2 vm2 172.16.255.11 # that one was not protected
  run ! on n1 systemctl is-active ovs-vswitchd
  [ "$(on n1 systemctl is-active ovn-ovsdb-server-sb)" = active ] # n2 is a chassis of it
}

@test "what is left of a deployment is built up again" {
  sed -i '/^protect = true/d' "$file"
  run -0 apply
  ping_works n1 vm1 172.16.255.22
  assert_converged
}

@test "killed on the way, and again: nothing of kiln's is left, and what others made is" {
  on n1 sh -c 'echo theirs > /etc/kiln-theirs; ip link add their0 type veth peer name their1'
  timeout -s KILL 3 "$KILN" destroy "$file" --name lab > killed.log 2>&1 || true
  run -0 kiln destroy "$file" --name lab
  ls backups/lab-*/OVN_Northbound.db backups/lab-*/OVN_Southbound.db
  [[ $(kiln history -n 1 "$file") == *" destroy "*"$(id -un)@$(hostname)"* ]]
  for node in n1 n2; do
    assert_nothing_left "$node"
    [ "$(on "$node" sh -c 'ip -br link | awk "{ print \$1 }" | grep -v their')" = "$(on "$node" awk '{ print $1 }' /root/links)" ]
    for unit in ovn-central ovn-host ovn-northd ovn-controller ovn-ovsdb-server-nb ovs-vswitchd ovsdb-server; do
      run ! on "$node" systemctl is-active "$unit"
    done
  done
  on n1 ip link show their0
  run -0 kiln destroy "$file" --name lab
  [[ $output == *"no changes"* ]]
  [ -f pki/ca.pem ] # the authority is the operator's
}

@test "a deployment can be made where one was destroyed" {
  run -0 apply
  [[ $output != *"did not report"* && $output != *"cannot read the tunnel endpoints"* ]] # it is of nobody: nothing there is waited for
  ping_works n1 vm1 172.16.255.22
  assert_converged
}

@test "destroy names the database that it could not back up, and refuses to purge it" {
  for node in n1 n2; do
    on "$node" systemctl stop ovn-ovsdb-server-nb
    on "$node" sh -c 'cat > "$0"; chmod +x "$0"' /usr/sbin/ovsdb-tool << 'SCRIPT'
#!/bin/sh
case "$*" in *cluster-to-standalone*) echo "No space left on device" >&2; exit 1 ;; esac
exec /usr/bin/ovsdb-tool "$@"
SCRIPT
  done
  run -1 kiln destroy "$file" --purge # the missing confirmation would be exit code 4
  shows 'no backup of OVN_Northbound*No space left on device*omit --purge*nothing was changed'
  run -1 kiln destroy "$file" --purge --name lab
  for node in n1 n2; do printf X | on "$node" dd of=/var/lib/ovn/ovnnb_db.db conv=notrunc; done
  run -1 kiln destroy "$file" --purge --name lab
  shows 'no backup of OVN_Northbound on n1*not a database*nothing was changed'
  for node in n1 n2; do on "$node" test -s /var/lib/ovn/ovnnb_db.db; done
  for node in n1 n2; do printf O | on "$node" dd of=/var/lib/ovn/ovnnb_db.db conv=notrunc; done
  for node in n1 n2; do on "$node" cp -p /var/lib/ovn/ovnnb_db.db /root/; done
  on n1 sed -i '8s/{/[/' /var/lib/ovn/ovnnb_db.db
  run -1 kiln destroy "$file" --purge --name lab
  shows 'no backup of OVN_Northbound*damaged on n1, and may have newer rows*nothing was changed'
  for node in n1 n2; do on "$node" rm /var/lib/ovn/ovnnb_db.db; done # as after an interrupted destroy
  run -4 kiln destroy "$file" --purge
  shows 'no OVN_Northbound to back up*the only copies'
  for node in n1 n2; do on "$node" mv /root/ovnnb_db.db /var/lib/ovn/; done
  run -0 kiln destroy "$file" --name lab
  for node in n1 n2; do on "$node" rm /usr/sbin/ovsdb-tool; done
  shows 'no backup of OVN_Northbound*only OVN_Southbound is backed up, in backups/lab-'
  for node in n1 n2; do assert_nothing_left "$node"; done
  run -4 kiln destroy "$file" --purge
  shows 'no database to back up*the only copies'
}

@test "destroy backs up the files and finishes when the databases have lost their quorum" {
  run -0 apply
  on n1 systemctl stop ovn-ovsdb-server-nb ovn-ovsdb-server-sb
  for db in nb sb; do # what an interrupted destroy has already removed
    on n1 rm "/etc/kiln/ovn-$db.env" "/etc/systemd/system/ovn-ovsdb-server-$db.service.d/50-kiln.conf" "/var/lib/ovn/ovn${db}_db.db"
  done
  eventually 60 on n2 sh -c 'for db in nb:OVN_Northbound sb:OVN_Southbound; do
    ovn-appctl -t "/run/ovn/ovn${db%:*}_db.ctl" cluster/status "${db#*:}" | grep -q "^Leader: unknown" || exit; done'
  for db in nb sb; do # a candidate serves reads until its first election has failed
    eventually 60 on n2 sh -c "ovsdb-client dump unix:/run/ovn/ovn${db}_db.sock _Server Database connected | grep -q false"
  done
  run -0 kiln destroy "$file" --name lab --purge --out last
  shows 'OVN_Northbound is stopped or has no quorum; backing up its file on n2'
  grep -q ls1-vm1 last/lab-*/OVN_Northbound.db
  [ "$(grep -c '^OVSDB JSON' last/lab-*/OVN_Northbound.db)" = 2 ] # compacted
  run -0 kiln restore --drill last/lab-*
  for node in n1 n2; do
    run ! on "$node" sh -c 'ls -d /var/lib/ovn/kiln-*'
    assert_nothing_left "$node"
    for unit in ovn-northd ovn-controller ovn-ovsdb-server-nb ovn-ovsdb-server-sb ovs-vswitchd; do
      run ! on "$node" systemctl is-active "$unit"
    done
  done
}
