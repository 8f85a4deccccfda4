# remove_file PATH   folders that kiln has made go with the last thing in them
remove_file() {
  [ -e "$1" ] || [ -L "$1" ] || exit 10
  rm -f -- "$1"
  d=$(dirname -- "$1")
  case $d in
    /etc/kiln | /etc/kiln/* | /var/cache/kiln/* | /usr/local/lib/kiln-* | /etc/systemd/system/*.service.d)
      rmdir -- "$d" 2>/dev/null || true
      [ "$d" != /var/cache/kiln/packages ] || rmdir -- /var/cache/kiln 2>/dev/null || true
      [ "$d" != /etc/kiln/pki ] || rmdir -- /etc/kiln 2>/dev/null || true
      ;;
    /etc/udev/rules.d) command -v udevadm >/dev/null || rmdir -- "$d" /etc/udev 2>/dev/null || true ;;
  esac
}
