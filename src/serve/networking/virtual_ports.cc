#include "serve/networking/virtual_ports.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"

namespace kiln::serve {
namespace {

constexpr std::chrono::seconds kReleaseTime{15};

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

bool is_of_a_guest(const Json& port) {
  const std::string& owner = text(port, "device_owner");
  return !text(port, "binding:host_id").empty() || owner.starts_with("compute:") || owner == "oVirt" ||
         !port.at("allowed_address_pairs").empty();
}

}  // namespace

VirtualPort VirtualPort::of(Call& call, const Object& port) {
  if (is_of_a_guest(port.doc)) return {};
  const ovsdb::Row& row = call.draft.store().columns_of(catalog::logical_switch_port(), port.row);
  const std::optional<std::string> note = ovsdb::column(row, "external_ids").at(kBoundKey);
  const bool was_virtual = text_in(row, "type") == "virtual";
  // A load balancer service sets `device_id` on the port of an address that is already shared.
  if (!text(port.doc, "device_id").empty() && (!was_virtual || call.settings.is_ovirt)) return {};
  const bool is_bound = note == "true" || (!was_virtual && ovsdb::column(row, "up").as_bool() == true &&
                                           (!note || *note < format_utc(call.now - kReleaseTime)));
  for (const Json& fixed : port.doc.at("fixed_ips")) {
    const std::string& address = text(fixed, "ip_address");
    if (!may_have_parents(call, address)) continue;
    std::vector<std::string> parents;
    for (const Object* other : call.draft.find(Type::port, "allowed_address_pairs", address))
      if (other->id() != port.id() && other->doc.at("network_id") == port.doc.at("network_id"))
        parents.push_back(other->id());
    if (parents.empty()) continue;
    if (is_bound) return {.options = {}, .note = "true"};
    return {.options = {{"virtual-ip", address}, {"virtual-parents", join(parents, ",")}}, .note = {}};
  }
  return {.options = {},
          .note = was_virtual      ? std::optional(format_utc(call.now))
                  : note == "true" ? std::nullopt
                                   : note};
}

void warn_if_no_longer_virtual(Call& call, const Revision& port) {
  if (port.is_new() || !is_of_a_guest(port.doc)) return;
  const Uuid row = call.draft.get(Type::port, port.id())->row;
  if (text_in(call.draft.store().columns_of(catalog::logical_switch_port(), row), "type") == "virtual")
    call.warnings.push_back(
        "Port " + port.id() +
        " is no longer virtual, so the ports that share its address get no traffic for it.");
}

}  // namespace kiln::serve
