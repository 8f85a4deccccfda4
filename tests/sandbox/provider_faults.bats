#!/usr/bin/env bats
# Two servers of `kiln serve` on a database cluster, while servers and database members die.
# shellcheck disable=SC2154 # provider.bash and cluster.bash set their own

load provider
load cluster

teardown() {
  local pidfile
  end_servers
  for pidfile in "$TMPDIR"/*.pid; do [ ! -e "$pidfile" ] || kill -KILL "$(cat "$pidfile")" || true; done
  end_sandboxes
}

changes_reach() { [ "$(wc -l < progress)" -ge "$1" ] || ! kill -0 "$stream"; }
await_changes() { eventually 120 changes_reach "$(($(wc -l < progress) + 150))"; }
has_status() { [ "$(curl --silent --output /dev/null --write-out '%{http_code}' "$api$2")" = "$1" ]; }

# bats test_tags=sanitizer
@test "killing a server or the leader leaves no half-made object and no duplicate address" {
  tls_cluster
  OVN_NB_DB=$remotes provider_configuration > "$file"
  serve
  first=$address
  serve
  touch progress
  "$root/tests/sandbox/provider/stream.py" 1 "$first" "$address" > stream.log 2>&1 3>&- &
  stream=$!
  servers+=("$stream")
  for _ in 1 2; do
    await_changes
    kill -KILL "$server"
    wait "$server" || true
    at=$address serve
    await_changes
    eventually 60 leader
    killed=$(leader)
    kill_server "$killed"
    await_changes
    start_member "$killed"
    eventually 60 has_joined "$killed"
  done
  touch stop
  wait "$stream" || { cat stream.log; false; }
  kiln provider sync --check
  grep -Ev '^kiln_provider_retries_total 0$' <(curl --silent "https://$first:9696/metrics") | grep ^kiln_provider_retries_total
}

# bats test_tags=sanitizer,smoke
@test "without its database the server answers 503, and then recovers" {
  tls_cluster
  OVN_NB_DB=$remotes provider_configuration 'auth = "none"' > "$file"
  serve
  has_status 200 /v2.0/networks
  for member in 1 2 3; do kill_server "$member"; done
  eventually 30 has_status 503 /healthz
  has_status 503 /v2.0/networks
  grep '^lost the connection to the northbound' "$log"
  [ "$(curl --silent --max-time 5 --output /dev/null --write-out '%{http_code}' "$api/v2.0/networks" --json '{"network": {}}')" = 503 ]
  for member in 1 2 3; do start_member "$member"; done
  eventually 90 has_status 200 /v2.0/networks
}

@test "the server follows a cluster that was recreated from one member, and an older copy of it" {
  tls_cluster
  OVN_NB_DB=$remotes provider_configuration 'auth = "none"' > "$file"
  serve
  create() { curl --silent --fail "$api/v2.0/networks" --json "{\"network\": {\"name\": \"$1\"}}"; }
  has_only_first() { [ "$(curl --silent "$api/v2.0/networks?fields=name")" = '{"networks":[{"name":"first"}]}' ]; }
  create first
  survivor=$(leader)
  for member in 1 2 3; do kill_server "$member"; done
  ovsdb-tool cluster-to-standalone standalone.db "$survivor.db"
  rm "$survivor.db"
  ovsdb-tool create-cluster "$survivor.db" standalone.db "unix:$TMPDIR/$survivor.raft"
  cp "$survivor.db" older.db
  start_member "$survivor"
  eventually 60 has_only_first
  for _ in 1 2 3 4; do create second; done
  kill_server "$survivor"
  cp older.db "$survivor.db"
  start_member "$survivor"
  eventually 60 has_only_first
}
