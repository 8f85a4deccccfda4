# The programs of [clients].
# shellcheck disable=SC2154 # patience is set by the script that calls a look

# look_at_incus   lines:
#
#     link PATH TARGET     for each TLS file of Incus that is a symbolic link
#     file PATH            for each one that is something else
#     state STATE          missing, stopped, idle (its socket starts it on demand) or running
#     northbound REMOTES   if it runs
#     override KEY         for each option that Incus prefers to a TLS file; the value may be a secret
look_at_incus() {
  for file in /etc/ovn/key_host /etc/ovn/cert_host /etc/ovn/ovn-central.crt; do
    if [ -L "$file" ]; then
      printf 'link %s %s\n' "$file" "$(readlink -- "$file")"
    elif [ -e "$file" ]; then
      printf 'file %s\n' "$file"
    fi
  done
  command -v incus >/dev/null || { echo 'state missing' && return; }
  service=$(systemctl show -P ActiveState incus.service) && socket=$(systemctl show -P ActiveState incus.socket) || return 1
  if [ "$service" = active ]; then
    remotes=$(timeout "$patience" incus --force-local config get network.ovn.northbound_connection 2>&1) ||
      { echo "Incus does not answer: ${remotes:-timed out}" && return 1; }
    printf 'state running\nnorthbound %s\n' "$remotes"
    options=$(timeout "$patience" incus --force-local config show) || return
    printf '%s\n' "$options" | sed -n 's/^  \(network\.ovn\.\(ca_cert\|client_cert\|client_key\)\):.*/override \1/p'
  elif [ "$socket" = active ]; then
    echo 'state idle'
  else
    echo 'state stopped'
  fi
}

# link_file PATH TARGET   without a TARGET, it deletes a link into /etc/kiln
link_file() {
  target=$([ ! -L "$1" ] || readlink -- "$1")
  if [ -z "$2" ]; then
    case $target in /etc/kiln/*) exec rm -- "$1" ;; *) exit 10 ;; esac
  fi
  [ "$target" != "$2" ] || exit 10
  [ -L "$1" ] || [ ! -e "$1" ] || { echo "$1 exists and is not a symbolic link" >&2; exit 1; }
  umask 022
  mkdir -p -- "${1%/*}"
  ln -sfn -- "$2" "$1.kiln-new"
  mv -fT -- "$1.kiln-new" "$1"
}

# set_incus_option KEY VALUE
set_incus_option() {
  if value=$(timeout 120 incus --force-local config get "$1") && [ "$value" = "$2" ]; then exit 10; fi
  timeout 120 incus --force-local config set "$1=$2" || { echo "Incus did not accept $1" >&2; exit 1; }
}

# restart_client DIRECTORY SETTINGS UNIT…   SETTINGS as printf(1) has it for %b; needs start_limit.sh
#
# The record is written last, so a run that is killed before it restarts the units again.
restart_client() {
  certificate=$(sha256sum <"$1/cert.pem")
  trusted=$(sha256sum </etc/kiln/pki/ca.pem)
  record=$1/loaded
  pending=$1/restarting
  loaded="${2}certificate ${certificate%% *}\ntrusted-ca ${trusted%% *}\n"
  if printf %b "$loaded" | cmp -s - "$record"; then exit 10; fi
  shift 2
  for unit; do
    # One that has failed may have failed for lack of these files. One that ended after a restart was not stopped.
    state=$(systemctl show -p ActiveState --value -- "$unit")
    case $state in
      inactive | deactivating) grep -qsFx -- "$unit" "$pending" || continue ;;
    esac
    (umask 022 && printf '%s\n' "$unit" >>"$pending")
    if reset_and_start restart "$unit"; then
      # systemctl does not wait for a simple service, which may end at once.
      started=$(systemctl show -p ActiveState,InvocationID -- "$unit")
      sleep 3
      now=$(systemctl show -p ActiveState,InvocationID -- "$unit")
      case $now in *ActiveState=active*) [ "$now" != "$started" ] || continue ;; esac
      echo "$unit ended soon after its restart" >&2
    fi
    journalctl --no-pager -q -n 5 -o cat -u "$unit" >&2 || true
    exit 1
  done
  rm -f -- "$pending"
  write_file "$record" 644 "$loaded"
}
