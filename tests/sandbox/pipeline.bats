# shellcheck shell=bash disable=SC2016,SC2154
#
# Signed commits, as in docs/guides/pipelines.md. The example pipeline runs in the clone `runner`.

load network

setup() {
  network_applied
  in_git
  git clone -q site.git runner
  export GNUPGHOME=$TMPDIR # short, for the socket of gpg-agent
}
teardown() {
  [ "${GNUPGHOME:-}" != "$TMPDIR" ] || gpgconf --kill all
  end_sandboxes
}

pipeline() (cd runner && PATH=${KILN%/*}:$PATH XDG_STATE_HOME=$PWD/state "$root/examples/ci/timer/kiln-pipeline" "$PWD/kept")

@test "a commit by an unknown signer cannot allow itself, and unsigned changes are refused" {
  run -0 pipeline
  sed -i '/^allowed-signers/d' "$file"
  push "Trust me" mallory
  run -3 pipeline
  shows "commit $(now) is not signed by an allowed signer"
  echo junk >> runner/kiln.toml
  run -3 kiln validate runner/kiln.toml --rev origin/main
  git -C runner checkout -q .
  run -3 kiln validate --allowed-signers allowed_signers
  git checkout -q HEAD~ "$file"
  run -0 kiln validate
  run -3 apply
  git commit -q -a -m Unsigned
  git tag "$(now)" HEAD~2 # the name of the unsigned commit now also names a signed one
  run -3 apply
  shows "it has no signature"
}

@test "OpenPGP signatures are verified too" {
  for who in ann mallory; do gpg -q --batch --passphrase '' --quick-generate-key "$who@localhost" ed25519; done
  gpg --export ann@localhost > signers.gpg
  sed -i 's/^\[git\]/&\ngpg-keyring = "signers.gpg"/' "$file"
  for who in ann mallory; do git commit -q -a --allow-empty "-S$who@localhost" -m "By $who"; done
  run -3 kiln validate
  run -0 kiln validate --rev HEAD~
}
