# Needs lease.sh.
#
# shellcheck disable=SC2154  # read_claim sets claim

# swap_claim CLAIM-FILE PATIENCE-S EXPECTED WANTED   compare and swap; prints what is there in the end
swap_claim() {
  f=$1
  wanted=$4
  take_lock lease.lock "$2"
  read_claim "$f"
  if [ "$claim" != "$3" ]; then
    printf '%s\n' "$claim"
    exit 0
  fi
  # Nothing of kiln's is left behind where it has nothing to keep.
  case $wanted in
    *' state=free '*)
      if [ ! -e /etc/kiln ]; then
        rm -f -- "$f"
        rmdir -- "${f%/*}" 2>/dev/null || true
        exit 0
      fi
      ;;
  esac
  # What the shell says of it does not name the file.
  why=$(write_claim 2>&1) || {
    rm -f -- "$f.kiln-new" 2>/dev/null || true
    # shellcheck disable=SC2046  # two numbers
    set -- $(stat -f -c '%a %S' -- "${f%/*}" 2>/dev/null)
    printf '%s could not be written (%s MiB are free): %s\n' "$f" $((${1:-0} * ${2:-0} / 1048576)) \
      "$(printf %s "$why" | tail -n 1)" >&2
    exit 1
  }
  printf '%s\n' "$wanted"
}

write_claim() {
  (umask 022; mkdir -p -- "${f%/*}") &&
    printf '%s\n' "$wanted" >"$f.kiln-new" &&
    chmod 0644 "$f.kiln-new" &&
    sync "$f.kiln-new" &&
    mv -fT -- "$f.kiln-new" "$f" &&
    sync "${f%/*}"
}
