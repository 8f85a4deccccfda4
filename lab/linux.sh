# shellcheck shell=bash disable=SC2154 # the globals are those of open_lab in state.sh
# A kernel for Open vSwitch's own datapath, built from Debian's source: the one that Debian ships has no zones of
# connection tracking.
#
#   $cache/linux-<hash>    a layer over that of kernel.sh: the kernel and its modules

linux_path() { echo "$cache/linux-$(cat "$here/linux.sh" "$here/linux.config" | sha256sum | cut -c1-10)"; }

linux_build() (
  linux=$(linux_path) new=$(linux_path).new
  [ -d "$linux" ] || hold "$linux.lock"
  [ ! -d "$linux" ] || exit 0
  offer_build sid linux-source
  say "building Linux (once, 10 minutes of one processor)"
  rm -rf "$new"
  mkdir -p "$new"/{source,up}
  cd "$new/source" || exit
  dpkg-deb --fsys-tarfile "$(offer_path sid linux-source)"/linux-source-*.deb |
    tar -xO --wildcards '*/linux-source-*.tar.xz' | tar -xJ --strip-components=1
  export ARCH=um
  {
    make defconfig && scripts/kconfig/merge_config.sh -m .config "$here/linux.config" && make olddefconfig &&
      make -j "$(nproc)" linux modules && make INSTALL_MOD_PATH="$new/up/usr" INSTALL_MOD_STRIP=1 modules_install
  } > "$linux.log" 2>&1 || die "Linux could not be built: see $linux.log; it needs lab/packages-linux.txt"
  strip -o "$new/up/linux.uml" linux
  mv "$new/up" "$linux"
  rm -rf "$new" "$linux.log" "$linux.lock"
)

linux_create() { # NODE RELEASE
  kernel_create "$@"
  echo "$(linux_path):$(<layer)" > layer
}
