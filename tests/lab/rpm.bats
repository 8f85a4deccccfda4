#!/usr/bin/env bats
# The RPM, with real dnf, systemd and firewalld on a Debian host that is set up like an oVirt engine. Debian's files are not in
# rpm's database, so an empty package stands in for the system. This shows nothing about SELinux or real Enterprise Linux.
# shellcheck disable=SC2016,SC2154 # the scripts for hosts contain `$`; common.bash sets $root

load common

setup_file() {
  lab_setup --nodes 1
  the_file
  lab offer dnf
  on n1 apt-get -qq install --no-install-recommends dnf
  lab offer firewalld
  on n1 apt-get -qq install --no-install-recommends firewalld
  "$root/packaging/rpm" "$PWD/first" > path
  KILN_RPM_RELEASE=2 "$root/packaging/rpm" "$PWD/second"
  printf '%s\n' 'Name: system' 'Version: 1' 'Release: 1' 'Summary: -' 'License: -' 'BuildArch: noarch' \
    'Provides: /bin/sh, coreutils, curl, openssh-clients' '%description' '%files' > system.spec
  rpmbuild -bb --quiet --define "_topdir $PWD/top" --define "_rpmdir $PWD" system.spec
  tar -c first second noarch | on n1 tar -C /root -x
  dnf install 'noarch/*.rpm'
  set_up_engine
}
teardown_file() { lab_teardown; }
setup() { the_file; }

dnf() { on n1 sh -c "cd /root && dnf --assumeyes --releasever=9 --disablerepo='*' $*"; }

set_up_engine() {
  openssl req -x509 -newkey rsa:2048 -nodes -keyout provider.key -out provider.pem -subj /CN=engine \
    -addext "subjectAltName=IP:$(address n1)"
  tar -c provider.key provider.pem | on n1 sh -ec 'mkdir -p /etc/pki/ovirt-engine /etc/ovirt-provider-ovn/conf.d
    tar -C /etc/pki/ovirt-engine -x
    printf "%s\n" "[SSL]" https-enabled=true ssl-key-file=/etc/pki/ovirt-engine/provider.key \
      ssl-cert-file=/etc/pki/ovirt-engine/provider.pem > /etc/ovirt-provider-ovn/conf.d/10-setup.conf
    printf "%s\n" "[Service]" "ExecStart=sleep infinity" "[Install]" WantedBy=multi-user.target \
      > /etc/systemd/system/ovirt-provider-ovn.service
    systemctl enable --now ovn-central firewalld ovirt-provider-ovn
    timeout 60 sh -c "until ovn-nbctl set-connection ptcp:6641:127.0.0.1; do sleep 0.2; done"
    useradd --system vdsm'
  on n1 ovn-nbctl create Logical_Switch name=ovirt-old-1 external_ids:ovirt_network_name=old > network
}

