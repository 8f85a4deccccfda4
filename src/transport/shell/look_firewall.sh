# look_at_firewall   kiln's table, beside what kiln-firewall.service has noted of it when it loaded it
#
#     table loaded         or changed, or missing
#     session PORT PEER    each once
look_at_firewall() {
  if ! table=$(nft list table inet kiln 2>/dev/null); then
    # The table does not exist, nft is not installed, or the kernel has no nftables.
    why=$(nft list table inet kiln 2>&1 >/dev/null)
    case $why in *'No such file'* | *'not found'* | *'not supported'*) echo table missing ;; *) echo "$why" && return 1 ;; esac
  elif printf '%s\n' "$table" | cat - /etc/kiln/firewall.nft 2>/dev/null | cmp -s - /run/kiln-firewall; then
    echo table loaded
  else
    echo table changed
  fi
  # It comes with OVN's packages at the latest: before them nobody has a session with a database.
  command -v ss >/dev/null || return 0
  sessions=$(ss -Htn state established) || return 1
  printf '%s\n' "$sessions" | awk 'NF > 3 {
    sub(/.*:/, "", $3); sub(/:[0-9]*$/, "", $4); gsub(/^.::ffff:|[][]/, "", $4)
    if (!told[$3, $4]++) print "session", $3, $4
  }'
}
