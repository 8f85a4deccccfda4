# shellcheck shell=bash disable=SC2154 # sandbox.bash sets $file
# The switch and ports of the lab's usual deployment, managed with [northbound] in a new sandbox.

load sandbox
load ../lab/git

# Starts the sandbox and writes the configuration.
network_configured() {
  existing_ovn
  cat > "$file" << TOML
[cluster]
name = "lab"

$(northbound "$OVN_NB_DB")

[switches.ls1.ports.vm1]
addresses = ["02:ac:10:ff:00:11 172.16.255.11"]
port-security = true

[switches.ls1.ports.vm2]
addresses = ["02:ac:10:ff:00:22 172.16.255.22"]
port-security = true

TOML
}

# every_kind RELEASE: starts that release, and writes a configuration with every kind of row and column that it has.
every_kind() {
  kiln sandbox fetch --ovn "$1" > /dev/null
  ovn_release=$1 network_configured
  awk -v release="$1" '!/# since [0-9.]+$/ || $NF <= release' "$BATS_TEST_DIRNAME/drift_rows.toml" >> "$file"
}

network_applied() {
  network_configured
  apply
}

has_switch() { ovn-nbctl get Logical_Switch "$1" name; } # replaces the one in git.bash, which asks a host

# record KEY: prints one of this configuration's keys in NB_Global, such as `commit`.
record() { ovn-nbctl get NB_Global . "external_ids:kiln.lab.$1" | tr -d '"'; }
set_record() { ovn-nbctl set NB_Global . "external_ids:kiln.lab.$1=\"$2\""; }
