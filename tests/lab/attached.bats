# shellcheck shell=bash disable=SC2154
#
# Real libvirt and Incus on the userspace datapath. tests/nightly/attached_kernel.bats has the kernel datapath.

load common
load attached

setup_file() {
  lab_setup --nodes 2
  write_configuration
  set_up_guests
}
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "a VM and a container are connected and filtered from their first start" { first_start; }
@test "they are connected after a restart" { guests_restart; }
@test "they are no drift while they are stopped" { stopped_guests_are_no_drift; }
@test "they are connected after a restart of Open vSwitch, also if they started without it" { switch_restarts; }
@test "they are connected after a reboot and a power cut of their node" { host_restarts; }
@test "libvirt may add and delete the port itself" { libvirt_adds_the_port; }
