# shellcheck shell=bash disable=SC2016,SC2154
#
# A database server runs but does not work, or is open to anyone: plan, apply, status and doctor report it.

# shellcheck source=works.bash
load works

@test "a member of the databases is cut off from the others" {
  on n3 nft 'add table inet cut; add chain inet cut in { type filter hook input priority 0; }; add chain inet cut out { type filter hook output priority 0; };
    add rule inet cut in tcp dport 6641-6644 drop; add rule inet cut out tcp dport 6641-6644 drop'
  # Each database notices when its own election timer runs out.
  cut_off() { kiln plan "$file" 2> /dev/null | tr -s '\n ' '  ' | grep 'no leader of OVN_Northbound.*no leader of OVN_Southbound'; }
  eventually 120 cut_off
  told "this member sees no leader of OVN_Northbound" member
  on n3 nft delete table inet cut
  eventually 120 well
  assert_converged
}

@test "the server of a member hangs" {
  on n3 sh -c 'kill -STOP "$(cat /run/ovn/ovnsb_db.pid)"'
  told "the database server does not respond" member
  shows "OVN_Southbound: the database server does not respond"
  on n3 sh -c 'kill -CONT "$(cat /run/ovn/ovnsb_db.pid)"'
  eventually 120 well
  assert_converged
}

@test "somebody opens a database to the network" {
  on n1 ovn-nbctl --id=@c create Connection 'target="ptcp:16641"' -- add NB_Global . connections @c
  told "connection ptcp:16641 opens OVN_Northbound to any client, without a certificate"
  on n1 sh -c 'ovn-nbctl remove NB_Global . connections "$(ovn-nbctl --bare --columns=_uuid find Connection "target=\"ptcp:16641\"")"'
  on n2 ovs-vsctl set-manager ptcp:6640
  told "manager ptcp:6640 opens Open_vSwitch to any client, without a certificate"
  on n2 ovs-vsctl del-manager
  # In no row and no argument: the servers know it, and a socket listens.
  on n1 ovn-appctl -t /run/ovn/ovnsb_db.ctl ovsdb-server/add-remote ptcp:16642
  on n1 ovn-appctl -t /run/ovn/ovnnb_db.ctl ovsdb-server/add-remote ptcp:16641:127.0.0.1
  on n3 ovs-appctl -t ovsdb-server ovsdb-server/add-remote ptcp:6640
  on n3 ovs-vsctl set-controller br-int ptcp:6633
  on n2 ovsdb-server --detach --no-chdir --pidfile=/run/relay.pid --unixctl=/run/relay.ctl --remote=ptcp:16643 relay:OVN_Northbound:unix:/run/ovn/ovnnb_db.sock
  told "ptcp:6640 was added to the running server and opens Open_vSwitch to any client, without a certificate"
  shows "controller ptcp:6633 opens the bridge's flows"
  run -2 kiln plan "$file" --detailed-exitcode
  shows "listener/sb on n1: the remote ptcp:16642 was added to the running server and opens OVN_Southbound"
  shows "ovn-appctl -t /run/ovn/ovnsb_db.ctl ovsdb-server/remove-remote ptcp:16642"
  shows "listens on 0.0.0.0:16643 and serves OVN_Northbound"
  [[ $output != *16641* ]]
  on n1 ovn-appctl -t /run/ovn/ovnsb_db.ctl ovsdb-server/remove-remote ptcp:16642
  on n1 ovn-appctl -t /run/ovn/ovnnb_db.ctl ovsdb-server/remove-remote ptcp:16641:127.0.0.1
  on n3 ovs-appctl -t ovsdb-server ovsdb-server/remove-remote ptcp:6640
  on n3 ovs-vsctl del-controller br-int
  on n2 ovn-appctl -t /run/relay.ctl exit
  eventually 60 well
  assert_converged
}

@test "another process listens on the RAFT port of a member" {
  on n2 systemctl stop ovn-ovsdb-server-nb
  on n2 systemd-run --unit=occupant systemd-socket-activate --accept --listen 0.0.0.0:6643 true
  eventually 60 reachable "$(address n2)" 6643
  on n2 systemctl start ovn-ovsdb-server-nb
  run -2 kiln doctor "$file"
  on n2 systemctl stop occupant
  shows "OVN_Northbound cannot listen on port 6643: systemd-socket* (pid *) uses it"
  on n2 systemctl restart ovn-ovsdb-server-nb
  eventually 120 well
  assert_converged
}

@test "a central node whose IPv6 sockets do not accept IPv4" {
  on n2 sh -c 'echo 1 > /proc/sys/net/ipv6/bindv6only'
  on n2 systemctl restart ovn-ovsdb-server-sb
  eventually 60 on n2 sh -c 'ss -Hltn | grep -qF "[::]:6642"'
  unreachable "$(address n2)" 6642
  run -0 apply
  shows "pssl:6642:0.0.0.0"
  reachable "$(address n2)" 6642
  eventually 120 well
  on n2 sh -c 'echo 0 > /proc/sys/net/ipv6/bindv6only'
  run -0 apply
  assert_converged
}
