#include "serve/networking/virtual_ports.h"

#include <algorithm>
#include <string>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"

namespace kiln::serve {
namespace {

/// A search in the draft takes time for each changed port, and most addresses have no parent.
bool may_have_parents(Call& call, const std::string& address) {
  if (!call.changes_address_pairs)
    call.changes_address_pairs = std::ranges::any_of(call.draft.changed(), [&](const Draft::Id& id) {
      const Object* const port = id.first == Type::port ? call.draft.get(Type::port, id.second) : nullptr;
      return port != nullptr && !port->doc.at("allowed_address_pairs").empty();
    });
  return *call.changes_address_pairs ||
         !call.draft.store().rows_with(Type::port, "allowed_address_pairs", address).empty();
}

bool was_bound(const ovsdb::Row* row) {
  return row != nullptr && (ovsdb::column(*row, "external_ids").find(kBoundKey) != nullptr ||
                            (ovsdb::column(*row, "type").as_string().value_or("").empty() &&
                             ovsdb::column(*row, "up").as_bool() == true));
}

}  // namespace

VirtualPort VirtualPort::of(Call& call, const Object& port) {
  const std::string& owner = text(port.doc, "device_owner");
  if (!text(port.doc, "binding:host_id").empty() || owner.starts_with("compute:") || owner == "oVirt")
    return {};
  for (const Json& fixed : port.doc.at("fixed_ips")) {
    const std::string& address = text(fixed, "ip_address");
    if (!may_have_parents(call, address)) continue;
    std::vector<std::string> parents;
    for (const Object* other : call.draft.find(Type::port, "allowed_address_pairs", address))
      if (other->id() != port.id() && other->doc.at("network_id") == port.doc.at("network_id"))
        parents.push_back(other->id());
    if (parents.empty()) continue;
    if (was_bound(call.draft.store().row(catalog::logical_switch_port(), port.row)))
      return {.options = {}, .is_bound = true};
    return {.options = {{"virtual-ip", address}, {"virtual-parents", join(parents, ",")}}, .is_bound = false};
  }
  return {};
}

}  // namespace kiln::serve
