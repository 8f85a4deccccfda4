# shellcheck shell=bash disable=SC2154 # open_lab in state.sh sets the globals
# The software of a virtual machine, as a layer over the trixie base: Debian's kernel, udev, AppArmor and the network managers.
#
#   <base>-vm-<hash>            the layer, with /boot/vmlinux and /boot/initrd for QEMU
#   <base>-vm-packages-<hash>   the downloaded packages
#
# Under emulation each process costs about 0.1 s, so a boot leaves out work that has no effect on networks.
# The network units and their order are Debian's.

vm_packages=(udev kmod apparmor linux-sysctl-defaults ifupdown ifenslave vlan bridge-utils network-manager)

vm_layer_path() { echo "$(base_path trixie '')-vm-$(sha256sum < "$here/vm_layer.sh" | cut -c1-10)"; }

vm_layer_build() (
  layer=$(vm_layer_path) base=$(base_path trixie '')
  new=$layer.new packages=$base-vm-packages-$(sha256sum <<< "${vm_packages[*]}" | cut -c1-10)
  [ -d "$layer" ] || hold "$layer.lock"
  [ ! -d "$layer" ] || exit 0
  say "building the layer for virtual machines (once, about a minute)"
  [ -d "$packages" ] || vm_download "$packages" "$layer.log"
  rm -rf --one-file-system "$new"
  mkdir -p "$new"/{up,work,root}
  # shellcheck disable=SC2016 # the inner shell expands them
  unshare --mount sh -ec 'mount -t overlay layer -o "lowerdir=$0/root,upperdir=$1/up,workdir=$1/work" "$1/root"
    mount --bind "$2" "$1/root/mnt"; mount --bind /dev "$1/root/dev"; mount -t proc proc "$1/root/proc"
    DEBIAN_FRONTEND=noninteractive LC_ALL=C chroot "$1/root" bash -ec "$3"' "$base" "$new" "$packages" \
    "$(declare -f vm_install_{packages,kernel,initrd,exec}); cd /; vm_install_packages; vm_install_kernel; vm_install_initrd; vm_install_exec" \
    > "$layer.log" 2>&1 || die "the layer for virtual machines could not be built: see $layer.log"
  mv "$new/up" "$layer"
  rm -rf --one-file-system "$new" "$layer.log" "$layer.lock"
)

# The packages in `unpack` are not installed: the kernel's would bring initramfs-tools, and the others only build the initrd.
vm_download() { # DIRECTORY LOG
  local new=$1.new mirror apt
  rm -rf "$new"
  mkdir -p "$new/cache/archives/unpack"
  mirror=$(mirror_for trixie) || exit
  private_apt "$new" "$mirror" trixie "$(base_path trixie '')/root/var/lib/dpkg/status"
  apt=(apt-get -q -y -c "$new/apt.conf")
  (
    "${apt[@]}" update --error-on=any && "${apt[@]}" --no-install-recommends --download-only install "${vm_packages[@]}" &&
      cd "$new/cache/archives/unpack" &&
      "${apt[@]}" download busybox-static zstd \
        "$(apt-cache -c "$new/apt.conf" depends linux-image-amd64 | sed -n 's/^ *Depends: //p')"
  ) > "$2" 2>&1 ||
    die "cannot download the packages for virtual machines; see $2 (\`lab/lab apart\` cannot reach a mirror: run \`lab/lab base --vm\` outside it)"
  mv "$new/cache/archives" "$1"
  rm -rf "$new"
}

