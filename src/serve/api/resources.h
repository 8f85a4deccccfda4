#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "model/row.h"
#include "serve/api/attribute.h"

/// The types of objects that the provider keeps.

namespace kiln::serve {

enum class Type : std::uint8_t {
  network,
  subnet,
  port,
  router,
  floating_ip,
  security_group,
  security_group_rule,
  subnet_pool,
  port_forwarding,
  project,
  quota,
  revocation,
  signing_key,
};

struct Resource {
  Type type;
  const char* one;      ///< the key of one object in JSON, and its kind in ownership marks
  const char* many;     ///< the key of a list
  const char* path;     ///< below /v2.0, or "" if it is not a collection of the Networking API
  const char* title;    ///< in messages
  const RowKind& kind;  ///< of the row that holds the object
  std::vector<Attribute> attributes;

  bool is_collection() const { return *path != '\0'; }
  /// Its path is below that of a floating IP.
  bool is_nested() const { return type == Type::port_forwarding; }
  bool can_change() const { return type != Type::security_group_rule; }
  bool has_tags() const { return find_attribute(attributes, "tags") != nullptr; }
};

const std::vector<Resource>& all_resources();
const Resource& resource_of(Type type);

Refusal not_found(Type type, std::string_view id);

/// The `device_owner` of a router's ports.
inline constexpr std::string_view kInterfaceOwner = "network:router_interface";
inline constexpr std::string_view kGatewayOwner = "network:router_gateway";
/// That of the port that holds a floating IP.
inline constexpr std::string_view kFloatingIpOwner = "network:floatingip";

inline bool is_router_port(const Json& port) {
  return text(port, "device_owner") == kInterfaceOwner || text(port, "device_owner") == kGatewayOwner;
}

}  // namespace kiln::serve
