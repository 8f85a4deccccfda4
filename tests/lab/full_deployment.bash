# shellcheck shell=bash disable=SC2016,SC2154 # scripts for hosts contain `$`; common.bash sets $file and $root
# A deployment with every feature that container hosts support, and checks of its real paths. It has RBAC, a firewall
# and the networks of examples/cloud.toml.
#
#   n1  central, provider
#   n2  central, provider, gateway         workload db1
#   n3  central, provider, gateway, relay
#   n4  relay                              workloads web1 to web3, the API's port `guest`, the namespace `outside`
#
# All nodes are chassis. `outside` is 203.0.113.1 on VLAN 100, the uplink of the configured router, and 198.51.100.1 on
# VLAN 200, the API's external network. `guest` is 10.9.0.11 and has the floating IP 198.51.100.11.
#
#   setup_file() { full_deployment; }
#   setup() { full_environment; }

full_environment() {
  the_file
  export PROVIDER_PASSWORD=only-for-this-lab no_proxy='*'
}

full_deployment() {
  lab_setup --nodes 4
  full_environment
  full_configuration
  deployed
  create_api_objects
  start_endpoints
}

full_configuration() {
  local node
  {
    sed '/^\[nodes\./,/^$/d; /^\[defaults\.node\.bridges/,/^$/d; /^# Refuse a change/,$d
      s/^name = "shop"/name = "lab"/; s/^\[ca\]/&\ndir = "pki"/; s/^nodes = .*/nodes = ["n2", "n3"]/' "${examples:-$root/examples}/cloud.toml"
    cat << 'TOML'
[central]
election-timer-ms = 4000
rbac = "auto"

[firewall]
manage = "nftables"

[provider]
nodes = "centrals"
physnets = "public"
users.admin = { role = "admin", password = { env = "PROVIDER_PASSWORD" } }

[workloads."web[1-3]"]
node = "n4"
port = "web/web{n}"

[workloads.db1]
node = "n2"
port = "db/db1"

TOML
    lab toml | sed 's/^\[nodes\.n[23]\.bridges\.br-phys\]$/&\nphysnet = "public"/'
  } > "$file"
  for node in n1 n2; do key "$node" 'services = ["central", "chassis", "switch"]'; done
  key n3 'services = ["central", "chassis", "switch", "relay"]'
  key n4 'services = ["chassis", "switch", "relay"]'
}

# api NODE METHOD PATH [JSON]: logs in to the provider on the node, and sends one request to its Networking API.
api() {
  local host token curl=(curl -sS --fail-with-body -m 20 --cacert pki/ca.pem)
  host=$(address "$1")
  token=$("${curl[@]}" -o /dev/null -w '%header{x-subject-token}' "https://$host:35357/v3/auth/tokens" --json '{"auth": {
    "identity": {"methods": ["password"], "password": {"user":
      {"name": "admin", "domain": {"id": "default"}, "password": "'"$PROVIDER_PASSWORD"'"}}},
    "scope": {"project": {"name": "admin", "domain": {"id": "default"}}}}}') || return
  "${curl[@]}" -X "$2" -H "X-Auth-Token: $token" "https://$host:9696/v2.0/$3" ${4:+--json "$4"}
}

# api_create NODE KIND MEMBERS: creates an object with these JSON members, and prints its id.
api_create() {
  local reply
  reply=$(api "$1" POST "${2//_/-}s" "{\"$2\": {$3}}") || { echo "$reply" >&2; return 1; }
  field "$2.id" <<< "$reply"
}

