#!/usr/bin/env bats
# docs/guides/monitoring.md: the metrics of doctor, with real promtool, node_exporter and Prometheus.
# tests/lab/metrics.bats has the timer and the metrics of hosts.
# shellcheck disable=SC2016,SC2154 # sandbox.bash sets $file and $root

load sandbox
load ../lab/git
load ../lab/prometheus

teardown() {
  [ -z "${exporter:-}" ] || kill "$exporter"
  stop_prometheus
  end_sandboxes
}

# shop NAME NUMBER PORTS: a network whose ports are all backends of one VIP.
shop() {
  printf '%s\n' '[cluster]' "name = \"$1\"" "[routers.$1]" "[switches.$1]" "subnet = \"10.$2.0.0/22\"" "router = \"$1\"" \
    "ports.\"web[1-$3]\" = {}" "[load-balancers.$1]" "router = \"$1\"" "vips.\"10.$2.9.1:443\" = \"$1/*\""
}
remotes() {
  northbound "$OVN_NB_DB"
  printf '[southbound]\nremote = "%s"\n' "$OVN_SB_DB"
}

# measure EXIT-CODE [OPTION…]: prints metrics that promtool accepts into doctor.prom.
measure() {
  local code=0
  kiln doctor --format=prometheus "${@:2}" > doctor.prom || code=$?
  [ "$code" = "$1" ] || { echo "exit code $code" && return 1; }
  promtool check metrics < doctor.prom
}
# value NAME [LABELS]
value() { sed -n "s/^kiln_doctor_$1{.*${2:-}} //p" doctor.prom; }

@test "promtool accepts the alert rules, which like the dashboard and the reference match kiln's metrics" {
  own_directory
  promtool check rules --lint-fatal "$root/packaging/monitoring/alerts.yml"
  promtool test rules "$BATS_TEST_DIRNAME/metrics/alerts_test.yml"
  promtool check metrics < "$root/tests/golden/outputs/doctor-metrics.prom"
  "$BATS_TEST_DIRNAME/metrics/names.py"
}

@test "every check has a verdict, and 800 ports have as many series as two" {
  own_directory
  shop shop 1 2 > "$file"
  kiln sandbox up --ovn 25.03
  run -0 apply --sandbox
  measure 1 --sandbox --json-into doctor.json
  python3 -c 'import json
for check in json.load(open("doctor.json"))["checks"]: print(check["check"], check["verdict"].lower())' > verdicts
  grep -x 'load-balancers warn' verdicts
  echo overrides pass >> verdicts # it is listed only with findings
  diff <(sort verdicts) <(sed -n 's/^kiln_doctor_check_verdict.*check="\(.*\)",verdict="\(.*\)"} 1$/\1 \2/p' doctor.prom | sort)
  [ "$(value backends 'state="down"')" = 2 ]
  [ "$(value vips 'state="down"')" = 1 ]
  cut -d' ' -f1 doctor.prom > few

  shop shop 1 800 > "$file"
  run -0 apply --sandbox
  measure 1 --sandbox
  [ "$(value backends 'state="down"')" = 800 ]
  cut -d' ' -f1 doctor.prom | diff few -
}

@test "a run that cannot check anything replaces the results of the last one" {
  own_directory
  networks shop > "$file"
  measure 1 --sandbox
  [ "$(value completed)" = 0 ]

  northbound "unix:$TMPDIR/nothing.sock" >> "$file"
  umask 077
  run -2 kiln doctor --metrics-file doctor.prom
  shows "FAIL*remotes"
  [ "$(stat -c %a doctor.prom)" = 644 ]
  [ "$(value completed)" = 1 ]
  [ "$(value raft_has_leader)" = 0 ]
  [ "$(value raft_member_up)" = 0 ]
  run ! grep 'verdict="pass"} 1' doctor.prom

  ln doctor.prom opened # a reader that has opened the file keeps a complete one
  echo 'no toml' >> "$file"
  run -3 kiln doctor --metrics-file doctor.prom
  [ "$(value completed)" = 0 ]
  run ! grep check_verdict doctor.prom
  grep -q check_verdict opened
  run -73 kiln doctor --metrics-file doctor.prom/below
  run -73 kiln doctor --metrics-file new/deep/doctor.prom
  shows "cannot write new/deep/doctor.prom: No such file or directory"
  [ ! -e new ]
}

