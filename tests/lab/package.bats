# shellcheck shell=bash disable=SC2016,SC2154
#
# The Debian package, of build/release/kiln, on each release that it is for.

# shellcheck source=common.bash
load common

setup_file() {
  lab_setup --nodes 1
  "$root/packaging/deb" "$BATS_FILE_TMPDIR"
}
teardown_file() { lab_teardown; }
setup() { the_file; }

runs_on() {
  cat kiln_*.deb | on "$1" sh -ec 'cat > /root/kiln.deb; dpkg --path-include="*" -i /root/kiln.deb; cd /usr/share
    [ "$(kiln version)" = "$(dpkg-query -Wf "kiln \${Version}" kiln)" ]
    kiln validate doc/kiln/examples/bgp.toml
    ls man/man1/kiln-watch.1.gz bash-completion/completions/kiln kiln/schemas/kiln.schema.json doc/kiln/copyright
    systemd-analyze verify --man=no --recursive-errors=no kiln-watch@a.timer kiln-watch@a.service kiln-backup@a.timer \
      kiln-backup@a.service kiln-serve.service kiln-doctor@a.timer kiln-doctor@a.service doc/kiln/examples/ci/timer/kiln-pipeline.*'
}

@test "Debian 13, where it makes a deployment, and its unit watches" {
  runs_on n1
  on n1 sh -ec 'mkdir -p /srv/kiln/a; cd /srv/kiln/a
    printf "%s\n" "[cluster]" "name = \"a\"" "[ca]" "passphrase.env = \"KILN_CA_PASSPHRASE\"" "[nodes.n1]" "address = \"$0\"" \
      "ssh.local = true" "services = [\"central\"]" > kiln.toml
    KILN_CA_PASSPHRASE=not-a-secret-of-anybody kiln apply -y' "$(address n1)"
  run ! on n1 systemctl start kiln-watch@a
  eventually 30 on n1 sh -c 'journalctl | grep "in a git clone"'
}

@test "Debian 12" {
  lab up --nodes 2 --release bookworm
  runs_on n2
}

@test "Ubuntu 24.04" {
  needs_ubuntu
  lab up --nodes 3 --release noble
  runs_on n3
}

@test "it lists what it is made of, and is the same when it is packed again" {
  run -0 on n1 cat /usr/share/kiln/sbom.cdx.json
  shows 'CycloneDX*pkg:deb/debian/libgit2-*pkg:deb/debian/libssl3*pkg:deb/debian/libtomlplusplus-dev@'
  cmp kiln_*.deb "$("$root/packaging/deb" again)"
}
