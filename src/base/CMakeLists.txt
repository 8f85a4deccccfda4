kiln_layer(base RANK 0
  SOURCES address.cc assert.cc diag.cc error.cc folder_claim.cc heap.cc quote.cc seams.cc secret.cc text.cc time_span.cc uuid.cc version.cc write_all.cc
  TESTS address_property_test.cc base_test.cc)