# Leaves the id of the port in the file guest.id.
create_api_objects() {
  local public inside subnet router group
  public=$(api_create n2 network '"name": "public", "router:external": true, "provider:network_type": "vlan",
    "provider:physical_network": "public", "provider:segmentation_id": 200')
  api_create n2 subnet '"network_id": "'"$public"'", "ip_version": 4, "cidr": "198.51.100.0/24", "enable_dhcp": false'
  inside=$(api_create n2 network '"name": "inside"')
  subnet=$(api_create n2 subnet '"network_id": "'"$inside"'", "ip_version": 4, "cidr": "10.9.0.0/24"')
  router=$(api_create n2 router '"name": "tenant", "external_gateway_info": {"network_id": "'"$public"'"}')
  api n2 PUT "routers/$router/add_router_interface" '{"subnet_id": "'"$subnet"'"}'
  group=$(api_create n2 security_group '"name": "guest"')
  api_create n2 security_group_rule '"security_group_id": "'"$group"'", "direction": "ingress", "protocol": "tcp",
    "port_range_min": 443, "port_range_max": 443'
  api_create n2 port '"name": "guest", "network_id": "'"$inside"'", "mac_address": "02:00:00:00:09:11",
    "fixed_ips": [{"ip_address": "10.9.0.11"}], "security_groups": ["'"$group"'"]' > guest.id
  api_create n2 floatingip '"floating_network_id": "'"$public"'", "floating_ip_address": "198.51.100.11",
    "port_id": "'"$(cat guest.id)"'"'
}

# Creates the namespaces that kiln does not manage, and starts the servers. A boot of n2 and n4 removes both.
start_endpoints() {
  local name
  on n4 sh -ec 'plug() { # NAMESPACE LINK MAC ADDRESS MTU
      ip link add "$2" up type veth peer name "$2" netns "$1"
      ip -n "$1" link set "$2" address "$3" mtu "$5" up
      ip netns exec "$1" ethtool -K "$2" tx off
      ip -n "$1" address add "$4/24" dev "$2"
      ovs-vsctl --if-exists del-port "$2"
    }
    ip netns add outside
    ip netns add guest
    plug outside outside100 02:00:00:00:01:00 203.0.113.1 1500
    plug outside outside200 02:00:00:00:02:00 198.51.100.1 1500
    plug guest guest 02:00:00:00:09:11 10.9.0.11 1400
    ip -n guest route add default via 10.9.0.1
    ovs-vsctl add-port br-phys outside100 tag=100 -- add-port br-phys outside200 tag=200 \
      -- add-port br-int guest -- set Interface guest "external_ids:iface-id=$0"' "$(cat guest.id)"
  for name in outside guest web1 web2 web3; do serve n4 "$name" 443; done
  serve n2 db1 5432
}

# serve NODE NAMESPACE PORT: answers each connection with the namespace's name and the client's address.
serve() {
  eventually 60 on "$1" ip netns exec "$2" true
  on "$1" systemd-run --quiet --expand-environment=no --unit "serve-$2" ip netns exec "$2" perl -MIO::Socket::INET -e '
    $SIG{PIPE} = "IGNORE";
    my $server = IO::Socket::INET->new(LocalPort => $ARGV[1], Listen => 64, ReuseAddr => 1) or die;
    while (1) { my $client = $server->accept or next; print $client "$ARGV[0] ", $client->peerhost, "\n" }' "$2" "$3"
}

# connects NODE NAMESPACE ADDRESS:PORT PATTERN: a new connection gets an answer that matches.
connects() {
  local answer
  answer=$(on "$1" ip netns exec "$2" timeout 3 bash -c 'cat < "/dev/tcp/${0/://}"' "$3") || return
  echo "$answer"
  [[ $answer =~ ^$4$ ]]
}

# East-west traffic, both floating IPs, the port forward, the load balancer, SNAT and both kinds of security group.
traffic_works() { # [SECONDS]
  local seconds=${1:-90}
  eventually "$seconds" connects n4 web1 "$(on n2 ip netns exec db1 hostname -I | cut -d' ' -f1):5432" 'db1 10.0.1.11' || return
  eventually "$seconds" connects n4 outside 203.0.113.11:443 'web1 203.0.113.1' || return
  eventually "$seconds" connects n4 outside 203.0.113.2:8443 'web2 203.0.113.1' || return
  eventually "$seconds" connects n4 outside 203.0.113.80:443 'web[1-3] .*' || return
  eventually "$seconds" connects n2 db1 203.0.113.1:443 'outside 203.0.113.2' || return
  eventually "$seconds" connects n4 outside 198.51.100.11:443 'guest 198.51.100.1' || return
  eventually "$seconds" connects n4 guest 198.51.100.1:443 'outside 198.51.100.11' || return
  ping_fails n2 db1 10.0.1.11 || return
  ping_fails n4 outside 198.51.100.11
}

# provider_writes NODE
provider_writes() { api "$1" PUT "ports/$(cat guest.id)" '{"port": {"description": "'"$EPOCHREALTIME"'"}}'; }

# paths_work PROVIDER-NODE…: each provider accepts a change, a change reaches every chassis, and traffic flows.
paths_work() {
  local node
  for node; do eventually 90 provider_writes "$node" || return; done
  eventually 120 on "$1" ovn-nbctl --timeout=20 --wait=hv sync || return
  traffic_works 90
}
