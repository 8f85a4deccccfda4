# shellcheck shell=bash disable=SC2016,SC2154
#
# The commands with [northbound], in a database that other managers use too.

load sandbox
load three_ways

setup() {
  existing_ovn
  other_manager
  before=$(their_rows)
  { networks shop && northbound "$OVN_NB_DB"; } > "$file"
}

global_keys() { ovn-nbctl get NB_Global . external_ids; }
commit() { git add -A . && git -c user.name=test -c user.email=test@example.org commit -qm "$1"; }

# bats test_tags=smoke
@test "apply, the inspecting commands and destroy leave the other manager's rows alone" {
  run -0 apply
  assert_converged
  [ ! -e pki ]
  run -0 kiln status
  shows "OVN_Northbound schema*standalone*shop: healthy"
  run -0 kiln doctor
  shows "PASS remotes*PASS northd*PASS works*PASS plan"
  run -0 kiln graph --format dot
  shows web
  XDG_STATE_HOME=$PWD/elsewhere run -0 kiln history
  shows "apply*complete"
  run -0 kiln lock status
  shows "northbound free (token 1"
  run -0 kiln destroy --name shop
  [ "$(ports)" = theirs-1 ]
  [ "$(their_rows)" = "$before" ]
}

@test "[southbound] adds the chassis to the status, and the southbound to a backup" {
  printf '[southbound]\nremote = ["%s"]\n' "$OVN_SB_DB" >> "$file"
  apply
  run -0 kiln status
  shows "OVN_Southbound schema*CHASSIS*sandbox - sandbox geneve"
  kiln backup
  ovsdb-tool show-log backups/shop-*/OVN_Southbound.db
  run -1 kiln restore --db sb --name shop backups/shop-*
  shows "does not change the southbound"
}

@test "commands that need hosts say so" {
  for command in logs support certs "recover --db nb" reboot "ca show" "trust scan" sudoers "exec n1 -- true"; do
    # shellcheck disable=SC2086
    run -3 kiln $command
    shows "works on hosts, but the configuration has no nodes"
  done
}

# bats test_tags=smoke
@test "a saved plan is applied, and refused when stale" {
  kiln plan -o first.plan
  run -0 kiln apply first.plan
  assert_converged
  ovn-nbctl lsp-set-addresses web-web2 unknown
  kiln plan -o second.plan
  ovn-nbctl lsp-set-addresses web-web2 router
  run -5 kiln apply second.plan
}

@test "a name that the other manager uses is not taken over" {
  printf '[switches.theirs]\n' >> "$file"
  run -7 apply
  shows "already exists and is not managed by kiln"
  [ "$(their_rows)" = "$before" ]
}

@test "two configurations in different repositories coexist" {
  for name in shop blog; do
    git init -q "$name"
    networks "$name" "$name" > "$name/kiln.toml"
    northbound "$OVN_NB_DB" >> "$name/kiln.toml"
    (
      cd "$name"
      commit "$name"
    )
  done
  kiln apply --auto-approve shop/kiln.toml > shop.log 2>&1 3>&- &
  run -0 kiln apply --auto-approve blog/kiln.toml
  wait "$!"
  for name in shop blog; do
    run -0 kiln plan --detailed-exitcode "$name/kiln.toml"
    [[ $(ovn-nbctl get NB_Global . "external_ids:kiln.$name.commit") == *"$(git -C "$name" rev-parse --short=7 HEAD)"* ]]
  done
  lease=$(ovn-nbctl get NB_Global . external_ids:kiln.blog.lease)
  run -0 kiln lock break --reason test shop/kiln.toml
  shows "lock broken in the northbound database"
  run -0 kiln destroy --name shop shop/kiln.toml
  [ "$(ports)" = "blogweb-web1 blogweb-web2 theirs-1" ]
  [ "$(ovn-nbctl get NB_Global . external_ids:kiln.blog.lease)" = "$lease" ]
  [[ $(global_keys) != *kiln-lease=* ]]
}

# bats test_tags=smoke
@test "restore brings back this configuration's rows and nothing else" {
  apply
  uuid=$(ovn-nbctl get Logical_Switch_Port web-web1 _uuid)
  kiln backup
  backup=$(echo backups/shop-*)
  run -0 kiln restore --drill "$backup"
  cp "$file" kept.toml
  printf '[switches.later.ports.p]\n' >> "$file"
  apply
  ovn-nbctl lsp-del web-web1 -- lsp-set-addresses web-web2 unknown
  ovn-nbctl lsp-add web guest -- set Logical_Switch_Port web-web2 external_ids:note=theirs options:hostname=theirs \
    -- lsp-set-addresses theirs-1 unknown -- ls-add theirs-later -- set NB_Global . external_ids:other=changed
  ovn-nbctl add Port_Group web ports "$(ovn-nbctl get Logical_Switch_Port guest _uuid)"
  before=$(their_rows)
  run -0 kiln restore --name shop "$backup"
  cp kept.toml "$file"
  [ "$(ports)" = "guest theirs-1 web-web1 web-web2" ]
  [ "$(ovn-nbctl get Logical_Switch_Port web-web1 _uuid)" = "$uuid" ]
  [ "$(ovn-nbctl get Logical_Switch_Port web-web2 external_ids:note options:hostname | xargs)" = "theirs theirs" ]
  [ "$(ovn-nbctl --bare --columns=ports list Port_Group web | wc -w)" = 3 ]
  [ "$(their_rows)" = "$before" ]
  ovn-nbctl list Logical_Switch theirs-later
  run -0 --separate-stderr kiln plan --json
  [ "$(field steps <<< "$output")" = "[]" ]
  run -0 kiln restore --name shop "$backup"
  shows "every row already matches"
}

