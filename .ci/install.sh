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
  # (invoke-rc.d(8)); one that is there already is left alone.
  local policy=/usr/sbin/policy-rc.d made=
  if [ ! -e "$policy" ]; then
    printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod 755 "$policy" && made=1
  fi
  # shellcheck disable=SC2086  # one word a package
  if ! { apt-get -q update && DEBIAN_FRONTEND=noninteractive apt-get -q -y --no-install-recommends install $missing; } >"$log" 2>&1; then
    tail -n 20 "$log" >&2
    [ -z "$made" ] || rm -f "$policy"
    echo "kiln: apt-get could not install them; its output is in $log" >&2
    return 1
  fi
  [ -z "$made" ] || rm -f "$policy"
  rm -f "$log"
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