# This function and the following ones run inside the new root.
vm_install_packages() {
  local file
  dpkg --force-unsafe-io --path-exclude='/usr/share/'{doc,man,locale}'/*' -i /mnt/*.deb
  systemctl unmask systemd-networkd-wait-online.service
  systemctl disable systemd-networkd{,-wait-online}.service systemd-networkd.socket NetworkManager{,-wait-online,-dispatcher}.service
  systemctl enable networking.service apparmor.service
  systemctl mask modprobe@.service systemd-hwdb-update.service systemd-udev-load-credentials.service dev-mqueue.mount
  # The profiles of the package `apparmor` are for programs that a server does not have. Other packages keep theirs.
  dpkg -L apparmor | grep '^/etc/apparmor.d/[^/]*$' | while read -r file; do [ ! -f "$file" ] || rm "$file"; done
  mkdir -p /etc/systemd/system/systemd-udev-trigger.service.d
  printf '%s\n' '[Service]' ExecStart= 'ExecStart=udevadm trigger --action=add --subsystem-match=net --subsystem-match=virtio' \
    > /etc/systemd/system/systemd-udev-trigger.service.d/lab.conf
}

# An emulated processor takes seconds to decompress the kernel and its modules, so that is done here.
vm_install_kernel() {
  local package offset
  for package in /mnt/unpack/*.deb; do dpkg-deb -x "$package" /tmp/unpacked; done
  mkdir -p /usr/lib/modules
  rm -r /tmp/unpacked/usr/lib/modules/*/kernel/{sound,drivers/{gpu,media,iio,scsi,usb,infiniband,staging,net/{wireless,ethernet}}}
  mv /tmp/unpacked/usr/lib/modules/* /usr/lib/modules/
  mv /tmp/unpacked/boot/config-* /boot/
  find /usr/lib/modules/*/kernel/{net/{openvswitch,netfilter,bridge,8021q,802,llc,ipv4,ipv6,nsh,sched,psample,core},lib,fs/{ext4,jbd2,mbcache.*,autofs},crypto/crc32c*} \
    /usr/lib/modules/*/kernel/drivers/{net/{bonding,geneve.*,veth.*,virtio*},virtio} -name '*.ko.xz' \
    -exec /tmp/unpacked/usr/bin/busybox unxz {} +
  depmod "$(ls /usr/lib/modules)"
  # The kernel is the first zstd frame of the image. zstd reports the bytes after it as an error.
  offset=$(grep -aboP -m1 '\x28\xb5\x2f\xfd' /tmp/unpacked/boot/vmlinuz-* | sed -n '1s/:.*//p')
  tail -c "+$((offset + 1))" /tmp/unpacked/boot/vmlinuz-* | /tmp/unpacked/usr/bin/zstd -d > /boot/vmlinux || [ -s /boot/vmlinux ]
}

# The initrd only mounts the disk. udev in the host loads the driver of the NICs.
vm_install_initrd() {
  local module
  mkdir -p /tmp/initrd/{dev,root}
  cp /tmp/unpacked/usr/bin/busybox /tmp/initrd/
  echo '#!/busybox sh' > /tmp/initrd/init
  for module in $(modprobe -S "$(ls /usr/lib/modules)" -aD virtio_{pci,blk,console} crc32c_generic ext4 |
    awk '$1 == "insmod" && $2 !~ /crc32c-intel/ && !seen[$2]++ { print $2 }'); do
    cp "$module" /tmp/initrd/
    echo "/busybox insmod /${module##*/}" >> /tmp/initrd/init
  done
  cat >> /tmp/initrd/init <<'INIT'
/busybox mount -t devtmpfs dev /dev
/busybox mount -t ext4 /dev/vda /root
exec /busybox switch_root /root /sbin/init
INIT
  chmod +x /tmp/initrd/init
  (cd /tmp/initrd && find . | ./busybox cpio -o -H newc) > /boot/initrd
  rm -r /tmp/initrd /tmp/unpacked
}

# `lab exec` uses a second sshd on a virtio serial port. It needs no network, and depends on no other unit.
vm_install_exec() {
  cat > /etc/systemd/system/lab-exec.service <<'UNIT'
[Unit]
Description=Commands of the lab on a serial port
DefaultDependencies=no
IgnoreOnIsolate=yes
ConditionPathExists=/dev/vport0p1
StartLimitIntervalSec=0
[Service]
ExecStart=/usr/sbin/sshd -i -o LoginGraceTime=0 -o MaxSessions=100
StandardInput=file:/dev/vport0p1
StandardOutput=file:/dev/vport0p1
StandardError=journal
RuntimeDirectory=sshd
RuntimeDirectoryPreserve=yes
KillMode=process
Restart=always
[Install]
WantedBy=sysinit.target
UNIT
  systemctl enable lab-exec.service
  touch -r /usr /etc/.updated /var/.updated
}
