# shellcheck shell=bash disable=SC2154 # common.bash sets $root
# A Prometheus on a loopback address that scrapes one node_exporter every second and evaluates kiln's alert rules.
# It keeps its files in the current directory.

# start_prometheus TARGET [RULES]
start_prometheus() {
  echo "127.$((SRANDOM % 250 + 1)).$((SRANDOM % 250 + 1)).1:9090" > prometheus.address
  cat > prometheus.yml << YAML
global: { scrape_interval: 1s, evaluation_interval: 1s }
rule_files: ["${2:-$root/packaging/monitoring/alerts.yml}"]
scrape_configs: [{ job_name: node, params: { "collect[]": [textfile] }, static_configs: [{ targets: ["$1"] }] }]
YAML
  prometheus --config.file=prometheus.yml --storage.tsdb.path=prometheus.data --web.listen-address="$(< prometheus.address)" \
    > prometheus.log 2>&1 3>&- &
  echo $! > prometheus.pid
  eventually 120 has_series 'up == 1'
}
stop_prometheus() { [ ! -e prometheus.pid ] || kill -KILL "$(< prometheus.pid)"; }

# series QUERY [LABEL…]: one sorted line for each result, with these labels or else with the value.
series() { "$root/tests/sandbox/metrics/prometheus.py" "$(< prometheus.address)" query "$@"; }
has_series() { series "$1" | grep .; }
# series_are TEXT QUERY [LABEL…]
series_are() {
  local found
  found=$(series "${@:2}") || return
  echo "$found"
  [ "$found" = "$1" ]
}

# dashboard_works CONFIG [PATTERN]: every query has a result, unless it names a metric that matches the pattern.
dashboard_works() { "$root/tests/sandbox/metrics/prometheus.py" "$(< prometheus.address)" dashboard "$@"; }
