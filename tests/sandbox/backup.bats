# shellcheck shell=bash disable=SC2016,SC2154
#
# Retention and encryption of backups, and the checks before a restore. tests/lab/backup.bats copies databases from hosts.

load network

setup() {
  network_configured
  printf '[southbound]\nremote = "%s"\n' "$OVN_SB_DB" >> "$file"
  apply
  backup=$(kiln backup --json | field folder)
}

port_rows() { ovn-nbctl --format=csv --no-headings --columns=_uuid,name,addresses,port_security,external_ids list Logical_Switch_Port | sort; }

@test "restore changes nothing without the cluster's name" {
  before=$(port_rows)
  ovn-nbctl lsp-del ls1-vm2
  run -4 kiln restore "$backup" --db nb
  [[ $output == *"Logical_Switch_Port"*"use --name"*"nothing was changed"* ]]
  run -4 kiln restore "$backup" --db nb --name other
  [ "$(port_rows | wc -l)" = 1 ]
  run -0 kiln restore "$backup" --db nb --name lab
  [ "$before" = "$(port_rows)" ]
}

@test "restore refuses another cluster's backup, a modified file and a newer schema" {
  cp -r "$backup" theirs
  sed -i 's/"cluster": "lab"/"cluster": "other"/' theirs/backup.json
  run -1 kiln restore theirs --name lab
  [[ $output == *'is a backup of cluster `other`'*"nothing was changed"* ]]
  cp -r "$backup" changed
  sed -i 's/ls1-vm1/ls1-vm9/' changed/OVN_Northbound.db
  run -1 kiln restore changed --name lab
  [[ $output == *"was modified after the backup"*"nothing was changed"* ]]
  cp -r "$backup" newer
  python3 - newer <<'PY'
import hashlib, json, pathlib, re, sys
folder = pathlib.Path(sys.argv[1])
path = folder / "OVN_Northbound.db"
head, rest = path.read_bytes().split(b"\n", 1)
schema, rows = rest[: int(head.split()[2])], rest[int(head.split()[2]):]
schema = re.sub(rb'"version":"7\.\d+\.\d+"', b'"version":"7.99.0"', schema)
path.write_bytes(b"OVSDB JSON %d %s\n" % (len(schema), hashlib.sha1(schema).hexdigest().encode()) + schema + rows)
manifest = json.loads((folder / "backup.json").read_text())
manifest["databases"][0]["sha256"] = hashlib.sha256(path.read_bytes()).hexdigest()
(folder / "backup.json").write_text(json.dumps(manifest))
PY
  run -1 kiln restore newer --db nb --name lab
  [[ $output == *"schema 7.99.0 is newer than the running"*"upgrade OVN first"* ]]
  assert_converged
}

@test "a backup that is a log of transactions, as --survivor used to write, is restored" {
  copy=$backup/OVN_Northbound.db
  ovsdb-tool transact "$copy" '["OVN_Northbound", {"op": "update", "table": "Logical_Switch_Port",
    "where": [["name", "==", "ls1-vm2"]], "row": {"addresses": "unknown"}}]'
  sum=$(sha256sum "$copy")
  sed -i "s/$(field databases.0.sha256 < "$backup/backup.json")/${sum%% *}/" "$backup/backup.json"
  run -0 kiln restore --drill "$backup"
  run -0 kiln restore "$backup" --name lab
  [ "$(ovn-nbctl lsp-get-addresses ls1-vm2)" = unknown ]
  sha256sum --check <<< "$sum"
}

@test "encrypted backups are pruned to the newest, and need the key for a drill or a restore" {
  for key in key other; do age-keygen -o "$key"; done
  age-keygen -y key > recipients
  for round in 1 2 3 4; do
    newest=$(kiln backup --keep 2 --to kept --encrypt-to recipients --json | field folder)
    [ "$round" != 1 ] || mv "$newest" "$newest-2026-12-25" # a renamed backup is never pruned
  done
  run -1 kiln backup --keep 1 --to kept --encrypt-to "$file"
  [ "$(find kept -mindepth 1 -maxdepth 1 | wc -l)" = 3 ]
  run -1 grep -r ls1-vm1 kept
  run -1 kiln restore --drill "$newest"
  shows "is encrypted"
  run -1 kiln restore --drill --identity other "$newest"
  run -0 kiln restore --drill --identity key "$newest"
  shows "OVN_Northbound started with all*OVN_Southbound started with all"
  ovn-nbctl ls-del ls1
  run -0 kiln restore --db nb --name lab --identity key "$newest"
  assert_converged
}
