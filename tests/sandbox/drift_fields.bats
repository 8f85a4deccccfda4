# shellcheck shell=bash disable=SC2016,SC2154
# bats file_tags=extended
#
# Changes every column and mark of every row kind by hand. Each edit must add exactly one attribute to the plan, and one
# apply must revert them all. The last two scenarios fail if a field has no case, so they need the whole file to run.

load network

setup() {
  every_kind 26.03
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
  apply || [ $? = 7 ] # a gateway is unhealthy until ovn-controller has claimed it again
  fields > seen
  diff /dev/null seen
  eventually 60 assert_converged
}

catalog() { "$root/tests/meta/drift_cases.py" --catalog; }
row_cases() { grep -vE '^(#|$)' "$BATS_TEST_DIRNAME/drift_rows.txt"; }
# first_of KIND: the first resource of this kind that has a case.
first_of() { row_cases | awk -v kind="$1/" 'index($1, kind) == 1 && !found++ { print $1 } END { exit !found }'; }

# row_of RESOURCE: prints "TABLE UUID" of the row that has its mark.
row_of() {
  local table uuid
  table=$(catalog | awk -v kind="${1%%/*}" '$1 == kind { print $2 }')
  uuid=$(ovn-nbctl get NB_Global . external_ids | sed -nE "s|.*kiln-owner-([0-9a-f-]+)=\"lab:$1\".*|\1|p")
  [ -n "$uuid" ] || uuid=$(ovn-nbctl --bare --columns=_uuid find "$table" "external_ids:kiln-owner=\"lab:$1\"")
  [ -n "$uuid" ] || { echo "no row of $table has the mark of $1" >&2; return 1; }
  echo "$table $uuid"
}

# mark_of "TABLE UUID" KEY: prints "TABLE RECORD KEY" for one mark. NB_Global holds those of tables without external_ids.
mark_of() {
  if ovn-nbctl get "${1% *}" "${1#* }" external_ids > /dev/null 2>&1; then echo "$1 $2"; else echo "NB_Global . $2-${1#* }"; fi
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
    read -r table record key <<< "$(mark_of "$row" kiln-protect)"
    changed "$resource" protect "ovn-nbctl set $table $record external_ids:$key=true"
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
    read -r table record key <<< "$(mark_of "$row" kiln-owner)"
    ovn-nbctl remove "$table" "$record" external_ids "$key"
    fields > seen
    ovn-nbctl set "$table" "$record" "external_ids:$key=lab:$resource"
    grep "^$resource"$'\t' seen
    printf '%s\tkiln-owner\n' "$resource" >> "$covered"
  done
  assert_converged
}

@test "an edit of a global option or of the list of managed options is drift" {
  apply
  changed global-options/lab options:mac_binding_removal_limit "ovn-nbctl set NB_Global . options:mac_binding_removal_limit=1"
  changed global-options/lab kiln-keys "ovn-nbctl remove NB_Global . external_ids kiln-options-lab"
  revert_all
}

@test "every column and mark in the catalog has a case" {
  "$root/tests/meta/drift_cases.py" --ran "$covered"
}

@test "every field of the first plan has a case" {
  by_kind() { sed -E 's#^([a-z-]+)/[^\t]*\t#\1 #' | LC_ALL=C sort -u; }
  # tests/lab/drift_fields.bats has the cases for the deployment's own record. The action of a band has only one value.
  fields | by_kind | grep -vE '^(deployment |meter-band action$)' > planned
  by_kind < "$covered" > edited
  LC_ALL=C run -0 comm -23 planned edited
  [ -z "$output" ]
}
