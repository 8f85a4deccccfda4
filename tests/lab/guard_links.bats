#!/usr/bin/env bats
# The rollback timer restores what a link had, also if a step has deleted the link. Each case runs in its own network namespace.
# shellcheck disable=SC2016 # the namespace's shell expands the quoted commands

bats_require_minimum_version 1.5.0

# assert_restored SETUP [DAMAGE]: x0 is saved, and then damaged or created again. x1 is another link of the host.
assert_restored() {
  cd "$BATS_TEST_TMPDIR" || return
  rm -rf guard
  mkdir -p guard/links
  unshare --net --mount sh -euc '
    mount -t sysfs sysfs /sys
    . "$0"
    guard=$PWD/guard
    create() {
      ip link add name "$1" address "02:00:00:00:00:0${1#x}" type veth peer name "peer-$1"
      ip link set dev "peer-$1" up
    }
    state() {
      ip -o route
      ip -o -6 route show | grep -v "^fe80::/64" | sed "s/ expires [0-9]*sec//" | tr "\\\\" "\n" | sed "s/ *$//" | sort
      ip -o address show dev x0 | awk "{ print \$4 }" | sort
      cat /sys/class/net/x0/mtu
      grep -r --exclude=stable_secret . /proc/sys/net/ipv[46]/conf/x0
    }
    settle() { until ip -o address show dev x0 | grep -q fe80::ff:fe00:0; do sleep 0.05; done; }
    for link in x0 x1; do create $link; ip link set dev $link up; done
    ip address add 10.1.0.2/24 dev x0
    ip address add 10.2.0.2/24 dev x1
    ip address add fd01::2/64 dev x0 nodad
    ip address add fd02::2/64 dev x1 nodad
    eval "$1"
    settle
    state | sed -E "s/ (nhid [0-9]+|linkdown)//g" > before
    save_link x0
    eval "$2"
    ! state 2> /dev/null | cmp -s - before || exit 1
    code=0
    put_links_back
    state | sed "s/ linkdown//g" > after
    exit $code' "$BATS_TEST_DIRNAME/../../src/transport/shell/guard.sh" "$1" "${2:-ip link delete x0; create x0}"
  diff before after
}

@test "routes of every kind return with a link that was created again" {
  assert_restored 'ip route add 10.8.0.1 dev x0; ip route add default via 10.8.0.1 metric 7; ip link set x0 mtu 9000'
  assert_restored 'ip route add default nexthop via 10.1.0.1 nexthop via 10.2.0.1 weight 3'
  assert_restored 'ip -6 route add default nexthop via fd01::1 nexthop via fd02::1'
  assert_restored 'ip -6 route add default dev x0'
  assert_restored 'ip -6 route add default via fe80::1 dev x0 proto ra expires 1800 hoplimit 64 mtu 1400'
  assert_restored 'ip route add default via inet6 fe80::1 dev x0'
  assert_restored 'ip nexthop add id 5 via 10.1.0.1 dev x0; ip route add default nhid 5'
}

@test "link-local addresses and sysctls return" {
  assert_restored 'ip address add 169.254.0.2/30 dev x0 scope link; ip route add default via 169.254.0.1'
  assert_restored 'ip address add fe80::2/64 dev x0 nodad; sysctl -qw net.ipv4.conf.x0.proxy_arp=1 net.ipv6.conf.x0.accept_ra=2'
  assert_restored 'ip -6 route add default via fe80::1 dev x0' \
    'sysctl -qw net.ipv6.conf.x0.disable_ipv6=1 net.ipv4.conf.x0.rp_filter=2 net.ipv4.conf.x0.arp_ignore=1'
}
