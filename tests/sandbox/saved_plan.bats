# shellcheck shell=bash disable=SC2016,SC2154
#
# kiln applies a saved plan exactly as it was saved, or not at all.

load network

# vm1.plan reverts a manual edit of the port vm1.
setup() {
  network_applied
  set_address vm1 192.0.2.1
  kiln plan -o vm1.plan
}

set_address() { ovn-nbctl lsp-set-addresses "ls1-$1" "02:ac:10:ff:00:99 $2"; }
address_of() { ovn-nbctl lsp-get-addresses "ls1-$1" | cut -d' ' -f2; }

@test "a stale plan exits with 5, shows both values and the invalid steps, and changes nothing" {
  set_address vm1 192.0.2.9
  run -5 kiln apply vm1.plan
  [[ $output == *"logical-switch-port/ls1/vm1: addresses"*192.0.2.1*192.0.2.9*"invalidates logical-switch-port/ls1/vm1:row"* ]]
  run -5 --separate-stderr kiln apply vm1.plan --json
  [ "$(field stale.0.now <<< "$output")" = '{02:ac:10:ff:00:99 192.0.2.9}' ]
  [ "$(field mutations <<< "$output")" = 0 ]
  [ "$(address_of vm1)" = 192.0.2.9 ]
}

@test "an unrelated change does not make the plan stale, and is not reverted" {
  set_address vm2 192.0.2.3
  run -0 kiln apply vm1.plan
  [ "$(address_of vm1)" = 172.16.255.11 ]
  [ "$(address_of vm2)" = 192.0.2.3 ]
  apply
  assert_converged
}

@test "a saved plan runs the health checks, and ends as a direct apply does" {
  printf '%s\n' '[routers.edge]' 'options = { chassis = "nowhere" }' '[routers.edge.ports.in]' 'switch = "ls1"' 'networks = ["172.16.255.1/24"]' \
    '[southbound]' "remote = \"$OVN_SB_DB\"" >> "$file"
  kiln plan -o gateway.plan
  run -7 kiln apply gateway.plan
  shows "the gateway is unbound"
  run -1 kiln apply gateway.plan
  shows "the gateway is unbound"
  run -1 apply
}

@test "a saved plan does not write an address that another port has taken since" {
  printf '%s\n' '[switches.web]' 'subnet = "10.0.1.0/24"' >> "$file"
  apply
  printf '%s\n' '[switches.web.ports.new]' 'ip = "10.0.1.6"' >> "$file"
  kiln plan -o new.plan
  ovn-nbctl lsp-add web theirs -- lsp-set-addresses theirs '02:00:00:00:00:99 10.0.1.6'
  run -3 kiln apply new.plan
  shows duplicate-ip
  run ! ovn-nbctl get Logical_Switch_Port web-new name
}

@test "an edited plan is refused" {
  python3 - << 'PY'
import json, os
plan = json.load(open("vm1.plan"))
path = os.path.abspath("planted")
plan["steps"][0]["actions"].append({"type": "write-file", "text": "write " + path, "path": path, "content": "", "mode": "0644"})
json.dump(plan, open("vm1.plan", "w"))
PY
  run -0 kiln show vm1.plan
  [[ $output == *"warning: this plan was edited after it was saved: \`kiln apply\` will refuse it"* ]]
  run -5 kiln apply vm1.plan
  [[ $output == *"the plan file was edited"* ]]
  [ ! -e planted ]
  [ "$(address_of vm1)" = 192.0.2.1 ]
  apply
  assert_converged
}

@test "a plan contains its configuration, so later edits do not affect it" {
  cp "$file" kept.toml
  echo 'not even TOML' > "$file"
  run -0 kiln apply vm1.plan
  cp kept.toml "$file"
  assert_converged
}

@test "a truncated plan is refused" {
  head -c "$(($(stat -c %s vm1.plan) / 2))" vm1.plan > cut.plan
  run -3 kiln apply cut.plan
  [[ $output == *"not a saved plan"* ]]
  run -3 kiln show cut.plan
}

@test "explain shows the reason for a step, and history shows the run" {
  run -0 kiln explain logical-switch-port/ls1/vm1:row
  [[ $output == *"addresses: "*"192.0.2.1"*" -> "*"(kiln.toml:"* ]]
  run -0 kiln plan --graph=dot
  [[ $output == *"digraph plan {"*"update logical switch port ls1-vm1"* ]]
  apply
  run -0 kiln history
  [[ $output == *complete* ]]
}
