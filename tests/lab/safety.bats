# shellcheck shell=bash disable=SC2016,SC2154
#
# An edit that would lose the databases is refused. tests/sandbox/safety.bats covers the deletion limit and protected rows.
# bats file_tags=often

# shellcheck source=common.bash
load common

setup_file() {
  lab_setup --nodes 1
  the_file
  {
    cat <<'TOML'
[cluster]
name = "lab"

[ca]
passphrase = { env = "KILN_CA_PASSPHRASE" }

[switches.ls1.ports.p1]
addresses = ["unknown"]

TOML
    lab toml
  } > "$file"
  apply
  assert_converged
}
teardown_file() { lab_teardown; }
setup() { the_file; }

ports() { on n1 ovn-nbctl --bare --columns=name find Logical_Switch_Port | xargs -n1 | sort | xargs; }

@test "the only central keeps its name: every row would be gone" {
  sed -i 's/^\[nodes\.n1/[nodes.m1/' "$file"
  run -4 apply
  shows 'it is the last central node, and all rows would be lost*nothing was changed'
  [ "$(ports)" = "ls1-p1" ]
}
