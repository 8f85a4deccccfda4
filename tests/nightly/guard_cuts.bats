# shellcheck shell=bash disable=SC2016,SC2154
#
# The host's half of a guarded step, cut at random points, $KILN_CUTS (500) times: the script that kiln sends, with a
# deadline of seconds. kiln's half is in ../lab/guard.bats.

load ../lab/common

setup_file() { lab_setup --nodes 4; }
teardown_file() { lab_teardown; }
setup() { the_file; }

deadline_s=2

# step NODE SECONDS: arms, and starts a unit that takes the way back to this machine, at every boot too. Killed after SECONDS.
step() {
  on "$1" timeout -s KILL "$2" sh -ec 'exec 9>>/run/kiln/action.lock; flock 9; . /root/guard.sh
    (arm_guard "$(cat /root/guard.sh)" "$0" cut.service /etc/systemd/system/cut.service -- eth1)
    cp /root/cut.service /etc/systemd/system; systemctl enable --now cut.service' "$deadline_s"
}

as_before() {
  on "$1" sh -c 'test ! -e /etc/systemd/system/cut.service && ! ip address show dev eth1 | grep /30' && reachable "$2"
}

cuts_of() { # NODE COUNT
  local node=$1 at run span_ms=1500 ms began
  at=$(address "$node")
  on "$node" sh -c 'mkdir -p /run/kiln; cat > /root/guard.sh' < "$root/src/transport/shell/guard.sh"
  printf '%s\n' '[Service]' Type=oneshot 'ExecStart=ip link set eth1 up' "ExecStart=ip address replace ${at%.*}.125/30 dev eth1" \
    '[Install]' WantedBy=multi-user.target | on "$node" sh -c 'cat > /root/cut.service'
  for ((run = 1; run <= $2; run++)); do
    ms=$((1 + RANDOM % span_ms))
    # The span follows how long a step takes here, so that about half of them come to their end.
    if step "$node" "${ms}e-3" 2> /dev/null; then span_ms=$((span_ms * 9 / 10)); else span_ms=$((span_ms * 11 / 10)); fi
    began=$SECONDS
    timeout 0.3 bash -c 'exec 3<> "/dev/tcp/$0/22"' "$at" 2> /dev/null || echo off >> "$node.runs"
    case $((run % 25)) in
      0) lab kill "$node"; lab start "$node"; began=$SECONDS ;;
      5 | 15) on "$node" sh -c 'test ! -d "$0" || mount --bind -o ro "$0" "$0"' /var/lib/kiln/guard ;; # as a full disk
    esac
    eventually $((deadline_s + 10)) as_before "$node" "$at"
    echo "back $((SECONDS - began))" >> "$node.runs"
    on "$node" sh -ec '. /root/guard.sh; lock_guard; umount -l "$guard" 2> /dev/null || true; remove_guard; systemctl reset-failed'
  done
}

@test "the host is reached again within its deadline and ten seconds, every time" {
  pids=()
  for node in n1 n2 n3 n4; do cuts_of "$node" $((${KILN_CUTS:-500} / 4)) & pids+=($!); done
  for pid in "${pids[@]}"; do wait "$pid"; done
  awk '/off/ { off++ } /back/ { runs++; if ($2 > most) most = $2 }
    END { printf "# %d runs, %d of them cut the host off; back after %d s at most\n", runs, off, most; exit !off }' ./*.runs >&3
}
