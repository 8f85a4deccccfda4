# server_test.cc runs a real ovsdb-server (Debian: openvswitch-switch).
kiln_layer(ovsdb RANK 1
  SOURCES client.cc deadline.cc framing.cc json.cc modify.cc notation.cc operation.cc outline.cc prefetch.cc printed.cc reply.cc rpc.cc sendable.cc server_error.cc
    database_file.cc record.cc standalone.cc stream.cc value.cc dump.cc leader.cc remote.cc replica.cc tls.cc
  DEPENDS base
  LINK Boost::headers nlohmann_json::nlohmann_json simdjson::simdjson OpenSSL::SSL
  TESTS client_test.cc deadline_test.cc framing_test.cc json_test.cc operation_test.cc ovsdb_server_for_test.cc reply_test.cc
    sendable_test.cc server_error_test.cc server_test.cc standalone_test.cc stream_test.cc value_property_test.cc value_test.cc remote_test.cc)
