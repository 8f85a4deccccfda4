# shellcheck shell=bash disable=SC2154 # the globals are those of open_lab in state.sh
# OVN's and Open vSwitch's packages of a later release, for hosts that are to be upgraded: an apt repository on disk, fetched once.
#
#   $cache/offer-<release of the hosts>-<release offered>-<hash>   what the base of the first lacks to OVN of the second
#   $cache/offer-<release of the hosts>-<package>-<hash>           or to one more package of its own release

offer_path() { # FROM TO
  echo "$cache/offer-$1-$2-$(sha256sum < "$here/offer.sh" | cut -c1-10)"
}

# Fetches them unless they are there. apt knows of the base what is installed, and of the mirror only the later release.
offer_build() ( # FROM TO
  offer=$(offer_path "$1" "$2") new=$(offer_path "$1" "$2").new
  [ ! -d "$offer" ] || exit 0
  hold "$offer.lock"
  [ ! -d "$offer" ] || exit 0
  base_build "$1" ''
  suite=$2 packages=(ovn-central ovn-host openvswitch-switch)
  [[ $2 == @(trixie|sid) ]] || suite=$1 packages=("$2")
  [ "$2" != frr ] || packages+=(kmod socat)
  [ "$2" != user-mode-linux ] || suite=sid
  say "downloading ${packages[*]} from $suite for $1 hosts (once)"
  rm -rf "$new"
  trap 'rm -rf "$new"' EXIT
  mkdir -p "$new/repo"
  mirror=$(mirror_for "$suite") || exit
  private_apt "$new" "$mirror" "$suite" "$(base_path "$1" '')/root/var/lib/dpkg/status"
  apt=(apt-get -q -y -c "$new/apt.conf")
  # `update` succeeds where it has reached nobody.
  if ! { "${apt[@]}" update && "${apt[@]}" --no-install-recommends --download-only install "${packages[@]}" &&
    compgen -G "$new/cache/archives/*.deb"; } > "$offer.log" 2>&1; then
    tail -n 15 "$offer.log" >&2
    die "cannot download ${packages[*]} from $suite; see $offer.log (\`lab/lab apart\` cannot reach a mirror: run \`lab/lab base --offer $2\` outside it)"
  fi
  mv "$new"/cache/archives/*.deb "$new/repo/"
  base_index "$new/repo"
  mv "$new/repo" "$offer"
  rm -f "$offer.log" "$offer.lock"
)

# apt in the host finds them beside what it had.
offer_to() { # NODE TO
  local from offer
  from=$(<"$dir/nodes/$1/release")
  from=${from%-bare}
  offer_build "$from" "$2"
  offer=$(offer_path "$from" "$2")
  tar -C "$offer" -c . | node_exec "$1" sh -c 'mkdir -p /srv/lab-offer && tar -C /srv/lab-offer -x &&
    echo "deb [trusted=yes] file:/srv/lab-offer ./" > /etc/apt/sources.list.d/offer.list && apt-get -qq update'
}
