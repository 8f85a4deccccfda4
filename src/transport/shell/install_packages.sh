# install_packages UNIT… -- PACKAGE…   none of the units starts meanwhile, and those that ran run afterwards: at least one,
# for `systemctl mask` wants one. Nor does any of OVN's and Open vSwitch's stop, but for ovn-controller, which its package
# stops by itself
install_packages() {
  units=
  ran=
  held=
  while [ "$1" != -- ]; do
    units="$units $1"
    shift
  done
  shift
  # Output goes to a file: apt-get must not die of a closed pipe when the connection is cut.
  log=$(mktemp)
  tools=/var/lib/kiln/install # where dpkg runs programs too: /tmp may be mounted noexec
  trap 'release; rm -rf "$log" "$tools"' EXIT
  # shellcheck disable=SC2086  # one word a unit: systemd.unit(5) has no blanks in names
  active=$(systemctl list-units --plain --no-legend --state=active -- $units)
  ran=$(printf '%s\n' "$active" | cut -d' ' -f1)
  # shellcheck disable=SC2086
  systemctl --quiet mask --runtime -- $units >/dev/null 2>&1
  keep_running
  [ ! -e "$tools/held" ] || held=$(cat "$tools/held")
  marked=$(apt-mark showhold)
  held=$(printf '%s\n' "$held" "$marked" | sort -u | sed '/^$/d')
  # For the next run, should the power go.
  [ -z "$held" ] || { printf '%s\n' "$held" >>"$tools/held" && sync "$tools/held" "$tools"; }
  # needrestart(1), which Ubuntu has switched on, would start anew whatever runs a program that was replaced.
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
  end=$(($(date +%s) + 300))
  # What an interrupted run left half configured is finished first, or apt-get refuses. What lost its power while it was
  # unpacked cannot be, and apt-get takes it for the newest version: it is unpacked anew (dpkg(1), package states and
  # flags).
  configure || true
  broken=$(dpkg-query -W -f='${Package} ${Status}\n' 2>/dev/null |
    sed -n -e 's/ [^ ]* reinstreq [^ ]*$//p' -e 's/ [^ ]* [^ ]* half-installed$//p')
  # shellcheck disable=SC2086  # one word a package
  [ -z "$broken" ] || apt_or_fresh --reinstall install $broken || true
  configure || give_up
  try_sshd "$@" || exit 1
  apt_or_fresh install "$@" || give_up
}

# keep_running   a unit that is masked can be stopped all the same, as the package of Open vSwitch does before it is
# unpacked. Maintainer scripts find deb-systemd-invoke(1) by PATH.
keep_running() {
  mkdir -p "$tools"
  cat >"$tools/deb-systemd-invoke" <<'TOOL'
#!/bin/sh
for word; do
  case $word in ovn-* | ovs* | openvswitch*) exit 0 ;; esac
done
exec /usr/bin/deb-systemd-invoke "$@"
TOOL
  chmod 700 "$tools/deb-systemd-invoke"
  PATH=$tools:$PATH
}

# try_sshd PACKAGE…   an sshd that comes with them may refuse what is in the host's configuration, and then nobody gets in
# any more. Where it can be, it is tried before, with the libraries that come too.
try_sshd() (
  coming=$(apt -s install "$@" && sed -n 's/^Inst \([^ ]*\) .*(\([^ ]*\) .*/\1=\2/p' "$log" |
    grep -E '^(openssh-server|lib[^=]*)=') || exit 0
  case $coming in *openssh-server=*) ;; *) exit 0 ;; esac
  trap 'rm -rf "$tools/sshd"' EXIT
  mkdir -p "$tools/sshd"
  cd "$tools/sshd" || exit 0
  # shellcheck disable=SC2086  # one word a package
  patient apt-get -q download $coming || exit 0
  for package in *.deb; do dpkg-deb -x "$package" . || exit 0; done
  loader=$(find "$PWD" -name 'ld-linux*' -type f)
  libraries=$(find "$PWD" -name 'lib*.so.*' -printf '%h\n' | sort -u | paste -s -d :)
  new_sshd() { LD_LIBRARY_PATH=$libraries $loader "$PWD/usr/sbin/sshd" -t "$@" 2>&1; }
  new_sshd -f /dev/null >/dev/null || exit 0
  why=$(new_sshd) && exit 0
  echo "the installation would break SSH logins: the new sshd rejects the host's configuration: $why" >&2
  exit 1
)

# Debian's preinst stops ovn-controller, whatever becomes of the installation and of who has asked for it. A package that
# apt-get changes though it is held (apt-mark(8)) is not held any more.
#
# shellcheck disable=SC2086  # one word a unit, or a package
release() {
  systemctl --quiet --no-reload unmask --runtime -- $units >/dev/null 2>&1 || true
  systemctl daemon-reload || true
  [ -z "$ran" ] || systemctl --quiet start -- $ran >/dev/null 2>&1 || true
  [ -z "$held" ] || patient apt-mark hold -- $held || true
}

# dpkg says why before it lists what it has not done.
give_up() {
  { grep -m 1 -A 1 '^dpkg: error' "$log" || tail -n 5 "$log"; } >&2
  exit 1
}

# patient COMMAND…   each of dpkg's and apt's locks may be another's, such as unattended-upgrades', at any moment
patient() {
  until "$@" </dev/null >"$log" 2>&1; do
    grep -qE 'was locked by another process|Could not get lock' "$log" && [ "$(date +%s)" -lt "$end" ] || return 1
    sleep 1
  done
}

apt() { patient apt-get -q -y --no-install-recommends --allow-downgrades --allow-change-held-packages -o Dpkg::Use-Pty=0 \
  -o Dpkg::Options::=--force-confold -o DPkg::Path="$PATH" "$@"; }
configure() { patient dpkg --force-confold --configure -a; }

# Lists may be old or missing: try with fresh ones before giving up.
apt_or_fresh() { apt "$@" || { patient apt-get -q update && apt "$@"; }; }
