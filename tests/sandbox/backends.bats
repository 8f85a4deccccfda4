#!/usr/bin/env bats
# What status and doctor know about the backends of a VIP. The sandbox stands in for an external OVN.
# shellcheck disable=SC2016,SC2154 # messages contain backticks; sandbox.bash sets $file and $root

load sandbox

setup() {
  existing_ovn
  {
    printf '[cluster]\nname = "shop"\n'
    northbound "$OVN_NB_DB"
    printf '[southbound]\nremote = "%s"\n' "$OVN_SB_DB"
    printf '%s\n' '[routers.r]' '[switches.s]' 'subnet = "10.0.1.0/24"' 'router = "r"' 'ports."web[1-2]".ip = "10.0.1.{n+10}"' \
      '[load-balancers.shop]' 'router = "r"' 'vips."10.0.9.1:443" = "s/*"'
  } > "$file"
}

teardown() {
  [ -z "${server:-}" ] || kill "$server"
  end_sandboxes
}

with_health_check() { printf '%s\n' 'health-check = true' 'health-check-options = { interval = "1", timeout = "1" }' >> "$file"; }
plug() {
  ovs-vsctl add-port br-int "$1" -- set Interface "$1" type=dummy "external_ids:iface-id=$1" "options:pstream=punix:$TMPDIR/$1"
  ovn-nbctl --timeout=60 wait-until Logical_Switch_Port "$1" up=true
}
serve() {
  "$root/tests/sandbox/host.py" "$TMPDIR/$1" "$(ovn-nbctl lsp-get-addresses "$1" | cut -d' ' -f1)" serve 3>&- &
  server=$!
}
health_is() { [ "$(kiln status --json | field vips.0.health)" = "{\"10.0.1.11:443\": \"$1\", \"10.0.1.12:443\": \"$2\"}" ]; }

# warned TEXT: status and doctor show TEXT, and only doctor's exit code changes.
warned() {
  run -0 kiln status
  shows "$1"
  shows "shop: healthy, but see"
  [[ $(kiln status --json | field warnings) == *"$1"* ]]
  run -1 kiln doctor
  shows "$1"
}
not_warned() {
  [ "$(kiln status --json | field warnings)" = "[]" ]
  kiln doctor
}

@test "a VIP whose backends all fail their health check is a warning" {
  with_health_check
  run -0 apply
  warned "VIP 10.0.9.1:443 has no live backend: 2 with a port that is down"
  plug s-web1
  plug s-web2
  eventually 60 health_is offline offline
  warned "VIP 10.0.9.1:443 has no live backend: 2 offline"
  shows "($file:$(grep -n '^vips' "$file" | cut -d: -f1))"
  assert_converged
  serve s-web1
  eventually 60 health_is online offline
  not_warned
  sed -i '/^\[southbound\]/,+1d' "$file"
  health_is unknown unknown
  run -1 kiln doctor
  shows "kiln cannot read the health checks of 10.0.9.1:443: add a ?southbound? table"
}

@test "without a health check or a southbound database, the ports of the backends decide" {
  sed -i '/^\[southbound\]/,+1d' "$file"
  run -0 apply
  warned "VIP 10.0.9.1:443 has no live backend: 2 with a port that is down"
  plug s-web1
  warned "VIP 10.0.9.1:443 still sends connections to 10.0.1.12:443, although the port is down"
  plug s-web2
  not_warned
  # Another network has a port with the address of a backend, and a backend outside OVN has no port.
  ovn-nbctl ls-add theirs -- lsp-add theirs twin -- lsp-set-addresses twin '02:00:00:00:09:01 192.0.2.9'
  echo 'vips."10.0.9.2:443" = "192.0.2.9:443"' >> "$file"
  sed -i '/^\[routers.r\]/a routes.out = { ip-prefix = "192.0.2.0/24", nexthop = "10.0.1.11" }' "$file"
  run -0 apply
  not_warned
  printf '%s\n' 'vips."10.0.9.3:443" = "@nobody"' '[port-groups.nobody]' >> "$file"
  run -0 apply
  warned "VIP 10.0.9.3:443 has no live backend: its list of backends is empty"
}

@test "a backend on a chassis that has stopped is unknown, and the fix takes it out of the rotation" {
  with_health_check
  run -0 apply
  plug s-web1
  plug s-web2
  serve s-web1
  eventually 60 health_is online offline
  ovn-appctl -t ovn-controller debug/pause
  for _ in 1 2 3 4; do ovn-nbctl --wait=sb sync; done
  health_is unknown offline
  warned "still sends connections to 10.0.1.11:443, although chassis sandbox has stopped processing changes"
  # OVN keeps the last result even when the chassis is deleted.
  ovn-sbctl chassis-del sandbox
  ovn-nbctl --timeout=60 wait-until Logical_Switch_Port s-web1 up=false
  health_is unknown offline
  warned "VIP 10.0.9.1:443 has no live backend: 1 offline, 1 with a port that is down"
  ovn-appctl -t ovn-controller debug/resume
  eventually 60 health_is online offline
  ovn-appctl -t ovn-controller debug/pause
  for _ in 1 2 3 4; do ovn-nbctl --wait=sb sync; done
  read -ra fix <<< "$(kiln status --json | field warnings | grep -o 'ovn-sbctl [^`]*')"
  "${fix[@]}"
  ovn-nbctl --wait=sb sync
  run -0 ovn-sbctl lflow-list s
  [[ $output != *backends=10.0.1.11* ]]
  ovn-appctl -t ovn-controller debug/resume
  eventually 60 health_is online offline
}
