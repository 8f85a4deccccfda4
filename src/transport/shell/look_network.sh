# What the host sees of others.

# look_at_namespace NAME   ip-address(8) as JSON
look_at_namespace() {
  [ -e "/run/netns/$1" ] || return 44
  ip -n "$1" -j addr
}

# look_at_certificate ADDRESS:PORT   the server shows its certificate before it asks for ours
look_at_certificate() {
  # shellcheck disable=SC2154  # begin_looks sets it
  timeout "$patience" openssl s_client -connect "$1" -showcerts 2>&1
}

# look_at_handshake ssl:ADDRESS:PORT HOLDER   prints nothing if the connection works, else OpenSSL's reason
look_at_handshake() {
  leaf=/etc/kiln/pki/$2
  said=$(ovsdb-client -t "$patience" -vconsole:warn -p "$leaf/key.pem" -c "$leaf/cert.pem" -C /etc/kiln/pki/ca.pem \
    list-dbs "$1" 2>&1) && return 0
  reason=$(printf '%s\n' "$said" | sed -n 's/.*|stream_ssl|[A-Z]*|//p' | head -n 1)
  case $said in
    *'Connection refused'*) return 44 ;;
    *'|stream_ssl|'*) printf '%s\n' "$reason" ;;
    *) printf '%s\n' "$said" && return 1 ;;
  esac
}

# look_at_ports ADDRESS PORT…   a line for each, in any order:
#
#     PORT open
#     PORT WHY
#
# All at once: where a firewall drops what comes, each takes as long as it may.
look_at_ports() {
  to=$1
  shift
  for port; do
    (
      # shellcheck disable=SC2016  # bash's own words
      said=$(timeout 3 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$to" "$port" 2>&1)
      case $? in
        0) why=open ;;
        124) why='no answer in 3 s' ;;
        *) why=${said##*: } ;;
      esac
      printf '%s %s\n' "$port" "$why"
    ) &
  done
  wait
}

# ping_from NAMESPACE TARGET COUNT   ping(8)
ping_from() { timeout $(($3 + 5)) ip netns exec "$1" ping -n -q -i 0.2 -W 1 -c "$3" "$2"; }

# look_at_role ssl:ADDRESS:PORT [HOLDER]   a role is of the port, whoever comes
look_at_role() {
  leaf=/etc/kiln/pki/${2:-ovn-northd}
  case $(ovsdb-client -t "$patience" --no-leader-only -p "$leaf/key.pem" -c "$leaf/cert.pem" -C /etc/kiln/pki/ca.pem query "$1" \
    '["OVN_Southbound",{"op":"insert","table":"Address_Set","row":{"name":"kiln"}}]' 2>&1) in
    *'permission error'*) echo refused ;;
    *'"uuid"'*) echo taken ;;
    *) return 44 ;;
  esac
}
