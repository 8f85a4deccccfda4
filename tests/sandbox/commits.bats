# shellcheck shell=bash disable=SC2016,SC2154
#
# The configuration is in git, as in docs/guides/pipelines.md.

load network

setup() {
  network_applied
  git init -q -b main
  git add "$file"
  git commit -q -m First
}

# commit_switch NAME: commits and applies one more switch.
commit_switch() {
  echo "[switches.$1]" >> "$file"
  git commit -q -a -m "Add $1"
  run -0 apply
}

@test "apply records the commit, and a commit without other changes is not drift" {
  run -0 kiln plan --detailed-exitcode
  run -0 apply
  [ "$(record commit)" = "$(now)" ]
  assert_converged
  run -0 kiln status
  shows "last applied commit: $(now)"
}

@test "an older checkout is refused" {
  commit_switch newer
  newer=$(now)
  git checkout -q HEAD~
  run -2 kiln plan --detailed-exitcode
  shows "commit $newer was applied last, and the configuration is at $(now), which is older: run \`git pull\`"
  run -4 apply
  shows "nothing was changed"
  run -0 has_switch newer
  git checkout -q main
  assert_converged
}

@test "--rev applies a commit without a checkout, and --allow-older rolls back" {
  commit_switch newer
  run -2 kiln plan --rev HEAD~ --allow-older --detailed-exitcode
  run -0 apply --rev HEAD~ --allow-older
  run ! has_switch newer
  [ "$(record commit)" = "$(now HEAD~)" ]
  run -0 apply --rev main
  assert_converged
}

@test "a pipeline applies only committed changes" {
  apply
  echo '# not committed' >> "$file"
  CI=true run -3 apply
  shows "the configuration has uncommitted changes ($(now)-dirty)"
  kiln plan -o dirty.plan
  CI=true run -3 kiln apply dirty.plan
  CI=true run -0 apply --rev HEAD
  git checkout -q "$file"
  assert_converged
}

@test "a pipeline outside git gets a warning, unless it requires a commit" {
  apply
  rm -rf .git
  echo '[switches.exported]' >> "$file"
  CI=true run -3 apply --require-clean
  CI=true run -0 apply
  shows "was applied last, but the configuration is not in a git commit"
  has_switch exported
  echo '[switches.saved]' >> "$file"
  kiln plan -o exported.plan
  CI=true run -0 kiln apply exported.plan
  has_switch saved
  echo '[git]' >> "$file"
  CI=true run -3 apply
}

@test "a pipeline that edits its configuration only gets a warning if the last apply had uncommitted changes too" {
  apply
  echo '# generated' >> "$file"
  run -0 apply
  echo '# generated again' >> "$file"
  CI=true run -0 apply
  shows "warning: the configuration has uncommitted changes"
  kiln plan -o dirty.plan
  CI=true run -0 kiln apply dirty.plan
  git checkout -q "$file"
  run -0 apply
}

@test "a squash merge is newer than its deleted branch, and the commit before it is not" {
  apply
  git checkout -q -b topic
  commit_switch squashed
  applied=$(now)
  git checkout -q main
  git merge --squash topic
  git commit -q -m Squashed
  git branch -D topic
  git reflog expire --expire=now --all
  git gc --quiet --prune=now
  run ! git cat-file -e "$applied"
  run -4 apply --rev HEAD~
  shows "does not contain its changes"
  git revert --no-edit HEAD
  run -0 apply
  [ "$(record commit)" = "$(now)" ]
}

@test "--require-clean accepts a committed configuration from its subdirectory" {
  mkdir site
  cp "$file" site/other.toml
  git add site
  git commit -q -m 'Add a subdirectory'
  cd site
  run -0 kiln validate other.toml --require-clean
}
