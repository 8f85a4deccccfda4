kiln_layer(base RANK 0
  SOURCES address.cc address_pool.cc assert.cc bit_rate.cc date_time.cc diag.cc error.cc folder_claim.cc heap.cc
    idna.cc ip.cc json_text.cc parallel.cc prefix_set.cc quote.cc seams.cc secret.cc text.cc time_span.cc
    url.cc utf8.cc uuid.cc version.cc visible_text.cc write_all.cc
  LINK nlohmann_json::nlohmann_json Boost::url OpenSSL::Crypto PkgConfig::libidn2 PkgConfig::libutf8proc
  TESTS address_pool_test.cc address_property_test.cc base_test.cc bit_rate_test.cc date_time_test.cc
    parallel_test.cc prefix_set_test.cc url_test.cc utf8_test.cc visible_text_test.cc)
if(KILN_TESTS)
  add_library(kiln_source_path STATIC source_path_for_test.cc)
  target_link_libraries(kiln_source_path PRIVATE kiln_base kiln_warnings)
  target_compile_definitions(kiln_source_path PRIVATE KILN_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
endif()
