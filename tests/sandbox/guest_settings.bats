# shellcheck shell=bash disable=SC2154
#
# Every output gives a guest the same MAC address, MTU and prefix length.

load sandbox

uuid=11111111-2222-4333-8444-555555555555

setup() {
  own_directory
  printf '[cluster]\nname = "c"\n[switches.s]\nsubnet = "10.0.1.0/24"\nports.a = { ip = "10.0.1.11" }\nports.b = { ip = "10.0.1.99" }\n' > "$file"
  kiln sandbox up --ovn 25.03 > /dev/null
  eval "$(kiln sandbox env)"
}

printed_mac() { kiln vif xml "$@" 2> warnings | sed -n 's/.*<mac address="\([^"]*\)".*/\1/p'; }

@test "vif xml prints the MAC address that a renamed port keeps" {
  run -0 kiln apply --sandbox --auto-approve
  mac=$(ovn-nbctl lsp-get-port-security s-a | cut -d' ' -f1)
  sed -i "s|^ports.a = {|ports.z = { moved = \"s/a\", name = \"$uuid\",|" "$file"
  run -0 kiln apply --sandbox --auto-approve
  [ "$(ovn-nbctl lsp-get-port-security "$uuid" | cut -d' ' -f1)" = "$mac" ]
  [ "$(printed_mac s/z --sandbox)" = "$mac" ]
  run -1 grep warning warnings

  # Without a database it can only warn, until the address is pinned.
  [ "$(printed_mac s/z)" != "$mac" ]
  grep -q 'kiln ports --pin' warnings
  run -0 kiln ports --sandbox --pin
  [ "$(printed_mac s/z)" = "$mac" ]
  [ ! -s warnings ]
}

@test "vif xml reads [northbound], and warns if that is unreachable" {
  northbound "$OVN_NB_DB" >> "$file"
  run -0 kiln apply --auto-approve
  mac=$(ovn-nbctl lsp-get-port-security s-a | cut -d' ' -f1)
  sed -i "s|^ports.a = {|& name = \"$uuid\",|" "$file"
  [ "$(printed_mac s/a)" = "$mac" ]
  [ ! -s warnings ]
  [ -n "$(printed_mac s/a --local)" ]
  grep -q 'kiln ports --pin' warnings
  sed -i "s|$OVN_NB_DB|unix:none.sock|" "$file"
  run -0 kiln vif xml s/a
  shows 'cannot read the northbound database*kiln ports --pin*<mac address'
  run -64 kiln vif host-id --sandbox
}

@test "DHCP, cloud-init, libvirt and the checks agree on the MTU and the prefix length" {
  run -0 kiln vif xml s/a
  shows '<mtu size="1400"'
  echo 'dhcp-options = { mtu = 1300, netmask = "255.255.255.248" }' >> "$file"
  printf '[[checks]]\nfrom = "s/a"\nto = "s/b"\ntcp = 22\n' >> "$file"
  run -0 kiln validate
  shows 'kiln.toml:7:*warning*OVN sends both masks*conflicting-netmask'
  run -0 kiln apply --sandbox --auto-approve
  [ "$(ovn-nbctl get DHCP_Options "$(ovn-nbctl dhcp-options-list)" options:mtu)" = '"1300"' ]
  run -0 kiln ports --sandbox --format cloud-init --port s/a
  shows 'mtu: 1300*10.0.1.11/24'
  run -0 kiln vif xml s/a --sandbox
  shows '<mtu size="1300"'
  run -0 kiln test --ovn 25.03
}

@test "libvirt and Incus get the interface name that the workload attaches, or one to attach" {
  name=$(kiln vif xml s/a --local | sed -n 's/.*<target dev="\([^"]*\)".*/\1/p')
  [ "$name" = "tap$(printf s-a | sha256sum | cut -c 1-11)" ]
  run -0 kiln ports --local --format incus --port s/b --port s/a
  shows "port = \"s/a\" attach = \"$name\"*eth1 host_name: \"$name\" hwaddr: \"$(printed_mac s/a --local)\" mtu: \"1400\""
  printf '[ca]\npassphrase = { env = "UNUSED" }\n' >> "$file"
  printf '[nodes.n1]\naddress = "192.0.2.1"\n[workloads.a]\nnode = "n1"\nport = "s/a"\nattach = "vnet7"\n' >> "$file"
  sed -i "s|^ports.a = {|& name = \"$uuid\",|" "$file"
  run -0 kiln ports --local --format incus --port s/a
  shows 'host_name: "vnet7"'
  [[ $output != *"no workload"* ]]
  run -0 kiln vif xml s/a --local
  shows 'libvirt may ignore the name vnet7*type="ethernet"*<target dev="vnet7"'
  [[ $output != *"no workload"* && $output != *csum* ]]
}
