# shellcheck shell=bash disable=SC2016,SC2034 # the caller uses $as_control
# The machine on which the samples were recorded, so that they do not name a real one.

export KILN_CA_PASSPHRASE='passphrase of the sample CA' PROVIDER_PASSWORD='password of the sample provider'

# Sets the array $as_control to a command that runs KILN on a machine `control`, with WORK/site as /srv/site.
control_machine() { # KILN WORK
  mkdir -p "$2"/{site,home}
  cp "$1" "$2/kiln"
  as_control=(unshare --uts --mount sh -ec 'hostname control; mount --bind "$0" /srv; cd /srv/site; exec "$@"' "$2"
    env -u CI -u XDG_STATE_HOME HOME=/srv/home /srv/kiln)
}

# Prints a script that gives a node the command and the unit of Incus, as far as kiln uses them.
incus_stand_in() {
  cat << 'SH'
printf '%s\n' '#!/bin/sh' 'case $3 in get) cat /var/lib/incus-option ;; set) echo "${4#*=}" > /var/lib/incus-option ;; esac' > /usr/bin/incus
chmod 755 /usr/bin/incus
: > /var/lib/incus-option
printf '[Service]\nExecStart=/bin/sh -c "test -e /run/incus-ends || exec sleep infinity"\n' > /etc/systemd/system/incus.service
systemctl daemon-reload
systemctl start incus.service
SH
}
