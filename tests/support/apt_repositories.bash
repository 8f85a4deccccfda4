# shellcheck shell=bash
# Signed apt repositories in the current directory. Their OVN programs only print a version.

# Sets $keyring to the public key that signs the repositories. Call it from setup_file.
create_archive_key() {
  export GNUPGHOME=$BATS_FILE_TMPDIR/gnupg keyring=$BATS_FILE_TMPDIR/keyring.gpg
  mkdir -m 700 "$GNUPGHOME"
  gpg --quiet --batch --passphrase '' --quick-generate-key archive@example.org ed25519 sign never
  gpg --export > "$keyring"
}
stop_key_agent() { gpgconf --kill gpg-agent; }

# From now on, apt ignores the machine's settings, and reads its sources from apt/sources.list.d.
isolate_apt() {
  mkdir -p apt/{apt.conf.d,preferences.d,sources.list.d}
  printf 'Dir::Etc "%s/apt";\nAPT::Sandbox::User "%s";\n' "$PWD" "$(id -un)" > apt/isolated.conf
  export APT_CONFIG=$PWD/apt/isolated.conf
}

add_source() { # DIRECTORY SUITE
  echo "deb [signed-by=$keyring] file:$PWD/$1 $2 main" >> "apt/sources.list.d/$1.list"
}

# With $expired set, the index is no longer valid, like that of a dated archive.
repository() ( # DIRECTORY ORIGIN SUITE [OVN-VERSION]
  index=main/binary-$(dpkg --print-architecture)/Packages
  mkdir -p "$1/dists/$3/${index%/*}"
  cd "$1" || exit
  if [ -n "${4:-}" ]; then ovn_index "$4"; else index_entry other 1; fi > "dists/$3/$index"
  cd "dists/$3" || exit
  printf '%s\n' "Origin: $2" "Label: $2" "Suite: $3" "Codename: $3" 'Components: main' \
    'Date: Mon, 01 Jan 2024 00:00:00 UTC' ${expired:+'Valid-Until: Mon, 08 Jan 2024 00:00:00 UTC'} 'SHA256:' \
    " $(sha256sum < "$index" | cut -d' ' -f1) $(stat -c %s "$index") $index" | gpg --batch --clearsign > InRelease
)

ovn_index() { # VERSION
  local name loader=tree/usr/lib/any-linux-gnu/ld-linux.so
  mkdir -p tree/usr/{bin,share/ovn,share/openvswitch} "${loader%/*}"
  for name in ovsdb-tool ovsdb-server ovs-ofctl ovs-vswitchd ovn-northd ovn-controller; do
    printf '\177ELF' > "tree/usr/bin/$name"
  done
  touch tree/usr/share/{ovn/ovn-nb,ovn/ovn-sb,openvswitch/vswitch}.ovsschema
  printf '#!/bin/sh\necho ovn-northd %s\n' "$1" > "$loader"
  chmod +x "$loader"
  for name in ovn-{central,common,host} openvswitch-{common,switch}; do index_entry "$name" "$1-1"; done
}

# Turns the directory `tree` into a package, and prints its entry for the index.
index_entry() { # NAME VERSION
  local deb=$1_$2_all.deb
  install -d -m 755 tree/DEBIAN
  printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: none\nDescription: none\n' "$@" | tee tree/DEBIAN/control
  dpkg-deb -Znone --root-owner-group --build tree "$deb" > /dev/null
  printf 'Filename: %s\nSize: %s\nSHA256: %s\n\n' "$deb" "$(stat -c %s "$deb")" "$(sha256sum < "$deb" | cut -d' ' -f1)"
  rm -r tree
}
