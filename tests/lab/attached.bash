# shellcheck shell=bash disable=SC2016,SC2154
#
# Scenarios for attached guests on n2: a libvirt VM `vm` and an Incus container `box`. Each gets its address by DHCP, and
# serves HTTP on the ports 80 and 81. Their security group admits only port 80. The workload `client` on n1 connects to them.

declare -gA guest_address=([vm]=10.0.1.21 [box]=10.0.1.22)

virsh() { on n2 timeout 120 virsh --quiet "$@"; }
incus() { on n2 timeout 120 incus --force-local "$@"; }
copy_to() { on "$1" sh -c 'cat > "$1" && chmod +x "$1"' - "$2"; } # NODE PATH
install_on_n2() { on n2 sh -c 'DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends install "$@"' - "$@" > /dev/null; }

write_configuration() {
  the_file
  cat > "$file" <<'TOML'
[cluster]
name = "lab"

[ca]
passphrase = { env = "KILN_CA_PASSPHRASE" }

[security-groups.web]
ingress = [{ tcp = 80 }]

[switches.app]
subnet = "10.0.1.0/24"
dns = false
ports.client = { ip = "10.0.1.11" }
ports.vm = { ip = "10.0.1.21", security-groups = "web" }
ports.box = { ip = "10.0.1.22", security-groups = "web" }

[workloads.client]
node = "n1"
port = "app/client"

[workloads.vm]
node = "n2"
port = "app/vm"
attach = "tap-vm"

[workloads.box]
node = "n2"
port = "app/box"
attach = "veth-box"

TOML
  lab toml >> "$file"
  key n1 'services = ["central", "chassis", "switch"]'
  key n2 'services = ["chassis", "switch"]'
}

