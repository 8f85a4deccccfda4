# shellcheck shell=bash disable=SC2016,SC2154
#
# `kiln sandbox` and --sandbox.

load sandbox

setup() {
  own_directory
  networks shop > "$file"
}

directory_of() { (eval "$(kiln sandbox env "$@")" && echo "$OVN_RUNDIR"); }
leftovers() { pgrep -f "$TMPDIR/kiln-sandbox" || ls -A "$TMPDIR"; }
nothing_left() { [ -z "$(leftovers)" ]; }

@test "plan, apply, drift, status and destroy" {
  run -0 kiln sandbox up
  run -2 kiln plan --sandbox --detailed-exitcode
  run -0 apply --sandbox
  run -0 kiln plan --sandbox --detailed-exitcode
  eval "$(kiln sandbox env)"
  run -0 ovn-trace --minimal web 'inport == "web-web1" && eth.src == 02:00:00:00:01:01 && eth.dst == 02:00:00:00:01:02'
  shows 'output("web-web2")'
  ovn-nbctl lsp-set-addresses web-web2 unknown
  run -1 kiln status --sandbox
  shows "update logical-switch-port/web/web2"
  run -0 apply --sandbox
  run -0 kiln status --sandbox
  shows "Chassis*sandbox*shop: healthy"
  run -0 kiln destroy --sandbox --name shop
  [ -z "$(ports)" ]
  [ ! -e "$XDG_STATE_HOME" ]
  run -0 kiln sandbox down
  eventually 10 nothing_left
}

@test "the hosts and remotes of the configuration are not contacted" {
  mkdir bin
  printf '#!/bin/sh\ntouch "%s/contacted"\nexit 255\n' "$PWD" > bin/ssh
  chmod +x bin/ssh
  PATH=$PWD/bin:$PATH
  sed -i 's/^name = "shop"/&\ncentral-ips = ["127.0.0.2"]/' "$file"
  northbound "unix:$PWD/none.sock" >> "$file"
  cat >> "$file" << 'TOML'
[ca]
passphrase = { env = "NOT_SET" }
[nodes.n1]
address = "127.0.0.3"
ssh = { identity-file = "missing" }
[workloads.vm1]
node = "n1"
port = "web/web1"
TOML
  kiln sandbox up
  run -0 apply --sandbox
  shows "left out: 1 node, 1 workload"
  run -0 kiln status --sandbox
  run -0 kiln destroy --sandbox --name shop
  [ ! -e contacted ]
  [ ! -e pki ]
}

