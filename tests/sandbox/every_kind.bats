# shellcheck shell=bash disable=SC2016,SC2154
#
# The life cycle of a configuration with every kind of row, in real databases.

load network
load three_ways

# Prints the rows of all logical tables, without the columns that daemons write.
logical_rows() {
  "$BATS_TEST_DIRNAME/northbound_rows.py" "$@"
}

no_logical_rows() {
  logical_rows > left
  diff /dev/null left
}

# edit SED-SCRIPT: changes the configuration, and fails if that changes nothing.
edit() {
  cp "$file" before.toml
  sed -i -E "$1" "$file"
  ! cmp -s before.toml "$file"
}

# Prints the distinct "VERB ATTRIBUTE" pairs of a plan for the rows.
planned_attributes() {
  kiln plan --json "$1" 2> plan.err | python3 -c '
import json, sys
for change in json.load(sys.stdin)["changes"]:
    if change["verb"] != "unchanged" and not change["resource"].startswith("deployment/"):
        for attribute in change["attributes"] or [{"path": change["why"]}]:
            print(change["verb"], attribute["path"])' | sort -u
}

# converges COMMAND...: this one command leaves no change to plan. A new gateway is unhealthy (exit code 7) until
# ovn-controller has claimed it.
converges() {
  "$@" || [ $? = 7 ]
  planned_attributes "$file" > left
  diff /dev/null left
  eventually 60 assert_converged
}

life_cycle() {
  every_kind "$1"
  run -0 kiln validate "$file"
  [[ $output != *warning* ]]
  converges apply
  [ "$(ovn-nbctl --bare --columns=bandwidth list QoS)" = "burst=1000 rate=4000000000" ]
  [ "$(ovn-nbctl lsp-get-port-security ls1-vm3 | xargs -d '\n' printf '%s;')" = \
    "02:ac:10:ff:00:33 172.16.255.33 fd00::33 172.16.255.34;02:ac:10:ff:00:35 172.16.255.35;" ]
  ovn-nbctl --timeout=120 --wait=hv sync
  [ "$(ovn-sbctl --bare --columns=logical_port list Service_Monitor)" = ls1-vm2 ]
  run -0 kiln destroy --name lab "$file"
  no_logical_rows
  run -0 ovn-nbctl get NB_Global . external_ids options
  [[ $output != *kiln-o* && $output != *mac_binding_removal_limit* ]]
}

# bats test_tags=extended
@test "every kind is applied and destroyed on OVN 23.03" { life_cycle 23.03; }
# bats test_tags=smoke
@test "every kind is applied and destroyed on OVN 25.03" { life_cycle 25.03; }
# bats test_tags=extended
@test "every kind is applied and destroyed on OVN 26.03" { life_cycle 26.03; }

# bats test_tags=extended
@test "every table and column of the newest schema is supported, written by a daemon or left out" {
  every_kind 26.03
  ovsdb-client get-schema "$OVN_NB_DB" OVN_Northbound > schema.json
  "$BATS_TEST_DIRNAME/northbound_coverage.py" schema.json
  sed -i 's/"qos_rules"/"planted":{"type":"string"},&/' schema.json
  run -1 "$BATS_TEST_DIRNAME/northbound_coverage.py" schema.json
  shows "Logical_Switch.planted is neither"
}

# bats test_tags=extended
@test "a table, column or value that the schema lacks is refused with its release" {
  every_kind 23.03
  converges apply
  before=$(logical_rows)
  edit 's/^filter = "to-lport"/filter = "both"/; s/^gateway-port = .*/&\nmatch = "tcp"/'
  printf '[dhcp-relays.central]\nservers = "192.0.2.67"\n' >> "$file"
  run ! apply
  shows "the table DHCP_Relay is not in schema 7.0.0 of OVN_Northbound; it was added in OVN 24.09"
  shows "NAT.match is not in schema 7.0.0 of OVN_Northbound; it was added in OVN 24.09"
  shows 'Mirror.filter does not accept `both` in schema 7.0.0 of OVN_Northbound; it was added in OVN 23.06'
  [ "$before" = "$(logical_rows)" ]
}

# bats test_tags=extended
@test "a saved plan creates every kind, and a restore brings every kind back" {
  every_kind 26.03
  kiln plan -o saved.plan
  converges kiln apply saved.plan
  before=$(logical_rows)
  kiln backup --to full
  kiln destroy --name lab "$file"
  kiln backup --to empty
  converges kiln restore --name lab full/lab-*
  [ "$before" = "$(logical_rows)" ]
  ovn-nbctl set QoS "$(ovn-nbctl --bare --columns=_uuid list QoS)" bandwidth:rate=1 -- set Load_Balancer_Group shared name=other
  run -0 kiln restore --name lab full/lab-*
  [ "$before" = "$(logical_rows)" ]
  run -0 kiln restore --name lab empty/lab-*
  no_logical_rows
}

