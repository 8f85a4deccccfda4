# Folders that hold a copy of a database for a moment: /var/lib/ovn/.kiln-copy-* beside the database, and
# /var/tmp/kiln-check.*. Who makes one has a lock on it for as long as it runs, so that one without a lock is what a host
# that lost its power, or a kill, has left: gigabytes, and secret.
#
# shellcheck disable=SC2094,SC2174  # a folder is locked, not read; /run is there

# make_copy_folder PREFIX   makes the folder $d, and removes it when the script ends
make_copy_folder() {
  open_copies_lock || exit 1
  flock -w 10 7 || { echo 'another database copy is in progress on the host: try again' >&2; exit 1; }
  remove_unlocked_copies
  d=$(umask 077; mktemp -d "$1XXXXXX") || exit 1
  trap 'rm -rf -- "$d"' EXIT
  trap 'exit 1' HUP INT TERM PIPE
  exec 8<"$d"
  flock 8
  exec 7>&-
}

# remove_left_copies   says nothing, and always succeeds
remove_left_copies() {
  for left in /var/lib/ovn/.kiln-copy-* /var/tmp/kiln-check.*; do [ ! -d "$left" ] || break; done
  [ -d "$left" ] || return 0
  (
    open_copies_lock && flock -n 7 || exit 0
    remove_unlocked_copies
  ) 2>/dev/null || true
}

# Descriptor 7 is locked, so that no folder is taken for one that was left between its making and its lock.
open_copies_lock() { mkdir -p -m 0755 /run/kiln && exec 7>>/run/kiln/copies.lock; }

remove_unlocked_copies() {
  for left in /var/lib/ovn/.kiln-copy-* /var/tmp/kiln-check.*; do
    [ ! -d "$left" ] || (flock -n 8 && rm -rf -- "$left") 8<"$left" || true
  done
}
