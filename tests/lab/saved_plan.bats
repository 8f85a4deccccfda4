# shellcheck shell=bash disable=SC2016,SC2154
#
# A saved plan deploys new hosts. tests/sandbox/saved_plan.bats covers stale and damaged plans.
# bats file_tags=often

# shellcheck source=common.bash
load common

setup_file() {
  lab_setup --nodes 3
  deployment
}
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "a bring-up from a saved plan, without a question" {
  run -0 kiln plan "$file" --graph=dot
  [[ $output == *"digraph plan {"*" -> "* ]]
  run -0 kiln plan "$file" -o site.plan
  [ "$(stat -c %a site.plan)" = 600 ]
  run -2 kiln show site.plan --exit-code
  [[ $output == *"create the OVN_Northbound cluster"* ]]
  run -0 --separate-stderr kiln apply site.plan --json
  [ "$(field result <<< "$output")" = applied ]
  assert_converged
}

@test "the same plan again has nothing to do" {
  run -0 --separate-stderr kiln apply site.plan --json
  [ "$(field mutations <<< "$output")" = 0 ]
}
