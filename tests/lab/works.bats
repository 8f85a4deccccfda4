# shellcheck shell=bash disable=SC2016,SC2154
#
# Daemons run as it was written, and do not work: plan, apply, status and doctor say so, and what to do.

# shellcheck source=works.bash
load works

@test "ovn-northd is paused everywhere" {
  for node in n1 n2 n3; do on "$node" ovn-appctl -t ovn-northd pause; done
  told "ovn-northd is paused"
  for node in n1 n2 n3; do on "$node" ovn-appctl -t ovn-northd resume; done
  eventually 60 well
  assert_converged
}

@test "the ovn-northd of somebody else has the lock" {
  # One that is connected as n3's own was, and that no unit knows: it goes on with the lock, and all others stand by.
  on n3 bash -c 'mapfile -d "" -t words < "/proc/$(cat /run/ovn/ovn-northd.pid)/cmdline"
    for word in "${words[@]}"; do case $word in --ovn?b-db=* | --private-key=* | --certificate=* | --ca-cert=*) as_own+=("$word") ;; esac; done
    systemctl stop ovn-northd
    ovn-northd --detach --no-chdir --pidfile=/run/foreign.pid --unixctl=/run/foreign.ctl "${as_own[@]}"'
  # Whoever asks first has the lock, and asks anew whenever the southbound's leader changes: then all others begin again.
  foreign_leads() {
    on n3 ovn-appctl -t /run/foreign.ctl status | grep active || { for node in n1 n2 "$@"; do on "$node" systemctl restart ovn-northd; done; return 1; }
  }
  eventually 120 foreign_leads
  on n3 systemctl start ovn-northd
  nowhere() { foreign_leads n3 && kiln plan "$file" | tr -s '\n ' '  ' | tee plan.said | grep -q 'no ovn-northd is active' || { cat plan.said; return 1; }; }
  eventually 120 nowhere # the one on n3 has just begun
  told "no ovn-northd is active (on standby:"
  on n3 ovn-appctl -t /run/foreign.ctl exit
  eventually 60 well
  assert_converged
}

@test "a chassis does not take up what apply writes: apply says which, and what is asked later tells it" {
  on n2 sh -c 'kill -STOP "$(cat /run/openvswitch/ovs-vswitchd.pid)"'
  { cat "$file"; printf '\n[switches.ls1.ports.more]\naddresses = ["02:ac:10:ff:00:33"]\n'; } > more.toml
  run -7 kiln apply more.toml --auto-approve
  shows "chassis n2 has not processed the changes"
  [[ $output != *"chassis n1 has not"* && $output != *"chassis n3 has not"* ]]
  run -2 kiln plan more.toml --detailed-exitcode
  shows "chassis/n2 on n2: ovs-vswitchd does not respond" # the cause, not that ovn-controller is behind for it
  on n2 sh -c 'kill -CONT "$(cat /run/openvswitch/ovs-vswitchd.pid)"'
  eventually 60 kiln plan more.toml --detailed-exitcode
  run -0 apply
  assert_converged
}

@test "br-int has lost its flows, or the switch that has them hangs" {
  on n2 ovs-ofctl -O OpenFlow15 del-flows br-int
  told "br-int has no flows"
  on n2 systemctl restart ovn-controller
  eventually 60 well
  on n2 sh -c 'kill -STOP "$(cat /run/openvswitch/ovs-vswitchd.pid)"'
  told "ovs-vswitchd does not respond"
  on n2 sh -c 'kill -CONT "$(cat /run/openvswitch/ovs-vswitchd.pid)"'
  eventually 60 well
  assert_converged
}

@test "ovn-controller does not reach the southbound" {
  on n2 nft 'add table inet cut; add chain inet cut out { type filter hook output priority 0; }; add rule inet cut out tcp dport 6642 drop'
  # It notices after its inactivity probe, or at once when it connects anew.
  on n2 systemctl restart ovn-controller
  told "ovn-controller is not connected"
  on n2 nft delete table inet cut
  eventually 120 well
  assert_converged
}
