#!/usr/bin/env bats
# Which apt source `kiln sandbox fetch` uses. All sources are local repositories.
# shellcheck disable=SC2154 # create_archive_key sets $keyring

load sandbox
load ../support/apt_repositories

setup_file() { create_archive_key; }
teardown_file() { stop_key_agent; }

setup() {
  own_directory
  isolate_apt
  unset KILN_DEBIAN_MIRROR
  export XDG_CACHE_HOME=$PWD/cache KILN_DEBIAN_KEYRING=$keyring KILN_DEBIAN_ARCHIVE=file:$PWD/archive
  repository debian Debian bookworm 23.03.1
  add_source debian bookworm
}

fetched() { ls -A cache/kiln/ovn; }

@test "another vendor's source with a Debian suite name is not used as the mirror" {
  repository ceph ceph.com bookworm
  repository ceph ceph.com trixie 25.03.9
  add_source ceph bookworm
  repository debian Debian trixie 25.03.0
  run -0 kiln sandbox fetch --ovn 25.03
  [ "$(fetched)" = 25.03.0 ]
}

@test "a mirror that lacks the suite or a package is skipped" {
  for mirror in a b; do
    repository "$mirror" Debian bookworm
    add_source "$mirror" bookworm
  done
  repository b Debian trixie 25.03.9
  rm b/ovn-host_*.deb
  repository debian Debian trixie 25.03.0
  run -0 kiln sandbox fetch --ovn 25.03
  [ "$(fetched)" = 25.03.0 ]
}

@test "missing and unsigned sources of the machine are skipped" {
  add_source missing bookworm
  repository unsigned Other bookworm 24.09.0
  gpg --quiet --output unsigned/dists/bookworm/Release --decrypt unsigned/dists/bookworm/InRelease
  rm unsigned/dists/bookworm/InRelease
  add_source unsigned bookworm
  run -0 kiln sandbox fetch
  shows "skipping the apt sources that cannot be read"
  [ "$(fetched)" = 23.03.1 ]
}

@test "the machine's own release is fetched by name, without Debian's keys" {
  repository ubuntu Ubuntu noble 24.03.2
  add_source ubuntu noble
  KILN_DEBIAN_KEYRING=$PWD/none run -0 kiln sandbox fetch --ovn 24.03
  [ "$(fetched)" = 24.03.2 ]
  KILN_DEBIAN_KEYRING=$PWD/none run -1 kiln sandbox fetch --ovn 25.03
  shows "found OVN 24.03.2*install the package debian-archive-keyring"
}

@test "26.03 comes from the dated archive once unstable has another release" {
  expired=yes repository archive Debian sid 26.03.1
  repository debian Debian sid 26.03.2
  run -0 kiln sandbox fetch --ovn 26.03
  [ "$(fetched)" = 26.03.2 ]
  rm -r cache
  repository debian Debian sid 26.09.0
  repository debian Debian testing
  run -0 kiln sandbox fetch --ovn 26.03
  [ "$(fetched)" = 26.03.1 ]
}

@test "an expired mirror and an edited archive are refused, and the error lists every source" {
  expired=yes repository debian Debian sid 26.03.2
  repository debian Debian testing
  repository archive Debian sid 26.03.1
  sed -i 's/^Label: .*/Label: edited/' archive/dists/sid/InRelease
  run -1 kiln sandbox fetch --ovn 26.03
  shows "cannot fetch OVN 26.03*found OVN 23.03.1*Debian sid:*expired*Debian testing: no package ovn-central"
  shows "dated archive of Debian sid:*not signed*set KILN_DEBIAN_MIRROR"
  [ -z "$(fetched)" ]
}

@test "KILN_DEBIAN_MIRROR overrides the machine's sources" {
  repository named Debian bookworm 23.03.0
  KILN_DEBIAN_MIRROR=file:$PWD/named run -0 kiln sandbox fetch --ovn 23.03
  [ "$(fetched)" = 23.03.0 ]
}
