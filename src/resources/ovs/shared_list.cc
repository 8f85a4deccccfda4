#include "resources/ovs/shared_list.h"

#include <optional>
#include <string>
#include <vector>

#include "base/text.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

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

}  // namespace kiln::resources
