# shellcheck shell=bash disable=SC2154 # open_lab in state.sh sets the globals
# Virtual machines: QEMU runs in place of the container, on the same switches. vm_layer.sh has their software.
#
#   nodes/<node>/disk      the disk, copied from the host's overlay at its first boot
#   nodes/<node>/vm        present if QEMU runs the host
#   nodes/<node>/ifupdown  present if the host has the software of a virtual machine
#   /run/kiln-lab/<id>-<node>.exec   the socket of the SSH connection over the serial port, which all `lab exec` share

is_vm() { [ -e "$dir/nodes/$1/vm" ]; }

# True for all hosts of --vm, also with --kernel=built.
has_ifupdown() { [ -e "$dir/nodes/$1/ifupdown" ]; }

vm_socket() { echo "${slots%/*}/$id-$1.exec"; }

vm_require_tools() {
  local pair
  for pair in qemu-system-x86_64:qemu-system-x86 mke2fs:e2fsprogs; do
    command -v "${pair%:*}" > /dev/null || die "${pair%:*} is missing: apt-get install ${pair#*:}"
  done
}

# The next three functions run in the directory of a new host.
vm_create() { # NODE
  vm_configure "$1"
  : > vm
}

# The same software on the built User-Mode Linux, which boots in seconds. It has no AppArmor and no serial port.
vm_create_on_built_kernel() { # NODE
  local i
  vm_configure "$1"
  echo "$(linux_path):$(<layer)" > layer
  for i in 0 1 2 3; do
    printf '[Match]\nOriginalName=vec%s\n[Link]\nName=eth%s\n' "$i" "$i" > "up/etc/systemd/network/00-vec$i.link"
  done
}

vm_configure() { # NODE
  vm_layer_path > layer
  touch kernel ifupdown
  printf '%s underlay\n' eth2 eth3 > wires
  mkdir -p plugs up/etc/network/interfaces.d up/etc/tmpfiles.d
  echo underlay | tee plugs/eth2 > plugs/eth3
  rm up/etc/systemd/network/10-eth0.network
  printf '%s\n' 'auto eth0' 'iface eth0 inet static' "    address $(node_address "$1")/25" "    gateway $net.126" \
    > up/etc/network/interfaces.d/eth0
  # The base has no kmod-static-nodes.service.
  echo 'c! /dev/net/tun 0666 - - - 10:200' > up/etc/tmpfiles.d/lab.conf
}

# One boot. Exits with 133 for a reboot, as a container does.
vm_boot() {
  local n=$1 d=$dir/nodes/$1 boot card address cards=() machine kernel before
  boot=$(<"$d/layer")/boot
  net_taps "$n"
  while read -r card address; do
    cards+=(-netdev "tap,id=$card,ifname=tap-$card,script=no,downscript=no" -device "virtio-net-pci,netdev=$card,mac=$address,romfile=")
  done < "$d/taps"
  if [ ! -e "$d/disk" ]; then
    truncate -s 3G "$d/disk.new"
    mke2fs -q -F -t ext4 -E lazy_itable_init=0 -d "$d/root" "$d/disk.new"
    mv "$d/disk.new" "$d/disk"
  fi
  kernel="root=/dev/vda rw console=ttyS0 quiet panic=-1 net.ifnames=0"
  if kvm_works; then
    machine=(-accel kvm -cpu host)
  else
    # Address randomisation defeats QEMU's cache of translated code. The rest leaves out slow hardening, self-tests and ACPI.
    machine=(-accel 'tcg,thread=single' -cpu qemu64)
    kernel+=" norandmaps nokaslr mitigations=off init_on_alloc=0 cryptomgr.notests no_timer_check tsc=reliable"
    kernel+=" lsm=apparmor rodata=off acpi=noirq"
  fi
  ip -n "$id-$n" link set lo up
  vm_connect "$n" &
  before=$(stat -c %s "$d/console.log")
  # The PID namespace makes QEMU the host's leader for find_leader. The serial controller comes first, so it is vport0.
  # `cache=unsafe` ignores the guest's flushes, but what the guest has written survives the end of QEMU.
  (
    mkdir -p "$(node_cgroup "$n")/payload/init.scope"
    echo "$BASHPID" > "$(node_cgroup "$n")/payload/init.scope/cgroup.procs"
    exec ip netns exec "$id-$n" unshare --pid --fork qemu-system-x86_64 "${machine[@]}" -m 1024 -nodefaults -display none -no-reboot \
      -kernel "$boot/vmlinux" -initrd "$boot/initrd" -append "$kernel" -serial stdio \
      -chardev socket,id=exec,host=127.0.0.1,port=22,server=on,wait=off,nodelay=on \
      -device virtio-serial-pci,max_ports=2 -device virtserialport,chardev=exec,nr=1 \
      -drive "file=${d//,/,,}/disk,format=raw,if=none,id=disk,cache=unsafe" -device virtio-blk-pci,drive=disk -device virtio-rng-pci "${cards[@]}"
  ) || exit
  [[ $(tail -c "+$((before + 1))" "$d/console.log") != *'reboot: Restarting system'* ]] || exit 133
  exit 0
}

