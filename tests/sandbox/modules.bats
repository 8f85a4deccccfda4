# shellcheck shell=bash disable=SC2016,SC2154
#
# docs/guides/modules.md, with the modules of examples/company.

load network

# Two tenants of the example, in an existing OVN.
setup() {
  existing_ovn
  map_physnet public
  cp -r "$root/examples/company/modules" .
  sed -i "s/^nodes = .*/nodes = [\"$(ovn-sbctl --bare --columns=name list Chassis)\"]/" modules/tenant.toml
  sed -i '/^\[\[checks/,$d' modules/*.toml # they would run after each apply
  { sed 's/01-20/01-02/; /^# Exceptions/,$d' "$root/examples/company/production.toml"; northbound "$OVN_NB_DB"; } > "$file"
}

# The tables of tenant NUMBER, without a module.
written_out() {
  sed -e '1,/^$/d' -e "s/\${name}/t0$1/g; s/\${net}/10.$1/; s/\${uplink}/203.0.113.1$1/; s/\${vip}/203.0.113.12$1/" \
    -e 's/${env}/prod/; s/${web}/3/' modules/tenant.toml
}

identities() { ovn-nbctl --bare --columns=_uuid,addresses list Logical_Switch_Port | paste - - - | sort; }

@test "tables that move into modules give an empty plan, also with pins" {
  { printf '[cluster]\nname = "company"\n'; northbound "$OVN_NB_DB"; cat modules/shared.toml; written_out 1; written_out 2; } > written.toml
  file=written.toml apply
  kiln ports written.toml --pin
  run -0 kiln plan --detailed-exitcode
  kiln ports --pin
  diff <(grep -v '^#' written.pins) <(grep -v '^#' kiln.pins)
  run -0 kiln fmt --check "$root"/examples/company/{,modules/}*.toml
}

@test "a renamed instance keeps its rows and addresses, also when the rename is reverted" {
  apply
  before=$(identities)
  cp "$file" original.toml
  sed -i 's/"t\[01-02\]"\]/"shop[1-2]"]\nmoved = "t0{n}"/' "$file"
  apply
  has_switch shop2-db
  [ "$(identities)" = "$before" ]
  assert_converged
  cp original.toml "$file"
  apply
  has_switch t02-db
  [ "$(identities)" = "$before" ]
}

@test "a saved plan has the modules, and names the instance" {
  apply
  sed -i 's/^log = true/log = false/' modules/tenant.toml
  kiln plan -o change.plan
  rm -r modules
  run -0 kiln show change.plan -v
  shows "modules/tenant.toml:* in t02"
  run -0 kiln apply change.plan
  [ -z "$(ovn-nbctl find ACL log=true)" ]
}

@test "a module belongs to the commit, for a pipeline, a signature, --rev and watch" {
  printf '[watch]\napply = ["everything"]\n' >> "$file"
  in_git
  CI=true run -3 apply
  shows "uncommitted changes"
  git add modules
  push Modules
  CI=true run -0 apply
  git clone -q site.git watcher
  echo '[switches."${name}-more"]' >> modules/tenant.toml
  run -0 kiln plan --rev HEAD --detailed-exitcode
  push Forged mallory
  run -3 apply
  run ! has_switch t02-more
  push Signed
  run -0 kiln watch watcher/kiln.toml
  has_switch t02-more
}

@test "a failed check names the line in the module and the instance" {
  sed 's/"@${name}-web", tcp = 8080/"@${name}-web", tcp = 8081/' "$root/examples/company/modules/tenant.toml" > modules/tenant.toml
  run -1 kiln test --ovn 25.03 --check @t02-web
  shows "modules/tenant.toml:* in t02)*dropped by ACL*modules/*.toml:* in [ts]"
}

@test "an exception for one tenant changes only that tenant, and the plan names its line" {
  apply
  sed -n '/^# Exceptions/,$ { s/t03/t01/; s/t07/t02/; p }' "$root/examples/company/production.toml" >> "$file"
  [ "$(kiln plan --json | jq -r '.changes[] | select(.verb == "create") | .resource' | sort | xargs)" = \
    "$(echo acl/t02_app/ingress.tcp:8081.from:shared_metrics logical-switch-port/t01-web/web{4..8})" ]
  line=$(grep -n '^\[\[security-groups' "$file" | cut -d: -f1)
  run -0 kiln plan
  shows "security group t02-app*tcp = 8081*kiln.toml:$line"
  run -0 kiln trace --ovn 25.03 shared/metrics t02-app/app1 tcp/8081
  shows "kiln.toml:$line*allowed by ACL t02_app"
  apply
  assert_converged
}
