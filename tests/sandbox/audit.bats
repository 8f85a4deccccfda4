# shellcheck shell=bash disable=SC2016,SC2154
#
# docs/guides/existing-ovn.md, on rows in the shape that Neutron gives them.

load sandbox

setup() {
  existing_ovn
  database=$(dirname "${OVN_NB_DB#unix:}")/nb.db
  ovn-nbctl ls-add neutron-1 -- set Logical_Switch neutron-1 'external_ids:"neutron:network_name"=private' \
    -- ls-add neutron-2 -- set Logical_Switch neutron-2 'external_ids:"neutron:network_name"=public' \
    -- lsp-add neutron-2 provnet-2 -- lsp-set-type provnet-2 localnet -- lsp-set-addresses provnet-2 unknown \
    -- set Logical_Switch_Port provnet-2 tag=100 options:network_name=physnet1 \
    -- lr-add neutron-3 -- set Logical_Router neutron-3 'external_ids:"neutron:router_name"=edge' \
    -- lr-nat-add neutron-3 snat 203.0.113.2 10.0.0.0/24 -- lr-route-add neutron-3 0.0.0.0/0 203.0.113.1
  link neutron-1 in 10.0.0.1/24 fa:16:3e:00:01:01
  link neutron-2 out 203.0.113.2/24 fa:16:3e:00:01:02
  ovn-nbctl lrp-set-gateway-chassis lrp-out sandbox
  guest p1 web 11
  guest p2 db 12
  ovn-nbctl pg-add neutron_pg_drop p1 p2 -- pg-add pg_7 p1 p2 -- set Port_Group pg_7 'external_ids:"neutron:security_group_id"=7' \
    -- acl-add neutron_pg_drop to-lport 1001 'outport == @neutron_pg_drop && ip' drop \
    -- acl-add pg_7 to-lport 1002 'outport == @pg_7 && ip4 && ip4.src == $pg_7_ip4 && tcp && tcp.dst == 5432' allow-related
}
link() { ovn-nbctl lrp-add neutron-3 "lrp-$2" "$4" "$3" -- lsp-add "$1" "$2" -- lsp-set-type "$2" router -- lsp-set-addresses "$2" router -- lsp-set-options "$2" "router-port=lrp-$2"; }
# Both guests also have the MAC of a VRRP address pair.
guest() {
  ovn-nbctl lsp-add neutron-1 "$1" -- lsp-set-addresses "$1" "fa:16:3e:00:00:$3 10.0.0.$3" 00:00:5e:00:01:01 \
    -- set Logical_Switch_Port "$1" "external_ids:\"neutron:port_name\"=$2"
}
break_rows() {
  guest p3 copy 13
  ovn-nbctl lsp-set-addresses p3 fa:16:3e:00:00:13 -- set Logical_Switch_Port p3 'addresses="fa:16:3e:00:00:13 10.0.0.12"' \
    -- acl-add pg_7 to-lport 1003 'outport == @pg_7 && ipv4' drop \
    -- acl-add pg_7 to-lport 1004 'outport == @pg_7 && ip4.src == $gone' drop -- acl-add pg_7 from-lport 1004 'ip4.dst == $gone' drop \
    -- acl-add pg_7 to-lport 900 'outport == @pg_7 && ip4.src == $pg_7_ip4 && tcp.dst == 5432' drop \
    -- acl-add pg_7 to-lport 1002 'outport == @pg_7 && tcp.dst >= 5000' reject \
    -- create Logical_Router_Static_Route ip_prefix=10.9.0.0/24 nexthop=192.0.2.1 -- create Address_Set name=spare > /dev/null
  ovn-nbctl lr-route-add neutron-3 10.9.0.0/24 192.0.2.1
}
slugs() { python3 -c 'import json, sys; print(*(f["severity"] + ":" + f["slug"] for f in json.load(sys.stdin)["findings"]))'; }

@test "a sound database has no finding, and a broken one has one for each cause" {
  run -0 kiln audit --northbound "$OVN_NB_DB"
  shows "0 errors, 0 warnings"
  break_rows
  run -2 kiln audit --northbound "$OVN_NB_DB"
  shows 'have the same IP 10.0.0.12 on switch `private`*Logical_Switch_Port * (p3) of switch `private`'
  shows 'not in any network of router `edge`'
  run -2 --separate-stderr kiln audit --northbound "$OVN_NB_DB" --json
  [ "$(slugs <<< "$output")" = "error:bad-address error:bad-match error:duplicate-ip error:unknown-in-match warning:conflicting-acls warning:shadowed-acl warning:unused-row" ]
  [ "$(field findings.3.rows.1.table <<< "$output")" = ACL ]
  /usr/bin/python3 -c 'import json, sys, jsonschema; jsonschema.validate(json.load(sys.stdin), json.load(open(sys.argv[1])))' "$root/schemas/audit.schema.json" <<< "$output"
  run -2 --separate-stderr kiln audit --northbound "$OVN_NB_DB" --format sarif
  [ "$(field runs.0.results.2.ruleId <<< "$output")" = duplicate-ip ]
}

