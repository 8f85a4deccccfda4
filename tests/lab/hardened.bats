# shellcheck shell=bash disable=SC2016,SC2154
#
# What is set on the hosts beside certificates: versions of TLS, sandboxes, modes of files.

# shellcheck source=common.bash
load common

setup_file() { lab_deployed; }
teardown_file() { lab_teardown; }
setup() { the_file; }

load trust

@test "servers take the ciphers and the version of TLS that the file names" {
  sed -i '/^\[central\]/a tls = { ciphers = ["ECDHE-ECDSA-AES256-GCM-SHA384"] }' "$file"
  run -0 apply
  offered n2 6641 -tls1_2 -cipher ECDHE-ECDSA-AES256-GCM-SHA384
  run ! offered n2 6644 -tls1_2 -cipher ECDHE-ECDSA-AES128-GCM-SHA256
  sed -i 's/^tls = .*/tls = { min-version = "1.3" }/' "$file"
  run -0 apply
  for port in 6641 6642 6643 6644; do
    offered n3 "$port" -tls1_3
    run ! offered n3 "$port" -tls1_2
  done
  assert_converged
}
