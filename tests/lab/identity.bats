# shellcheck shell=bash disable=SC2016,SC2154
#
# Which deployment this is: what kiln must not take for a fresh start, or for its own.

# shellcheck source=common.bash
load common

setup_file() { lab_deployed; }
teardown_file() { lab_teardown; }
setup() { the_file; }

# What a wrong run would overwrite.
of_host() { on "$1" bash -c 'cat /etc/kiln/deployment /etc/kiln/pki/ca.pem /etc/kiln/pki/*/cert.pem /etc/openvswitch/system-id.conf
  ovs-vsctl get open . external-ids; ls /var/lib/ovn; systemctl is-active ovn-controller' | sha256sum; }

@test "a clone without pki signs nothing, mends what needs no signature, and is told where the authority is" {
  mkdir -p clone
  cp "$file" clone/
  run -0 kiln plan clone/kiln.toml --detailed-exitcode
  shows "trust the CA with the SHA-256 fingerprint *, created at $(hostname):*/pki, but */clone/pki has no ca.pem"
  run -0 kiln status clone/kiln.toml
  on n1 rm /etc/kiln/pki/ovn-northd
  on n2 ovs-vsctl set open . external-ids:ovn-encap-ip=192.0.2.1
  trusted=$(on n1 sha256sum /etc/kiln/pki/ca.pem)
  run -4 kiln apply clone/kiln.toml --auto-approve
  shows "copy the trusted CA's ca.pem and ca.key to */clone/pki"
  [ ! -e clone/pki ]
  [ "$trusted" = "$(on n1 sha256sum /etc/kiln/pki/ca.pem)" ]
  [ "$(on n2 ovs-vsctl get open . external-ids:ovn-encap-ip)" != '"192.0.2.1"' ]
  apply
  # One that was made by mistake replaces nothing either.
  kiln apply clone/kiln.toml --auto-approve
  cp -r pki clone/
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj "/CN=another" -keyout clone/pki/ca.key -out clone/pki/ca.pem 2> /dev/null
  run -0 kiln plan clone/kiln.toml --detailed-exitcode
  shows "has a different CA, "
  assert_converged
}

@test "a host of another deployment is left alone, whether it has another name or the same" {
  before=$(of_host n3)
  { printf '[cluster]\nname = "other"\n\n[ca]\ndir = "pki-of-other"\npassphrase = { env = "KILN_CA_PASSPHRASE" }\n\n'; lab toml; } > other.toml
  run -3 kiln apply other.toml --auto-approve
  shows "the host at $(address n3) belongs to the deployment \`lab\`, not to \`other\`"
  [ "$before" = "$(of_host n3)" ]
  on n3 sed -i 's/^KILN_DEPLOYMENT=......../KILN_DEPLOYMENT=00000000/' /etc/kiln/deployment
  before=$(of_host n3)
  run -4 apply
  shows "belong to 2 different deployments named \`lab\`"
  run -2 kiln doctor "$file"
  [[ $(grep -m 1 'check: ' <<< "$output") == *"check: deployment" ]]
  [ "$before" = "$(of_host n3)" ]
  on n3 rm /etc/kiln/deployment
  apply
  assert_converged
}

@test "a file that lost its centrals makes no second database" {
  for node in n1 n2; do key "$node" 'services = ["central", "chassis", "switch"]'; done
  key n3 'services = ["chassis", "switch"]'
  apply
  # The tables of n1 and n2, and what is on them, were in a file that an include no longer finds.
  awk '/^\[/ { take = !/^\[nodes\.n[12][].]|^\[workloads|^\[\[checks/ } take' "$file" | sed '/^services/d' > lost.toml
  # Where this machine's journal leads to them they would leave, which is more than one apply may do unasked.
  run -4 kiln apply lost.toml --auto-approve
  [[ $output == *"this deployment had one before"* || $output == *"removes 2 nodes that are no longer in the configuration"* ]]
  run ! on n3 test -e /var/lib/ovn/ovnnb_db.db
  run -2 kiln doctor lost.toml
  shows "no node in the configuration holds OVN_Northbound or OVN_Southbound, but this deployment had databases before: *missing from the configuration, add it back"
  [[ $output != *"fix: \`kiln apply\`"* ]]
  # Not by the journal alone: another machine refuses, too.
  XDG_STATE_HOME=$BATS_FILE_TMPDIR/fresh run -4 kiln apply lost.toml --auto-approve
  shows "n3 is a chassis of the databases at ssl:$(address n1):6642"
  run -4 kiln apply lost.toml --auto-approve --new-database --name wrong
  assert_converged
}

@test "a copy of a chassis becomes a working node by following the advice" {
  lab up --nodes 4
  # The files that a copy of n2's disk would have, without its databases.
  on n2 bash -c 'tar c /etc/kiln /etc/systemd/system/{kiln-*,ovn-controller*} /etc/systemd/system/*.wants/kiln-* \
    "$(realpath /etc/openvswitch/conf.db)"' > copy.tar
  on n4 tar x -C / < copy.tar
  on n4 systemctl enable --now openvswitch-switch
  on n4 systemctl enable ovn-host
  lab toml | sed -n '/^\[nodes.n4\]/,$p' >> "$file"
  key n4 'services = ["chassis", "switch"]'
  printf '[switches.ls1.ports.vm4]\naddresses = ["02:ac:10:ff:00:44 172.16.255.44"]
    [workloads.vm4]\nnode = "n4"\nport = "ls1/vm4"\nip = "172.16.255.44/24"\n' >> "$file"
  run -3 apply
  shows "is n2, not n4*its br-int was created for"
  advice=$(tr -s '\n ' ' ' <<< "$output" | grep -o 'rm -rf [^`]*')
  on n4 sh -c "$advice"
  lab reboot n4
  run -0 apply
  eventually 60 ping_works n4 vm4 172.16.255.22
  assert_converged
}
