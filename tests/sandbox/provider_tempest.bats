#!/usr/bin/env bats
# OpenStack's conformance tests, against `kiln serve`.
# shellcheck disable=SC2154 # provider.bash sets its own

load provider

project_of() {
  as_user "$1" || return
  openstack token issue -f value -c project_id
}

# run_tempest PATTERN EXTENSIONS: fails if a test does, and sets $passed.
run_tempest() {
  mkdir python
  cp -r /usr/lib/python3/dist-packages/{tempest,neutron_tempest_plugin} python/
  # Debian's copy sleeps for ten seconds before it deletes a subnet, and kiln cannot create users.
  sed -i '/time\.sleep(10)/d' python/tempest/lib/services/network/subnets_client.py
  find python/neutron_tempest_plugin/api -name '*.py' -exec sed -i 's/force_tenant_isolation = True/force_tenant_isolation = False/' {} +
  for user in alice bob carol; do
    echo "- {username: $user, project_name: $user, project_id: '$(project_of "$user")', password: $MEMBER_PASSWORD}"
  done > accounts.yaml
  echo "- {username: admin, project_name: admin, project_id: '$(project_of admin)', password: $ADMIN_PASSWORD, types: [admin]}" >> accounts.yaml
  cat > tempest.conf << INI
[auth]
use_dynamic_credentials = false
test_accounts_file = accounts.yaml
[identity]
uri_v3 = $OS_AUTH_URL
ca_certificates_file = $OS_CACERT
[service_available]
neutron = true
nova = false
[network]
public_network_id = $public
[network-feature-enabled]
ipv6_subnet_attributes = true
api_extensions = $2
[neutron_plugin_options]
max_mtu = 9000
[oslo_concurrency]
lock_path = locks
INI
  PYTHONPATH=$PWD/python tempest run --config-file tempest.conf --regex "$1" --serial > tempest.out 2>&1 ||
    { sed -n '/^Failed [0-9]* tests/,$p' tempest.out | grep -E '^(neutron_)?tempest|^setUp|^tearDown|Error|Details|exceptions\.|in test_|^ - '; return 1; }
  passed=$(sed -n 's/^ - Passed: //p' tempest.out)
  echo "# $passed passed" >&3
}

setup_cloud() {
  provider 'quotas = { security-group = 100, security-group-rule = 1000 }' '[provider.users.carol]' 'password = { env = "MEMBER_PASSWORD" }'
  public_network
  advertised=$(openstack extension list --network -f value -c Alias | paste -sd,)
}

@test "tempest's tests of the Networking API pass" {
  setup_cloud
  run_tempest '^tempest\.api\.network\.' "$advertised"
  ((passed >= 235))
}

@test "neutron-tempest-plugin has no failure in an advertised extension" {
  setup_cloud
  run_tempest '^neutron_tempest_plugin\.api\.' "$advertised"
  ((passed >= 265))
}