@test "a server's file, a compacted one and a cluster's log give the findings of the remote, and are not changed" {
  break_rows
  ovn-nbctl lsp-del p1 -- set Logical_Switch neutron-1 other_config:mcast_snoop=true
  expected=$(kiln audit --northbound "$OVN_NB_DB" --json | field findings)
  cp "$database" log.db
  cp log.db compact.db
  ovsdb-tool compact compact.db
  ovsdb-tool create-cluster cluster.db compact.db "unix:$TMPDIR/raft.sock"
  ovsdb-server --detach --no-chdir --pidfile="$PWD/member.pid" --unixctl="$TMPDIR/member.ctl" --remote="punix:$TMPDIR/member.sock" cluster.db 3>&-
  ovn-nbctl --db="unix:$TMPDIR/member.sock" ls-add passing -- lsp-add passing twin -- lsp-set-addresses twin unknown
  ovn-nbctl --db="unix:$TMPDIR/member.sock" create Address_Set name=later
  ovn-nbctl --db="unix:$TMPDIR/member.sock" ls-del passing -- destroy Address_Set later
  ovs-appctl -t "$TMPDIR/member.ctl" exit
  eventually 60 test ! -e member.pid
  sha256sum ./*.db > sums
  for copy in log compact cluster; do
    run -2 --separate-stderr kiln audit "$copy.db" --json
    [ "$(field findings <<< "$output")" = "$expected" ]
  done
  sha256sum -c sums
}

@test "a database that cannot be read gives one error" {
  refused() {
    run -1 kiln audit "${@:2}"
    [ "${#lines[@]}" = 1 ] && shows "$1"
  }
  head -c "$(($(stat -c %s "$database") - 20))" "$database" > cut.db
  sed 's/private/privatf/' "$database" > edited.db
  echo '[cluster]' > kiln.toml
  refused "cut.db: it is truncated" cut.db
  refused "edited.db: the record at byte * is damaged" edited.db
  refused "it is not an OVSDB database file" kiln.toml
  refused "it holds OVN_Southbound" "${database/%nb.db/sb.db}"
  refused "OVN_Northbound" --northbound "$OVN_SB_DB"
  refused "nothing.sock" --northbound "unix:$TMPDIR/nothing.sock"
  refused "missing.db" missing.db
  run -64 kiln audit
}

@test "traces, checks and the graph use the manager's names" {
  printf '%s\n' '[cluster]' 'name = "lab"' "$(northbound "$OVN_NB_DB")" \
    '[[checks]]' 'from = "web"' 'to = "private/db"' 'tcp = 5432' '[[checks]]' 'from = "@pg_7"' 'to = "private/*"' 'tcp = 22' 'expect = "deny"' > "$file"
  run -0 kiln trace --live private/web db tcp/22
  shows "web*db*unmanaged switch private"
  run -0 kiln verify
  [[ $output != *needs-unmanaged-part* ]]
  run -0 kiln plan
  [[ $output != *needs-unmanaged-part* ]]
  run -0 kiln graph --format dot
  shows "router edge*switch private*gateway 10.0.0.1/24*@pg_7: 2 ports"
  shows "physnet1, VLAN 100"
  sed -i 's/@pg_7/@pg_8/' "$file"
  run -1 kiln verify
  shows '`@pg_8` names no port'
  ovn-appctl -t ovn-northd pause
  ovn-nbctl clear NB_Global . options
  run -0 kiln trace --live private/web db tcp/22
}

@test "import keeps what decides forwarding, and names what it leaves out" {
  ovn-nbctl lb-add Service_default/web_TCP_cluster 10.96.0.1:80 10.0.0.11:80 -- ls-lb-add neutron-1 Service_default/web_TCP_cluster \
    -- --add-duplicate lb-add twin 10.96.0.2:53 10.0.0.11:53 tcp -- lsp-add neutron-1 far -- lsp-set-type far remote \
    -- --id=@policy create Logical_Router_Policy priority=1 match=ip4 action=reroute nexthop=10.0.0.11 -- add Logical_Router neutron-3 policies @policy \
    -- set Logical_Switch_Port p1 peer=p2
  ovn-nbctl --add-duplicate lb-add twin 10.96.0.2:53 10.0.0.11:53 udp
  ovn-nbctl lsp-set-addresses p2 'fa:16:3e:00:00:12 10.0.0.12'
  run -0 kiln import --northbound "$OVN_NB_DB" --name lab
  run -0 grep 'Not imported' "$file"
  [ "$output" = '# Not imported, stays in the database: `peer` of port `p1` of neutron-1.' ]
  ovs-vsctl add-br br-ex -- set Bridge br-ex datapath_type=dummy -- set Open_vSwitch . external_ids:ovn-bridge-mappings=physnet1:br-ex
  apply
  assert_converged
  [ "$(ovn-nbctl --bare --columns=name list Load_Balancer | sort | xargs)" = "Service_default/web_TCP_cluster twin twin" ]
  kiln sandbox down
  kiln sandbox up --ovn 25.03
  eval "$(kiln sandbox env)"
  apply --sandbox
  assert_converged
  [ "$(ovn-nbctl get Logical_Switch_Port provnet-2 tag_request)" = 100 ]
  [ "$(ovn-nbctl --bare --columns=name list Load_Balancer | sort | xargs)" = "Service_default/web_TCP_cluster twin twin" ]
  [ "$(ovn-nbctl --bare --columns=nexthops list Logical_Router_Policy)" = 10.0.0.11 ]
}
