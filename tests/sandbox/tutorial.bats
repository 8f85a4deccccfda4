# shellcheck shell=bash disable=SC2016,SC2154
#
# The pages that a user can follow without root, line by line.

load sandbox

setup() {
  own_directory
  mkdir bin work
  # With a release, the fetch finds OVN in the cache instead of downloading it. fetch.bats covers the download.
  printf '#!/bin/sh\n[ "$*" != "sandbox fetch" ] || set -- "$@" --ovn 25.03\nexec "$KILN" "$@"\n' > bin/kiln
  chmod +x bin/kiln
  PATH=$PWD/bin:$PATH
  cd work || return
}

@test "the first tutorial works as it is written" {
  run -0 python3 "$root/tests/lab/run_page.py" "$root/docs/tutorial.md"
  [[ $output == [1-9]*" blocks" ]]
}

@test "the guide for a connection that fails works as it is written" {
  run -0 python3 "$root/tests/lab/run_page.py" "$root/docs/guides/troubleshooting.md#A cannot reach B"
  [[ $output == [1-9]*" blocks" ]]
}