# /dev/kvm can exist and still refuse a machine, for example under another hypervisor. Without the processor's support for
# virtualisation, it may accept the machine and then fail to run Debian's kernel.
kvm_works() {
  [ -w /dev/kvm ] && grep -qwE 'vmx|svm' /proc/cpuinfo &&
    qemu-system-x86_64 -accel kvm -cpu host -nodefaults -display none -S -monitor stdio <<< quit &> /dev/null
}

# Keeps the connection of `lab exec` open until the boot ends. The address is QEMU's end of the serial port.
vm_connect() {
  while :; do
    rm -f "$(vm_socket "$1")"
    ip netns exec "$id-$1" ssh -q -F none -M -N -S "$(vm_socket "$1")" -i "$dir/key" -o IdentitiesOnly=yes -o BatchMode=yes \
      -o HostKeyAlias="$(node_address "$1")" -o StrictHostKeyChecking=yes -o UserKnownHostsFile="$dir/known_hosts" \
      -o GlobalKnownHostsFile=/dev/null root@127.0.0.1 || sleep 0.5
  done
}

# Replaces this process by a shell command in the host. The ProxyCommand keeps ssh from trying the network instead.
vm_exec() { # NODE COMMAND
  [ -S "$(vm_socket "$1")" ] || die "$1 is booting or shutting down: lab/lab start $1 waits for it"
  exec ssh -F none -S "$(vm_socket "$1")" -o ProxyCommand=false -o BatchMode=yes "root@$1" "unset \${!SSH_*}; $2"
}

# Waits until sshd listens, in a boot whose leader is not OLD. It does not ask over the network, which a test may have broken.
vm_wait() { # NODE [OLD]
  local n=$1 d=$dir/nodes/$1 leader deadline=$((SECONDS + 1200))
  while ((SECONDS < deadline)); do
    if leader=$(node_leader "$n") && [ "$leader" != "${2:-}" ] && [ -S "$(vm_socket "$n")" ]; then
      node_prioritise "$n"
      ! (vm_exec "$n" "until [ -s /run/sshd.pid ]; do ((SECONDS < $((deadline - SECONDS)))) || exit; sleep 2; done") < /dev/null || return 0
    fi
    node_require_wanted "$n"
    sleep 0.5
  done
  die "$n: no sshd after 20 minutes; see $d/console.log and lab/lab journal $n"
}

# Copies the journal of a host that is off to where a container has it.
vm_copy_journal() {
  local d=$dir/nodes/$1
  rm -rf "$d/up/var/log/journal"
  mkdir -p "$d/up/var/log"
  # The file system's own journal has the last writes before a power cut. e2fsck exits with 1 if it changed something.
  e2fsck -p -E journal_only "$d/disk" > /dev/null || [ $? = 1 ]
  debugfs -R "rdump /var/log/journal \"$d/up/var/log\"" "$d/disk" 2> /dev/null
}
