# shellcheck shell=bash disable=SC2016,SC2154
#
# Switches on one physical network and VLAN are one segment, also if another tool manages one of them.

load sandbox

# The other tool has a router at .50 with a floating IP at .51 and a VIP at .52, and a port at .53.
setup() {
  existing_ovn
  map_physnet public
  ovn-nbctl ls-add theirs -- lsp-add theirs wire -- lsp-set-type wire localnet -- lsp-set-addresses wire unknown \
    -- lsp-set-options wire network_name=public -- lsp-add theirs vm -- lsp-set-addresses vm '02:00:00:00:99:02 203.0.113.53' \
    -- lr-add other -- lrp-add other outer 02:00:00:00:99:01 203.0.113.50/24 -- lrp-set-gateway-chassis outer sandbox \
    -- lsp-add theirs link -- lsp-set-type link router -- lsp-set-addresses link router -- lsp-set-options link router-port=outer \
    -- lr-nat-add other dnat_and_snat 203.0.113.51 10.9.0.11 -- lb-add their-vip 203.0.113.52:80 10.9.0.11:80 -- lr-lb-add other their-vip
  cat > "$file" << TOML
cluster.name = "lab"
northbound.remote = "$OVN_NB_DB"
safety.strict = true
switches.web = { subnet = "10.0.1.0/24", router = "r", ports.web1 = {} }
routers.r.uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["sandbox"], snat = "auto" }]
TOML
  eventually 60 apply
  cp "$file" base.toml
}

with() { { cat base.toml; printf '%s\n' "$@"; } > "$file"; }
floating_ip() { echo "routers.r.floating-ips.\"$1\" = \"web/web1\""; }
forward() { echo "routers.r.forwards.\"$1:80\" = \"web/web1\""; }
vip() { echo "load-balancers.l = { router = \"r\", vips = { \"$1:80\" = \"web/web1\" } }"; }

@test "the plan warns about a floating IP, forward or VIP with an address of the other switch" {
  for use in floating_ip forward vip; do
    for address in 203.0.113.{50..53}; do
      slug=duplicate-ip
      [[ $use == floating_ip && $address != *.52 ]] || slug=vip-hides-address
      with "$("$use" "$address")"
      run -0 kiln plan
      shows "warning: *$address on physical network ?public? ?$slug"
    done
    with "$("$use" 203.0.113.54)"
    run -0 kiln plan
    [[ $output != *"on physical network"* ]]
  done
}

@test "another VLAN is another segment" {
  ovn-nbctl set Logical_Switch_Port wire tag_request=9 tag=9
  with "$(floating_ip 203.0.113.50)" "$(vip 203.0.113.53)" 'safety.on-loss = "refuse"'
  run -0 apply
  [[ $output != *"on physical network"* ]]
  assert_converged
}

@test "taking the address of the other router is a loss" {
  for use in floating_ip vip; do
    with "$("$use" 203.0.113.50)" 'safety.on-loss = "refuse"'
    run -4 apply
    shows "router/other loses sole use of 203.0.113.50"
    [[ $(ovn-nbctl lr-nat-list r -- lr-lb-list r) != *203.0.113.50* ]]
  done
  run -0 apply --allow-loss router/other
}

@test "new ports get no address of the other switch" {
  with '[switches.direct]' 'physnet = "public"' 'subnet = "203.0.113.0/24"' 'pool = "203.0.113.48-203.0.113.55"' 'dns = false' \
    'ports."p[1-4]" = {}'
  run -0 apply
  [ "$(for port in direct-p{1..4}; do ovn-nbctl lsp-get-addresses "$port"; done | cut -d. -f4 | sort | xargs)" = "48 49 54 55" ]
  assert_converged
}
