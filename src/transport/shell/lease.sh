# The lease: whose turn it is to change this host. A claim is one line of a file.
#
# shellcheck disable=SC2174  # /run is there

# check_fence CLAIM-FILE FENCE PATIENCE-S   goes on once the lock is had, if the claim has this fence and is held
#
# Else it ends with 75, as what another run has begun still runs, or with 76 and the claim on stderr.
check_fence() {
  take_lock action.lock "$3"
  read_claim "$1"
  case $claim in
    *" fence=$2 state=held "*) ;;
    *)
      printf '%s\n' "${claim:-none, the host has no lock file}" >&2
      exit 76
      ;;
  esac
}

# take_lock NAME PATIENCE-S   on descriptor 9: it is gone with the last process that has it
take_lock() {
  [ -d /run/kiln ] || mkdir -p -m 0755 /run/kiln
  exec 9>>"/run/kiln/$1"
  flock -w "$2" 9 || { echo 'an action of another run is still running on this host' >&2; exit 75; }
}

# read_claim CLAIM-FILE   by the shell itself: this is part of every action
read_claim() {
  claim=
  [ ! -f "$1" ] || { IFS= read -r claim <"$1"; } 2>/dev/null || true
}
