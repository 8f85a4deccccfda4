# firewall-cmd(1). To load needs write_file.sh.

look_at_firewalld() {
  state=$(systemctl show -P ActiveState firewalld.service) || return 1
  [ "$state" = active ] || return 44
  timeout 15 firewall-cmd --get-zones || return
  timeout 15 firewall-cmd --policy kiln --list-rich-rules 2>/dev/null || [ $? = 140 ] # INVALID_POLICY
}

# load_policy PATH CONTENT
load_policy() {
  # One that goes is empty first: by its file a run that was killed is found.
  content=${2:-'<policy target="CONTINUE"/>'}
  printf %b "$content" | cmp -s - "$1" || write_file "$1" 644 "$content"
  reload_firewalld
  [ -n "$2" ] || { rm -- "$1" && reload_firewalld; }
}

reload_firewalld() {
  state=$(systemctl show -P ActiveState firewalld.service) || return 1
  [ "$state" != active ] || firewall-cmd --reload
}
