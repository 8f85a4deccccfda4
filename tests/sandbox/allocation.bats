#!/usr/bin/env bats
# Allocated addresses, and the order of transactions, in an existing OVN.
# shellcheck disable=SC2016,SC2154 # messages contain backticks; sandbox.bash sets $file and $root

load sandbox
load three_ways

setup() { existing_ovn; }

# network SUBNET LINE…: the lines belong to the switch `s`.
network() {
  printf '[cluster]\nname = "shop"\n[safety]\nmax-delete = 9999\n%s\n[switches.s]\nsubnet = "%s"\n' "$(northbound "$OVN_NB_DB")" "$1" > "$file"
  printf '%s\n' "${@:2}" >> "$file"
}
addresses() { ovn-nbctl --bare --format=csv --columns=name,addresses list Logical_Switch_Port | sort; }
ip_of() { ovn-nbctl lsp-get-addresses "$1" | cut -d' ' -f2; }

# bats test_tags=smoke
@test "ports keep their addresses while others come and go" {
  network 10.0.1.0/28 'ports."m[1-6]" = {}'
  run -0 kiln plan --full
  planned=$output
  run -0 apply
  [[ $planned == *"$(ip_of s-m1)"* ]]
  addresses > first
  # Names that sort first, in a subnet so full that their first choices collide.
  network 10.0.1.0/28 'ports."m[1-6]" = {}' 'ports."a[1-7]" = {}'
  kiln plan -o saved.plan
  run -0 kiln apply saved.plan
  addresses | grep ^s-m | diff first -
  [ "$(addresses | cut -d' ' -f2 | sort -u | wc -l)" = 13 ]
  addresses | grep ^s-a > second
  network 10.0.1.0/28 'ports."a[1-7]" = {}'
  run -0 apply
  addresses | diff second -
  assert_converged
  run -0 kiln status
  run -0 kiln doctor
  ovn-nbctl --bare --columns=records list DNS | grep -Fw "a7.s.internal=$(ip_of s-a7)"
}

# bats test_tags=smoke
@test "a renamed port keeps its address, a manual edit is undone, and an unmanaged address is skipped" {
  network 10.0.1.0/29 'ports.old = {}'
  run -0 apply
  kept=$(ip_of s-old)
  ovn-nbctl lsp-set-addresses s-old "02:00:00:00:00:99 10.0.1.$((${kept##*.} % 5 + 2))"
  network 10.0.1.0/29 'ports.new.moved = "s/old"'
  run -0 apply
  [ "$(ip_of s-new)" = "$kept" ]
  mapfile -t free < <(printf '10.0.1.%s\n' 2 3 4 5 6 | grep -vFx "$kept")
  ovn-nbctl lsp-add s theirs -- lsp-set-addresses theirs "02:00:00:00:00:98 ${free[*]:1}"
  network 10.0.1.0/29 'ports.new = {}' 'ports.last = {}'
  run -0 apply
  [ "$(ip_of s-last)" = "${free[0]}" ]
  echo 'ports.more = {}' >> "$file"
  run -3 apply
  shows 'kiln.toml:*has no free IPv4 address for port `s/more`'
}

@test "a written address that is allocated to another port is refused" {
  network 10.0.1.0/24 'ports.a = {}'
  run -0 apply
  echo "ports.b.ip = \"$(ip_of s-a)\"" >> "$file"
  run -3 apply
  shows "is allocated to port \`s/a\`"
  [ "$(ports)" = s-a ]
}

# secured PORTS GROUP TCP-PORT
secured() { network 10.0.0.0/20 "ports.\"$1\".security-groups = \"$2\"" "[security-groups.$2]" "ingress = [{ tcp = $3 }]"; }

@test "no transaction leaves a port open or a rule missing" {
  export one_way=1
  secured 'p[1-600]' one 80
  run -0 apply
  secured 'p[551-1100]' one 443
  run -0 apply
  secured 'p[1051-1600]' two 22
  run -0 apply
  assert_converged
  run -0 kiln destroy --name shop
  [ -z "$(ports)" ]
  run -0 "$root/tests/sandbox/boundaries.py" "$OVN_RUNDIR/nb.db"
  [ "$output" -ge 10 ]
}

@test "no transaction leaves a port open while it moves to another switch and group" {
  export one_way=1
  local ports
  for ports in 'p[1-1]' 'p[1-600]'; do
    secured "$ports" one 80
    sed -i "s/^ports\.\(\"[^\"]*\"\)\..*/&\nports.\1.name = \"vm{n}\"/" "$file"
    run -0 apply
    before=$(ovn-nbctl get Logical_Switch_Port vm1 _uuid)
    sed -i 's/switches\.s\]/switches.t]/; s/= "one"/= "two"/; s/groups\.one]/groups.two]/; s/tcp = 80/tcp = 81/' "$file"
    run -0 apply
    [ "$(ovn-nbctl get Logical_Switch_Port vm1 _uuid)" = "$before" ]
    run -0 kiln destroy --name shop
  done
  run -0 "$root/tests/sandbox/boundaries.py" "$OVN_RUNDIR/nb.db"
}

@test "a written address that an unmanaged port has is refused" {
  network 10.0.1.0/24 'ports.a.ip = "10.0.1.5"'
  run -0 apply
  ovn-nbctl lsp-add s theirs -- lsp-set-addresses theirs "02:00:00:00:00:98 10.0.1.6"
  echo 'ports.b.ip = "10.0.1.6"' >> "$file"
  run -3 apply
  shows '`theirs`*same IP 10.0.1.6*duplicate-ip'
}

@test "import keeps the record of allocated addresses" {
  network 10.0.1.0/24 'ports.a = {}'
  run -0 apply
  run -0 kiln import --northbound "$OVN_NB_DB" imported.toml
  run -0 kiln plan --detailed-exitcode imported.toml
}

@test "a port waits for a security group that cannot be written" {
  ovn-nbctl pg-add one
  secured p1 one 80
  run apply
  [ "$status" != 0 ]
  shows "it must wait for ACL one/"
  [ -z "$(ports)" ]
}
