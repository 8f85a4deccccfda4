#!/usr/bin/env bats
# The verdicts of `kiln test` against an independent model. KILN_POLICIES sets the number of policies per release.
# shellcheck disable=SC2154 # sandbox.bash sets $releases

load sandbox

setup() { own_directory; }

# bats test_tags=each-release
@test "random policies give the model's verdicts on each release" {
  local release count=${KILN_POLICIES:-70}
  local -A first=([23.03]=0 [25.03]=$count [26.03]=$((2 * count)))
  for release in "${releases[@]}"; do
    kiln sandbox fetch --ovn "$release"
    KILN=$KILN "$BATS_TEST_DIRNAME/policies.py" verdicts "$release" "${first[$release]}" "$count"
  done
}

@test "equivalence classes find exactly the changes that the model finds" {
  KILN=$KILN "$BATS_TEST_DIRNAME/policies.py" changes 25.03 0 3
}

@test "on generated networks, the probes that kiln leaves out change no result" {
  KILN=$KILN PYTHONPATH=$root/tests/guests PYTHONDONTWRITEBYTECODE=1 "$BATS_TEST_DIRNAME/reductions.py" 25.03 25 4
}

# bats test_tags=extended
@test "the checks on the old network do not depend on who had a shared address in the comparison" {
  KILN=$KILN PYTHONPATH=$root/tests/guests PYTHONDONTWRITEBYTECODE=1 "$BATS_TEST_DIRNAME/reductions.py" 23.03 9 1
}

@test "on generated networks, opposite claims, wildcards and comparisons agree with each other" {
  KILN=$KILN PYTHONPATH=$root/tests/guests PYTHONDONTWRITEBYTECODE=1 "$BATS_TEST_DIRNAME/properties.py" 25.03 9 2
}

@test "a large check finds the request that returns to its sender as if it were the reply" {
  load two_subnets
  two_subnets > "$file"
  add 'security-groups.db.ingress = []' 'switches.b.ports.b1.security-groups = "db"' "$uplink" \
    'switches.b.ports.b2 = { ip = "10.0.2.12", security-groups = "db" }' 'routers.r.floating-ips."203.0.113.11" = "b/b1"' \
    'checks = [{ from = "*", to = "203.0.113.11", udp = "4000-6000", expect = "deny" }]'
  cp "$file" plain
  # These rules only make kiln try the source port.
  for match in 'udp.src == 5000' 'ip4.src == 203.0.113.2 && udp.src == 5000' 'udp.dst == 5000 || (udp && ip.ttl == 200)'; do
    cp plain "$file"
    acl b other to-lport 5 "$match" allow-related
    for option in --exhaustive ''; do
      run -1 kiln test $option
      shows "udp/5000 with udp.src 5000"
    done
  done
}
