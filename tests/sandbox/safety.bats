# shellcheck shell=bash disable=SC2016,SC2154
#
# Guards against destructive applies: the deletion limit, protected rows, empty includes, and the lock of a newer kiln.

load network
load three_ways

setup() {
  existing_ovn
  {
    printf '[cluster]\nname = "lab"\n\n'
    northbound "$OVN_NB_DB"
    printf '[switches.ls1.ports.p%s]\naddresses = ["unknown"]\n\n' 1 2 3 4 5 6 7
    printf '[switches.ls2]\nprotect = true\n\n[switches.ls2.ports.kept]\naddresses = ["unknown"]\nprotect = true\n'
  } > whole.toml
  cp whole.toml "$file"
  apply
  assert_converged
}

# without PATTERN...: writes the configuration without the tables whose header matches a pattern.
without() {
  local pattern
  pattern=$(IFS='|'; echo "$*")
  awk -v pattern="^\\\\[($pattern)\\\\]" '/^\[/ { gone = $0 ~ pattern } !gone' whole.toml > "$file"
}

# bats test_tags=smoke
@test "an apply that exceeds the deletion limit deletes nothing" {
  without 'switches.ls1.ports.p[2-7]'
  run -0 kiln plan "$file"
  [[ $(tr -s ' \n' ' ' <<< "$output") == *"deletes 6 of "*", but the limit for one apply is "*": to allow this, apply with --allow-delete=6"* ]]
  run -4 apply
  [[ $output == *"- logical-switch-port/ls1/p2"* && $output == *"kiln apply --allow-delete=6 $file"*"nothing was changed"* ]]
  run -4 apply --allow-delete=5
  [ "$(ports)" = "ls1-p1 ls1-p2 ls1-p3 ls1-p4 ls1-p5 ls1-p6 ls1-p7 ls2-kept" ]
}

@test "the deletion limit also applies to a saved plan" {
  without 'switches.ls1.ports.p[2-7]'
  kiln plan -o six.plan "$file"
  run -4 kiln apply six.plan
  [[ $output == *"--allow-delete=6"* ]]
  [ "$(ports | wc -w)" = 8 ]
}

@test "[safety] max-delete = 0 stops a single deletion" {
  without 'switches.ls1.ports.p7'
  printf '\n[safety]\nmax-delete = 0\n' >> "$file"
  run -4 apply
  [ "$(ports | wc -w)" = 8 ]
}

@test "--allow-delete raises the limit" {
  without 'switches.ls1.ports.p[2-7]'
  run -0 apply --allow-delete=6
  [ "$(ports)" = "ls1-p1 ls2-kept" ]
  assert_converged
}

# bats test_tags=smoke
@test "a protected port and its switch stay when they are removed from the configuration" {
  without 'switches.ls1.ports.p[2-7]'
  apply --allow-delete=6
  without 'switches.ls1.ports.p[2-7]' 'switches.ls2.ports.kept' 'switches.ls2'
  run -7 apply
  [[ $output == *"logical-switch-port/ls2/kept"*"it is protected"* ]]
  [ "$(ports)" = "ls1-p1 ls2-kept" ]
  run -2 kiln plan "$file" --detailed-exitcode
  [[ $output == *"it is protected but no longer in the configuration"* ]]
}

@test "rows can be deleted after an apply with protect = false" {
  without 'switches.ls1.ports.p[2-7]'
  apply --allow-delete=6
  sed -i 's/^protect = true/protect = false/' "$file"
  run -0 apply
  assert_converged
  without 'switches.ls1.ports.p[2-7]' 'switches.ls2.ports.kept' 'switches.ls2'
  run -0 apply
  [ "$(ports)" = "ls1-p1" ]
  assert_converged
}

@test "an include pattern that no longer matches a file is refused unless it is allowed" {
  mkdir nets
  printf '[switches.ls7.ports.a]\naddresses = ["02:ac:10:ff:07:01"]\n' > nets/ls7.toml
  { echo 'include = ["nets/*.toml"]'; cat "$file"; } > with.toml
  kiln apply with.toml --auto-approve
  [ "$(ovn-nbctl get NB_Global . 'external_ids:"kiln.lab.include-nets/*.toml"')" = '"1"' ]
  rm nets/ls7.toml
  run -4 kiln apply with.toml --auto-approve
  shows "matched files at the last apply, but matches none now*--allow-empty-include 'nets/\*.toml'"
  has_switch ls7
  run -0 kiln apply with.toml --auto-approve --allow-empty-include 'nets/*.toml'
  run ! has_switch ls7
  run ! ovn-nbctl get NB_Global . 'external_ids:"kiln.lab.include-nets/*.toml"'
  assert_converged
}

@test "a lock in the format of a newer kiln stops an apply until its key is removed" {
  set_record lease "kiln-lease format=2 kiln=99.0"
  echo '[switches.ls3]' >> "$file"
  run -4 apply
  shows 'the northbound database was last changed by kiln 99.0'
  ovn-nbctl remove NB_Global . external_ids kiln.lab.lease
  run -0 apply
  assert_converged
}
