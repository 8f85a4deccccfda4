#!/usr/bin/env bats
# `kiln ports`, its formats as their real readers see them, and pins.
# shellcheck disable=SC2016,SC2154 # messages contain backticks; sandbox.bash sets $file and $root

load sandbox
load ../lab/git

setup() {
  existing_ovn
  map_physnet public
  cat > "$file" << TOML
[cluster]
name = "shop"
$(northbound "$OVN_NB_DB")
[southbound]
remote = "$OVN_SB_DB"
[safety]
max-delete = 999
[security-groups.web-servers]
[routers.edge]
uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["sandbox"], snat = "auto" }]
floating-ips = { "203.0.113.11" = "web/web1" }
[switches.web]
subnet = ["10.0.1.0/28", "fd00:1::/64"]
router = "edge"
dns-servers = "192.0.2.53"
ports."web[1-6]".security-groups = "web-servers"
TOML
}

live_addresses() { ovn-nbctl --bare --format=csv --columns=name,addresses find Logical_Switch_Port 'type=""' | tr -d '"' | sort; }
listed_addresses() { kiln ports --json "$@" | jq -r '.ports[] | "\(.name),\(.mac) \(.ips | join(" "))"' | sort; }
router_macs() { ovn-nbctl --bare --columns=mac list Logical_Router_Port | sort; }
field() { kiln ports --json --port "$1" | jq -c ".ports[0].$2"; }

# The live addresses then depend on the order of the applies.
apply_with_history() {
  apply
  echo 'ports."app[1-6]" = {}' >> "$file"
  sed -i 's/^\[switches.web\]/[switches.front]\nmoved = "web"/; s|web/web1|front/web1|' "$file"
  apply
  sed -i '/^moved/d' "$file"
}

# Names that mean something to a spreadsheet, a shell, Python, Jinja, YAML or an inventory.
add_awkward_names() {
  cat >> "$file" << 'TOML'
[switches."=1+1"]
subnet = "10.0.9.0/24"
dns = false
ports."{{7*7}}" = { name = "{{7*7}}" }
ports."a,b;=c\"d'e\\f#g" = { name = "@x:22" }
ports."ü" = { name = "all" }
ports.yes = { name = "010" }
ports.list = { name = "{%x%}[1]" }
TOML
}

# Debian's cloud-init, unpacked and not installed, because the package would reconfigure this machine at its next boot.
cloud_init() {
  local home=$XDG_CACHE_HOME/cloud-init
  if [ ! -d "$home" ]; then
    apt-get download cloud-init 2> /dev/null
    dpkg-deb -x cloud-init_*.deb unpacked
    mv -T unpacked "$home" || [ -d "$home" ]
  fi
  PYTHONPATH=$home/usr/lib/python3/dist-packages /usr/bin/python3 "$home/usr/bin/cloud-init" "$@"
}

# bats test_tags=smoke
@test "the list has the live addresses, and the node and state of each port" {
  [ "$(field web/web1 state)" = '"pending"' ]
  apply_with_history
  ovs-vsctl add-port br-int tap0 -- set Interface tap0 type=dummy external_ids:iface-id=front-web1
  ovn-nbctl --timeout=60 wait-until Logical_Switch_Port front-web1 up=true
  diff <(live_addresses) <(listed_addresses)
  diff <(live_addresses) <(listed_addresses --sandbox)
  run -0 kiln ports
  shows 'front/web1 02:* 10.0.1.* fd00:1::* web1.front.internal web-servers 203.0.113.11 sandbox up'
  [ "$(field front/web2 state)" = '"down"' ]
  run -0 kiln ports --format hosts
  shows "$(field front/web2 'ips[1]' | tr -d '"')?web2.front.internal front-web2"
  run -64 kiln ports --port front/web9
  shows 'did you mean'
}

@test "an unreachable database is an error, and writes no pins" {
  sed -i "s|^remote = .*|remote = \"unix:$PWD/missing.sock\"|" "$file"
  run -1 kiln ports --pin
  shows 'cannot read the northbound database'
  [ ! -e kiln.pins ]
  run -0 kiln ports --local
  shows 'web/web1 02:* unknown'
}

