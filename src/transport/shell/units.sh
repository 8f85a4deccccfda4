# What systemctl(1) changes.

# change_unit VERB UNIT   only saved plans of earlier releases have the verb reset-failed
change_unit() {
  case $1 in
    start | restart)
      start_unit "$1" "$2"
      forget_old_text "$2"
      return
      ;;
    stop)
      [ "$(systemctl show -p LoadState --value -- "$2")" != not-found ] || { forget_old_text "$2"; exit 10; }
      systemctl --quiet stop -- "$2"
      forget_old_text "$2"
      return
      ;;
    disable)
      # Its file may have gone in a run before. systemctl then says nothing, and may exit with 1.
      listed=$(systemctl list-unit-files --no-legend -- "$2" 2>&1) || [ $? = 1 ]
      [ -n "$listed" ] || exit 10
      ;;
    # What is masked until the next boot is masked apart from that.
    unmask) systemctl --quiet --no-reload unmask --runtime -- "$2" ;;
  esac
  systemctl --quiet "$1" -- "$2"
}

# forget_old_text UNIT   removes the mark of write_file
forget_old_text() { [ ! -e "/run/$1.outdated" ] || rm -f -- "/run/$1.outdated"; }

# start_unit VERB UNIT   says why it does not start; needs start_limit.sh
start_unit() {
  if ! reset_and_start "$1" "$2"; then
    systemctl --no-pager --lines=0 status -- "$2" >&2 || true
    journalctl --no-pager -q -n 5 -o cat -u "$2" >&2 || true
    exit 1
  fi
  # A condition that does not hold makes `start` succeed without starting anything: say so.
  case $(systemctl show -p ActiveState -p ConditionResult -- "$2") in
    *ActiveState=inactive*ConditionResult=no* | *ConditionResult=no*ActiveState=inactive*)
      echo 'the unit was not started because one of its conditions is not met' >&2
      exit 1
      ;;
  esac
}

# reboot_from BOOT-ID   a second one on its way down is the same one
reboot_from() {
  read -r boot </proc/sys/kernel/random/boot_id
  [ "$boot" = "$1" ] || exit 10
  systemctl reboot
}
