# shellcheck shell=bash disable=SC2016,SC2154
#
# Changes every column and mark of every row kind by hand. Each edit must add exactly one attribute to the plan, and one
# apply must revert them all. The last two scenarios fail if a field has no case, so they need the whole file to run.

load network

setup() {
  network_configured
  cat "$BATS_TEST_DIRNAME/drift_rows.toml" >> "$file"
  covered=$BATS_FILE_TMPDIR/covered
  : > expected
}

# Prints "RESOURCE<TAB>ATTRIBUTE" for each planned change, sorted.
fields() {
  kiln plan "$file" --json 2> plan.err | python3 -c '
import json, sys
for change in json.load(sys.stdin)["changes"]:
    if change["verb"] == "unchanged": continue
    for a in change["attributes"] or [{"path": change["verb"] + ": " + str(change["why"])}]:
        print(change["resource"], a["path"], sep="\t")' | LC_ALL=C sort
}

# changed RESOURCE ATTRIBUTE COMMAND: the command adds this attribute to the plan, and nothing else.
changed() {
  bash -c "$3"
  printf '%s\t%s\n' "$1" "$2" >> expected
  LC_ALL=C sort -u -o expected expected
  fields > seen
  diff expected seen || { printf 'after: %s\n' "$3" >&2; cat plan.err >&2; return 1; }
}

revert_all() {
  cat expected >> "$covered"
  run -0 apply
  assert_converged
}

catalog() { "$root/tests/meta/drift_cases.py" --catalog; }
row_cases() { grep -vE '^(#|$)' "$BATS_TEST_DIRNAME/drift_rows.txt"; }
# first_of KIND: the first resource of this kind that has a case.
first_of() { row_cases | awk -v kind="$1/" 'index($1, kind) == 1 && !found++ { print $1 } END { exit !found }'; }

# row_of RESOURCE: prints "TABLE UUID" of the row that has its mark.
row_of() {
  local table uuid
  table=$(catalog | awk -v kind="${1%%/*}" '$1 == kind { print $2 }')
  uuid=$(ovn-nbctl --bare --columns=_uuid find "$table" "external_ids:kiln-owner=\"lab:$1\"")
  [ -n "$uuid" ] || { echo "no row of $table has the mark of $1" >&2; return 1; }
  echo "$table $uuid"
}

@test "an edit of any column of any row kind is drift" {
  local -A rows
  apply
  mapfile -t cases < <(row_cases)
  for line in "${cases[@]}"; do
    read -r resource attribute verb arguments <<< "$line"
    [ -n "${rows[$resource]:-}" ] || rows[$resource]=$(row_of "$resource")
    changed "$resource" "$attribute" "ovn-nbctl $verb ${rows[$resource]} $arguments"
  done
  revert_all
}

@test "an edit of the protection or the list of managed keys of any row kind is drift" {
  apply
  mapfile -t kinds < <(catalog)
  for line in "${kinds[@]}"; do
    resource=$(first_of "${line%% *}")
    row=$(row_of "$resource")
    changed "$resource" protect "ovn-nbctl set $row external_ids:kiln-protect=true"
    [[ $line != *kiln-keys* ]] || changed "$resource" kiln-keys "ovn-nbctl set $row external_ids:kiln-keys=options:absent"
  done
  revert_all
}

@test "a row of any kind that loses its owner mark is no longer up to date" {
  apply
  mapfile -t kinds < <(catalog)
  for line in "${kinds[@]}"; do
    resource=$(first_of "${line%% *}")
    row=$(row_of "$resource")
    ovn-nbctl remove "${row% *}" "${row#* }" external_ids kiln-owner
    fields > seen
    ovn-nbctl set "${row% *}" "${row#* }" "external_ids:kiln-owner=lab:$resource"
    grep "^$resource"$'\t' seen
    printf '%s\tkiln-owner\n' "$resource" >> "$covered"
  done
  assert_converged
}

@test "every column and mark in the catalog has a case" {
  "$root/tests/meta/drift_cases.py" --ran "$covered"
}

@test "every field of the first plan has a case" {
  by_kind() { sed -E 's#^([a-z-]+)/[^\t]*\t#\1 #' | LC_ALL=C sort -u; }
  # tests/lab/drift_fields.bats has the cases for the deployment's own record.
  fields | by_kind | grep -v '^deployment ' > planned
  by_kind < "$covered" > edited
  LC_ALL=C run -0 comm -23 planned edited
  [ -z "$output" ]
}