# The root file system of both guests. Only the VM has modules.
make_root() {
  mkdir -p image/rootfs/{bin,sbin,dev,proc,sys,www,modules}
  cp "$(command -v busybox)" image/rootfs/bin/
  cat > image/rootfs/sbin/init <<'SH'
#!/bin/busybox sh
export PATH=/bin
/bin/busybox --install -s /bin
for module in /modules/*.ko; do insmod "$module"; done
ip link set eth0 up
udhcpc -t 1000 -T 1 -q -s /sbin/lease
httpd -p 81 -h /www
exec httpd -f -p 80 -h /www
SH
  printf '#!/bin/sh\n[ "$1" != bound ] || ip address add "$ip/$mask" dev eth0\n' > image/rootfs/sbin/lease
  chmod +x image/rootfs/sbin/*
  seq 20000 > image/rootfs/www/index.html
  copy_to n1 /usr/local/bin/busybox < image/rootfs/bin/busybox
}

install_incus() {
  lab offer incus-base n2
  install_on_n2 incus-base
  on n2 systemctl daemon-reload
  on n2 systemctl enable --now incus.socket incus-startup.service
  incus storage create d dir
  incus profile device add default root disk path=/ pool=d
  printf 'architecture: x86_64\ncreation_date: 1\n' > image/metadata.yaml
  tar -C image -cz metadata.yaml rootfs | copy_to n2 /root/image.tgz
  incus image import /root/image.tgz --alias busybox
  kiln ports --local --format incus --port app/box | incus create busybox box --quiet -c boot.autostart=true -c boot.host_shutdown_timeout=1
}

install_libvirt() {
  lab offer linux-image-cloud-amd64 n2
  tar -C image/rootfs -c . | on n2 sh -ec 'mkdir -p /srv/vm/root; cd /srv/vm; tar -C root -x
    dpkg-deb -x /srv/lab-offer/linux-image-[0-9]*.deb kernel; mv kernel/boot/vmlinuz-* vmlinuz
    for module in failover net_failover virtio_net; do
      root/bin/busybox unxz < "$(find kernel -name "$module.ko.xz")" > "root/modules/$module.ko"
    done
    rm -r kernel; cd root; find . | bin/busybox cpio -o -H newc > ../initrd'
  lab offer libvirt-daemon-system n2
  install_on_n2 libvirt-daemon libvirt-daemon-driver-qemu libvirt-clients
  printf '%s\n' 'user = "root"' 'group = "root"' 'security_driver = "none"' 'cgroup_controllers = []' 'namespaces = []' \
    'stdio_handler = "file"' 'remember_owner = 0' 'seccomp_sandbox = 0' | copy_to n2 /etc/libvirt/qemu.conf
  on n2 systemctl enable --now libvirtd.service
  define_vm "$(kiln vif xml app/vm --local)"
  virsh autostart vm
}

define_vm() { # INTERFACE-XML
  copy_to n2 /srv/vm/vm.xml <<XML
<domain type="qemu">
  <name>vm</name>
  <uuid>11111111-2222-4333-8444-000000000001</uuid>
  <memory unit="MiB">160</memory>
  <os>
    <type arch="x86_64">hvm</type>
    <kernel>/srv/vm/vmlinuz</kernel>
    <initrd>/srv/vm/initrd</initrd>
    <cmdline>rdinit=/sbin/init console=ttyS0 quiet no_timer_check</cmdline>
  </os>
  <devices>
    <serial type="file"><source path="/srv/vm/console"/></serial>
    <controller type="usb" model="none"/>
    <memballoon model="none"/>
    $1
  </devices>
</domain>
XML
  virsh define /srv/vm/vm.xml
}

# The guests are defined, and have never run.
set_up_guests() {
  make_root
  install_incus
  install_libvirt
  deployed
}

serves() { # GUEST PORT
  on n1 ip netns exec client timeout 5 busybox wget -qO - "http://${guest_address[$1]}:$2/" | cmp - image/rootfs/www/index.html
}

are_connected() { # GUEST...
  local guest
  for guest; do
    eventually 300 serves "$guest" 80
    run ! serves "$guest" 81
  done
}

port_is() { [ "$(on n1 ovn-nbctl lsp-get-up "$1")" = "$2" ]; }

guests_start() {
  virsh start vm
  incus start box
}

guests_stop() {
  virsh destroy vm
  incus stop --force box
}

first_start() {
  assert_converged
  guests_start
  are_connected vm box
  assert_converged
  run -0 kiln status "$file"
  # Port 81 was closed by the security group alone.
  sed 's/tcp = 80/tcp = [80, 81]/' "$file" > open.toml
  run -0 kiln apply open.toml --auto-approve
  eventually 60 serves vm 81
  eventually 60 serves box 81
  run -0 apply
}

guests_restart() {
  virsh destroy vm
  virsh start vm
  incus restart --force box
  are_connected vm box
  assert_converged
}

stopped_guests_are_no_drift() {
  guests_stop
  eventually 60 port_is app-vm down
  eventually 60 port_is app-box down
  assert_converged
  run -0 kiln status "$file"
  shows "workload box is down*workload vm is down"
  guests_start
  are_connected vm box
}

switch_restarts() {
  on n2 systemctl restart openvswitch-switch
  are_connected vm box
  guests_stop
  eventually 60 port_is app-box down
  on n2 systemctl stop openvswitch-switch
  guests_start
  on n2 systemctl start openvswitch-switch ovn-host
  are_connected vm box
}

host_restarts() {
  lab reboot n2
  are_connected vm box
  on n2 sync
  lab kill n2
  lab start n2
  are_connected vm box
  assert_converged
}

# libvirt adds the port of a VM with `virtualport`, and deletes it.
libvirt_adds_the_port() {
  virsh destroy vm
  sed -i 's/^ports.vm = {/& name = "11111111-2222-4333-8444-555555555555",/' "$file"
  run -0 apply
  sed '/^\[workloads.vm\]/,/^$/d' "$file" > unattached.toml
  xml=$(kiln vif xml app/vm unattached.toml)
  [[ $xml == *virtualport* ]]
  driver=$(kiln vif xml app/vm | sed -n '/<driver/,/<.driver/p') # only for the userspace datapath
  define_vm "${xml/<model/<target dev=\"tap-vm\"/>$driver<model}"
  for _ in 1 2; do
    virsh start vm
    are_connected vm
    assert_converged
    virsh destroy vm
    run ! on n2 ovs-vsctl port-to-br tap-vm
    assert_converged
  done
}
