# shellcheck shell=bash disable=SC2016,SC2154
#
# What is set on the hosts beside certificates: versions of TLS, sandboxes, modes of files.

# shellcheck source=common.bash
load common

setup_file() { lab_deployed; }
teardown_file() { lab_teardown; }
setup() { the_file; }

load trust

@test "servers take the ciphers and the version of TLS that the file names" {
  sed -i '/^\[central\]/a tls = { ciphers = ["ECDHE-ECDSA-AES256-GCM-SHA384"] }' "$file"
  run -0 apply
  offered n2 6641 -tls1_2 -cipher ECDHE-ECDSA-AES256-GCM-SHA384
  run ! offered n2 6644 -tls1_2 -cipher ECDHE-ECDSA-AES128-GCM-SHA256
  sed -i 's/^tls = .*/tls = { min-version = "1.3" }/' "$file"
  run -0 apply
  for port in 6641 6642 6643 6644; do
    offered n3 "$port" -tls1_3
    run ! offered n3 "$port" -tls1_2
  done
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

@test "the disk of a node that was purged tells nothing of the deployment" {
  traces() {
    on n3 grep -rlsF --exclude-dir=journal --exclude=hosts -e "$(address n1):" -e "$(address n1 | sed 's/11$/139/')" -e lab:bridge -e 'for lab:' -e ls1-vm1 \
      -e "$(sed -n 2p pki/ca.pem)" /etc /var /usr/local /root /home /tmp || true
  }
  [[ $(traces) == *conf.db* ]]
  key n3 'state = "absent"'
  sed -i '/^\[central\]/a count = 2' "$file"
  run -0 apply --purge
  run traces
  [ "$output" = "" ]
  assert_converged
}
