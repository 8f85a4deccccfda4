# shellcheck shell=bash disable=SC2016,SC2154
#
# The first hour with kiln: hosts that cannot be reached, each cause told once, for all its hosts, with what to do.

# shellcheck source=common.bash
load common

setup_file() {
  lab_setup --nodes 3
  deployment
  cp "$file" right.toml
}
teardown_file() { lab_teardown; }
setup() {
  the_file
  cp right.toml "$file"
}

# ssh_says LINE: [ssh] has it, and no other of its key.
ssh_says() { sed -i "/^\[ssh\]\$/,/^\$/{/^${1%% *} = /d}; s#^\[ssh\]\$#&\n$1#" "$file"; }

# told TEXT: it is why nothing is planned, and is said once.
told() {
  run -1 kiln plan "$file"
  shows "$1"
  [ "$(grep -c 'cannot be inspected' <<< "$output")" = 1 ]
  [[ $output != *"to create"* ]]
}

@test "no host answers: one cause, one thing to do, and nothing is planned" {
  ssh_says 'port = 2222'
  told "n1, n2 and n3 cannot be inspected: connection refused on port 2222: start sshd on the host, or correct \`port\`"
  run -1 apply
  shows "nothing was changed"
}

@test "a user whom no host lets in" {
  ssh_says 'user = "stranger"'
  told "n1, n2 and n3 cannot be inspected: sshd rejects the key */key for stranger"
  ssh_says 'user = "nobody"'
  told "n1, n2 and n3 cannot be inspected: This account is currently not available."
}

@test "hosts whose keys are not known" {
  : > empty
  ssh_says 'known-hosts = "empty"'
  told "its host key is not in $PWD/empty: run \`ssh-keyscan -p 22 HOST >> $PWD/empty\`"
}

@test "a key with a passphrase that no agent holds, and one that is not there" {
  cp "$(lab path)/key" locked
  ssh-keygen -q -p -P '' -N not-a-secret-of-anybody -f locked
  ssh_says 'identity-file = "locked"'
  told "the key $PWD/locked has a passphrase and is not in an SSH agent: run \`ssh-add $PWD/locked\`"
  ssh_says 'identity-file = "nowhere"'
  run -3 kiln plan "$file"
  shows "the SSH key \`$PWD/nowhere\` does not exist"
}

@test "files whose names ssh would read otherwise" {
  mkdir -p '100% ${a} "b"'
  cp "$(lab path)/key" "$(lab path)/known_hosts" '100% ${a} "b"/'
  ssh_says "identity-file = '100% \${a} \"b\"/key'"
  ssh_says "known-hosts = '100% \${a} \"b\"/known_hosts'"
  run -0 kiln plan "$file"
  shows "3 of 3 hosts reachable"
}

@test "a host behind another one: the file's key and known hosts hold for both, and its own key may be pinned" {
  print=$(on n1 ssh-keygen -l -f /etc/ssh/ssh_host_ed25519_key.pub | cut -d' ' -f2)
  key n1 "ssh = { jump = \"root@$(address n2)\", host-key = \"$print\" }"
  key n3 "ssh = { jump = \"root@$(address n2)\" }"
  run -0 kiln plan "$file"
  shows "3 of 3 hosts reachable"
  key n1 "ssh = { jump = \"root@$(address n2)\", host-key = \"SHA256:$(printf 'A%.0s' {1..43})\" }"
  run -0 kiln plan "$file"
  shows "n1 cannot be inspected: its host key does not match \`host-key\`"
}

# unfinished_logins NODE: how many connections to its sshd have ended before a login.
unfinished_logins() { on "$1" sh -c 'journalctl --sync; journalctl -u ssh | grep -c preauth || true'; }

@test "a pinned host key of any type is checked in the connection that logs in" {
  export XDG_CACHE_HOME=$BATS_TEST_TMPDIR/cache
  on n1 sh -c 'printf "HostKey /etc/ssh/ssh_host_%s_key\n" ecdsa rsa > /etc/ssh/sshd_config.d/types.conf'
  on n1 sh -c 'ssh-keygen -A && systemctl reload ssh'
  for type in ed25519 ecdsa rsa; do
    print=$(on n1 ssh-keygen -l -f "/etc/ssh/ssh_host_${type}_key.pub" | cut -d' ' -f2)
    key n1 "ssh = { host-key = \"$print\" }"
    run -0 kiln exec n1 "$file" -- true # finds the type
    before=$(unfinished_logins n1)
    run -0 kiln plan "$file"
    shows "3 of 3 hosts reachable"
    key n1 "ssh = { jump = \"root@$(address n2)\", host-key = \"$print\" }"
    run -0 kiln exec n1 "$file" -- true
    [ "$(unfinished_logins n1)" = "$before" ]
  done
}

@test "a jump host that allows one login at a time loses no node" {
  on n2 sh -c 'echo "MaxStartups 1" > /etc/ssh/sshd_config.d/00-one.conf && systemctl reload ssh'
  key n1 "ssh = { jump = \"root@$(address n2)\" }"
  key n3 "ssh = { jump = \"root@$(address n2)\" }"
  run kiln plan "$file"
  on n2 sh -c 'rm /etc/ssh/sshd_config.d/00-one.conf && systemctl reload ssh'
  shows "3 of 3 hosts reachable"
}

# instead_of PROGRAM SCRIPT: on n2 it is this script, until `back PROGRAM`.
instead_of() { on n2 sh -c 'mv "/usr/bin/$1" "/usr/bin/$1.away"; printf "#!/bin/sh\n%s\n" "$2" > "/usr/bin/$1"; chmod 755 "/usr/bin/$1"' - "$1" "$2"; }
back() { on n2 mv -f "/usr/bin/$1.away" "/usr/bin/$1"; }
no_shell_is_left() { run ! on n2 pgrep -fx 'sh -s|sleep 1234'; }

@test "what hangs on a host ends there when kiln gives up on it, or is killed" {
  instead_of systemctl 'exec sleep 1234'
  run -0 kiln plan "$file"
  shows "n2 cannot be inspected: "
  eventually 20 no_shell_is_left
  "$KILN" plan "$file" > killed.log 2>&1 3>&- &
  eventually 20 on n2 pgrep -fx 'sleep 1234'
  kill -KILL $!
  eventually 20 no_shell_is_left
  back systemctl
}

@test "a start-up file that keeps kiln's shell from working is told as the cause" {
  on n2 cp -a /root/.bashrc /root/.bashrc.away
  for line in 'exit 0' 'exec 2> /dev/null'; do
    on n2 sh -c 'echo "$1" > /root/.bashrc' - "$line"
    run -0 kiln plan "$file"
    shows "n2 cannot be inspected: a start-up file of root's login shell, such as ~/.bashrc, exits or redirects the shell"
  done
  on n2 mv /root/.bashrc.away /root/.bashrc
}

@test "one host of three is off: one line says so, and that its resources are unknown" {
  lab kill n3
  run -0 kiln plan "$file"
  shows "n3 cannot be inspected: "
  shows "! n3: * resources are unknown"
  run -1 kiln verify "$file"
  lab start n3
}
