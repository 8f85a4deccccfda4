#!/usr/bin/env bats
# kiln takes over an engine's OVN, and a host that was set up as `vdsm-tool ovn-config` does.
# shellcheck disable=SC2016,SC2094,SC2154 # engine.pem is only read; the scripts for hosts contain `$`; common.bash sets $file

load common

setup_file() {
  lab_setup --nodes 2
  the_file
  openssl req -x509 -newkey rsa:2048 -nodes -keyout engine.key -out engine.pem -subj /CN=engine -days 3650 \
    -addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,keyCertSign,cRLSign
  enrol n1 engine.example.net
  enrol n2 host2.example.net
  on n1 sh -ec 'systemctl enable --now ovn-central; cd /etc/pki/vdsm/ovn
    for db in nb:6641 sb:6642; do
      timeout 60 sh -c "until ovn-${db%:*}ctl show; do sleep 0.2; done"
      "ovn-${db%:*}ctl" set-ssl "$PWD/ovn-key.pem" "$PWD/ovn-cert.pem" "$PWD/ca-cert.pem" -- set-connection "pssl:${db#*:}:[::]"
    done
    mkdir -p /etc/ovirt-provider-ovn/conf.d; printf "[PROVIDER]\nprovider-host=engine.example.net\n" > /etc/ovirt-provider-ovn/conf.d/10-setup.conf'
  on n1 ovn-nbctl create Logical_Switch name=ovirt-old-1 external_ids:ovirt_network_name=old > network
  on n2 sh -ec 'pki=/etc/pki/vdsm/ovn; echo host2.example.net > /etc/openvswitch/system-id.conf
    echo "OVN_CTL_OPTS=\"--ovn-controller-ssl-key=$pki/ovn-key.pem --ovn-controller-ssl-cert=$pki/ovn-cert.pem --ovn-controller-ssl-ca-cert=$pki/ca-cert.pem\"" > /etc/default/ovn-host
    systemctl enable --now openvswitch-switch
    ovs-vsctl set Open_vSwitch . "external_ids:ovn-remote=ssl:$0:6642" external_ids:ovn-encap-type=geneve "external_ids:ovn-encap-ip=$1" \
      external_ids:ovn-remote-probe-interval=60000 external_ids:ovn-openflow-probe-interval=60 external_ids:ovn-bridge-datapath-type=netdev
    systemctl enable --now ovn-host' "$(address n1)" "$(address n2)"
  eventually 60 is_connected
}
teardown_file() { lab_teardown; }
setup() { the_file; }

enrol() { # NODE FQDN
  on "$1" sh -ec 'mkdir -p /etc/pki/vdsm/ovn; cd /etc/pki/vdsm/ovn; cat > ca-cert.pem
    openssl req -new -newkey rsa:2048 -nodes -keyout ovn-key.pem -subj "/O=example/CN=$0" 2> /dev/null; chmod 440 ovn-key.pem' "$2" < engine.pem |
    openssl x509 -req -CA engine.pem -CAkey engine.key -days 365 -extfile <(echo 'extendedKeyUsage=serverAuth,clientAuth') > leaf.pem
  on "$1" sh -c 'cat > /etc/pki/vdsm/ovn/ovn-cert.pem' < leaf.pem
}
is_connected() { [ "$(on n2 ovn-appctl -t ovn-controller connection-status)" = connected ]; }
daemons() { on n2 pidof ovs-vswitchd ovsdb-server ovn-controller; }

@test "the import and its apply restart nothing on the host, and keep the ids" {
  before="$(daemons) $(on n1 ovn-sbctl --bare --columns=_uuid,name list Chassis)"
  run -0 kiln import --from ovirt-provider --name lab --host "$(address n1)" --host "$(address n2)" \
    --ssh-identity "$(lab path)/key" --ssh-known-hosts "$(lab path)/known_hosts"
  cat "$file"
  grep -x '\[nodes."host2.example.net"\]' "$file"
  run -1 grep switches "$file"
  cp engine.key pki/ca.key
  export KILN_PROVIDER_PASSWORD=secret-0
  run -0 apply
  eventually 60 is_connected
  [ "$(daemons) $(on n1 ovn-sbctl --bare --columns=_uuid,name list Chassis)" = "$before" ]
  assert_converged
  [ "$(kiln status --json | field nodes.1.binding_host_id)" = host2.example.net ]
  ask() { curl -fsS --noproxy '*' --cacert engine.pem --connect-to "::$(address n1):" "$@"; }
  token=$(ask https://engine.example.net:35357/v2.0/tokens --json '{"auth": {"passwordCredentials": {"username": "admin", "password": "secret-0"}}}' | field access.token.id)
  [ "$(ask https://engine.example.net:9696/v2.0/networks -H "X-Auth-Token: $token" | field networks.0.id)" = "$(cat network)" ]
  on n2 systemctl restart ovn-controller
  eventually 60 is_connected
  assert_converged
}
