# shellcheck shell=bash disable=SC2154
#
# The file is in git: docs/guides/git.md, on real hosts.
# bats file_tags=often

# shellcheck source=common.bash
load common

setup_file() { lab_deployed; }
teardown_file() { lab_teardown; }
setup() { the_file; }

commit() { git -c user.name=kiln -c user.email=kiln@localhost -c init.defaultBranch=main "$@" > /dev/null; }
live() { on n1 ovn-nbctl get NB_Global . external_ids:kiln-commit | tr -d '"'; }
now() { git rev-parse --short=12 HEAD; }

@test "a commit that is applied is remembered, and one that changes nothing else is no drift" {
  printf '%s\n' '*' '!kiln.toml' > .gitignore
  commit init
  commit add kiln.toml
  commit commit -m first
  run -0 kiln plan "$file" --detailed-exitcode
  run -0 apply
  [ "$(live)" = "$(now)" ]
  assert_converged
  run -0 kiln status "$file"
  shows "last applied commit: $(now)"
}

@test "an older checkout takes nothing away" {
  sed -i '/^\[switches\.ls1\.ports\.vm2\]/i [switches.newer]\n' "$file"
  commit commit -a -m second
  run -0 apply
  newer=$(now)
  commit checkout HEAD~
  run -2 kiln plan "$file" --detailed-exitcode
  shows "commit $newer was applied last, and the configuration is at $(now), which is older: run \`git pull\`"
  run -4 apply
  shows "nothing was changed"
  run -0 on n1 ovn-nbctl get Logical_Switch newer name
  commit checkout main
  assert_converged
}

@test "a commit is applied without a checkout, and back on purpose" {
  run -2 kiln plan "$file" --rev HEAD~ --allow-older --detailed-exitcode
  run -0 apply --rev HEAD~ --allow-older
  run ! on n1 ovn-nbctl get Logical_Switch newer name
  [ "$(live)" = "$(git rev-parse --short=12 HEAD~)" ]
  run -0 apply --rev main
  assert_converged
}

@test "a pipeline applies what is committed, and nothing else" {
  echo '# not committed' >> "$file"
  run -3 env CI=true "$KILN" apply "$file" --auto-approve
  shows "the configuration has uncommitted changes ($(now)-dirty)"
  kiln plan "$file" -o dirty.plan
  run -3 env CI=true "$KILN" apply dirty.plan
  run -0 env CI=true "$KILN" apply "$file" --auto-approve --rev HEAD
  commit checkout "$file"
  assert_converged
}

@test "a pipeline that edits its file gets a warning, unless the last apply was from a clean commit" {
  echo '# generated' >> "$file"
  run -0 apply
  echo '# generated again' >> "$file"
  run -0 env CI=true "$KILN" apply "$file" --auto-approve
  shows "warning: the configuration has uncommitted changes"
  kiln plan "$file" -o dirty.plan
  run -0 env CI=true "$KILN" apply dirty.plan
  commit checkout "$file"
  run -0 apply
}

@test "a squash merge is newer than its deleted branch, and the commit before it is not" {
  commit checkout -b topic
  sed -i '/^\[switches\.ls1\.ports\.vm2\]/i [switches.squashed]\n' "$file"
  commit commit -a -m 'On a branch'
  run -0 apply
  applied=$(now)
  commit checkout main
  commit merge --squash topic
  commit commit -m Squashed
  commit branch -D topic
  commit reflog expire --expire=now --all
  commit gc --quiet --prune=now
  run ! git cat-file -e "$applied"
  run -4 apply --rev HEAD~
  shows "does not contain its changes"
  commit revert --no-edit HEAD
  run -0 apply
  [ "$(live)" = "$(now)" ]
}

@test "a run about one node records its commit, and a plan from before that is stale" {
  on n1 ovn-nbctl ls-del newer
  run -0 kiln plan "$file" -o before.plan
  commit commit --allow-empty -m 'Later'
  run -0 apply --node n1
  [ "$(live)" = "$(now)" ]
  run -5 kiln apply before.plan
  shows "last applied commit"
  run -0 apply
  assert_converged
}

@test "a file in a folder of the repository is clean from there, too" {
  mkdir site
  cp "$file" site/other.toml
  commit add -f site
  commit commit -m 'In a folder'
  cd site
  run -0 kiln validate other.toml --require-clean
}
