# look_at_modes   a line for each that is too open, or somebody else's:
#
#     MODE OWNER BITS-THAT-IT-MAY-NOT-HAVE RIGHT-OWNER PATH
#
# Keys are told with their certificates. Open vSwitch may run as a user of its own. What is not there is no fault.
look_at_modes() {
  find /etc/kiln /var/lib/kiln /var/lib/ovn /run/ovn /run/openvswitch/db.sock /etc/openvswitch/conf.db /var/lib/openvswitch/conf.db \
    \( -type l -o -name key.pem -o -name '*[![:graph:]]*' -o -path /var/lib/kiln/guard \) -prune -o \
    -path '*/openvswitch/*' \( -perm /007 -printf '%m %u 7 %u %p\n' -o -true \) -o \
    \( -name 'kiln-left-*' -o -name 'kiln-recover-*' \) -prune \( \( -perm /077 -o ! -uid 0 \) -printf '%m %u 77 root %p\n' -o -true \) -o \
    \( -name 'ovn[ns]b_db.db' -o -type s \) \( \( -perm /007 -o ! -uid 0 \) -printf '%m %u 7 root %p\n' -o -true \) -o \
    \( -path '*/kiln*' -o -name ovn \) ! -perm -1000 \( -perm /022 -o ! -uid 0 \) -printf '%m %u 22 root %p\n' 2>/dev/null
  [ $? -le 1 ]
}

# look_at_keys   one that nobody has touched takes no process
look_at_keys() {
  for leaf in /etc/kiln/pki/*; do
    # shellcheck disable=SC3013  # dash knows -nt
    if [ -L "$leaf" ] && [ "$leaf/key.pem" -nt "$leaf/cert.pem" ]; then
      [ "$(openssl pkey -pubout -passin pass: -in "$leaf/key.pem")" = "$(openssl x509 -noout -pubkey -in "$leaf/cert.pem")" ] || echo "$leaf"
    fi
  done 2>/dev/null
}
