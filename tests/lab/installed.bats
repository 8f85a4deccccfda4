#!/usr/bin/env bats
# Each way to install kiln, in a new Debian 12. The source is then deleted, and an ordinary user follows the tutorial.
# shellcheck disable=SC2016,SC2154 # the scripts for that system contain `$`; common.bash sets $root

# bats file_tags=online
load common

# The new system shares /run with this machine.
setup() {
  lab_named
  handover=$(mktemp -d /run/kiln-installed.XXXXXX)
  chmod 755 "$handover"
}
teardown() { rm -r "$handover"; }

# The first block of commands below this heading of the installation page.
commands_of() { sed -n "/^## $1\$/,/^\`\`\`\$/p" "$root/docs/install.md" | sed '1,/^```sh$/d; $d' | grep .; }

tutorial_works_after() { # COMMANDS-OF-ROOT COMMANDS-OF-THE-USER
  echo "$1" > "$handover/root.sh"
  echo "$2" > "$handover/user.sh"
  run -0 python3 "$root/tests/lab/run_page.py" "$root/docs/tutorial.md" "$root/.ci/bare-debian" bash -ec 'cd "$0"
    { echo "APT::Get::Assume-Yes true; APT::Install-Recommends false;" > /etc/apt/apt.conf.d/yes
      printf "#!/bin/sh\nexit 101\n" | install /dev/stdin /usr/sbin/policy-rc.d
      apt-get update
      (cd /root; DEBIAN_FRONTEND=noninteractive bash -le "$0/root.sh")
      rm -rf /src /root/kiln
      useradd --create-home reader
      runuser -l reader -c "cd $0 && bash -e user.sh"
    } < /dev/null
    exec runuser -l reader -w LANG -s /bin/bash' "$handover"
  [[ $output == [1-9]*" blocks" ]]
}

@test "the portable archive" {
  "$root/packaging/archive" "$handover"
  tutorial_works_after true "$(commands_of 'Install the archive' | sed 's/VERSION/*/')"
}

@test "the Debian package" {
  tutorial_works_after "apt-get install $("$root/packaging/deb" "$handover")" true
}

@test "a build from a git URL" {
  tutorial_works_after "$(commands_of 'Build from source' | sed 's| URL | file:///src |')" true
}

@test "./try prints what the README shows" {
  local line shown
  run -0 "$root/.ci/bare-debian" sh -ec 'trap "./try down" EXIT; ./try; ./try sandbox'
  shown=$(sed -n '/^```text$/,/^```$/{/^```/d; s/…//; /[^ ]/p}' "$root/README.md" | tr -s ' ' | tr '[]' '??')
  [ "$(wc -l <<< "$shown")" -gt 10 ]
  while read -r line; do shows "$line"; done <<< "$shown"
  shows "3 received*the sandbox is running*1 check passed"
}
