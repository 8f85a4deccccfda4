#include <map>
#include <string>

#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "import/import.h"
#include "model/fact.h"
#include "model/field.h"
#include "model/id.h"
#include "model/look.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_workload.h"
#include "resources/ovs/workload_unit.h"
#include "resources/paths.h"

// Workloads of `kiln import`, from their rows in Open vSwitch and their units.

namespace kiln::importer {
namespace {

/// The keys of the imported ports, by their name in the northbound database.
using PortKeys = std::map<std::string, std::string>;

/// Fills in the workload. Returns why it cannot be imported, or "".
std::string read_workload(const ovsdb::Row& interface, const FileSeen* unit, const PortKeys& keys,
                          WorkloadSpec& workload) {
  const ovsdb::Value& ids = column(interface, "external_ids");
  const std::string type = ids.at(resources::kLinkTypeKey).value_or("");
  if (type != resources::kAttached && unit == nullptr)
    return "its unit " + resources::workload_unit(workload.name) + " does not exist";
  const std::string iface_id = ids.at("iface-id").value_or("");
  if (iface_id.empty()) return "its interface has no iface-id";
  if (const auto port = keys.find(iface_id); port != keys.end())
    workload.port = port->second;
  else
    workload.iface_id = iface_id;
  if (type == resources::kAttached) {
    workload.attach = column(interface, "name").as_string().value_or("");
  } else {
    const resources::UnitSettings settings = resources::read_workload_unit(unit->content);
    if (type == "internal") workload.type = type;
    if (workload.port.empty()) workload.mac = settings.mac;
    workload.set_ips(settings.ips);
    workload.mtu = settings.mtu;
    workload.dhcp = settings.dhcp;
    // Without `ip = []`, a workload that has no addresses would get those of its port.
    if (!workload.dhcp) workload.places.keys.try_emplace("ip");
  }
  const bool is_usable = !workload.port.empty() || (config::is_normal(Format::northbound_name, iface_id) &&
                                                    (!workload.has_namespace() || !workload.mac.empty()));
  return is_usable ? "" : "its port `" + iface_id + "` is not in this configuration";
}

void import_workloads_of(const ImportSource& source, const HostName& host, const PortKeys& keys,
                         Imported& to) {
  const auto* ports = source.facts.seen<RowsSeen>(host, resources::ports_look());
  const auto* interfaces = source.facts.seen<RowsSeen>(host, resources::interfaces_look());
  if (ports == nullptr || interfaces == nullptr) return;
  for (const auto& [name, uuid] : resources::owned_names(*ports, to.desired.cluster.name, kWorkloadKind)) {
    const ovsdb::Row& port = ports->rows().at(uuid);
    const auto named =
        interfaces->names().find(column(port, "name").as_string().value_or(workload_link(name)));
    WorkloadSpec workload;
    workload.name = name;
    workload.node = source.names.at(host);
    workload.protect = column(port, "external_ids").at(kProtectKey) == "true";
    const std::string why = read_workload(
        named == interfaces->names().end() ? ovsdb::Row() : interfaces->rows().at(named->second),
        source.facts.seen<FileSeen>(host, FileLook{resources::unit_path(resources::workload_unit(name))}),
        keys, workload);
    if (why.empty())
      to.desired.workloads[name] = workload;
    else
      to.notes_on_node(workload.node)
          .push_back("TODO: workload " + name + " was not imported, so apply would delete it: " + why + '.');
  }
}

}  // namespace

void import_workloads(const ImportSource& source, Imported& to) {
  PortKeys keys;
  for (const auto& [key, port] : to.desired.rows_of(catalog::logical_switch_port()))
    keys[port.row_name()] = key;
  for (const NodeSpec* host : source.hosts.nodes_in_file_order())
    import_workloads_of(source, host->name, keys, to);
}

}  // namespace kiln::importer
