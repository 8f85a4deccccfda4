#include "resources/ids.h"

#include "catalog/catalog.h"

namespace kiln::resources {

Uuid row_uuid(const std::string& mark) {
  // FNV-1a, 128 bits (two lanes of 64 with different offsets): spread, not secrecy, is what is needed.
  std::uint64_t lanes[2] = {0xcbf29ce484222325ULL, 0x84222325cbf29ce4ULL};
  for (const char c : mark)
    for (std::uint64_t& lane : lanes) lane = (lane ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;
  lanes[1] ^= lanes[0] >> 29;
  Uuid uuid;
  for (std::size_t i = 0; i < 16; ++i)
    uuid.bytes[i] = static_cast<std::uint8_t>(lanes[i / 8] >> (8 * (i % 8)));
  uuid.bytes[6] = static_cast<std::uint8_t>((uuid.bytes[6] & 0x0f) | 0x80);  // RFC 9562, 5.8: version 8
  uuid.bytes[8] = static_cast<std::uint8_t>((uuid.bytes[8] & 0x3f) | 0x80);
  return uuid;
}

ResourceId mark_id(const std::string& node) {
  return {kMarkKind, node};
}
ResourceId guard_id(const std::string& node) {
  return {"guard", node};
}
ResourceId packages_id(const std::string& node) {
  return {kPackagesKind, node};
}
ResourceId package_files_id(const std::string& node) {
  return {"package-files", node};
}
ResourceId openvswitch_package_id(const std::string& node) {
  return {kOpenVswitchPackageKind, node};
}
ResourceId authority_id(const std::string& cluster) {
  return {kAuthorityKind, cluster};
}
ResourceId trust_id(const std::string& node) {
  return {kTrustKind, node};
}
ResourceId certificate_id(const std::string& node, const std::string& daemon) {
  return {kCertificateKind, node + '/' + daemon};
}
ResourceId reach_id(const std::string& node) {
  return {"reach", node};
}
ResourceId database_id(const std::string& node, Database database) {
  return {kDatabaseKind, node + '/' + std::string(short_name(database))};
}
ResourceId listener_id(Database database) {
  return {"listener", std::string(short_name(database))};
}
ResourceId election_timer_id(Database database) {
  return {"election-timer", std::string(short_name(database))};
}
ResourceId schema_id(Database database) {
  return {kSchemaKind, std::string(short_name(database))};
}
ResourceId northd_id(const std::string& node) {
  return {kNorthdKind, node};
}
ResourceId client_id(const std::string& node) {
  return {"client", node};
}
ResourceId openvswitch_id(const std::string& node) {
  return {"openvswitch", node};
}
ResourceId bridge_id(const std::string& node, const std::string& bridge) {
  return {kBridgeKind, node + '/' + bridge};
}
ResourceId chassis_id(const std::string& node) {
  return {kChassisKind, node};
}
ResourceId chassis_options_id(const std::string& node) {
  return {"chassis-options", node};
}
ResourceId row_id(const RowSpec& row) {
  return {row.kind->name, row.key()};
}
ResourceId logical_switch_id(const std::string& name) {
  return {catalog::logical_switch().name, name};
}
ResourceId workload_id(const std::string& name) {
  return {kWorkloadKind, name};
}
ResourceId node_id(const std::string& name) {
  return {kNodeKind, name};
}
ResourceId deployment_id(const std::string& cluster) {
  return {kDeploymentKind, cluster};
}
ResourceId unwanted_workload_id(const std::string& name, const HostName& host) {
  return {kWorkloadKind, name + '@' + host};
}
std::string workload_of(const ResourceId& id) {
  return id.kind == kWorkloadKind ? id.name.substr(0, id.name.rfind('@')) : "";
}

}  // namespace kiln::resources
