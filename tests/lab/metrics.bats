# shellcheck shell=bash disable=SC2016,SC2154
#
# docs/guides/monitoring.md on real hosts. n4 is the control machine: it has kiln's package, the timer and Debian's
# node_exporter. Prometheus runs on this machine with the installed rules, unchanged, so an alert takes three minutes.

# shellcheck source=common.bash
load common
load prometheus

setup_file() {
  lab_deployed
  cat >> "$file" << 'TOML'

[routers.r]
options.chassis = "n2"

[switches.web]
subnet = "10.0.1.0/24"
router = "r"

[load-balancers.web]
vips."172.16.255.100:80" = "172.16.255.11:80"

[switches.ls1]
load-balancers = ["web"]
ports.vip.addresses = ["02:ac:10:ff:01:00 172.16.255.100"]
TOML
  deployed
  lab up --nodes 4
  on n4 sh -ec 'cat > /root/kiln.deb; dpkg -i /root/kiln.deb' < "$("$root/packaging/deb" "$PWD")"
  tar -cP /usr/bin/prometheus-node-exporter /etc/default/prometheus-node-exporter "$(lab path)"/{key,known_hosts} |
    on n4 tar -xP
  on n4 sh -ec 'cat > /etc/systemd/system/prometheus-node-exporter.service
    useradd --system prometheus
    mkdir -p /var/lib/prometheus/node-exporter /srv/kiln/lab' < /lib/systemd/system/prometheus-node-exporter.service
  publish
  on n4 systemctl enable --now prometheus-node-exporter kiln-doctor@lab.timer
  on n4 cat /usr/share/kiln/monitoring/alerts.yml > alerts.yml
  start_prometheus "$(address n4):9100" "$PWD/alerts.yml"
}
teardown_file() {
  lab_teardown
  cd "$BATS_FILE_TMPDIR" || return
  stop_prometheus
}
setup() { the_file; }

publish() { tar -c "$file" pki/ca.pem | on n4 tar -C /srv/kiln/lab -x; }
# Runs the timer's service now, and waits until Prometheus has its result.
run_doctor() {
  local since=$EPOCHSECONDS
  on n4 systemctl start kiln-doctor@lab.service
  eventually 60 has_series "kiln_doctor_last_run_timestamp_seconds >= $since"
}
# no_alerts [MATCHERS]: after a new run, none is firing or pending.
no_alerts() {
  run_doctor || return
  eventually 5 series_are '' "ALERTS{${1:-}}" alertname check node || { on n4 journalctl -n 40 -u kiln-doctor@lab && false; }
}

@test "the timer writes the metrics of a healthy deployment, which answer the dashboard" {
  eventually 180 series_are 1 kiln_doctor_completed
  eventually 120 no_alerts
  on n4 cat /var/lib/prometheus/node-exporter/kiln-doctor-lab.prom | promtool check metrics
  kiln doctor --json | python3 -c 'import json, sys
print("other-software", "overrides", *(check["check"] for check in json.load(sys.stdin)["checks"]), sep="\n")' > checks
  diff <(sort checks) <(series 'kiln_doctor_check_verdict{verdict="pass"} == 1' check | sort)
  series_are 6 'sum(kiln_doctor_raft_member_up)'
  series_are 2 'sum(kiln_doctor_raft_leader)'
  series_are 3 'sum(kiln_doctor_controller_connected)'
  series_are n2 'kiln_doctor_node_active_gateways == 1' node
  series_are unchecked 'kiln_doctor_backends == 1' state
  dashboard_works /srv/kiln/lab/kiln.toml bgp_
}

@test "stopping a database member fires its alert, and starting it resolves the alert" {
  on n3 systemctl stop ovn-ovsdb-server-sb
  eventually 600 series_are 'KilnDatabaseMemberDown critical OVN_Southbound n3' \
    'ALERTS{alertstate="firing",database!=""}' alertname severity database node
  [ "$(on n4 systemctl show -P Result kiln-doctor@lab.service)" = success ]
  on n4 journalctl -u kiln-doctor@lab | grep ovn-ovsdb-server-sb
  run -0 apply
  eventually 180 no_alerts
}

@test "without SSH, every node is unreachable and no check passes" {
  on n4 mv "$(lab path)/key" /root/key
  on n4 ssh-keygen -q -t ed25519 -N '' -f "$(lab path)/key"
  run_doctor
  on n4 sh -c 'rm "$0.pub"; mv /root/key "$0"' "$(lab path)/key"
  eventually 30 series_are $'n1\nn2\nn3' 'ALERTS{alertname="KilnNodeUnreachable"}' node
  series_are 0 'sum(kiln_doctor_check_verdict{verdict="pass"})'
  eventually 180 no_alerts
}

@test "a node that is off raises alerts, unless it is in maintenance" {
  key n3 'state = "maintenance"'
  run -0 apply
  assert_converged
  lab kill n3
  eventually 60 run_doctor
  eventually 30 series_are n3 'ALERTS{alertname="KilnNodeUnreachable"}' node
  publish
  eventually 180 no_alerts
  series_are n3 'kiln_doctor_node_up == 0' node
}
