#!/usr/bin/env bats
# The portable archive, in root file systems that are not Debian's. Start these tests with tests/packaging/run.
# shellcheck disable=SC2016,SC2154 # the scripts for other roots contain `$`; common.bash sets $root

load ../lab/common

# The directory has characters that a shell or the loader's search path could split at.
directory='/opt/my tools: $x'

setup_file() {
  cd "$BATS_FILE_TMPDIR" || return
  "$root/packaging/archive" "$PWD/first" > path
  mkdir unpacked
  tar -C unpacked -xzf "$(cat path)"
  mv unpacked/* kiln
}
setup() {
  cd "$BATS_TEST_TMPDIR" || return
  archive=$(cat "$BATS_FILE_TMPDIR/path") top=$BATS_FILE_TMPDIR/kiln
}
teardown() { [ -z "${server:-}" ] || kill "$server"; }

# Creates ./system with a static busybox and the archive. It has no C library, no /etc/passwd and no /proc.
busybox_system() {
  mkdir -p system/{bin,dev,etc,opt,usr/lib,usr/local/bin}
  mkdir -m 1777 system/{tmp,work}
  mknod -m 666 system/dev/null c 1 3
  mknod -m 666 system/dev/urandom c 1 9
  cp /bin/busybox system/bin/
  chroot system /bin/busybox --install -s /bin
  cp -al "$top" "system$directory"
  ln -s "$directory/bin/kiln" system/usr/local/bin/kiln
}

# Runs a script in /work of ./system, as a user without a name or a home directory.
inside() { # SCRIPT [ARGUMENT…]
  env -i PATH=/usr/local/bin:/usr/bin:/bin "$(command -v chroot)" --userspec=54321:54321 --groups= system \
    /bin/sh -ec "cd /work; $1" sh "${@:2}"
}

# Uses OpenSSL, libgit2 and the database of users.
does_real_work() {
  run -0 inside 'kiln init --name edge --node n1=192.0.2.11; KILN_CA_PASSPHRASE=not-a-secret-of-anybody kiln ca init'
  openssl verify -CAfile system/work/pki/ca.pem system/work/pki/ca.pem
  git init -q repository
  cp "$root/examples/cloud.toml" repository/kiln.toml
  git -C repository add kiln.toml
  git -C repository -c user.name=test -c user.email=test@example.net -c commit.gpgsign=false commit -qm First
  echo 'not TOML' > repository/kiln.toml
  chown -R 54321 repository
  mv repository system/work/
  run -3 inside 'kiln validate repository/kiln.toml'
  run -0 inside 'kiln validate --rev HEAD repository/kiln.toml'
}

@test "the archive has one top directory that everybody can read, and is the same when it is packed again" {
  version=$("$root/build/release/kiln" version)
  [ "$archive" = "$BATS_FILE_TMPDIR/first/kiln-${version#kiln }-linux-x86_64.tar.gz" ]
  [ "$(tar -tzf "$archive" | cut -d/ -f1 | sort -u)" = "kiln-${version#kiln }" ]
  [ "$(tar --numeric-owner -tvzf "$archive" | awk '{ print $1, $2 }' | LC_ALL=C sort -u | xargs)" = \
    '-rw-r--r-- 0/0 -rwxr-xr-x 0/0 drwxr-xr-x 0/0 lrwxr-xr-x 0/0' ]
  cmp "$archive" "$(umask 077 && TZ=Asia/Tokyo "$root/packaging/archive" 'second try')"
}

@test "it has the copyright of each library, and the licence texts that these refer to" {
  licences=$top/share/doc/kiln/libraries
  mapfile -t files < <(ldd "$root/build/release/kiln" | grep -oE '/\S+' | xargs realpath)
  [ "$(find "$top/lib/kiln" -type f | wc -l)" = "${#files[@]}" ]
  packages=$(dpkg-query --search "${files[@]}" "${files[@]#/usr}" 2> /dev/null | cut -d: -f1)
  [ "$(wc -l <<< "$packages")" = "${#files[@]}" ]
  for package in $packages libtomlplusplus-dev; do cmp "$licences/$package.copyright" "/usr/share/doc/$package/copyright"; done
  texts=$(grep -ohE 'common-licenses/[A-Za-z0-9.-]*[A-Za-z0-9]' "$licences"/*.copyright "$licences/../copyright" | sort -u)
  [[ $texts == *Apache-2.0*LGPL-2.1* ]]
  for text in $texts; do [ -s "$licences/$text" ]; done
  run -0 grep -o '"value": .*' "$top/share/kiln/sbom.cdx.json"
  [ "$(sort -u <<< "$output")" = '"value": "true"' ]
}

@test "it runs with only busybox, through PATH, links and relative paths" {
  busybox_system
  does_real_work
  expected=$("$root/build/release/kiln" version)
  [ "$(inside '"$1/bin/kiln" version' "$directory")" = "$expected" ]
  [ "$(inside 'ln -s ../usr/local/bin/kiln other-name; ./other-name version')" = "$expected" ]
  [ "$(inside 'cd "$1/bin"; PATH=: kiln version' "$directory")" = "$expected" ]
  run -1 inside 'cp "$1/bin/kiln" copy; ./copy version' "$directory"
  shows "link to its bin/kiln instead of copying it"
}

@test "it runs with glibc 2.28, and the programs that it starts get the caller's environment" {
  busybox_system
  cp -a "$KILN_OLD_GLIBC/lib64" system/
  install -D "$KILN_OLD_GLIBC/usr/bin/getconf" system/usr/bin/getconf
  does_real_work
  printf '#!/bin/sh\n{ getconf GNU_LIBC_VERSION; env | sort; } > "$RECORD"\n' > system/usr/bin/ovs-vsctl
  chmod 755 system/usr/bin/ovs-vsctl
  # kiln's own loader must ignore this path, and its children must still get it.
  script='export LD_LIBRARY_PATH=/lib64 RECORD=record; "$@"; grep -vE "^(SHLVL|_)=" record'
  direct=$(inside "$script" ovs-vsctl)
  [[ $direct == 'glibc 2.28'*LD_LIBRARY_PATH=/lib64* ]]
  rm system/work/record
  [ "$(inside "$script" kiln vif unplug tap0)" = "$direct" ]
}

@test "the machine's NSS modules and OpenSSL settings are not loaded" {
  busybox_system
  # A module for another C library can crash the program that loads it.
  cc -shared -nostdlib -x c -o system/usr/lib/libnss_systemd.so.2 - <<< \
    '__attribute__((constructor)) static void crash(void) { __builtin_trap(); }'
  cp system/usr/lib/libnss_{systemd,myhostname}.so.2
  printf 'passwd: files systemd\nhosts: myhostname files dns\n' > system/etc/nsswitch.conf
  echo 'root:x:0:0::/root:/bin/sh' > system/etc/passwd
  # The archive has no FIPS provider, so this policy would leave it without algorithms.
  mkdir -p system/usr/lib/ssl system/etc/crypto-policies/back-ends
  printf 'openssl_conf = init\n[init]\nalg_section = algorithms\n.include /etc/crypto-policies/back-ends/opensslcnf.config\n' \
    > system/usr/lib/ssl/openssl.cnf
  printf '[algorithms]\ndefault_properties = fips=yes\n' > system/etc/crypto-policies/back-ends/opensslcnf.config
  does_real_work
  run -1 inside 'kiln audit --northbound tcp:nowhere.invalid:6641'
  shows "cannot resolve nowhere.invalid"

  # Without the launcher, both traps work.
  without_launcher='"$1/lib/kiln/ld.so" "$1/libexec/kiln"'
  run -132 inside "$without_launcher version" "$directory"
  inside "HOME=/work $without_launcher version" "$directory"
  run ! inside "rm -r pki; HOME=/work KILN_CA_PASSPHRASE=not-a-secret-of-anybody $without_launcher ca init" "$directory"
}

@test "host names are resolved from /etc/hosts and by DNS" {
  busybox_system
  echo '127.0.0.7 listed.example.net' > system/etc/hosts
  echo 'nameserver 127.0.0.53' > system/etc/resolv.conf
  echo 'hosts: resolve [!UNAVAIL=return] myhostname' > system/etc/nsswitch.conf
  connect='kiln audit --northbound "tcp:$1.example.net:6641"'
  run -1 inside "$connect" listed
  shows "Connection refused"
  run -1 inside "$connect" served
  shows "cannot resolve served.example.net"
  "$root/tests/packaging/dns_server.py" 127.0.0.53 127.0.0.7 > dns.log 3>&- &
  server=$!
  eventually 30 grep -q listening dns.log
  run -1 inside "$connect" served
  shows "Connection refused"
}

# with_store FILE COMMAND…: the machine trusts server.pem through this file, and has no other CA store.
with_store() {
  unshare --mount sh -ec 'mkdir -p "changed${0%/*}" overlay; cp server.pem "changed$0"
    mount -t tmpfs none overlay; mkdir overlay/upper overlay/work; cp -r changed/etc/. overlay/upper; rm -r changed
    mount -t overlay -o "lowerdir=/etc,upperdir=$PWD/overlay/upper,workdir=$PWD/overlay/work" none /etc
    find /etc/ssl/ -mindepth 1 ! -path "$0" ! -path "${0%/*}" -delete
    exec "$@"' "$@"
}

@test "HTTPS uses the system's CA store, in Debian's place or where CURL_CA_BUNDLE points" {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=engine \
    -addext subjectAltName=IP:127.0.0.1 -keyout server.key -out server.pem
  "$root/tests/sandbox/provider/engine_stub.py" 127.0.0.1 > stub.log 2>&1 3>&- &
  server=$!
  eventually 30 grep -q listening stub.log
  unset CURL_CA_BUNDLE SSL_CERT_FILE SSL_CERT_DIR
  export ADMIN_PASSWORD=not-a-secret ENGINE='a"b' no_proxy='*'
  "$top/bin/kiln" init --name edge --node n1=192.0.2.11 --provider-password env:ADMIN_PASSWORD
  register=("$top/bin/kiln" provider register --engine https://127.0.0.1:8443/ovirt-engine --engine-user admin@internal
    --engine-password env:ENGINE)
  run -1 "${register[@]}"
  shows "cannot reach the engine*certificate"
  run -0 with_store /etc/ssl/certs/ca-certificates.crt "${register[@]}"
  shows "registered the provider"
  # The variable stands in for the path that is compiled into the curl of Enterprise Linux.
  run -0 with_store /etc/pki/tls/certs/ca-bundle.crt env CURL_CA_BUNDLE=/etc/pki/tls/certs/ca-bundle.crt "${register[@]}"
  shows "updated the provider"

  # The bundled libraries know only Debian's path, so kiln must leave such connections to the system's curl and git.
  nm --dynamic --undefined-only "$top/libexec/kiln" > symbols
  grep -q SSL_CTX_load_verify_file symbols
  run -1 grep -E 'set_default_(verify|paths)|X509_get_default_cert|git_(clone|remote|submodule)' symbols
}

@test "without apt, sandbox fetch names the packages to install" {
  busybox_system
  run -1 inside 'kiln sandbox fetch'
  shows "no apt*Fedora: dnf install ovn ovn-central ovn-host openvswitch*Enterprise Linux*dnf install ovn24.03 ovn24.03-central"
  run -1 inside 'kiln sandbox fetch --ovn 25.03'
  shows "cannot download OVN 25.03, because this machine has no apt*dnf install ovn25.03 ovn25.03-central ovn25.03-host"
}
