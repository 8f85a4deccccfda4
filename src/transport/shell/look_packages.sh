# look_at_packages PACKAGE…   dpkg-query(1) of all of them at once; then whether dpkg is at work, where one is half there:
#
#     NAME|WANTED ERROR STATUS|VERSION
#     dpkg=busy
look_at_packages() {
  command -v dpkg-query >/dev/null || return 127
  # 1: it does not know some, and says so of each.
  # shellcheck disable=SC2016  # dpkg-query's own
  states=$(dpkg-query -W -f '${Package}|${db:Status-Want} ${db:Status-Eflag} ${db:Status-Status}|${Version}\n' -- "$@" 2>&1)
  code=$?
  printf '%s\n' "$states"
  [ $code -le 1 ] || return $code
  # A package that is neither there nor not is either in the hands of a dpkg that runs, or was left.
  half=
  while IFS='|' read -r name state _; do
    case $state in
      '' | *' ok installed' | *not-installed | *config-files) ;;
      *) half=$name ;;
    esac
  done <<STATES
$states
STATES
  [ -n "$half" ] || return 0
  if grep -qxE 'dpkg|apt|apt-get|aptitude|unattended-upgr' /proc/[0-9]*/comm 2>/dev/null; then
    echo dpkg=busy
  else
    echo dpkg=idle
  fi
}

# look_at_packages_lock   who holds it: "NAME (process PID)"
#
# proc_locks(5): "1: POSIX  ADVISORY  WRITE 812 08:01:1835031 0 EOF". A file of another device may have the same inode:
# the process has this one open.
look_at_packages_lock() {
  locks=$(cat /proc/locks) || return 1
  for f in /var/lib/dpkg/lock-frontend /var/lib/dpkg/lock /var/lib/apt/lists/lock /var/cache/apt/archives/lock; do
    [ -e "$f" ] || continue
    inode=$(stat -c %i -- "$f") || return 1
    while read -r _ kind _ _ pid place _; do
      case $kind:$place in POSIX:*:"$inode") ;; *) continue ;; esac
      for open in /proc/"$pid"/fd/*; do
        # shellcheck disable=SC3013  # dash knows -ef
        [ "$open" -ef "$f" ] || continue
        read -r name <"/proc/$pid/comm"
        printf '%s (process %s)\n' "$name" "$pid"
        return 0
      done
    done <<LOCKS
$locks
LOCKS
  done
  return 44
}

# look_at_upgrade NEWEST PACKAGE=VERSION…   what apt-get(8) says that it would do for those of them that are there, or why
# it cannot; VERSION is a pattern. Without NEWEST only where one is of another version. Then "Newest VERSION", where apt
# knows a newer one of the release that is there. With NEWEST, also the output of security_upgrade
look_at_upgrade() {
  newest=$1 other='' installed=''
  shift
  for package; do
    shift
    # shellcheck disable=SC2016  # dpkg-query's own
    has=$(dpkg-query -W -f '${db:Status-Status} ${Version}' -- "${package%%=*}" 2>/dev/null) || [ $? = 1 ] || return 1
    case $has in installed\ *) ;; *) continue ;; esac
    set -- "$@" "$package"
    has=${has#* }
    name=${package%%=*} version=$has installed="$installed $has" pattern=${package#*=}
    # shellcheck disable=SC2254  # apt's pattern is one of the shell's
    case ${has#*:} in ${package#*=}) ;; *) other=1 ;; esac
  done
  [ -n "$newest$other" ] && [ $# -gt 0 ] || return 44
  simulation=$(simulate_install "$@")
  printf '%s\n' "$simulation"
  [ -n "$other" ] || security_upgrade "$@"
  minor=${version#*.}
  # apt-cache(8), madison: "NAME | VERSION | SOURCE"
  apt-cache madison -- "$name" 2>/dev/null | while read -r _ _ known _; do
    case $known in "${version%%.*}.${minor%%.*}".*) ;; *) continue ;; esac
    if dpkg --compare-versions "$known" gt "$version"; then echo "Newest $known"; fi
    break
  done
}

simulate_install() {
  LC_ALL=C apt-get -s -q --no-install-recommends --allow-downgrades --allow-change-held-packages install -- "$@" 2>&1 || true
}

# security_upgrade PACKAGE=VERSION…   If the newest version is not from a security archive but another pending version is,
# prints the simulation for the newest such version, with "Security " before each line. Uses the variables of
# look_at_upgrade.
security_upgrade() {
  printf '%s\n' "$simulation" | grep -q "^Inst $name .*-security" && return 0
  # madison lists the newest version first, once for each archive.
  for known in $(apt-cache madison -- "$name" 2>/dev/null | cut -d '|' -f 2 | uniq); do
    # shellcheck disable=SC2254  # apt's pattern is also a shell pattern
    case ${known#*:} in $pattern) ;; *) continue ;; esac
    case $simulation in *"($known "*) continue ;; esac
    pending=
    for has in $installed; do
      dpkg --compare-versions "$known" ge "$has" || return 0
      [ "$known" = "$has" ] || pending=1
    done
    [ -n "$pending" ] || return 0
    exact=
    for package; do exact="$exact ${package%%=*}=$known"; done
    # shellcheck disable=SC2086  # one word per package
    candidate=$(simulate_install $exact)
    printf '%s\n' "$candidate" | grep -qE '^Inst (ovn|openvswitch)-.*-security' || continue
    printf '%s\n' "$candidate" | sed 's/^/Security /'
    return 0
  done
}

# look_at_unattended   packages of OVN and Open vSwitch that unattended-upgrade(8) may change, in one line: neither held
# (apt-mark(8)) nor excluded, by what a name begins with
look_at_unattended() {
  command -v unattended-upgrade >/dev/null && systemctl --quiet is-active apt-daily-upgrade.timer || return 44
  case $(apt_setting APT::Periodic::Unattended-Upgrade) in '' | 0) return 44 ;; esac
  excluded=$(apt_setting Unattended-Upgrade::Package-Blacklist | sed -n 's/^..*/^(&)/p')
  # shellcheck disable=SC2016  # dpkg-query's own
  found=$(dpkg-query -W -f '${Package} ${db:Status-Want} ${db:Status-Status}\n' 'ovn-*' 'openvswitch-*' 2>/dev/null |
    sed -n 's/ install installed$//p' | grep -vE -- "${excluded:-^$}" | paste -s -d ' ')
  [ -n "$found" ] || return 44
  printf '%s\n' "$found"
}

apt_setting() { apt-config dump --no-empty --format '%v%n' "$1"; }