ask() { curl -fsS --noproxy '*' --connect-timeout 3 --cacert provider.pem "$@"; }
lists_the_network() {
  local token
  token=$(ask "https://$(address n1):35357/v2.0/tokens" \
    --json '{"auth": {"passwordCredentials": {"username": "admin", "password": "secret-0"}}}' | field access.token.id) || return
  [ "$(ask "https://$(address n1):9696/v2.0/networks" -H "X-Auth-Token: $token" | field networks.0.id)" = "$(cat network)" ]
}
state() { on n1 systemctl show --property "$1" --value "${2:-kiln-serve}"; }
configuration() { on n1 sh -c 'cd /etc/kiln-serve && stat -c "%n %a %U" . * && sha256sum *'; }
# vdsm runs its hooks as its own user, with the PATH of a service.
hook() { # NAME VARIABLE=VALUE…
  on n1 runuser -u vdsm -- env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin "${@:2}" "/usr/libexec/vdsm/hooks/$1/50_kiln"
}

@test "the package is reproducible, and does not offer its libraries to other packages" {
  cmp "$(cat path)" "$("$root/packaging/rpm" again)"
  run -0 rpm --query --provides --package "$(cat path)"
  [ "$(cut -d' ' -f1 <<< "$output" | xargs)" = 'kiln kiln(x86-64)' ]
}

@test "dnf installs it, and nothing starts" {
  run -0 dnf install 'first/*.rpm'
  [[ $output != *scriptlet\ failed* ]]
  [ "$(on n1 runuser -u kiln -- kiln version)" = "$("$root/build/release/kiln" version)" ]
  on n1 ls /usr/share/man/man1/kiln-serve.1.gz /usr/share/doc/kiln/libraries/{libc6.copyright,common-licenses/LGPL-2.1}
  on n1 systemd-analyze verify --man=no --recursive-errors=no kiln-serve.service
  [ "$(state ActiveState) $(state UnitFileState)" = 'inactive disabled' ]
  [ "$(state ActiveState ovirt-provider-ovn)" = active ]
}

@test "the hooks are where vdsm looks, and work for its user" {
  port=11111111-2222-3333-4444-555555555555
  for name in before_device_create before_nic_hotplug; do
    on n1 runuser -u vdsm -- sh -c 'echo "<interface type=\"bridge\"><source bridge=\"ovirtmgmt\"/></interface>" > /tmp/nic.xml'
    hook "$name" _hook_domxml=/tmp/nic.xml provider_type=EXTERNAL_NETWORK plugin_type=OVIRT_PROVIDER_OVN "vnic_id=$port"
    run -0 on n1 cat /tmp/nic.xml
    shows "bridge=\"br-int\"*interfaceid=\"$port\""
  done
  on n1 sh -c 'echo host1.example.net > /etc/openvswitch/system-id.conf; runuser -u vdsm -- sh -c "echo {} > /tmp/caps.json"'
  hook after_get_caps _hook_json=/tmp/caps.json
  [ "$(on n1 cat /tmp/caps.json | field openstack_binding_host_ids.OVIRT_PROVIDER_OVN)" = host1.example.net ]
}

@test "the unit does not restart with an invalid configuration" {
  on n1 systemctl start kiln-serve
  eventually 60 eval '[ "$(state ActiveState) $(state ExecMainStatus)" = "failed 3" ]'
  on n1 systemctl start ovirt-provider-ovn
}

@test "the unit replaces oVirt's provider, and the firewalld service opens its ports" {
  on n1 sh -ec 'cd /etc/kiln-serve
    kiln import --from ovirt-provider --name ovirt --tree /etc/ovirt-provider-ovn
    echo KILN_PROVIDER_PASSWORD=secret-0 > environment
    systemctl enable --now kiln-serve'
  eventually 60 on n1 sh -c 'journalctl -u kiln-serve | grep "serving the Networking API"'
  [ "$(state ActiveState ovirt-provider-ovn)" = inactive ]
  run ! lists_the_network
  on n1 sh -c 'firewall-cmd --reload && firewall-cmd --permanent --add-service=kiln-serve && firewall-cmd --reload'
  eventually 60 lists_the_network
  pid=$(state MainPID)
  on n1 systemctl reload kiln-serve
  lists_the_network
  [ "$(state MainPID)" = "$pid" ]
}

@test "engine-setup stops it by starting oVirt's provider, and after a boot only kiln's runs" {
  on n1 systemctl restart ovirt-provider-ovn
  [ "$(state ActiveState)" = inactive ]
  lab reboot n1
  eventually 120 lists_the_network
  [ "$(state UnitFileState ovirt-provider-ovn) $(state ActiveState ovirt-provider-ovn)" = 'enabled inactive' ]
}

@test "an upgrade restarts the provider, and keeps it enabled and configured" {
  before=$(configuration) pid=$(state MainPID)
  run -0 dnf upgrade 'second/*.rpm'
  [[ $output != *scriptlet\ failed* ]]
  [ "$(dnf repoquery --quiet --installed --queryformat '%{release}' kiln)" = 2 ]
  eventually 60 lists_the_network
  [ "$(state MainPID)" != "$pid" ]
  [ "$(state UnitFileState)" = enabled ]
  [ "$(configuration)" = "$before" ]
}

@test "a removal stops and disables the units, and leaves only the configuration" {
  before=$(configuration)
  on n1 systemctl enable --now kiln-backup@site.timer
  rpm --query --list --package second/*.rpm > files
  grep -qx /opt/kiln files
  run -0 dnf remove kiln
  [[ $output != *scriptlet\ failed* ]]
  run -1 on n1 pgrep -x kiln
  [ "$(state ActiveState kiln-backup@site.timer)" = inactive ]
  [ -z "$(on n1 find /etc/systemd/system -name 'kiln-*')" ]
  [ "$(on n1 sh -c 'while read -r path; do if [ -e "$path" ] || [ -L "$path" ]; then echo "$path"; fi; done' < files)" = /etc/kiln-serve ]
  [ "$(configuration)" = "$before" ]
}
