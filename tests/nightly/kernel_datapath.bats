# shellcheck shell=bash disable=SC2016,SC2154
#
# Open vSwitch's datapath in the kernel: examples/bgp.toml with its workloads on the gateway nodes.

load ../lab/common
load ../lab/bgp

setup_file() {
  lab_setup --nodes 1
  lab up --nodes 3 --kernel=built
  example
  without_safety
  sed -i '/^\[nodes.n2\]/,$ { /netdev/d }; s/^node = "n1"/node = "n{n+1}"/' "$file"
}
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "workloads reach each other through Geneve in the kernel, and the outside through NAT and BGP" {
  run -0 apply
  eventually 60 ping_works n2 vm1 172.16.255.12
  run -0 on n2 ovs-appctl dpctl/show
  shows "system@ovs-system*genev_sys_6081"
  carries n3
  on n2 grep '203.0.113.80.*zone=' /proc/net/nf_conntrack
  assert_converged
}

@test "Open vSwitch is reloaded under traffic" {
  before=$(on n2 pidof ovs-vswitchd)
  costs "reload of Open vSwitch" on n2 systemctl reload openvswitch-switch
  [ "$(on n2 pidof ovs-vswitchd)" != "$before" ]
  eventually 60 ping_works n2 vm1 172.16.255.12
  carries n3
  # The reload ignores dependencies: the bridges keep their addresses, and only their units have stopped.
  run -1 grep -v 'kiln-bridge-.* inactive active' <(changes)
  run -0 apply
  assert_converged
}
