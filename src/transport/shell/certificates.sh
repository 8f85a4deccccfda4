# A daemon's key and certificate. DIRECTORY is a link to a folder DIRECTORY.SUFFIX with key.pem and cert.pem.

# request_certificate DIRECTORY SUFFIX SUBJECT OWNER ALTERNATIVE-NAMES USAGES   a new folder with a key; prints the request
request_certificate() {
  n=$1.$2
  [ "$4" = root ] || id -- "$4" >/dev/null
  umask 022
  mkdir -p -- "$n"
  umask 077
  openssl req -new -sha384 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -nodes -keyout "$n/key.pem" -utf8 -subj "$3" \
    ${5:+-addext "subjectAltName=$5"} ${6:+-addext "extendedKeyUsage=$6"}
  chown -- "$4" "$n/key.pem"
}

# install_certificate DIRECTORY SUFFIX CERTIFICATE
install_certificate() {
  n=$1.$2
  [ -s "$n/key.pem" ]
  umask 022
  printf %s "$3" >"$n/cert.pem"
  for record in "$1/loaded" "$1/restarting"; do [ ! -f "$record" ] || cp -- "$record" "$n/"; done # see restart_client
  sync "$n/cert.pem" "$n/key.pem"
  switch_certificate "$1"
}

# link_certificate DIRECTORY KEY CERTIFICATE
link_certificate() {
  public=$(openssl x509 -noout -pubkey -in "$3")
  [ "$(openssl pkey -pubout -passin pass: -in "$2")" = "$public" ] || { echo "$2 is not the key of $3" >&2; exit 1; }
  [ "$(readlink "$1/key.pem" "$1/cert.pem"; cat "$1/from" 2>/dev/null)" != "$(printf '%s\n' "$2" "$3" "$2" "$3")" ] || exit 10
  umask 022
  n=$(mktemp -d "$1.XXXXXXXX")
  chmod 755 "$n"
  ln -s -- "$2" "$n/key.pem"
  ln -s -- "$3" "$n/cert.pem"
  printf '%s\n' "$2" "$3" >"$n/from"
  sync "$n" "$n/from"
  switch_certificate "$1"
}

# switch_certificate DIRECTORY   to the folder $n
switch_certificate() {
  # One rename changes both names at once: OVS re-reads only when key and certificate have changed.
  ln -sfn -- "${n##*/}" "$1.kiln-new"
  mv -fT -- "$1.kiln-new" "$1"
  for old in "$1".*; do [ "$old" = "$n" ] || rm -rf -- "$old"; done
}

# remove_certificate DIRECTORY   the link goes last: by it a killed run is found
remove_certificate() {
  [ -e "$1" ] || [ -L "$1" ] || exit 10
  for old in "$1".*; do rm -rf -- "$old"; done
  rm -rf -- "$1"
}
