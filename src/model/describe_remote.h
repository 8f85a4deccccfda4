#pragma once

#include <string>
#include <vector>

#include "model/field.h"
#include "model/spec.h"

/// [northbound] and [southbound], for the visitors of model/describe.h.

namespace kiln {

/// An array of strings, or one string with commas between the elements.
struct CommaList {
  std::vector<std::string>& list;
};

template <typename Visitor>
void describe(Visitor& visit, RemoteSpec& database) {
  visit({.name = "remote",
         .doc =
             "Addresses of the database, as `ssl:HOST:PORT`, `tcp:HOST:PORT` or `unix:PATH` (ovsdb(7)). List "
             "every member of a cluster; kiln finds the leader.",
         .format = Format::remote,
         .minimum = 1,
         .example = R"(["ssl:192.0.2.11:6641", "ssl:192.0.2.12:6641"])",
         .required = true},
        CommaList{database.remotes});
  visit({.name = "private-key",
         .doc = "PEM file with the client's unencrypted private key. Required for `ssl:`.",
         .format = Format::path,
         .example = R"("client.key")"},
        database.private_key);
  visit({.name = "certificate",
         .doc = "PEM file with the client's certificate. Required for `ssl:`.",
         .format = Format::path,
         .example = R"("client.pem")"},
        database.certificate);
  visit({.name = "ca-cert",
         .doc = "PEM file with the certificate of the CA that signed the servers' certificates. Required for "
                "`ssl:`.",
         .format = Format::path,
         .example = R"("ca.pem")"},
        database.ca_cert);
}

}  // namespace kiln