@test "a gateway is active, unbound or unknown" {
  existing_ovn
  {
    printf '%s\n' '[cluster]' 'name = "shop"' '[switches.s]' 'subnet = "10.0.1.0/24"' 'router = "r"' '[routers.r]' \
      "options.chassis = \"$(ovn-sbctl --bare --columns=name list Chassis)\""
    remotes
  } > "$file"
  run -0 apply
  measure 0
  [ "$(value gateways 'state="active"')" = 1 ]
  sed -i 's/^options.chassis = .*/options.chassis = "gone"/' "$file"
  run apply --allow-loss router/r
  eventually 60 ovn-sbctl --timeout=5 wait-until Port_Binding r-s 'chassis=[]'
  measure 2
  [ "$(value gateways 'state="unbound"')" = 1 ]
  sed -i '/^\[southbound\]/,$d' "$file"
  measure 1
  [ "$(value gateways 'state="unknown"')" = 1 ]
  [ "$(value gateways 'state="active"')" = 0 ]
}

@test "Prometheus gets the files of several deployments and their watchers, and answers the dashboard" {
  local name number=0 odd=$'a "b" \\c\n\xff'
  existing_ovn
  mkdir text "$odd"
  for name in one two; do
    mkdir "$name"
    (
      cd "$name"
      shop "$name" "$((number + 1))" 2 > "$file"
      remotes >> "$file"
      printf '[watch]\nmetrics-file = "../text/%s.prom"\n' "$name" >> "$file"
      in_git
      apply
      kiln watch
      run -1 kiln doctor --metrics-file "../text/doctor-$name.prom"
    )
    number=$((number + 1))
  done
  # A second deployment with the same name, and two whose names are unknown.
  sed 's/^\[git\]//; /^allowed-signers/d' "one/$file" > "$odd/$file"
  run -1 kiln doctor "$odd/$file" --metrics-file text/namesake.prom
  for name in lost missing; do run -3 kiln doctor "$name.toml" --metrics-file "text/$name.prom"; done
  cp "$root/tests/golden/outputs/doctor-metrics.prom" text/

  address=127.$((SRANDOM % 250 + 1)).$((SRANDOM % 250 + 1)).2:9100
  prometheus-node-exporter --web.listen-address="$address" --collector.disable-defaults --collector.textfile \
    --collector.textfile.directory=text > exporter.log 2>&1 3>&- &
  exporter=$!
  start_prometheus "$address"
  series_are 0 node_textfile_scrape_error
  run ! grep level=error exporter.log
  series_are "$(cat text/*.prom | grep -c ^kiln_)" 'count({__name__=~"kiln_.*"})'
  series_are $'one\ntwo' kiln_watch_in_charge cluster
  series_are 1 'kiln_doctor_completed{config=~`.*/a "b" \\c\\n\\xff/kiln.toml`}'
  eventually 60 series_are "$PWD/lost.toml"$'\n'"$PWD/missing.toml" 'ALERTS{alertname="KilnDoctorIncomplete"}' config
  eventually 60 series_are $'one\none\ntwo' 'ALERTS{alertname="KilnVipDown"}' cluster
  eventually 60 series_are 'edge firing' 'ALERTS{alertname="KilnMetricsStale"}' cluster alertstate

  dashboard_works /srv/kiln/edge/kiln.toml
  dashboard_works "$PWD/one/$file" 'node_|service_|northd_up|controller_|certificate_|raft_term|raft_lag|gateways|bgp_'
}
