# remove_address LINK ADDRESS/LENGTH
remove_address() {
  [ -e "/sys/class/net/$1" ] || exit 10
  addresses=$(ip -o address show dev "$1")
  case $addresses in *" inet $2 "* | *" inet6 $2 "*) ;; *) exit 10 ;; esac
  ip address delete "$2" dev "$1"
}
