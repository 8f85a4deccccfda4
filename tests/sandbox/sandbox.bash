# shellcheck shell=bash disable=SC2034,SC2154 # bats sets its own, and scenarios use $file
# For scenarios with real OVN daemons on this machine. Each scenario has its own directory, and its sandboxes end with it.

load ../lab/common

export XDG_CACHE_HOME=${XDG_CACHE_HOME:-$root/build/cache}
# For scenarios with the tag `each-release`.
read -ra releases <<< "${KILN_OVN_RELEASES:-23.03 25.03 26.03}"

own_directory() {
  cd "$BATS_TEST_TMPDIR" || return
  file=kiln.toml
  export XDG_STATE_HOME=$PWD/state
  TMPDIR=$(mktemp -d /tmp/kiln-test.XXXXXX) # short, for the sockets
  export TMPDIR
  unset KILN_SANDBOX
}

# A file with its own teardown must call this.
end_sandboxes() {
  local directory
  for directory in "$TMPDIR"/kiln-sandbox-*; do KILN_SANDBOX=$directory kiln sandbox down > /dev/null 2>&1 || true; done
  [[ $TMPDIR != /tmp/kiln-test.* ]] || rm -rf "$TMPDIR"
}
teardown() { end_sandboxes; }

# A running OVN that kiln did not set up as far as the configuration knows. ovn-nbctl and $OVN_NB_DB lead to it.
# $ovn_release chooses the release.
existing_ovn() {
  own_directory
  kiln sandbox up --ovn "${ovn_release:-25.03}" > /dev/null
  eval "$(kiln sandbox env)"
}

# map_physnet NAME: gives the sandbox's chassis a bridge for this physical network.
map_physnet() {
  ovs-vsctl --may-exist add-br br-ex -- set Bridge br-ex datapath_type=dummy -- set Open_vSwitch . "external_ids:ovn-bridge-mappings=$1:br-ex"
}

# networks NAME [PREFIX]: a configuration without nodes. The prefix keeps the names of two configurations apart.
networks() {
  local p=${2:-}
  cat << TOML
[cluster]
name = "$1"

[switches.${p}web.ports.web1]
addresses = ["02:00:00:00:01:01 10.0.1.11"]
port-security = true

[switches.${p}web.ports.web2]
addresses = ["02:00:00:00:01:02 10.0.1.12"]

[port-groups.${p}web]
ports = ["${p}web/web1", "${p}web/web2"]

[port-groups.${p}web.acls.no-telnet]
direction = "to-lport"
priority = 1000
match = "outport == @${p}web && tcp.dst == 23"
action = "drop"

TOML
}

# northbound REMOTE: the table that leads there, with the TLS files of cluster.bash for ssl:.
northbound() {
  printf '[northbound]\nremote = "%s"\n' "$1"
  [[ $1 != ssl:* ]] || printf 'private-key = "client.key"\ncertificate = "client.pem"\nca-cert = "ca.pem"\n'
}

# Rows and keys of another manager.
other_manager() {
  ovn-nbctl ls-add theirs -- lsp-add theirs theirs-1 -- set Logical_Switch theirs external_ids:manager=other \
    -- acl-add theirs to-lport 10 ip4 allow -- lr-add their-router -- set NB_Global . external_ids:other=value
}
their_rows() {
  ovn-nbctl list Logical_Switch theirs -- --columns=_uuid,name,addresses list Logical_Switch_Port theirs-1 -- acl-list theirs \
    -- list Logical_Router their-router -- get NB_Global . external_ids:other
}

ports() { ovn-nbctl --bare --columns=name list Logical_Switch_Port | grep . | sort | xargs; }
