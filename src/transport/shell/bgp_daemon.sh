# The configuration of DAEMON, bird or frr:
#
#     /etc/DAEMON/DAEMON.conf      and beside it .kiln-former, of before kiln, and .kiln-edited-TIME, without its password
#     /etc/kiln/DAEMON.was         ACTIVE-STATE FILE-STATE before kiln; written first, removed last
#     /etc/kiln/DAEMON.conf        the last one that was loaded, without its password
#     /etc/kiln/frr.running        what FRR made of that, likewise

masked() { sed -E 's/(password[[:space:]]*")[^"]*/\1@PASSWORD@/g; t; s/(password[[:space:]]).*/\1@PASSWORD@/' "$@"; }

# ask_daemon COMMAND…   vtysh and birdc exit with 1 if the daemon lacks what they ask for. After any other failure, such as
# a timeout, their output may be incomplete, and would look like drift.
ask_daemon() { timeout 10 "$@" || { failure=$? && [ "$failure" = 1 ]; } || return "$failure"; }

frr_runs_with() {
  running=$(ask_daemon vtysh -c 'show running-config') || return
  printf '%s\n' "$running" | masked
}

# configure_bgp DAEMON TEXT PASSWORD   needs start_limit.sh
configure_bgp() {
  f=/etc/$1/$1.conf
  trap 'rm -f "$f.kiln-new"' EXIT
  case $2 in
    *@PASSWORD@*) printf %s "${2%%@PASSWORD@*}$3${2#*@PASSWORD@}" ;;
    *) printf %s "$2" ;;
  esac >"$f.kiln-new"
  chgrp "$1" "$f.kiln-new"
  chmod 640 "$f.kiln-new"
  sync "$f.kiln-new"
  if [ "$1" = bird ]; then discreetly bird -p -c "$f.kiln-new"; else discreetly vtysh --dryrun -f "$f.kiln-new"; fi
  if [ -s "/etc/kiln/$1.was" ]; then keep_edited "$1"; else keep_former "$1"; fi
  # Until the daemon has read it, this tells that it has not.
  : >"/etc/kiln/$1.loading"
  mv -fT "$f.kiln-new" "$f"
  systemctl --quiet enable "$1.service"
  "load_$1"
  printf %s "$2" >"/etc/kiln/$1.conf"
  rm "/etc/kiln/$1.loading"
}

# discreetly COMMAND…   a parser quotes the line that it refuses
discreetly() { said=$("$@" 2>&1) || { printf '%s\n' "$said" | masked >&2; exit 1; }; }

keep_former() {
  for file in "$f" "/etc/$1/daemons"; do [ ! -e "$file" ] || { cp -p "$file" "$file.kiln-former" && sync "$file.kiln-former"; }; done
  ran=$(systemctl show -P ActiveState "$1.service")
  enabled=$(systemctl show -P UnitFileState "$1.service")
  echo "$ran $enabled" >"/etc/kiln/$1.was"
  sync "/etc/kiln/$1.was"
}

keep_edited() {
  [ ! -e "$f" ] || masked "$f" | cmp -s - "/etc/kiln/$1.conf" || masked "$f" >"$f.kiln-edited-$(date -u +%Y%m%dT%H%M%SZ)"
}

# Sessions stay where they can. birdc ends well whatever the daemon says.
load_bird() {
  state=$(systemctl show -P ActiveState bird.service)
  [ "$state" = active ] || { reset_and_start restart bird.service; return; }
  said=$(birdc configure)
  case $said in *Reconfigur*) birdc enable all ;; *) printf '%s\n' "$said" >&2 && exit 1 ;; esac
}

# frr-reload.py would have the password in its log, and in arguments.
load_frr() {
  sed -i -E 's/^(bgpd|bfdd)=no/\1=yes/' /etc/frr/daemons
  reset_and_start restart frr.service
  deadline=$(($(date +%s) + 60))
  until frr_has_loaded && frr_runs_with >/etc/kiln/frr.running; do
    [ "$(date +%s)" -lt "$deadline" ] || { echo 'FRR did not load its configuration within 60 s: check the journal of frr.service' >&2 && exit 1; }
    sleep 1
  done
}

# The unit is active as soon as all daemons answer. On a busy host, the script with which watchfrr starts them is then still
# sending them the configuration.
frr_has_loaded() {
  said=$(timeout 10 vtysh -d watchfrr -c 'show watchfrr') || return 1
  case $said in *'restart running'*) return 1 ;; esac
}

# release_bgp DAEMON   needs start_limit.sh
release_bgp() {
  f=/etc/$1/$1.conf
  [ -e "/etc/kiln/$1.was" ] || exit 10
  read -r ran enabled <"/etc/kiln/$1.was" || true
  state=$(systemctl show -P ActiveState "$1.service")
  [ "$state" = inactive ] || systemctl stop "$1.service"
  if [ -e "$f.kiln-former" ] || grep -qs '^. made by kiln for ' "$f"; then keep_edited "$1" && rm -f "$f"; fi
  for file in "$f" "/etc/$1/daemons"; do [ ! -e "$file.kiln-former" ] || mv -fT "$file.kiln-former" "$file"; done
  ! grep -qs kilnvrf "$f.sav" || rm "$f.sav" # of vtysh's `write`
  state=$(systemctl show -P UnitFileState "$1.service")
  [ "$enabled" = enabled ] || [ "$state" != enabled ] || systemctl --quiet disable "$1.service"
  [ "$ran" != active ] || [ ! -e "$f" ] || reset_and_start start "$1.service"
  rm -f "/etc/kiln/$1.conf" "/etc/kiln/$1.running" "/etc/kiln/$1.loading" "/etc/kiln/$1.was"
}
