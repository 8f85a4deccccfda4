#include "network/selectors.h"

#include <algorithm>

#include "catalog/catalog.h"

namespace kiln::network {
namespace {

bool is_called(const Row& row, std::string_view name) {
  // Neutron stores no name for a security group.
  const std::string* id = row.column("external_ids").find("neutron:security_group_id");
  return !name.empty() && (row.name() == name || row.alias() == name || row.marked_key() == name ||
                           (id != nullptr && *id == name));
}

bool is_port_called(const Row& port, std::string_view name) {
  for (std::size_t slash = name.find('/'); slash != std::string_view::npos; slash = name.find('/', slash + 1))
    if (is_called(port, name.substr(slash + 1)) && is_called(*port.parent, name.substr(0, slash)))
      return true;
  return is_called(port, name);
}

}  // namespace

std::optional<std::vector<const Row*>> ports_named_by(const Model& model, const Selector& selector) {
  std::optional<std::vector<const Row*>> ports;
  const auto found = [&]() -> std::vector<const Row*>& { return ports ? *ports : ports.emplace(); };
  if (selector.kind == Selector::Kind::group) {
    for (const Row& group : model.all(catalog::port_group()))
      if (is_called(group, selector.name))
        std::ranges::copy(model.references(group, "ports"), std::back_inserter(found()));
  } else if (selector.kind == Selector::Kind::whole_switch) {
    for (const Row& on : model.all(catalog::logical_switch()))
      if (is_called(on, selector.name))
        std::ranges::transform(model.children(on, catalog::logical_switch_port()),
                               std::back_inserter(found()), [](const Row& port) { return &port; });
  } else if (selector.kind == Selector::Kind::port || selector.kind == Selector::Kind::workload) {
    for (const Row& port : model.all(catalog::logical_switch_port()))
      if (is_port_called(port, selector.name)) found().push_back(&port);
  }
  return ports;
}

}  // namespace kiln::network
