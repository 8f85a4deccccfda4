# Where the lab finds the Debian mirror of the machine: apt's sources in both formats.

bats_require_minimum_version 1.5.0

load ../support/apt_repositories

setup_file() { create_archive_key; }
teardown_file() { stop_key_agent; }

setup() {
  here=$BATS_TEST_DIRNAME/../../lab
  # shellcheck source=../../lab/state.sh
  . "$here/state.sh"
  # shellcheck source=../../lab/base.sh
  . "$here/base.sh"
  cd "$BATS_TEST_TMPDIR" || return
  isolate_apt
  # shellcheck disable=SC2034 # base.sh reads them
  debian_keyring=${keyring:?} debian_archive=file:$PWD/archive
}

@test "deb822: comments, third parties, disabled and source-only stanzas are passed over" {
  cat > debian.sources <<'EOF'
Types: deb
URIs: http://third.example/apt
Suites: nodistro
Components: main

Enabled: no
Types: deb
URIs: http://disabled.example/debian
Suites: trixie

Types: deb-src
URIs: http://source.example/debian
Suites: trixie

# Types: deb
Types: deb deb-src
# URIs: http://comment.example/debian
URIs: http://mirror.example/debian http://second.example/debian
Suites: trixie trixie-updates
Components: main
EOF
  [ "$(sources_of trixie debian.sources)" = http://mirror.example/debian ]
  [ -z "$(sources_of trixie-security debian.sources)" ]
}

@test "one-line: comments and options are passed over" {
  cat > sources.list <<'EOF'
# deb http://comment.example/debian bookworm main
deb http://third.example/apt cloud-sdk-bookworm main
deb-src http://source.example/debian bookworm main
  deb [arch=amd64 signed-by=/usr/share/keyrings/a.gpg] http://mirror.example/debian bookworm main
EOF
  [ "$(sources_of bookworm sources.list)" = http://mirror.example/debian ]
}

@test "a file that is not there offers nothing" {
  [ -z "$(sources_of bookworm none.list none.sources)" ]
}

@test "the mirror is the first reachable source whose origin is Debian" {
  repository ceph ceph.com bookworm
  add_source broken bookworm
  add_source ceph bookworm
  run -69 debian_mirror bookworm apt
  repository debian Debian bookworm
  add_source debian bookworm
  [ "$(debian_mirror bookworm apt)" = "file:$PWD/debian" ]
}

@test "Ubuntu's mirror is the one in the variable, and is never guessed" {
  debian_mirror() { touch asked; }
  KILN_LAB_UBUNTU_MIRROR='' run -69 mirror_for noble
  [[ $output == *"set KILN_LAB_UBUNTU_MIRROR"* ]]
  KILN_LAB_UBUNTU_MIRROR=file:$PWD/ubuntu run -0 mirror_for noble
  [ "$output" = "file:$PWD/ubuntu" ]
  [ ! -e asked ]
}

@test "sid comes from the archive once the mirror has another OVN release, or none" {
  expired=yes repository archive Debian sid 26.03.1
  repository debian Debian sid 26.03.2
  [ "$(sid_mirror "file:$PWD/debian")" = "file:$PWD/debian" ]
  for version in 26.09.0 ''; do
    repository debian Debian sid "$version"
    [ "$(sid_mirror "file:$PWD/debian")" = "file:$PWD/archive" ]
  done
}

@test "another OVN release is never used for sid" {
  repository debian Debian sid 26.09.0
  run -69 sid_mirror "file:$PWD/debian"
  [[ $output == *"has 26.09.0-1"*"cannot read sid from file:$PWD/archive"*"set KILN_DEBIAN_ARCHIVE"* ]]
}

@test "a lock file that cannot be created is an error, and no endless wait" {
  mkdir taken.lock
  run -69 hold "$PWD/taken.lock"
  [[ $output == *"cannot create the lock file"* ]]
}
