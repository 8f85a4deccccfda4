# shellcheck shell=bash disable=SC2016,SC2154
#
# Hosts that let in only a user with sudo, and no root; of one command, and whose start-up files say something.

# shellcheck source=common.bash
load common

setup_file() {
  lab_setup --nodes 2
  deployment --become
  for node in n1 n2; do
    on "$node" sh -c 'sed -i "1i echo welcome; echo friend >&2" /home/kiln/.bashrc'
    kiln sudoers "$file" | on "$node" tee /etc/sudoers.d/kiln
  done
}
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "the keys that were scanned are those of the hosts, and do as known-hosts" {
  sed -i 's|^known-hosts = .*|known-hosts = "scanned"|' "$file"
  kiln trust scan "$file" > scanned
  grep -qF "# n2: $(on n2 ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key | cut -d' ' -f1,2)" scanned
  run -2 kiln plan "$file" --detailed-exitcode
}

@test "apply as a user with sudo" {
  grep -q 'become = "sudo"' "$file"
  run -0 apply
  [[ $output == *"1 check passed"* ]]
  ping_works n1 vm1 172.16.255.22
  assert_converged
}

@test "a backup is what the server has, and nothing that a login says" {
  run -0 ssh -i "$(lab path)/key" -o UserKnownHostsFile="$(lab path)/known_hosts" "kiln@$(address n1)" true
  [[ $output == *welcome*friend* ]]
  run -0 kiln backup "$file"
  [ "$(head -qc 10 backups/lab-*/*.db)" = 'OVSDB JSONOVSDB JSON' ]
}

@test "a host without anything to reach its databases by is told what to install" {
  on n1 sh -c 'cd /usr/bin; for f in socat python3 nc; do [ ! -e $f ] || mv $f $f.away; done'
  run kiln plan "$file"
  on n1 sh -c 'cd /usr/bin; for f in socat python3 nc; do [ ! -e $f.away ] || mv $f.away $f; done'
  shows "*kiln needs socat, python3 or nc -U on the host to reach its databases: install socat*"
}

@test "nothing of kiln's stays behind on a host" {
  for node in n1 n2; do
    run -0 on "$node" find /tmp /var/tmp /root /home -newer /etc/machine-id -name '*kiln*' ! -path '/home/kiln*'
    [ -z "$output" ]
    run ! on "$node" pgrep -u kiln -fa 'socat|python3|sudo'
  done
}

@test "the rest of its life takes no more than that one line of sudoers" {
  run -0 kiln ca rotate "$file" -y
  run -0 kiln destroy "$file" --name lab --purge
  run -0 apply
}

@test "a user who may not use sudo is told so, and nothing is planned" {
  on n1 sh -c 'mv /etc/sudoers.d /etc/sudoers.d.away'
  run kiln plan "$file" --detailed-exitcode
  on n1 sh -c 'mv /etc/sudoers.d.away /etc/sudoers.d'
  [ "$status" = 10 ]
  shows "n1 cannot be inspected: sudo:*NOPASSWD for kiln"
}

@test "a user who is not root, with become forgotten, is told the key, and nothing is planned" {
  sed 's/^become = "sudo"$//' "$file" > forgotten.toml
  for command in plan apply; do
    run -1 kiln "$command" forgotten.toml
    shows "n1 and n2 cannot be inspected: kiln is not root on the host: set \`become = \"sudo\"\` in the node's \`ssh\` table (forgotten.toml:"
    [ "${#lines[@]}" -le 14 ] # five of them of the file
  done
  run -1 kiln status forgotten.toml
  shows "unreachable"
  [[ $output != *stopped* ]]
}
