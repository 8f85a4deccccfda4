# shellcheck shell=bash disable=SC2016,SC2154
#
# Chassis, workloads and rows in databases that another deployment runs: [northbound] with `central-ips`.

# shellcheck source=common.bash
load common

setup_file() {
  lab_setup --nodes 3
  the_file
  lab toml > hosts.toml
  tables() { awk -v wanted="^\\[(ssh|nodes[.]($1))[].]" '/^\[/ { take = $0 ~ wanted } take' hosts.toml; }
  printf '[cluster]\nname = "central"\n\n[ca]\npassphrase = { env = "KILN_CA_PASSPHRASE" }\n\n' > central.toml
  tables n1 >> central.toml
  kiln apply central.toml --auto-approve
  on n1 cat /etc/kiln/pki/ovn-client/key.pem > client.key
  on n1 cat /etc/kiln/pki/ovn-client/cert.pem > client.pem
  cat > "$file" << TOML
[cluster]
name = "edge"
central-ips = ["$(address n1)"]

[ca]
mode = "provided"
passphrase = { env = "KILN_CA_PASSPHRASE" }

[northbound]
remote = "ssl:$(address n1):6641"
private-key = "client.key"
certificate = "client.pem"
ca-cert = "pki/ca.pem"

[switches.ls1.ports."vm[2-3]"]
addresses = ["02:00:00:00:00:{x} 172.16.255.{n}"]

[workloads.vm2]
node = "n2"
port = "ls1/vm2"
ip = "172.16.255.2/24"

[workloads.vm3]
node = "n3"
port = "ls1/vm3"
ip = "172.16.255.3/24"

[[checks]]
ping = { from = "vm2", to = "vm3" }

$(tables 'n2|n3')
TOML
}
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "workloads on its chassis reach each other through its rows" {
  run -0 apply
  shows "1 check passed"
  assert_converged
  on n2 ip netns exec vm2 ping -c 1 -W 5 172.16.255.3
  run -0 kiln status
  run -0 kiln plan central.toml --detailed-exitcode
}

@test "the name of the deployment that runs the database is refused" {
  printf '[cluster]\nname = "central"\n' > same.toml
  sed -n '/^\[northbound\]/,/^$/p' "$file" >> same.toml
  run ! kiln plan same.toml
  shows "is also named*two-deployments"
}

@test "destroy removes its chassis, workloads and rows" {
  run -0 kiln destroy --name edge
  [ -z "$(on n1 ovn-nbctl ls-list)" ]
  run ! on n2 ip netns exec vm2 true
  run -0 kiln plan central.toml --detailed-exitcode
}
