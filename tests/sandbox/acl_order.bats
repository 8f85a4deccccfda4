# shellcheck shell=bash disable=SC2154
#
# Each command judges ACLs in the order in which OVN evaluates them. ovn-trace says whether a packet passes.

load sandbox

setup() {
  own_directory
  printf '[cluster]\nname = "c"\n[switches.s]\nsubnet = "10.0.1.0/24"\nports.a = { ip = "10.0.1.11" }\nports.b = { ip = "10.0.1.12" }\n' > "$file"
  kiln sandbox up --ovn 25.03 > /dev/null
  eval "$(kiln sandbox env)"
}

with_egress() { # RULE [KEY]
  sed -i 's/^ports.a = {/& security-groups = ["g"],/' "$file"
  printf '[security-groups.g]\negress = [{ %s }]\n%s\n' "$1" "${2:-}" >> "$file"
}

# ssh_is [FROM TO]: prints "passes" or "dropped" for SSH between two ports, by default from a to b.
ssh_is() {
  local from=s-${1:-a} to=s-${2:-b} a b
  a=$(ovn-nbctl lsp-get-addresses "$from") b=$(ovn-nbctl lsp-get-addresses "$to")
  ovn-nbctl --wait=sb sync
  ovn-trace --minimal --ct=new --ct=new --ct=new s "inport == \"$from\" && eth.src == ${a% *} && eth.dst == ${b% *} &&
    ip4.src == ${a#* } && ip4.dst == ${b#* } && ip.ttl == 64 && tcp.dst == 22" > trace
  if grep -q "output(\"$to\")" trace; then echo passes; else echo dropped; fi
}

fails_for_the_drop() {
  [ "$(ssh_is)" = dropped ]
  run -1 kiln status --sandbox
  shows "an unmanaged ACL on s drops traffic*unhealthy"
  run -2 kiln doctor --sandbox
  run -1 kiln apply --sandbox --auto-approve
}

@test "an allow after load balancing does not excuse an unmanaged drop before it" {
  with_egress 'tcp = 22' 'allow-dns = "any"'
  run -0 kiln apply --sandbox --auto-approve
  [ "$(ssh_is)" = passes ]
  ovn-nbctl acl-add s from-lport 500 ip drop
  fails_for_the_drop
}

@test "the security group of one port does not excuse an unmanaged drop for the others" {
  printf 'ports.c = { security-groups = ["g"] }\n[security-groups.g]\ningress = [{ tcp = 22 }]\n' >> "$file"
  run -0 kiln apply --sandbox --auto-approve
  [ "$(ssh_is)" = passes ]
  ovn-nbctl acl-add s to-lport 500 ip drop
  fails_for_the_drop
  sed -i 's/^ports.[ab] = {/& security-groups = ["g"],/' "$file"
  run -0 kiln apply --sandbox --auto-approve
  [ "$(ssh_is)" = passes ]
}

@test "status is unhealthy exactly if an unmanaged drop stops a connection, wherever the drop stands" {
  with_egress 'tcp = 22' 'ingress = [{ tcp = 22 }]'
  run -0 kiln apply --sandbox --auto-approve
  ovn-nbctl lsp-add s theirs -- pg-add theirs theirs
  [ "$(ssh_is a b) $(ssh_is b a)" = "passes passes" ]
  for members in "a" "a b"; do
    [ "$members" = a ] || sed -i 's/^ports.b = {/& security-groups = ["g"],/' "$file"
    run -0 kiln apply --sandbox --auto-approve
    for holder in s g theirs; do
      for place in "0 from-lport 500" "0 to-lport 500" "1 to-lport 3000" "0 to-lport 3000" "0 from-lport 500 --apply-after-lb"; do
        read -r tier direction priority option <<< "$place"
        ovn-nbctl --tier="$tier" ${option:+"$option"} acl-add "$holder" "$direction" "$priority" ip drop
        expected=1
        [ "$(ssh_is a b) $(ssh_is b a)" != "passes passes" ] || expected=0
        echo "group of $members; drop on $holder: $place"
        run "-$expected" kiln status --sandbox
        ovn-nbctl --tier="$tier" acl-del "$holder" "$direction" "$priority" ip
      done
    done
  done
}

@test "status agrees with the packet on policies that name ports, groups and addresses" {
  run -0 kiln apply --sandbox --auto-approve
  ovn-nbctl lsp-add s theirs -- pg-add theirs theirs -- pg-add web s-a
  while IFS='|' read -r expected holder match action drop_holder drop; do
    ovn-nbctl acl-add "$holder" to-lport 1001 "$match" "$action" -- acl-add "$drop_holder" to-lport 1000 "$drop" drop
    echo "$action $match on $holder, then drop $drop on $drop_holder"
    if [ "$expected" = 0 ]; then [ "$(ssh_is a b) $(ssh_is b a)" = "passes passes" ]; else [ "$(ssh_is a b)" = dropped ]; fi
    run "-$expected" kiln status --sandbox
    ovn-nbctl acl-del "$holder" -- acl-del "$drop_holder"
  done << 'CASES'
0|web|outport == @web && tcp.dst == 22|allow-related|s|outport == @web && ip
0|web|outport == @web && tcp.dst == 22|allow-related|s|outport == "s-a"
0|web|outport == @web && tcp.dst == 22|allow-related|web|ip4.dst == $web_ip4
0|web|outport == @web && tcp.dst == 22|allow-related|s|tcp.dst == 23
0|theirs|ip4.src == 10.0.0.0/8|allow-related|theirs|ip
1|web|outport == @web && tcp.dst == 22|allow-related|s|ip
1|s|outport == @theirs && ip|pass|s|ip
1|theirs|arp|allow|s|ip
1|theirs|outport == @theirs|allow|theirs|ip4.src == 0.0.0.0/0
CASES
}

@test "a drop that reaches only the router's port is reported" {
  sed -i 's/^ports.[ab] = {/& security-groups = ["g"],/; s/^subnet.*/&\nrouter = "r"/' "$file"
  printf '[routers.r]\n[security-groups.g]\ningress = [{ tcp = 22 }]\n' >> "$file"
  run -0 kiln apply --sandbox --auto-approve
  ovn-nbctl acl-add s from-lport 1000 'inport == "s-a" && udp.dst == 4789' allow-stateless
  run -0 kiln status --sandbox
  ovn-nbctl acl-add s to-lport 500 ip drop
  run -1 kiln status --sandbox
  shows "no allow rule for port s/to.r.s comes before it"
}

@test "an allow in a later tier does not excuse an unmanaged drop" {
  echo 'acls.ok = { direction = "to-lport", priority = 2000, tier = 1, match = "ip", action = "allow" }' >> "$file"
  run -0 kiln apply --sandbox --auto-approve
  [ "$(ssh_is)" = passes ]
  ovn-nbctl acl-add s to-lport 1000 ip drop
  fails_for_the_drop
}

@test "an unmanaged allow fails apply only in the stage of the drop" {
  with_egress 'tcp = 443' 'allow-dns = "any"'
  run -0 kiln apply --sandbox --auto-approve
  ovn-nbctl acl-add s from-lport 2000 ip allow
  [ "$(ssh_is)" = dropped ]
  run -0 kiln apply --sandbox --auto-approve
  run -0 kiln status --sandbox -v
  shows "ACL on s: allow, priority 2000, from-lport"
  ovn-nbctl acl-del s from-lport 2000 ip -- --apply-after-lb acl-add s from-lport 2000 ip allow
  [ "$(ssh_is)" = passes ]
  run -1 kiln apply --sandbox --auto-approve
  shows "allows traffic that this ACL would drop"
}

@test "default_acl_drop is a problem only if someone else sets it" {
  cat >> "$file" << 'TOML'
acls.ssh = { direction = "to-lport", priority = 1000, match = "tcp.dst == 22", action = "allow-related" }
acls.out = { direction = "from-lport", priority = 1000, match = "ip", action = "allow-related" }
TOML
  cp "$file" without.toml
  printf '[global]\noptions = { default_acl_drop = "true" }\n' >> "$file"
  for command in "apply --auto-approve" "apply --auto-approve" status doctor; do
    # shellcheck disable=SC2086 # a command with its option
    run -0 kiln $command --sandbox
  done
  cp without.toml "$file"
  run -1 kiln status --sandbox
  [[ $output != *"ovn-nbctl remove"* ]]
  run -0 kiln apply --sandbox --auto-approve
  ovn-nbctl set NB_Global . options:default_acl_drop=true
  run -1 kiln status --sandbox
  shows "default_acl_drop of NB_Global is true"
}

@test "validate and plan warn of a drop that never applies" {
  cat >> "$file" << 'TOML'
acls.all = { direction = "to-lport", priority = 2000, match = "tcp", action = "allow" }
acls.ssh = { direction = "to-lport", priority = 1000, match = "tcp.dst == 22", action = "drop" }
[safety]
strict = true
TOML
  for command in validate "plan --sandbox" "apply --sandbox --auto-approve"; do
    # shellcheck disable=SC2086 # a command with its options
    run -0 kiln $command
    shows "kiln.toml:8:*warning*never applies*shadowed-acl*kiln.toml:7:"
    [ "$(grep -c shadowed-acl <<< "$output")" = 1 ]
  done
  [ "$(ssh_is)" = passes ]
  sed -i 's/priority = 1000/priority = 3000/' "$file"
  run -0 kiln apply --sandbox --auto-approve
  [[ $output != *shadowed-acl* ]]
  [ "$(ssh_is)" = dropped ]
}

@test "generated ACLs are not reported as shadowed" {
  echo 'dns-servers = "10.0.1.53"' >> "$file"
  echo 'acls.all = { direction = "from-lport", priority = 2000, match = "ip", action = "drop", options = { apply-after-lb = "true" } }' >> "$file"
  with_egress 'tcp = 22' 'allow-dns = "any"'
  run -0 kiln validate
  [[ $output != *warning* ]]
}

@test "only a rule for UDP stands for the open DNS of a group" {
  cp "$file" plain.toml
  for rule in 'tcp = 53' 'icmp = true' 'udp = 53' 'protocol = 17'; do
    cp plain.toml "$file"
    with_egress "$rule"
    run -0 kiln validate
    echo "$rule: $(grep -c open-dns <<< "$output")" >> warned
  done
  [ "$(paste -sd, warned)" = 'tcp = 53: 1,icmp = true: 1,udp = 53: 0,protocol = 17: 0' ]
}
