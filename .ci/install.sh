# Sourced by ./try and ./check: `install_packages FILE…` makes sure that the Debian packages listed in the
# files are there. Asks apt only for what is missing, so that a second call costs nothing.

missing_packages() { # FILE…
  local package
  grep -hvE '^\s*(#|$)' "$@" | sort -u | while read -r package; do
    dpkg-query -W -f '${db:Status-Status}\n' "$package" 2>/dev/null | grep -qx installed || echo "$package"
  done
}

install_packages() { # FILE…
  local missing log
  missing=$(missing_packages "$@")
  [ -n "$missing" ] || return 0
  if [ "$(id -u)" != 0 ]; then
    echo "kiln: these packages are missing; run as root, or: sudo apt-get install $(tr '\n' ' ' <<<"$missing")" >&2
    return 1
  fi
  echo "installing $(wc -w <<<"$missing") Debian packages: $(tr '\n' ' ' <<<"$missing")"
  log=$(mktemp)
  # No daemon of these packages is to start on this machine: policy-rc.d says no while they are installed
  # (invoke-rc.d(8)); one that is there already is left alone. apt creates it once it has the lock, so that
  # another installation is not affected.
  local policy=/usr/sbin/policy-rc.d code=0
  local forbid="[ -e $policy ] || { printf '#!/bin/sh\\nexit 101 # kiln\\n' >$policy && chmod 755 $policy; }"
  # shellcheck disable=SC2086  # one word a package
  apt_when_free "$log" update &&
    apt_when_free "$log" -y --no-install-recommends -o "DPkg::Pre-Invoke::=$forbid" install $missing || code=1
  if grep -qsx 'exit 101 # kiln' "$policy"; then rm "$policy"; fi
  if [ "$code" != 0 ]; then
    tail -n 20 "$log" >&2
    echo "kiln: apt-get could not install them; its output is in $log" >&2
    return 1
  fi
  rm -f "$log"
}

# Waits for up to 30 minutes while another apt runs. apt's own DPkg::Lock::Timeout does not cover the locks of the package
# lists and of the downloads.
apt_when_free() { # LOG ARGUMENT…
  local log=$1 deadline=$((SECONDS + 1800)) holder reported=
  shift
  until LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get -q "$@" >"$log" 2>&1; do
    holder=$(grep -m 1 '^E: Could not get lock' "$log") && ((SECONDS < deadline)) || return 1
    [ "$holder" = "$reported" ] || echo "waiting for apt's ${holder#E: Could not get }"
    reported=$holder
    sleep 1
  done
}

build() { configure "$1" && compile "$@"; } # PRESET [TARGET…]

# --fresh, because CMake drops a preset's settings when its compiler has changed.
configure() { # PRESET
  local output
  output=$(cmake --fresh --preset "$1" 2>&1) || { echo "$output"; return 1; }
}

compile() { # PRESET [TARGET…]
  local preset=$1
  shift
  NINJA_STATUS='[%f/%t, %e s] ' cmake --build --preset "$preset" --parallel "$(nproc)" ${1:+--target "$@"}
}

# Puts a program that Debian 12 does not have on PATH. Unless it is there already, it is installed from conda-forge.
install_from_conda() { # PROGRAM [PACKAGE…]   the package has the program's name unless packages are given
  local prefix=$PWD/build/conda/$1 packages=("${@:2}")
  PATH=$PATH:$prefix/bin
  command -v "$1" >/dev/null && return 0
  if ! command -v micromamba >/dev/null; then
    echo "kiln: $1 is missing; install it, or install micromamba so that it can be fetched from conda-forge" >&2
    return 1
  fi
  micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "${packages[@]:-$1}"
}

# Prints why this machine cannot run the lab, or nothing.
why_no_lab() {
  if [ "$(id -u)" != 0 ]; then
    echo "the lab needs root"
  elif ! unshare --net --mount --pid --fork true 2>/dev/null; then
    echo "the lab needs network, mount and process namespaces, which this machine does not allow"
  fi
}
