# shellcheck shell=bash disable=SC2016,SC2154
#
# One node, which has nobody to stand in for it, goes from OVN 25.03 to 26.03.

# shellcheck source=common.bash
load common
load upgrade

setup_file() {
  lab_setup --nodes 1
  lab offer sid
  deployment
  sed -i 's/^node = "n2"/node = "n1"/' "$file"
  deployed
  printf '\n[packages]\novn = "26.03"\n' >> "$file"
}
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "the plan warns where apt knows a newer version of the release that is left" {
  run -0 kiln plan "$file"
  [[ $output != *"is not yet installed on"* ]]
  on n1 sh -c 'mkdir /srv/more && printf "Package: ovn-host\nVersion: 25.03.9-1\nArchitecture: all\nFilename: none\n" > /srv/more/Packages &&
    echo "deb [trusted=yes] file:/srv/more ./" > /etc/apt/sources.list.d/more.list && apt-get -qq update'
  run -0 kiln plan "$file"
  shows "25.03.9-1 is not yet installed on n1"
}

@test "kiln dies when the package has stopped ovn-controller; the next run ends it all, and no packet is lost" {
  on n1 sh -c 'echo "DPkg::Post-Invoke { \"echo \$NEEDRESTART_SUSPEND > /run/suspended\"; };" > /etc/apt/apt.conf.d/99needrestart'
  ping_begins n1 vm1 172.16.255.22 0.02
  "$KILN" apply "$file" --auto-approve > log 2>&1 &
  on n1 timeout 200 sh -c 'while [ -e /run/ovn/ovn-controller.pid ]; do sleep 0.05; done'
  kill -KILL $!
  on n1 flock -w 200 /run/kiln/action.lock true
  run -0 apply
  ping_ends n1
  [ "$(schemas n1)" = "7.18.0 21.8.0" ]
  [ "$(on n1 cat /run/suspended)" = 1 ]
  assert_converged
}

@test "the backup that the upgrade took restores the northbound database" {
  local backups=(backups/*)
  on n1 ovn-nbctl ls-add later
  run -0 kiln restore "${backups[0]}" --name lab --db nb
  [ "$(on n1 ovn-nbctl --bare --columns=name list Logical_Switch)" = ls1 ]
  eventually 60 ping_works n1 vm1 172.16.255.22
  assert_converged
}
