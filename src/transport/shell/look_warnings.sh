# look_at_warnings FILE   the distinct warnings and errors that a daemon has logged since it last started
#
#     file 0 0 0 BASE64   as look_at_log prints it
#
# Only the last 4 MiB of the file are searched. Bad port security is logged at the level INFO before OVN 26.03.
look_at_warnings() {
  [ -n "$1" ] || { echo 'no such daemon'; return 1; }
  [ -e "$1" ] || return 0
  [ -r "$1" ] || { echo "cannot read $1"; return 1; }
  printf 'file 0 0 0 '
  tail -c 4194304 -- "$1" | awk '
    function finish() {
      if (entry != "" && !(message in seen)) { seen[message] = 1; kept[count++] = entry }
      entry = ""
    }
    /^[0-9-]+T[0-9:.]+Z[|]/ {
      finish()
      if (/[|]INFO[|]OVN internal version is/) { count = 0; split("", seen) }
      if (/[|](WARN|ERR)[|]|[|]INFO[|]invalid syntax/) { entry = message = $0; sub(/^[^|]*[|][^|]*[|]/, "", message) }
      next
    }
    entry != "" { entry = entry "\n" $0; message = message "\n" $0 }
    END { finish(); for (i = 0; i < count; i++) print kept[i] }' | tail -c 262144 | base64 -w0
  echo
}
