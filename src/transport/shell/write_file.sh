# write_file PATH MODE CONTENT   MODE as stat(1) tells it, CONTENT as printf(1) has it for %b; the file appears whole
#
# As few programs as can be: a bring-up writes a hundred files, and on some machines to start one takes 4 ms.
write_file() {
  f=$1
  n=$f.kiln-new
  d=${f%/*}/
  if [ ! -L "$f" ]; then
    [ ! -d "$f" ] || { echo "$f is a directory" >&2; exit 1; }
    if [ -f "$f" ] && [ "$(stat -c %a -- "$f")" = "$2" ] && printf %b "$3" | cmp -s - "$f"; then exit 10; fi
  fi
  umask 022
  [ -d "$d" ] || mkdir -p -- "$d"
  if [ -e "$n" ] || [ -L "$n" ]; then rm -rf -- "$n"; fi
  [ "$2" = 644 ] || umask 077
  # Some shells do not say what is wrong.
  printf %b "$3" >"$n" || { echo "$n could not be written: is the disk full?" >&2; exit 1; }
  case $2 in
    600 | 644) ;;
    *) chmod "$2" "$n" ;;
  esac
  sync "$n"
  # Until change_unit removes this mark, a plan knows that the unit may run with its previous text.
  case $f in /etc/systemd/system/kiln-*.service) : >"/run/${f##*/}.outdated" ;; esac
  mv -fT -- "$n" "$f"
}

# set_mode PATH MODE OWNER   its folders have been closed before, so that nobody swaps a link in meanwhile
set_mode() {
  if [ ! -e "$1" ] || [ -L "$1" ] || [ "$(stat -c '%a %U' -- "$1")" = "$2 $3" ]; then exit 10; fi
  case $1 in
    /etc/kiln/* | /var/lib/kiln/*) [ "$(realpath -- "$1")" = "$(realpath "${1%%/kiln/*}/kiln")/${1#*/kiln/}" ] || exit 10 ;;
  esac
  chown -h -- "$3" "$1"
  chmod -- "00$2" "$1"
}
