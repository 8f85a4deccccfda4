# shellcheck shell=bash disable=SC2154
# The suite's folder is Ann's clone of site.git; she signs her commits.

export GIT_AUTHOR_NAME=Ann GIT_AUTHOR_EMAIL=ann@localhost GIT_COMMITTER_NAME=Ann GIT_COMMITTER_EMAIL=ann@localhost
export GIT_CONFIG_GLOBAL=/dev/null

in_git() {
  local who
  for who in ann mallory; do ssh-keygen -q -t ed25519 -N '' -f "$who"; done
  echo "ann@localhost $(< ann.pub)" > allowed_signers
  printf '\n[git]\nallowed-signers = "allowed_signers"\n' >> "$file"
  git init -q -b main --bare site.git
  git init -q -b main
  git add "$file" allowed_signers
  [ ! -d pki ] || git add pki
  git remote add origin "$PWD/site.git"
  push First
}

# push MESSAGE [KEY]
push() {
  git -c gpg.format=ssh commit -q -a --allow-empty "-S$PWD/${2:-ann}" -m "$1"
  git push -q -u origin main
}
now() { git rev-parse --short=12 "${1:-HEAD}"; }
has_switch() { on n1 ovn-nbctl get Logical_Switch "$1" name; }
