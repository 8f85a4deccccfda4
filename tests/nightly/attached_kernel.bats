# shellcheck shell=bash disable=SC2154
#
# Real libvirt and Incus on the kernel datapath.

load ../lab/common
load ../lab/attached

setup_file() {
  lab_setup --nodes 1
  lab up --nodes 2 --kernel=built
  on n1 sysctl -q net.ipv4.conf.eth1.arp_ignore=1
  write_configuration
  sed -i '/^\[nodes.n2\]/,$ { /netdev/d }' "$file"
  fit_incus_to_kernel
  set_up_guests
  on n2 systemctl add-wants multi-user.target incus.service # incus-startup.service finds no database at boot
  incus config set box security.privileged=true # so that the copy need not record a remapped file system
  on n2 cp -a /var/lib/incus/database/. /srv/incus-database
}

# This kernel has no FUSE, and Incus cannot keep its database on hostfs. Each boot starts from a copy of the database.
# The kernel also panics when Incus exits with an open io_uring.
fit_incus_to_kernel() {
  on n2 sh -e <<'SH'
mkdir -p /srv/incus-database /etc/systemd/system/incus.service.d
printf '[Service]\nExecStart=true\n' > /etc/systemd/system/lxcfs.service
cat > /etc/systemd/system/incus.service.d/database.conf <<'UNIT'
[Service]
ExecStartPre=sysctl kernel.io_uring_disabled=2
ExecStartPre=mount --mkdir -t tmpfs tmpfs /var/lib/incus/database
ExecStartPre=cp -a /srv/incus-database/. /var/lib/incus/database
UNIT
SH
}
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "a VM and a container are connected and filtered from their first start" { first_start; }
@test "they are connected after a restart" { guests_restart; }
@test "they are no drift while they are stopped" { stopped_guests_are_no_drift; }
@test "they are connected after a restart of Open vSwitch, also if they started without it" { switch_restarts; }
@test "they are connected after a reboot and a power cut of their node" { host_restarts; }
@test "libvirt may add and delete the port itself" { libvirt_adds_the_port; }
