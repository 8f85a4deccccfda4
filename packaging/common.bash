# shellcheck shell=bash disable=SC2034 # the scripts that source this file use its variables
# The start of deb, archive and rpm. It sets $root to the checkout, $output to the directory in $1, and $work to a temporary
# directory. The time stamp and the umask are fixed, so that the result is reproducible.
root=$(dirname "$(readlink -f "$0")")/..
output=$(realpath -m "${1:-$root/build/package}")
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$root" log -1 --no-show-signature --format=%ct 2> /dev/null || echo 0)}
export SOURCE_DATE_EPOCH
umask 022
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

if [ ! -x "$root/build/release/kiln" ]; then
  echo "$0: build kiln first: cmake --preset release && cmake --build --preset release --target kiln" >&2
  exit 1
fi

# Copies the finished file to the output directory, and prints its path there.
publish() { # FILE
  mkdir -p "$output"
  cp "$1" "$output/"
  echo "$output/${1##*/}"
}
