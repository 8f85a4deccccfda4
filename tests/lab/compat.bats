#!/usr/bin/env bats
# The plans that earlier releases saved are applied in their order. See tests/compat/README.md.
# shellcheck disable=SC2154 # common.bash sets $root, and control_machine sets $as_control

load common
load ../compat/control

setup() {
  lab_setup --nodes 2
  [ "$(address n1)" = 10.252.0.11 ] # as in the plans; `lab/lab apart` gives every lab this address
  control_machine "$KILN" "$BATS_TEST_TMPDIR"
  cd "$BATS_TEST_TMPDIR/site" || return
  cp "$(lab path)"/{key,known_hosts} .
  file=kiln.toml
}

teardown() {
  lab_collect_if_failed
  lab_teardown
}

kiln() { "${as_control[@]}" "$@"; }
set_domain_name() { on n1 ovn-nbctl set DHCP_Options "$(on n1 ovn-nbctl dhcp-options-list)" "options:domain_name=$1"; }

apply_plans_of() { # RELEASE
  local plan
  cp "$root/tests/compat/samples/$1"/plans/*.plan .
  for plan in *.plan; do
    echo "$plan"
    case $1/$plan in
      */8-client.plan) incus_stand_in | on n1 sh -e ;;
      # That release had stored the strings of its earlier plans without quotes.
      c310742/4-update.plan) set_domain_name a.test ;;
      c310742/6-delete.plan) set_domain_name b.test ;;
    esac
    run -0 kiln apply "$plan" --allow-delete 50
    run -0 --separate-stderr kiln apply "$plan" --allow-delete 50 --json
    if [ "$plan" = 8-client.plan ]; then # its restart step is sent again, and restarts nothing
      [ "$(on n1 journalctl -u incus.service | grep -c 'Stopping incus')" = 1 ]
    else
      [ "$(field mutations <<< "$output")" = 0 ]
    fi
    python3 -c 'import json, sys; print(*json.load(sys.stdin)["saved"]["sources"].values())' < "$plan" > "$file"
    assert_converged
  done
}

@test "the plans of c310742" { apply_plans_of c310742; }
@test "the plans of c8faa6a0" { apply_plans_of c8faa6a0; }
@test "the plans of be525148" { apply_plans_of be525148; }
