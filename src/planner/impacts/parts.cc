#include "planner/impacts/parts.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "health/live_network.h"
#include "model/finding.h"
#include "ovsdb/value.h"
#include "resources/context.h"

namespace kiln::planner {

void add_impact(std::vector<Impact>& impacts, const std::string& start, const char* one, const char* several,
                std::vector<std::string> names) {
  if (names.empty()) return;
  std::ranges::sort(names, natural_less);
  impacts.push_back({start + ' ' + count_of(names.size(), one, several), std::move(names)});
}

std::string bound_port_text(const resources::Context& context, const ovsdb::Row& port) {
  if (!text_in(port, "type").empty()) return "";
  const std::string name = text_in(port, "name");
  const health::Bindings& bindings = health::live_bindings(context);
  if (!bindings) return column(port, "up").as_bool().value_or(false) ? name : "";
  return bindings->contains(name) ? name + " on " + bindings->at(name) : "";
}

}  // namespace kiln::planner
