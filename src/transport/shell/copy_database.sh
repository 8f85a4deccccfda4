# A copy of a database, in a folder that goes away again. Needs copy_folder.sh. What they print:
#
#     BYTES                          on stdout
#     the copy
#     kiln-copy VERSION SHA256 BYTES on stderr, its last line

# shellcheck disable=SC2154  # make_copy_folder sets d

# copy_database DATABASE SOCKET TIMEOUT-S   what its server serves
copy_database() {
  make_copy_folder /var/lib/ovn/.kiln-copy-
  ovsdb-client -t "$3" --no-leader-only backup "unix:$2" "$1" >"$d/copy"
  tell_copy "$1"
}

# copy_database_file DATABASE FILE   its server may go on to write: what is read is of one moment
copy_database_file() {
  make_copy_folder /var/lib/ovn/.kiln-copy-
  cp -- "$2" "$d/file"
  if ovsdb-tool db-is-clustered "$d/file"; then
    ovsdb-tool -vconsole:off cluster-to-standalone "$d/copy" "$d/file"
  else
    mv -- "$d/file" "$d/copy"
  fi
  ovsdb-tool -vconsole:off compact "$d/copy" # a backup has all rows in one record
  tell_copy "$1"
}

tell_copy() {
  # It reads the file whole, and every record's checksum with it.
  ovsdb-tool -vconsole:off query "$d/copy" "[\"$1\"]" >/dev/null
  stat -c %s "$d/copy"
  cat -- "$d/copy"
  printf 'kiln-copy %s %s %s\n' "$(ovsdb-tool db-version "$d/copy")" "$(sha256sum <"$d/copy" | cut -d' ' -f1)" \
    "$(stat -c %s "$d/copy")" >&2
}