@test "it has only unix sockets, in a private directory" {
  kiln sandbox up
  directory=$(directory_of)
  [ "$(stat -c %a "$directory")" = 700 ]
  for pidfile in "$directory"/*.pid; do
    run -0 ss -Hanp --tcp --udp
    [[ $output != *"pid=$(cat "$pidfile"),"* ]]
  done
}

@test "two run side by side, and a second up changes nothing" {
  networks other > other.toml
  kiln sandbox up
  kiln sandbox up other.toml
  [ "$(directory_of)" != "$(directory_of other.toml)" ]
  apply --sandbox
  run -0 kiln sandbox up
  shows "already running"
  run -0 kiln plan --sandbox --detailed-exitcode
  run -2 kiln plan --sandbox --detailed-exitcode other.toml
  kiln sandbox down other.toml
  run -0 kiln sandbox status
}

@test "a daemon that dies is reported with its last log lines" {
  kiln sandbox up
  kill "$(cat "$(directory_of)/ovn-northd.pid")"
  is_reported() { ! kiln sandbox status; }
  eventually 10 is_reported
  for command in "plan --sandbox" "sandbox env" "sandbox up"; do
    # shellcheck disable=SC2086
    run -1 kiln $command
    shows "ovn-northd has stopped*terminating with signal 15"
  done
  kiln sandbox down
  run -0 kiln sandbox up
}

# install_with RELEASE PROGRAM COMMAND: an OVN in installed/bin, where PROGRAM runs COMMAND before it starts.
install_with() {
  local bin program
  kiln sandbox fetch --ovn "$1"
  bin=$(echo "$XDG_CACHE_HOME/kiln/ovn/$1"*/bin)
  rm -rf installed
  mkdir -p installed/bin
  for program in "$bin"/*; do printf '#!/bin/sh\nexec "%s" "$@"\n' "$program" > "installed/bin/${program##*/}"; done
  sed -i "1a $3" "installed/bin/$2"
  chmod +x installed/bin/*
  ln -s "$bin/../root/usr/share" installed/share
}

@test "a daemon that cannot start is reported, and nothing is left" {
  install_with 25.03 ovn-controller 'echo "no such option" >&2; exit 1'
  PATH=$PWD/installed/bin:$PATH run -1 kiln sandbox up
  shows "ovn-controller has stopped*no such option"
  nothing_left
}

# bats test_tags=extended
@test "it starts whichever daemon is slow" {
  for program in ovn-northd ovs-vswitchd ovn-controller; do
    install_with 23.03 "$program" '/bin/sleep 1'
    PATH=$PWD/installed/bin:$PATH run -0 kiln sandbox up
    shows "OVN 23.03"
    kiln sandbox down
  done
}

@test "a temporary sandbox passes on the exit code and leaves nothing" {
  run -7 kiln sandbox run -- sh -c '"$KILN" apply --sandbox --auto-approve && ovn-nbctl ls-list && exit 7'
  shows "(web)"
  nothing_left
}

@test "a temporary sandbox leaves nothing after SIGKILL at any time" {
  for delay in 0.01 0.03 0.06 0.1 0.2 0.4 1.5; do
    for group in - ''; do # kiln with its process group, and kiln alone
      setsid "$KILN" sandbox run -- bash -c 'exec -a "$TMPDIR/kiln-sandbox-command" sleep 60' > /dev/null 2>&1 3>&- &
      sleep "$delay"
      eventually 10 kill -KILL -- "$group$!"
      wait "$!" || true
      eventually 20 nothing_left
    done
  done
}

@test "a saved plan is applied only where it was made" {
  kiln sandbox up
  eval "$(kiln sandbox env)"
  northbound "$OVN_NB_DB" >> "$file"
  kiln plan --sandbox -o sandbox.plan
  kiln plan -o real.plan
  run -64 kiln apply sandbox.plan
  run -64 kiln apply --sandbox real.plan
  [ -z "$(ports)" ]
  run -0 kiln apply --sandbox sandbox.plan
  [ "$(ports)" = "web-web1 web-web2" ]
}

@test "nothing is started or downloaded unasked" {
  run -1 kiln plan --sandbox
  shows "no sandbox runs for kiln.toml: start one with"
  XDG_CACHE_HOME=$PWD/cache run -1 kiln sandbox up --ovn 19.03
  shows "kiln sandbox fetch --ovn 19.03"
  [ ! -e cache ]
}

@test "a configuration without nodes or [northbound] works offline only" {
  run -0 kiln validate
  run -0 kiln graph --format dot
  for command in plan apply status; do
    run -3 kiln "$command"
    shows "neither nodes nor ?northbound?*no-nodes*add ?northbound?*?nodes.n1?"
  done
}

@test "fetch refuses an index without a valid signature" {
  mkdir -p mirror/dists/trixie/main/binary-amd64
  touch mirror/dists/trixie/main/binary-amd64/Packages
  printf 'Suite: trixie\nComponents: main\n' > mirror/dists/trixie/Release
  XDG_CACHE_HOME=$PWD/cache KILN_DEBIAN_MIRROR=file:$PWD/mirror run -1 kiln sandbox fetch --ovn 25.03
  shows "is not signed"
  [ -z "$(ls -A cache/kiln/ovn)" ]
}

# bats test_tags=each-release
@test "each release of OVN is fetched and works" {
  for release in "${releases[@]}"; do
    run -0 kiln sandbox fetch --ovn "$release"
    run -0 kiln sandbox run --ovn "$release" -- \
      sh -c '"$KILN" apply --sandbox --auto-approve && "$KILN" plan --sandbox --detailed-exitcode'
    shows "OVN $release.*no changes"
  done
}

@test "down with a file leaves the sandbox of another file running" {
  kiln sandbox up
  run -0 kiln sandbox down mistyped.toml
  shows "no sandbox runs for mistyped.toml"
  run -0 kiln sandbox status
}

@test "suggested commands stay in the sandbox, and a long list of members is shortened" {
  ports() { printf '[cluster]\nname = "shop"\n[security-groups.db]\n[switches.db]\nsubnet = "10.1.0.0/24"\nports."d[1-%s]" = { security-groups = ["db"] }\n' "$1" > "$file"; }
  ports 100
  run -0 kiln sandbox up
  run -0 apply --sandbox
  ports 40
  run -4 apply --sandbox
  shows "- and 40 more (-v lists them)*kiln apply --allow-delete=60 --sandbox "
  run -0 kiln plan --sandbox -v -o fewer.plan
  [ "$(grep -c '^ *- db-d' <<< "$output")" = 60 ]
  eval "$(kiln sandbox env)"
  ovn-nbctl lsp-del db-d100
  run -5 kiln apply --sandbox --allow-delete=60 fewer.plan
  shows "kiln plan --sandbox -o fewer.plan"
}
