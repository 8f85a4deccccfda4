# shellcheck shell=bash disable=SC2016,SC2154
#
# What somebody can do who has taken a chassis, n4: with a role in the southbound, and behind kiln's firewall. Also the
# other hardening of the hosts: the daemons' sandboxes, file modes and TLS versions.

# shellcheck source=common.bash
load common
load trust

setup_file() { four_nodes; }
teardown_file() { lab_teardown; }
setup() { the_file; }

rows() { on n1 ovn-sbctl --bare --columns=_uuid list Chassis | sort; }

@test "the key of a chassis opens nothing of the northbound, on a central either, and is no server's" {
  keeps_chassis_out n4
  keeps_chassis_out n1
  run ! on n4 openssl verify -purpose sslserver -CAfile /etc/kiln/pki/ca.pem /etc/kiln/pki/ovn-controller/cert.pem
  shows "unsuitable certificate purpose"
}

@test "a deployment that runs gets the role, and loses neither a packet nor a row" {
  as_chassis n4 6642 ovn-sbctl set Chassis n2 external_ids:by=n4
  before=$(rows)
  sed -i '/^\[central\]/a rbac = true' "$file"
  ping_begins n1 vm1 172.16.255.22
  run -0 apply
  ping_ends n1
  [ "$(rows)" = "$before" ]
  run -1 kiln doctor "$file"
  shows "its chassis can bypass RBAC by connecting to $(address n1) port 16642"
  assert_converged
}

@test "a chassis changes no other's row, but any port's binding, as the page says" {
  run ! as_chassis n4 6642 ovn-sbctl chassis-del n2
  shows "RBAC rules"
  run ! as_chassis n4 6642 ovn-sbctl set Chassis_Private n2 external_ids:by=n4
  shows "RBAC rules"
  as_chassis n4 6642 ovn-sbctl set Chassis n4 external_ids:by=n4
  as_chassis n4 6642 ovn-sbctl clear Port_Binding ls1-vm2 chassis
  eventually 60 ping_works n1 vm1 172.16.255.22
}

reaches() { on "$1" timeout 2 bash -c 'exec 3<> "/dev/tcp/$1/$2"' - "$(address n1)" "$2"; } # NODE PORT
has_table() { on "$1" nft list table inet kiln; }

@test "the firewall is not turned on over somebody's session" {
  printf '\n[firewall]\nmanage = "nftables"\n' >> "$file"
  n1=$(address n1)
  exec {session}<> "/dev/tcp/$n1/6641"
  run -0 kiln plan "$file"
  exec {session}>&-
  shows "${n1%.*}.126 is connected to port 6641 of n1 and would be blocked"
}

@test "behind it a chassis reaches neither the northbound nor RAFT" {
  reaches n4 6641
  ping_begins n1 vm1 172.16.255.22
  run -0 apply
  ping_ends n1
  for port in 6641 6643 6644 16642; do
    reaches n2 "$port"
    run ! reaches n4 "$port"
  done
  reaches n4 6642
  run -0 kiln doctor "$file"
  assert_converged
}

@test "both are in the file that import writes" {
  kiln import --ssh-known-hosts "$(lab path)/known_hosts" --ssh-identity "$(lab path)/key" --host "$(address n1)" \
    --host "$(address n2)" --host "$(address n3)" --host "$(address n4)" imported.toml
  kiln plan imported.toml --detailed-exitcode
}

@test "its table outlives nftables.service and a reboot, and a rule by hand is drift" {
  for verb in start restart reload stop; do
    on n1 systemctl "$verb" nftables
    has_table n1
  done
  lab reboot n3
  eventually 60 kiln plan "$file" --detailed-exitcode
  on n1 nft insert rule inet kiln input accept
  [ "$(changes)" = "firewall/n1 table inet kiln changed loaded" ]
  run -0 apply
  assert_converged
}

@test "a central is let in before it joins, and shut out after it has left" {
  key n4 'services = ["central", "chassis", "switch"]'
  key n3 'services = ["chassis", "switch"]'
  run -0 apply
  reaches n4 6643
  run ! reaches n3 6643
  run -0 has_table n3
  [[ $output == *"udp dport 6081 drop"* && $output != *tcp* ]]
  assert_converged
}

@test "both go with their lines in the file" {
  sed -i '/^rbac = /d; /^manage = /d' "$file"
  run -0 apply
  run ! has_table n1
  run ! reaches n2 16642
  as_chassis n3 6642 ovn-sbctl set Chassis n2 external_ids:by=n3
  assert_converged
}

@test "no daemon of OVN may write outside its folders, nor gain a privilege" {
  for unit in ovn-ovsdb-server-nb ovn-ovsdb-server-sb ovn-northd ovn-controller; do
    pid=$(on n1 systemctl show -p MainPID --value "$unit")
    on n1 grep -q 'NoNewPrivs:.1' "/proc/$pid/status"
    run ! on n1 nsenter -m -t "$pid" touch /etc/kiln/pki/ca.pem
    shows "Read-only file system"
    run ! on n1 nsenter -m -t "$pid" systemd-run --wait true
    on n1 systemd-analyze security --threshold=60 "$unit"
  done
}

@test "files, databases and sockets that were opened to other users are closed again" {
  on n2 sh -ec 'chmod 666 /etc/kiln/pki/ca.pem; chown kiln /etc/kiln/pki; mkdir -m 755 /var/lib/ovn/kiln-left-1
    chmod o+rw /var/lib/ovn/ovnnb_db.db /run/ovn/ovnsb_db.sock /run/openvswitch/db.sock /etc/openvswitch/conf.db'
  run -0 changes
  [ "${#lines[@]}" = 7 ]
  shows "modes/n2 /etc/kiln/pki 0755 kiln 0755 root"
  run -0 apply
  [ "$(on n2 stat -c %a /etc/kiln/pki/ca.pem /var/lib/ovn/{kiln-left-1,ovnnb_db.db} | xargs)" = "644 700 640" ]
  assert_converged
}

@test "servers take the ciphers and the version of TLS that the file names" {
  sed -i '/^\[central\]/a tls = { ciphers = ["ECDHE-ECDSA-AES256-GCM-SHA384"] }' "$file"
  run -0 apply
  offered n2 6641 -tls1_2 -cipher ECDHE-ECDSA-AES256-GCM-SHA384
  run ! offered n2 6644 -tls1_2 -cipher ECDHE-ECDSA-AES128-GCM-SHA256
  sed -i 's/^tls = .*/tls = { min-version = "1.3" }/' "$file"
  run -0 apply
  for port in 6641 6642 6643 6644; do
    offered n4 "$port" -tls1_3
    run ! offered n4 "$port" -tls1_2
  done
  assert_converged
}
