kiln_layer(sandbox RANK 7 COLD
  SOURCES daemon.cc fetch.cc installation.cc sandbox.cc start.cc
  DEPENDS base ovsdb pki model transport)
