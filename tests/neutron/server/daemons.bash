# shellcheck shell=bash
# Runs programs of the unpacked Debian root. The caller has network, mount and process namespaces of its own.

# All that the daemons write is in memory, at /tmp of the root.
enter() { # ROOT
  root=$1
  ip link set lo up
  mount -t proc proc "$root/proc"
  mount -t tmpfs tmpfs "$root/tmp"
  cp -a "$root/database" "${BASH_SOURCE[0]%/*}"/{neutron.conf,paste.ini,application.py} "$root/tmp/"
}

wait_for_port() { # PORT PID LOG
  local deadline=$((SECONDS + 300))
  until (: < "/dev/tcp/127.0.0.1/$1") 2> /dev/null; do
    if ((SECONDS > deadline)) || ! kill -0 "$2"; then
      tail -n 30 "$3" >&2
      return 1
    fi
    sleep 0.1
  done
}

start_database() {
  chroot "$root" /usr/sbin/mariadbd --no-defaults --user=root --datadir=/tmp/database --socket=/tmp/database.sock \
    --bind-address=127.0.0.1 --skip-grant-tables --character-set-server=utf8mb3 --innodb-log-file-size=16M \
    > "$root/tmp/database.log" 2>&1 &
  database=$!
  wait_for_port 3306 "$database" "$root/tmp/database.log"
}
