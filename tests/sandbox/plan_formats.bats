#!/usr/bin/env bats
# A plan says the same in text, Markdown and HTML.
# shellcheck disable=SC2016,SC2154 # modules contain `$`; sandbox.bash sets $file

load sandbox

setup() {
  existing_ovn
  map_physnet public
  printf '[cluster]\nname = "lab"\n%s\n' "$(northbound "$OVN_NB_DB")" > "$file"
}

add() { printf '%s\n' "$@" >> "$file"; }

# everywhere TEXT...: each format of the plan has them, also if it is saved. So has the file p.plan afterwards.
everywhere() {
  local format command text
  for command in "plan -o p.plan" "show p.plan"; do
    for format in text markdown html; do
      # shellcheck disable=SC2086 # the words of the command
      run -0 kiln $command --format "$format"
      for text in "$@"; do shows "$text"; done
    done
  done
}

@test "every format has the release notes and the unmanaged objects" {
  add '[switches.s]'
  apply
  ovn-nbctl acl-add s to-lport 5 udp allow
  add 'ports.n = {}'
  everywhere "on a managed object:*ACL*priority 5"
  sed -i 's/"release_notes":\[\]/"release_notes":[{"release":"OVN 26.03","kind":"changed","text":"MARKER","source":"NEWS","touches":["s"]}]/' p.plan
  for format in text markdown html; do
    run -0 kiln show p.plan --format "$format"
    shows MARKER
  done
}

@test "an address of a port is shown with the port's name" {
  add '[switches.s]' 'subnet = "10.0.1.0/24"' 'router = "r"' 'ports = { a = {}, b = {}, c = {}, d = {}, e = {} }' \
    '[routers.r]' 'uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["sandbox"] }]'
  apply
  address() { ovn-nbctl lsp-get-addresses "s-$1" | cut -d ' ' -f 2; }
  add 'floating-ips."203.0.113.11" = "s/a"' 'forwards."203.0.113.2:2222" = "s/b:22"' \
    "routes.via = { ip-prefix = '10.9.0.0/16', nexthop = '$(address d)' }" \
    '[load-balancers.db]' 'router = "r"' 'vips = { "203.0.113.80:443" = "s/c:5432" }'
  sed -i "s/^subnet = .*/&\ndns-servers = '$(address e)'/" "$file"
  everywhere "s/a ($(address a))" "s/b ($(address b)):22" "s/c ($(address c)):5432" "s/d ($(address d))" "s/e ($(address e))"
  run -0 kiln plan --json
  [[ $output != *"s/a ("* ]]
}

@test "only the instances of a module are grouped" {
  cat > tenant.toml << 'TOML'
[variables]
port = { type = "integer", default = 80 }
[security-groups."${name}-web"]
[security-groups."${name}-app"]
ingress = [{ from = "@${name}-web", tcp = "${port}" }]
TOML
  add '[modules."t[1-3]"]' 'source = "tenant.toml"' '[modules.t10]' 'source = "tenant.toml"' \
    '[modules.t4]' 'source = "tenant.toml"' 'vars.port = 22' \
    '[security-groups.t5-web]' '[security-groups.t5-app]' 'ingress = [{ from = "@t5-web", tcp = 80 }]'
  everywhere "own names and addresses, in t2, t3, t10 (4 in all)" "@t4-web*, tcp = 22" "@t5-web*, tcp = 80"
}