@test "Ansible reads the inventory, and names stay text" {
  add_awkward_names
  export LC_ALL=C.UTF-8 ANSIBLE_HOME=$PWD/ansible ANSIBLE_LOCAL_TEMP=$PWD/ansible
  kiln ports --local --json > ports.json
  kiln ports --local --format ansible | tee inventory.ini > inventory.yml
  for name in inventory.ini inventory.yml; do
    ansible-inventory -i "$name" --list < /dev/null 2> warnings | cat > listed.json
    [ ! -s warnings ]
    [ "$(jq -c '[._meta.hostvars[].ansible_host] | sort' listed.json)" = "$(jq -c '[.ports[].ips[0]] | sort' ports.json)" ]
    [ "$(jq '.web_servers.hosts | length' listed.json)" = 6 ]
  done
  # The debug module runs on this machine, and connects to no host.
  ansible all -i inventory.ini -c local -m debug -a 'msg={{ [kiln_port, kiln_name] }}' --tree results < /dev/null 2>&1 | cat
  diff <(jq -c .msg results/* | sort) <(jq -c '.ports[] | [.port, .name]' ports.json | sort)
}

@test "cloud-init converts the network configuration" {
  add_awkward_names
  mac=$(field web/web1 mac | tr -d '"')
  kiln ports --format cloud-init --port web/web1 > one.yaml
  cloud_init devel net-convert -p one.yaml -k yaml -d eni -D debian -O eni -m "eth0,$mac"
  run -0 cat eni/etc/network/interfaces.d/*
  shows "address $(field web/web1 'ips[0]' | tr -d '"')/28*dns-nameservers 192.0.2.53*dns-search web.internal"
  shows 'gateway 10.0.1.1*mtu 1400*inet6 static*gateway fd00:1::1'
  kiln ports --format cloud-init > all.yaml
  cloud_init devel net-convert -p all.yaml -k yaml -d netplan -D debian -O netplan
  [ "$(grep -c macaddress: netplan/etc/netplan/*.yaml)" = 11 ]
}

@test "cloud-init gives a guest one default route for each IP version" {
  cat >> "$file" << 'TOML'
[switches.zone]
subnet = "10.0.2.0/24"
router = "edge"
ports.a = {}
[switches.raw.ports]
a.addresses = ["02:00:00:00:00:01"]
b.addresses = ["02:00:00:00:00:02"]
TOML
  kiln ports --local --format cloud-init --port zone/a --port web/web1 --port raw/b --port raw/a > four.yaml
  cloud_init devel net-convert -p four.yaml -k yaml -d eni -D debian -O eni
  run -0 grep -E 'gateway|metric' eni/etc/network/interfaces.d/*
  [ "$(xargs -n 2 <<< "$output" | sort | xargs)" = "gateway 10.0.2.1 gateway fd00:1::1 metric 1025" ]
  # Without --port, the list is not that of one guest.
  [ "$(kiln ports --local --format cloud-init | grep -c gateway4)" = 7 ]
}

@test "--pin --check fails for missing and stale pins, and writes nothing" {
  pins=${file%.toml}.pins
  run -64 kiln ports --local --check
  run -3 --separate-stderr kiln ports --local --pin --check
  [ "$output" = "$pins" ]
  [ ! -e "$pins" ]
  apply_with_history
  kiln ports --local --pin
  run -3 kiln ports --pin --check
  shows 'missing or stale pins'
  kiln ports --pin
  sed -i 's/$/\r/; 1i # a comment' "$pins"
  cp "$pins" before
  run -0 kiln ports --pin --check
  run -0 kiln ports --local --pin --check
  for edit in 's/app\[1-6\]/app[1-7]/' 's/app\[1-7\]/app[1-5]/'; do
    sed -i "$edit" "$file"
    run -3 kiln ports --pin --check
    run -3 kiln ports --local --pin --check
    shows 'missing or stale pins*kiln ports --pin'
  done
  cmp before "$pins"
}

@test "no cell of the CSV is a formula" {
  add_awkward_names
  kiln ports --local --format csv > ports.csv
  python3 - << 'PYTHON'
import csv
for delimiter in ",;":
    assert not [cell for row in csv.reader(open("ports.csv"), delimiter=delimiter) for cell in row if cell[:1] in set("=+-@")]
rows = list(csv.DictReader(open("ports.csv")))
assert len(rows) == 11 and {"'=1+1/a,b;'=c\"d'e\\f#g", "web/web1"} <= {row["port"] for row in rows}
PYTHON
}

# bats test_tags=smoke
@test "with pins, an offline list and a rebuild give the live addresses" {
  apply_with_history
  live_addresses > first
  router_macs > routers
  run -1 diff first <(listed_addresses --local)
  run -0 kiln ports --pin
  run -0 kiln fmt --check kiln.pins
  run -0 kiln plan --detailed-exitcode
  diff first <(listed_addresses --local)
  run -0 kiln destroy --name shop
  run -0 kiln ports --pin
  shows 'up to date'
  kiln plan -o saved.plan
  mv kiln.pins elsewhere
  run -0 kiln apply saved.plan
  diff first <(live_addresses)
  diff routers <(router_macs)
  assert_converged
}

@test "a pin that conflicts with a live port is an error, and --pin repairs it" {
  apply
  kiln ports --pin
  cp kiln.pins good
  taken=$(field web/web2 'ips[0]')
  sed -i "/web\/web2/d; /web\/web1/s/\"10[^\"]*\"/$taken/" kiln.pins
  run -3 apply
  shows 'kiln.pins:5:*duplicate-ip'
  run -0 kiln ports --pin
  diff good kiln.pins
  sed -i "/web\/web2/d; /web\/web1/s/\"02[^\"]*\"/$(field web/web2 mac)/" kiln.pins
  run -3 apply
  shows 'kiln.pins:5:*duplicate-mac'
}

@test "pins are part of the commit, also for a revision and for watch" {
  apply_with_history
  live_addresses > first
  printf '[watch]\napply = ["drift"]\n' >> "$file"
  in_git
  kiln ports --pin
  run -3 kiln plan --require-clean
  git add kiln.pins
  push "Pin the addresses"
  run -0 apply --require-clean
  git clone -q site.git clone
  rm kiln.pins
  run -3 kiln plan --require-clean
  diff first <(listed_addresses --local --rev HEAD)
  ovn-nbctl lsp-del front-web1
  XDG_STATE_HOME=$PWD/watcher kiln watch clone/kiln.toml
  diff first <(live_addresses)
}
