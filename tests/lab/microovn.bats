# shellcheck shell=bash disable=SC2016,SC2154
#
# Runs the commands of docs/guides/import.md on a stand-in for MicroOVN, with a guest on each host.

# shellcheck source=common.bash
load common

setup_file() {
  lab_setup --nodes 2
  the_file
  openssl ecparam -name secp384r1 -genkey -noout -out ca.key
  openssl req -x509 -new -key ca.key -days 3650 -subj "/CN=MicroOVN CA" -out ca.pem -addext keyUsage=critical,keyCertSign
  for node in n1 n2; do install_microovn "$node"; done
  on n1 snap run ovn-nbctl ls-add guests -- acl-add guests to-lport 10 'tcp.dst == 23' drop -- lr-add router
  for number in 1 2; do add_guest "$number"; done
  on n1 snap run ovn-nbctl --timeout=60 --wait=hv sync
}
teardown_file() { lab_teardown; }
setup() { the_file; }

install_microovn() { # NODE
  local data=microovn/$1/data
  mkdir -p "$data/env" "$data/pki"
  cp ca.pem "$data/pki/cacert.pem"
  openssl ecparam -name secp384r1 -genkey -noout -out "$data/pki/client-privkey.pem"
  openssl req -new -key "$data/pki/client-privkey.pem" -subj "/CN=$1" |
    openssl x509 -req -CA ca.pem -CAkey ca.key -days 30 -out "$data/pki/client-cert.pem"
  cat > "$data/env/ovn.env" << ENV
OVN_INITIAL_NB="$(address n1)"
OVN_NB_CONNECT="ssl:$(address n1):6641,ssl:$(address n2):6641"
OVN_SB_CONNECT="ssl:$(address n1):6642,ssl:$(address n2):6642"
OVN_LOCAL_IP="$(address "$1")"
ENV
  printf -- '- %s (%s)\n  Services: central, chassis, switch\n' "$1" "$(address "$1")" >> microovn/microovn-status.txt
  tar -C "microovn/$1" -c data | on "$1" sh -c 'mkdir -p "$0" && tar -C "$0" -x' /var/snap/microovn/common
  on "$1" sh -c 'cat > "$0" && chmod +x "$0"' /usr/bin/snap < "$root/tests/lab/microovn_stand_in.sh"
  on "$1" snap install microovn
}

add_guest() { # NUMBER
  on n1 snap run ovn-nbctl lsp-add guests "guest$1" -- lsp-set-addresses "guest$1" "02:00:00:00:00:0$1 172.16.255.$1"
  on "n$1" sh -ec 'ip netns add guest
    ip link add tap0 up type veth peer name eth0 address "02:00:00:00:00:0$0" netns guest
    ip -n guest address add "172.16.255.$0/24" dev eth0
    ip -n guest link set eth0 up
    snap run ovs-vsctl add-port br-int tap0 -- set Interface tap0 "external_ids:iface-id=guest$0"' "$1"
}

# step NUMBER: prints the commands of that step of the guide.
step() { sed -n "/^### $1\\. /,/^##/p" "$root/docs/guides/import.md" | sed -n '/^```sh$/,/^```$/{/^```/!p}'; }

# rows [PREFIX...]: the logical networks with their UUIDs and tunnel keys.
rows() {
  on n1 "$@" sh -ec 'ovn-nbctl list Logical_Switch -- list Logical_Switch_Port -- list ACL -- list Logical_Router
    ovn-sbctl --format=csv --columns=_uuid,logical_port,tunnel_key list Port_Binding' | grep -v '^up ' | sort
}

@test "the guide keeps the rows, the guests' ports and the clients' certificates" {
  rows snap run > before
  grep -q 'tcp.dst == 23' before
  run -0 eval "$(step 1)"
  shows 'Removing the snap deletes*docs/guides/import.md'
  install -m 0600 ca.key pki/ca.key
  # Add the lab's SSH settings and underlay.
  sed -i '/^\[ssh\]$/,/^$/d' "$file"
  lab toml > lab.toml
  sed '/^\[nodes\.n.\]$/,/^$/d' lab.toml >> "$file"
  for node in n1 n2; do key "$node" "$(grep -A2 -Fx "[nodes.$node]" lab.toml | grep '^encap')"; done
  run -3 kiln plan
  shows 'removing the snap deletes*docs/guides/import.md'

  for node in n1 n2; do on "$node" sh -c "$(step 2)"; done
  for node in n1 n2; do
    on "$node" systemctl start openvswitch-switch ovn-host ovn-central # as apt does
    on "$node" sh -c "$(step 3)"
    on "$node" ovs-vsctl port-to-br tap0
  done
  on n2 sh -c "$(step 4)"
  run -0 apply
  sed -i '/^adopt = true$/d' "$file"
  on n1 sh -c 'cd /var/snap/microovn/common/data/pki && . ../env/ovn.env &&
    ovn-nbctl --db="$OVN_NB_CONNECT" -p client-privkey.pem -c client-cert.pem -C cacert.pem get Logical_Switch guests name'
  run -0 kiln backup
  for node in n1 n2; do on "$node" snap remove microovn; done

  rows | diff before -
  eventually 60 ping_works n1 guest 172.16.255.2
  assert_converged
}
