# shellcheck shell=bash disable=SC2154
#
# kiln's parser of matches agrees with ovn-controller. KILN_MATCH_SEED selects other random matches.

load sandbox

setup() { own_directory; }

agrees_with() { # RELEASE
  kiln sandbox fetch --ovn "$1"
  run -0 kiln sandbox run --ovn "$1" -- "$root/tests/sandbox/match_verdicts.py" "$KILN" "$1" "${KILN_MATCH_SEED:-1}"
  shows " 0 disagreements"
  echo "# ${lines[-1]}" >&3
}

# bats test_tags=extended
@test "the verdicts on generated matches are those of OVN 23.03" { agrees_with 23.03; }

@test "the verdicts on generated matches are those of OVN 25.03" { agrees_with 25.03; }

# bats test_tags=extended
@test "the verdicts on generated matches are those of OVN 26.03" { agrees_with 26.03; }
