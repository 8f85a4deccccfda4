#include "resources/ovs/shared_list.h"

#include <optional>
#include <string>
#include <vector>

#include "base/text.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/ovs/rows.h"

namespace kiln::resources {

std::vector<std::string> list_elements(const std::optional<std::string>& list) {
  std::vector<std::string> elements = split(list.value_or(""), ',');
  std::erase(elements, "");
  return elements;
}

ovsdb::Mutate replace_list(const std::string& key, const std::optional<std::string>& before,
                           const std::vector<std::string>& elements) {
  // Deleting a pair needs its value to match, and inserting keeps the value of an existing key.
  ovsdb::Mutate mutate{"Open_vSwitch", {}, {}};
  if (before)
    mutate.mutations.push_back({"external_ids", "delete", ovsdb::Value::string_map({{key, *before}})});
  if (!elements.empty())
    mutate.mutations.push_back(
        {"external_ids", "insert", ovsdb::Value::string_map({{key, join(elements, ",")}})});
  return mutate;
}

std::string mapped_bridge(const Facts& facts, const HostName& host, const std::string& physnet) {
  const auto own = switch_external_id(facts, host, kBridgeMappings + ('-' + host));
  for (const std::string& mapping :
       list_elements(own ? own : switch_external_id(facts, host, kBridgeMappings)))
    if (mapping.starts_with(physnet + ':')) return mapping.substr(physnet.size() + 1);
  return "";
}

}  // namespace kiln::resources
