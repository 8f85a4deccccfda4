#pragma once

#include <cstddef>
#include <string>

#include "ovsdb/value.h"
#include "serve/api/json.h"

namespace kiln::serve {

/// Adds the computed attributes of a port. They depend only on its own row, which is empty before it exists.
void add_port_state(const ovsdb::Row& row, const std::string& domain, Json& port);

/// A port as responses show it. Ports are by far the most numerous objects, so their text is kept ready.
class PortText {
 public:
  PortText(Json port, const ovsdb::Row& row, const std::string& domain);

  const std::string& project() const { return project_; }
  void append_to(std::string& body, bool is_for_admin) const;

 private:
  std::string project_;
  std::string members_;  ///< the members of the JSON object; those that only admins see come last
  std::size_t public_size_;
};

}  // namespace kiln::serve
