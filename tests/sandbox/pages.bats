#!/usr/bin/env bats
# The pages and pictures of large networks. They need the packages in tests/browser/packages.txt.
# bats file_tags=extended
# shellcheck disable=SC2016,SC2154 # messages contain backticks; sandbox.bash sets $file and $root

load sandbox

setup() { own_directory; }

tenants() { # COUNT
  local n t tier
  printf '%s\n' 'cluster.name = "company"' 'routers.shared = {}' 'switches.island = {}' \
    'switches.shared = { subnet = "10.0.0.0/24", router = "shared", ports.dns = {} }'
  for ((n = 1; n <= $1; n++)); do
    printf -v t 't%02d' "$n"
    echo "routers.$t.peers = ['shared']"
    echo "routers.$t.uplink = [{ physnet = 'public', address = '203.0.113.$n/24', gateway = '203.0.113.254', nodes = ['sandbox'], snat = 'auto' }]"
    for tier in 1:web 2:app 3:db; do
      echo "switches.$t-${tier#*:} = { subnet = '10.$n.${tier%:*}.0/24', router = '$t', ports.'${tier#*:}[1-2]' = {} }"
    done
  done
}

without_graphviz() { PATH=$PWD/no-programs "$KILN" "$@"; }

# fake_dot COMMAND: puts a `dot` in PATH that runs this command, and adds a line to ./runs.
fake_dot() {
  mkdir -p bin
  printf '#!/bin/sh\necho >> "%s/runs"\n%s\n' "$PWD" "$1" > bin/dot
  chmod +x bin/dot
  PATH=$PWD/bin:$PATH
}

start_sandbox() {
  kiln sandbox up > /dev/null
  eval "$(kiln sandbox env)"
  map_physnet public
  ovn-nbctl ls-add theirs
}

check_pages() { # TENANTS MARK-OF-T07 TITLES-IN-THE-OVERVIEW
  kiln report --sandbox > "report-$1.html"
  without_graphviz report --sandbox > "report-$1-built-in.html"
  kiln plan --sandbox --format=html > "plan-$1.html"
  run -1 cmp -s <(grep '<path' "report-$1.html") <(grep '<path' "report-$1-built-in.html")
  "$root/tests/browser/large_pages.py" "$root/build/screenshots" "$@" ./*.html
}

@test "the pages of 20 tenants, of which one changes, in a browser" {
  tenants 20 > "$file"
  start_sandbox
  apply --sandbox > /dev/null
  sed -i '/^switches.t07-db/s/ }$/, dns-servers = "10.0.0.53" }/' "$file"
  check_pages 20 '~' 'router shared,19 routers,~ router t07,physnet public,2 switches'
  run -0 kiln graph --sandbox --router t07 --format=mermaid
  shows '~ switch t07-db'
}

@test "the pages of 100 new tenants in a browser" {
  tenants 100 > "$file"
  start_sandbox
  check_pages 100 + '+ router shared,+ 100 routers,physnet public,+ switch island,switch theirs'
}

@test "graph draws an overview with one run of Graphviz, and falls back if that fails" {
  tenants 20 > "$file"
  without_graphviz graph --local > built-in.svg 2> note
  grep -qF 'kiln graph --format=dot | dot -Tsvg' note
  fake_dot "exec $(command -v dot) \"\$@\""
  kiln graph --local > overview.svg
  [ "$(wc -l < runs)" = 1 ]
  grep -q '>20 routers<' overview.svg
  run -1 cmp -s overview.svg built-in.svg
  fake_dot 'echo out of memory >&2; exit 1'
  kiln graph --local 2> note | cmp - built-in.svg
  grep -q 'warning: Graphviz failed.*out of memory' note
}

@test "graph prints every switch as DOT, and selects one router" {
  tenants 20 > "$file"
  [ "$(kiln graph --local --format=dot | dot -Tsvg | grep -c '>switch ')" = 62 ]
  [ "$(kiln graph --local --format=dot --router t07 | grep -o '<b>[^<]*' | cut -c4- | xargs)" = \
    'router shared router t07 switch t07-app switch t07-db switch t07-web' ]
  run -64 kiln graph --local --router sharde
  shows 'no router `sharde`; did you mean `shared`?'
}

@test "a router with many switches is complete with Graphviz, and graph says so without it" {
  echo 'cluster.name = "hub"' > "$file"
  for n in {1..30}; do echo "switches.s$n = { subnet = '10.0.$n.0/24', router = 'r' }"; done >> "$file"
  echo 'routers.r = {}' >> "$file"
  [ "$(kiln graph --local --router r | grep -c '>switch s[0-9]*</text>')" = 30 ]
  run -0 without_graphviz graph --local --router r
  shows 'needs `dot`, from the package graphviz*>21 more<'
}
