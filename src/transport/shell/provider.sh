# The network provider on a node.

# look_at_provider ADDRESS PORT PROGRAM   lines:
#
#     SHA-256  PATH   for each of its files
#     wrong PATH      the mode or group of that file is wrong
#     loaded          the process was started with these files
#     status CODE     its answer to /healthz
look_at_provider() {
  sums=$(sum_files /usr/local/lib/kiln-provider/* /etc/kiln/provider/* /etc/systemd/system/kiln-provider.service "$3") || return 1
  printf '%s\n' "$sums"
  find /usr/local/lib/kiln-provider /etc/kiln/provider \( -name ld.so ! -perm 755 -o -name 'secret-*' \( ! -perm 640 -o ! -group kiln-provider \) \) \
    -printf 'wrong %p\n' 2>/dev/null || true
  [ -f /run/kiln-provider/loaded ] || return 0
  [ "$sums" != "$(cat /run/kiln-provider/loaded)" ] || echo loaded
  case $1 in
    *:*) server=[$1]:$2 ;;
    *) server=$1:$2 ;;
  esac
  printf 'GET /healthz HTTP/1.0\r\n\r\n' | timeout 5 openssl s_client -quiet -connect "$server" 2>/dev/null |
    sed -n '1s|^HTTP/1.1 \([0-9]*\).*|status \1|p'
}

# sum_files PATH…   of those that are files
sum_files() {
  for file; do
    shift
    [ ! -f "$file" ] || set -- "$@" "$file"
  done
  [ $# = 0 ] || sha256sum -- "$@"
}

# set_system_user NAME yes|no
set_system_user() {
  if id -- "$1" >/dev/null 2>&1; then
    [ "$2" = no ] || exit 10
    userdel -- "$1"
  else
    [ "$2" = yes ] || exit 10
    groupadd --force --system -- "$1"
    useradd --system --gid "$1" --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin -- "$1"
  fi
}

# write_secret PATH GROUP CONTENT   CONTENT as printf(1) has it for %b
write_secret() {
  if [ "$(stat -c '%a %G' -- "$1" 2>/dev/null)" = "640 $2" ] && printf %b "$3" | cmp -s - "$1"; then exit 10; fi
  rm -f -- "$1.kiln-new"
  umask 077
  printf %b "$3" >"$1.kiln-new"
  chgrp -- "$2" "$1.kiln-new"
  chmod 640 "$1.kiln-new"
  sync "$1.kiln-new"
  mv -fT -- "$1.kiln-new" "$1"
}

# remove_provider_files   the configuration goes last: it shows the next run that this one was killed
remove_provider_files() {
  [ -e /etc/kiln/provider ] || exit 10
  rm -rf /usr/local/lib/kiln-provider
  find /etc/kiln/provider -mindepth 1 ! -name kiln.toml -delete
  rm -r /etc/kiln/provider
}