@test "restore refuses to delete a switch that holds another manager's port" {
  kiln backup
  apply
  ovn-nbctl lsp-add web guest
  run -1 kiln restore --name shop backups/shop-*
  shows "deleting logical switch web would also delete the row"
  [ "$(ports)" = "guest theirs-1 web-web1 web-web2" ]
}

# bats test_tags=smoke
@test "import writes a configuration that adopts the rows" {
  run -0 kiln import --northbound "$OVN_NB_DB" --name taken imported.toml
  run -0 kiln apply --auto-approve imported.toml
  run -0 kiln plan --detailed-exitcode imported.toml
  [ "$(ovn-nbctl get Logical_Switch_Port theirs-1 external_ids:kiln-owner)" = '"taken:logical-switch-port/theirs/1"' ]
}

@test "import recovers a lost configuration" {
  apply
  run -0 kiln import --northbound "$OVN_NB_DB" imported.toml
  grep -qx 'name = "shop"' imported.toml
  grep -q 'A kiln configuration with this name already manages rows' imported.toml
  run -0 --separate-stderr kiln plan --json imported.toml
  run -0 python3 -c 'import json, sys; print(*{change["verb"] for change in json.load(sys.stdin)["changes"]} - {"unchanged"})' <<< "$output"
  [ "$output" = update ] # the other manager's rows are adopted; nothing is created or removed
}

# bats test_tags=smoke
@test "watch reverts drift and writes metrics" {
  export one_way=1
  git init -q .
  printf 'state\nmetrics.prom\n' > .gitignore
  printf '[watch]\napply = ["drift"]\nbranch = "HEAD"\nmetrics-file = "metrics.prom"\n' >> "$file"
  commit first
  apply
  ovn-nbctl lsp-set-addresses web-web2 unknown
  run -0 kiln watch
  shows "logical-switch-port/web/web2"
  grep -q '^kiln_' metrics.prom
  assert_converged
}

@test "an ovn-northd that has stopped is a problem" {
  apply
  ovn-appctl -t ovn-northd pause
  ovn-nbctl set NB_Global . nb_cfg=100
  run -2 kiln doctor
  shows "FAIL ovn-northd*has not processed*check: northd"
}

@test "a row that another manager refers to is deleted neither by apply nor by restore" {
  kiln backup
  cp "$file" kept.toml
  printf '[switches.later.ports.p]\n' >> "$file"
  apply
  ovn-nbctl pg-add their_group later-p
  group=$(ovn-nbctl list Port_Group their_group)
  cp kept.toml "$file"
  run -7 apply
  shows "the unmanaged port group their_group refers to it"
  run -1 kiln restore --name shop backups/shop-*
  shows "which the unmanaged Port_Group row*refers to"
  [ "$(ovn-nbctl list Port_Group their_group)" = "$group" ]
  ovn-nbctl pg-del their_group
  run -0 apply
  assert_converged
}

@test "destroy takes a backup, from which a row returns with what others had added to it" {
  apply
  ovn-nbctl lb-add their-balancer 10.0.1.100:80 10.0.1.11:80 -- ls-lb-add web their-balancer \
    -- set Logical_Switch web external_ids:note=theirs
  run -0 kiln destroy --name shop --out saved
  [ "$(ports)" = theirs-1 ]
  run -0 kiln restore --name shop saved/shop-*
  [ "$(ports)" = "theirs-1 web-web1 web-web2" ]
  [ "$(ovn-nbctl get Logical_Switch web external_ids:note)" = theirs ]
  run -0 ovn-nbctl ls-lb-list web
  shows their-balancer
}

@test "a large configuration, which is read while the database is, gives the same plans" {
  printf '[routers.edge.ports.p]\nmac = "02:00:00:00:09:01"\nnetworks = ["10.9.0.1/24"]\n' >> "$file"
  small=$(kiln plan --json | grep '"plan_id"')
  cp "$file" small.toml
  for n in $(seq 3000); do printf '# %0100d\n' "$n"; done >> "$file"
  [ "$(kiln plan --json | grep '"plan_id"')" = "$small" ]
  run -0 apply
  assert_converged
  ovn-nbctl lsp-set-addresses web-web2 02:00:00:00:01:99
  run -2 kiln plan --detailed-exitcode
  shows "web/web2"
  run -0 apply
  run -0 kiln plan --detailed-exitcode small.toml
  printf '[switches.web.ports.web3]\nadresses = []\n' >> "$file"
  run ! apply
  shows "unknown key*adresses"
}
