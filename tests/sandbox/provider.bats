#!/usr/bin/env bats
# The Networking API of `kiln serve`, on a real OVN.
# shellcheck disable=SC2016,SC2154 # messages contain backticks; provider.bash sets its own

load provider

# bats test_tags=sanitizer
@test "none of the known defects of oVirt's provider" {
  provider
  cases networking KnownDefects
}

# bats test_tags=each-release
@test "projects, roles, quotas, lists and rows, on each release" {
  for ovn_release in "${releases[@]}"; do
    kiln sandbox fetch --ovn "$ovn_release"
    provider
    for class in Projects Lists Rows; do cases networking "$class"; done
    end_servers
    end_sandboxes
  done
}

@test "oVirt's engine and the rows of its provider" {
  provider 'compat = "ovirt"'
  cases ovirt
}

@test "objects of the configuration and of the API coexist" {
  existing_ovn
  provider_configuration 'shared-networks = "web"' > "$file"
  printf '[routers.edge]\n[switches.web]\nsubnet = "10.0.1.0/24"\nrouter = "edge"\npool = "10.0.1.100-10.0.1.102"\nports.web1.ip = "10.0.1.100"\n' >> "$file"
  apply
  serve
  cases networking Declared
  assert_converged
  echo 'ports.web2 = {}' >> "$file"
  apply
  [[ $(ovn-nbctl lsp-get-addresses web-web2) == *" 10.0.1.102" ]]
  [ "$(ports | wc -w)" = 4 ]
  run -0 kiln plan
  [[ $output != *unmanaged* ]]
  provider_configuration > "$file"
  run -3 kiln plan
  shows port-loses-gateway
  run -7 kiln destroy --name cloud
  shows "of \`kiln serve\` refers to it"
}

@test "import hands the objects of the API over to a configuration" {
  provider
  PYTHONPATH=$root/tests/sandbox/provider /usr/bin/python3 -c 'import networking; networking.small_cloud(networking.Client("admin"))'
  run -0 kiln import --northbound "$OVN_NB_DB" without.toml
  grep 'Not imported: .* rows of `kiln serve`' without.toml
  run -0 kiln import --northbound "$OVN_NB_DB" --api imported.toml
  run -1 grep 'Not imported' imported.toml
  grep '^# In the API, logical switch network-.* was named `net`' imported.toml
  ovn-nbctl --wait=hv sync
  before=$(ovn-sbctl lflow-list)
  file=imported.toml
  run -0 kiln apply --auto-approve "$file"
  assert_converged
  [ "$(ovn-sbctl lflow-list)" = "$before" ]
  cases networking HandedOver
}

@test "it does not start without authentication on a network, without users, or without its database" {
  own_directory
  run -3 kiln serve --sandbox --auth none --listen 192.0.2.1
  shows "without authentication*allow-unauthenticated"
  printf '[cluster]\nname = "cloud"\n%s\n' "$(northbound "unix:$TMPDIR/none")" > "$file"
  run -3 kiln serve
  shows "nobody could log in"
  run -1 kiln serve --auth none
  shows "$TMPDIR/none"
  run -64 kiln serve --listen nowhere
  run -64 kiln serve --ovn 25.03
  printf '[provider.users.ann]\npassword-hash = "$6$cut$short"\n' >> "$file"
  run -3 kiln serve
  shows "not a complete"
}
