# It has the rank of catalog, so that it cannot name a kind of row.
kiln_layer(rows RANK 3
  SOURCES columns.cc edit.cc global_marks.cc identity.cc map_keys.cc overlay.cc owner.cc store.cc to_spec.cc
  DEPENDS base ovsdb model
  TESTS rows_test.cc ../ovsdb/ovsdb_server_for_test.cc)