@test "the only band of a meter is replaced, and renamed blocks keep their rows" {
  every_kind 25.03
  converges apply
  kept() { for table in Meter BFD Static_MAC_Binding Load_Balancer_Group Gateway_Chassis; do ovn-nbctl --bare --columns=_uuid list $table; done; }
  before=$(kept)
  edit 's/^bands.limit = .*/bands.lower = { rate = 5 }/'
  edit 's/^\[static-mac-bindings.upstream/[static-mac-bindings.other/'
  edit 's/^\[bfd-sessions.upstream/[bfd-sessions.other/; s/^(bfd.*)"upstream"/\1"other"/'
  edit 's/^\[load-balancer-groups.shared\]/[load-balancer-groups.all]\nmoved = "shared"/; s/\["shared"\]/["all"]/'
  edit 's/^\[routers.r2.ports.outside\]/[routers.r2.ports.wan]\nmoved = "r2\/outside"/'
  converges apply
  [ "$(ovn-nbctl --bare --columns=rate list Meter_Band)" = 5 ]
  [ "$before" = "$(kept)" ]
}

@test "no transaction of a large apply leaves a BFD session without its port" {
  network_configured
  cp "$file" without.toml
  for n in $(seq 600); do
    printf '[routers.z%s.ports.out]
networks = ["198.51.100.2/24"]
' "$n"
    printf '[bfd-sessions.s%s]
logical-port = "z%s-out"
dst-ip = "198.51.100.1"
' "$n" "$n"
  done >> "$file"
  # in_order 1|-1: each session is in the step of its port or a later one (1), or an earlier one (-1).
  in_order() {
    kiln plan --json "$file" 2> plan.err | python3 -c '
import json, sys
at = {resource: number for number, step in enumerate(json.load(sys.stdin)["steps"]) for resource in step["resources"]}
gaps = {(at[f"bfd/s{n}"] - at[f"logical-router-port/z{n}/out"]) * int(sys.argv[1]) for n in range(1, 601)}
sys.exit(min(gaps) < 0 or max(gaps) == 0)' "$1"
  }
  in_order 1
  converges apply
  cp without.toml "$file"
  in_order -1
  converges apply --allow-delete 1800
}

@test "a row that a manual reference needs is kept, and the rest is applied" {
  network_configured
  printf '[routers.z]\noptions.chassis = "gw"\nnat.n = { type = "snat", external-ip = "192.0.2.9", logical-ip = "10.9.0.0/24" }\n' >> "$file"
  cp "$file" without.toml
  printf '[routers.z.ports.out]\nnetworks = ["198.51.100.2/24"]\n[address-sets.theirs]\n' >> "$file"
  converges apply
  ovn-nbctl create BFD logical_port=z-out dst_ip=198.51.100.1 -- set NAT "$(ovn-nbctl get Logical_Router z nat | tr -d '[]')" \
    allowed_ext_ips="$(ovn-nbctl get Address_Set theirs _uuid)"
  edit 's/^networks = \["198.51.100.2.*/&\nname = "renamed"/'
  run ! apply
  shows "the unmanaged BFD session * names it"
  { cat without.toml; echo '[switches.new]'; } > "$file"
  run ! apply
  shows "the unmanaged BFD session * names it"
  shows "the unmanaged column allowed_ext_ips of NAT rule z/n refers to it"
  ovn-nbctl get Logical_Switch new name -- get Logical_Router_Port z-out name
}

@test "rows without external_ids are deleted only if they are managed" {
  network_configured
  cp "$file" without.toml
  ovn-nbctl create Load_Balancer_Group name=theirs -- create Static_MAC_Binding logical_port=p ip=192.0.2.1 'mac="02:00:00:00:00:01"'
  before=$(logical_rows)
  printf '[load-balancer-groups.%s]\n' theirs ours lost >> "$file"
  printf '[static-mac-bindings.a]\nlogical-port = "p"\nip = "192.0.2.1"\nmac = "02:00:00:00:00:02"\n' >> "$file"
  run ! apply
  shows "a load balancer group theirs already exists and is not managed by kiln"
  shows 'a static MAC binding with the same `logical-port` and `ip` already exists'
  ovn-nbctl destroy Load_Balancer_Group lost -- \
    create Logical_Router name=their-router load_balancer_group="$(ovn-nbctl get Load_Balancer_Group ours _uuid)"
  cp without.toml "$file"
  run ! apply
  shows "the unmanaged logical router their-router refers to it"
  ovn-nbctl lr-del their-router
  run -0 kiln destroy --name lab "$file"
  [ "$before" = "$(logical_rows)" ]
  run -0 ovn-nbctl get NB_Global . external_ids
  [[ $output != *kiln-owner* ]]
}

