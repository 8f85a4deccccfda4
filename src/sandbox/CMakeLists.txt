kiln_layer(sandbox RANK 8 COLD
  SOURCES daemon.cc fetch.cc installation.cc sandbox.cc start.cc
  DEPENDS base ovsdb pki model transport)
