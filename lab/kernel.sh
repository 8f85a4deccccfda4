# shellcheck shell=bash disable=SC2154 # the globals are those of open_lab in state.sh
# Hosts with a kernel of their own, for VRFs: Debian's User-Mode Linux, a process in the place of the container, on the same
# overlay and the same wires. They have eth2 and eth3 more, to the two routers of peer.sh, and are entered by ssh.
#
#   <base>-kernel-<hash>    a layer over the base: the kernel, its modules, kmod and FRR
#   nodes/<node>/layer      where that is, of a host that stands on it
#   nodes/<node>/kernel     present if it runs that kernel

has_kernel() { [ -e "$dir/nodes/$1/kernel" ]; }

layer_path() { echo "$(base_path "$1" '')-kernel-$(sha256sum < "$here/kernel.sh" | cut -c1-10)"; }

layer_build() ( # RELEASE
  [[ $1 == @(trixie|sid) ]] || misuse "--kernel is for trixie and sid"
  layer=$(layer_path "$1") new=$(layer_path "$1").new
  [ -d "$layer" ] || hold "$layer.lock"
  [ ! -d "$layer" ] || exit 0
  for package in frr user-mode-linux; do offer_build "$1" "$package"; done
  rm -rf --one-file-system "$new"
  mkdir -p "$new"/{up/usr/lib/modules,up/etc/systemd/system,work,root,kernel}
  dpkg-deb -x "$(offer_path "$1" user-mode-linux)"/user-mode-linux_*.deb "$new/kernel"
  mv "$new"/kernel/usr/lib/uml/modules/* "$new/up/usr/lib/modules/"
  mv "$new/kernel/usr/bin/linux.uml" "$new/up/"
  cat > "$new/up/etc/systemd/system/lab-net.service" <<'UNIT'
[Unit]
DefaultDependencies=no
Before=sysinit.target network-pre.target ovsdb-server.service
ConditionPathExists=/etc/lab-net
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -e /etc/lab-net
[Install]
WantedBy=sysinit.target
UNIT
  # shellcheck disable=SC2016
  unshare --mount sh -ec 'mount -t overlay layer -o "lowerdir=$0/root,upperdir=$1/up,workdir=$1/work" "$1/root"
    mount --bind "$2" "$1/root/mnt"; mount --bind /dev "$1/root/dev"; mount -t proc proc "$1/root/proc"
    DEBIAN_FRONTEND=noninteractive chroot "$1/root" sh -ec "dpkg -i /mnt/*.deb; depmod \$(ls /usr/lib/modules)
      systemctl disable frr; systemctl enable lab-net; systemctl mask modprobe@.service"' \
    "$(base_path "$1" '')" "$new" "$(offer_path "$1" frr)" > "$layer.log" 2>&1 || die "FRR could not be installed: see $layer.log"
  mv "$new/up" "$layer"
  rm -rf --one-file-system "$new" "$layer.log" "$layer.lock"
)

# In the folder of a host that is being made. Without udev systemd-networkd sets nothing up.
kernel_create() { # NODE RELEASE
  layer_path "$2" > layer
  : > kernel
  printf '%s\n' "eth2 $1-to-1" "eth3 $1-to-2" > wires
  mkdir -p up/etc/systemd/system
  for unit in systemd-networkd.{service,socket}; do ln -s /dev/null "up/etc/systemd/system/$unit"; done
  cat > up/etc/lab-net <<NET
modprobe tun
for i in \$(ls /sys/class/net | sed -n 's/^vec//p'); do ip link set vec\$i name eth\$i; done
ip link set eth0 up
ip address add $(node_address "$1")/25 dev eth0
ip route add default via $net.126
NET
}

# It wants a newer libc than the machine may have, and so runs in the base. To reboot it runs its argv[0], with the
# taps still open: so that is a script which ends as a container does.
kernel_boot() {
  local n=$1 d=$dir/nodes/$1 cards=() card address
  mkdir -p "$(node_cgroup "$n")/payload/init.scope"
  echo "$BASHPID" > "$(node_cgroup "$n")/payload/init.scope/cgroup.procs"
  net_taps "$n"
  while read -r card address; do
    cards+=("vec${card#eth}:transport=tap,ifname=tap-$card,depth=128,gro=1,mac=$address")
  done < "$d/taps"
  # shellcheck disable=SC2016
  exec ip netns exec "$id-$n" unshare --mount --pid --fork sh -ec 'mount --bind "$1" "$0/mnt"; mount -t proc proc "$0/proc"
    mount --bind /dev "$0/dev"; mount -t tmpfs tmpfs "$0/tmp"; echo "exit 133" > "$0/tmp/reboot"; chmod +x "$0/tmp/reboot"; shift
    HOME=/tmp TMPDIR=/tmp chroot "$0" env --argv0=/tmp/reboot /mnt/linux.uml "$@"; exit' \
    "$(<"$d/base")/root" "$d/root" mem=768M rootfstype=hostfs rootflags=/mnt rw init=/sbin/init seccomp=on \
    con=null con0=null,fd:1 ssl=null quiet "${cards[@]}"
}