@test "a column that the configuration has never set keeps a value that was set by hand" {
  network_configured
  printf '[switches.ls1]\nload-balancers = ["web"]\n[load-balancers.web]\nvips = { "203.0.113.80:80" = "172.16.255.11:80" }\n' >> "$file"
  apply
  ovn-nbctl set Load_Balancer web 'ip_port_mappings:172.16.255.11="ls1-vm1:172.16.255.253"'
  assert_converged
  echo 'ip-port-mappings = { "172.16.255.22" = "ls1-vm2:172.16.255.254" }' >> "$file"
  apply
  [ "$(ovn-nbctl --bare --columns=ip_port_mappings list Load_Balancer)" = 172.16.255.22=ls1-vm2:172.16.255.254 ]
  edit '/^ip-port-mappings/d'
  apply
  assert_converged
  [ "$(ovn-nbctl get Load_Balancer web ip_port_mappings)" = '{}' ]
}

# bats test_tags=smoke
@test "an exclusive switch keeps its configured and adopted ACLs, and loses the others" {
  network_applied
  ovn-nbctl acl-add ls1 to-lport 10 'tcp.dst == 23' drop -- acl-add ls1 to-lport 20 ip4 allow
  adopted=$(ovn-nbctl --bare --columns=_uuid find ACL priority=10)
  edit 's/^name = "lab"/&\nadopt = true/'
  printf '[switches.ls1]\nexclusive = true\nacls.telnet = { direction = "to-lport", priority = 10, match = "tcp.dst == 23", action = "drop" }\n' >> "$file"
  converges apply
  [ "$(ovn-nbctl --bare --columns=acls list Logical_Switch ls1)" = "$adopted" ]
}

@test "kiln test names the ACL of a switch that drops a packet" {
  own_directory
  networks shop > "$file"
  printf '[switches.web.acls.no-ssh]\ndirection = "to-lport"\npriority = 1000\nmatch = "tcp.dst == 22"\naction = "drop"\n' >> "$file"
  printf '[[checks]]\nfrom = "web/web1"\nto = "web/web2"\ntcp = 22\n' >> "$file"
  run ! kiln test --ovn 25.03
  shows "ACL web/no-ssh*kiln.toml:$(grep -n 'no-ssh' "$file" | cut -d: -f1)"
}

# Imports the database. The plan must only add marks, and after it no row may be unmanaged or different.
import_changes_only_marks() {
  before=$(logical_rows --without-marks)
  run -0 kiln import --northbound "$OVN_NB_DB" --name taken imported.toml
  run -1 grep 'Not imported' imported.toml
  [ "$(planned_attributes imported.toml | xargs)" = "update kiln-keys update kiln-owner" ]
  file=imported.toml
  converges apply
  [ "$before" = "$(logical_rows --without-marks)" ]
  run -0 kiln destroy --name taken imported.toml
  no_logical_rows
}

# bats test_tags=extended
@test "import recovers a lost configuration with every kind" {
  every_kind 26.03
  converges apply
  run -0 kiln import --northbound "$OVN_NB_DB" imported.toml
  run -1 grep 'Not imported' imported.toml
  planned_attributes imported.toml > left
  diff /dev/null left
}

# bats test_tags=extended
@test "import adopts every kind and column from rows without marks" {
  every_kind 26.03
  converges apply
  logical_rows --remove-marks
  import_changes_only_marks
}

@test "import of 2,000 rows made by hand gives a plan that only adds ownership marks" {
  existing_ovn
  for tenant in $(seq 50); do "$BATS_TEST_DIRNAME/tenant_by_hand.sh" "$tenant"; done > /dev/null
  [ "$(logical_rows | wc -l)" -ge 2000 ]
  import_changes_only_marks
}

# bats test_tags=smoke
@test "import leaves out rows that a configuration cannot have, and says why" {
  existing_ovn
  ovn-nbctl ls-add a -- ls-add b -- acl-add a to-lport 1 'tcp.dport == 1' allow -- acl-add a to-lport 2 tcp allow \
    -- --id=@dns create DNS records:Upper=192.0.2.1 -- add Logical_Switch a dns_records @dns \
    -- --id=@acl create ACL direction=to-lport priority=3 match=udp action=allow -- add Logical_Switch a acls @acl \
    -- add Logical_Switch b acls @acl
  before=$(logical_rows --without-marks)
  run -0 kiln import --northbound "$OVN_NB_DB" --name taken imported.toml
  grep 'stays unmanaged: switch ACL `a/to-lport-1` (unknown field `tcp.dport`' imported.toml
  grep 'stays unmanaged: DNS record set `Upper`' imported.toml
  grep 'stays unmanaged: ACL .* (several objects share it)' imported.toml
  grep -x '\[switches.a.acls.to-lport-2\]' imported.toml
  run -0 kiln apply --auto-approve imported.toml
  [ "$before" = "$(logical_rows --without-marks)" ]
}
