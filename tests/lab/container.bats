#!/usr/bin/env bats
# packaging/Containerfile: its steps run in a fresh Debian root, and the jobs of the example pipelines run in the result.
# No container engine is involved.
# shellcheck disable=SC2016,SC2154 # the scripts for the image contain `$`; common.bash sets $root

# bats file_tags=online
load common

setup_file() {
  lab_named
  the_file
  "$root/packaging/archive" context
  "$root/tests/packaging/build_image.py" "$root/packaging/Containerfile" context image "$(debian_13_mirror)"
  # A runner creates the checkout as one user, and runs the job as another.
  mkdir image/work
  in_image 0 'kiln init --network
    commit() { git -c user.name=test -c user.email=test@example.net commit -qam "$1"; }
    git init -q; git add kiln.toml; commit First
    git update-ref refs/remotes/origin/main HEAD
    printf "\n[switches.added]\nsubnet = \"10.9.0.0/24\"\n" >> kiln.toml; commit Second
    chown -R 1001 .; chmod 777 .'
}
setup() { the_file; }
teardown() { :; }

debian_13_mirror() (
  # shellcheck disable=SC2317 # base.sh calls it
  die() { echo "$1" >&2; exit 1; }
  # shellcheck source=/dev/null
  . "$root/lab/base.sh"
  mirror_for trixie
)

# in_image UID SCRIPT [VARIABLE=VALUE…]: without a network, and without capabilities unless root's usual ones in a container.
in_image() {
  local capabilities=-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,+net_bind_service,+sys_chroot
  unshare --net --pid --fork --kill-child --root=image --wd=/work --mount-proc \
    /usr/bin/setpriv --reuid "$1" --regid "$1" --clear-groups --no-new-privs --bounding-set "$capabilities" \
    /usr/bin/env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin HOME=/ CI=true "${@:3}" sh -ec "$2"
}

# Prints the kiln commands of a job, which must use the image.
job() { # FORGE NAME
  /usr/bin/python3 -c '
import sys, yaml
pipeline = yaml.safe_load(open(sys.argv[1]))
job = pipeline.get("jobs", pipeline)[sys.argv[2]]
assert "KILN_IMAGE" in job.get("container", job.get("image", "")), job
print(*job.get("script", [step["run"] for step in job.get("steps", []) if "run" in step]), sep="\n")' "$root/examples/ci/$1.yml" "$2"
}

@test "kiln test passes and fails in the image, as root and as a user without a name" {
  for uid in 0 54321; do
    run -0 in_image "$uid" 'kiln test'
    shows "2 checks passed"
  done
  sed 's/^ingress = .*/ingress = [{ from = "web\/*", tcp = [22, 5432] }]/' image/work/kiln.toml > image/work/wrong.toml
  run -1 in_image 54321 'kiln test wrong.toml'
  shows "FAILED nobody reaches SSH on the database"
  rm image/work/wrong.toml
}

@test "the hosted jobs of the GitHub pipeline run in it as root" {
  for name in validate test; do
    script=$(job github "$name")
    run -0 in_image 0 "$script" GITHUB_BASE_REF=main GITHUB_STEP_SUMMARY=summary.md
  done
  grep -q '"version": *"2.1.0"' image/work/kiln.sarif
  grep -q 'passed' image/work/summary.md
  rm image/work/{kiln.sarif,summary.md}
}

@test "the hosted jobs of the GitLab pipeline run in it as another user" {
  for name in validate test; do
    script=$(job gitlab "$name")
    run -0 in_image 54321 "$script" CI_MERGE_REQUEST_DIFF_BASE_SHA=HEAD~
  done
  grep -q '<testcase' image/work/kiln-test.xml
}

@test "a user who is not in /etc/passwd is named by LOGNAME" {
  run -0 in_image 54321 'kiln sandbox run -- sh -ec "kiln apply --sandbox --auto-approve; kiln history --sandbox"' \
    LOGNAME=ann XDG_STATE_HOME=/tmp/state
  shows "ann@"
}

@test "without apt, sandbox fetch accepts the installed OVN, but not as another release" {
  rm image/usr/bin/apt-get
  run -0 in_image 54321 'kiln sandbox fetch'
  shows "OVN 25.03.* is already installed"
  run -1 in_image 54321 'kiln sandbox fetch --ovn 26.03'
  shows "cannot download OVN 26.03"
}
