#!/usr/bin/env bats
# The verdicts of `kiln test` against an independent model. KILN_POLICIES sets the number of policies per release.

load sandbox

setup() { own_directory; }

@test "random policies give the model's verdicts on each release" {
  local release first=0 count=${KILN_POLICIES:-70}
  for release in 23.03 25.03 26.03; do
    kiln sandbox fetch --ovn "$release"
    KILN=$KILN "$BATS_TEST_DIRNAME/policies.py" verdicts "$release" "$first" "$count"
    first=$((first + count))
  done
}

@test "equivalence classes find exactly the changes that the model finds" {
  KILN=$KILN "$BATS_TEST_DIRNAME/policies.py" changes 25.03 0 3
}
