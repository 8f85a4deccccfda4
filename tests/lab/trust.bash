# shellcheck shell=bash disable=SC2016
# What the scenarios of authorities share.

# only_new: hosts trust pki/ca.pem and nobody else, and every certificate, in its file and served, is of it.
only_new() {
  local node port
  for node in n1 n2 n3; do
    on "$node" cat /etc/kiln/pki/ca.pem | cmp - pki/ca.pem || return
    on "$node" sh -c 'for f in /etc/kiln/pki/*/cert.pem; do openssl verify -CAfile /etc/kiln/pki/ca.pem "$f" || exit 1; done' || return
    for port in 6641 6642 6643 6644; do
      { openssl s_client -connect "$(address "$node"):$port" -CAfile pki/ca.pem < /dev/null 2> /dev/null || true; } | grep -q 'Verify return code: 0 (ok)' || return
    done
  done
  keeps_chassis_out n2
}

# offered NODE PORT OPTION...: the server shows its certificate to a client that would take anything of these.
offered() {
  { OPENSSL_CONF=/dev/null timeout 10 openssl s_client -connect "$(address "$1"):$2" "${@:3}" < /dev/null 2>&1 || true; } | grep -q 'BEGIN CERTIFICATE'
}
# only_strong NODE
only_strong() {
  local port
  for port in 6641 6642 6643 6644; do
    offered "$1" "$port" -tls1_2
    run ! offered "$1" "$port" -tls1_2 -cipher 'ALL:!AESGCM:!CHACHA20:@SECLEVEL=0'
    run ! offered "$1" "$port" -max_protocol TLSv1.1 -cipher 'ALL:@SECLEVEL=0'
  done
}

# keeps_chassis_out NODE: with the key of that node's chassis nobody talks to the northbound of n1, as a client or a member.
keeps_chassis_out() {
  local leaf=/etc/kiln/pki/ovn-controller port
  as_chassis "$1" 6642 ovn-sbctl show || return
  for port in 6641 6643; do
    run ! on "$1" timeout 10 openssl s_client -connect "$(address n1):$port" -tls1_2 -key $leaf/key.pem -cert $leaf/cert.pem < /dev/null || return
    shows "alert" || return
  done
  run ! as_chassis "$1" 6641 ovn-nbctl ls-add stolen
}

# as_chassis NODE PORT PROGRAM WORD...: ovn-nbctl or ovn-sbctl at n1, with nothing but the key of that node's chassis.
as_chassis() {
  local leaf=/etc/kiln/pki/ovn-controller
  on "$1" "/usr/bin/$3" --timeout=5 --no-leader-only --db="ssl:$(address n1):$2" -p $leaf/key.pem -c $leaf/cert.pem -C /etc/kiln/pki/ca.pem "${@:4}"
}
