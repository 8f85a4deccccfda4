#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/json_text.h"
#include "drops/summary.h"
#include "planner/access/rule_text.h"
#include "render/drops/drops.h"
#include "render/logs.h"

namespace kiln::render {
namespace drop_json {
namespace {

namespace drops = drops;
using nlohmann::json;

json or_null(const std::string& text) {
  return text.empty() ? json() : json(text);
}

template <typename Item, typename Convert>
json list(const std::vector<Item>& items, const Convert& convert) {
  json all = json::array();
  for (const Item& item : items) all.push_back(convert(item));
  return all;
}

json with_tally(const drops::Tally& tally, json object) {
  object["packets"] = tally.packets;
  object["first"] = log_time(tally.first_ms * 1000);
  object["last"] = log_time(tally.last_ms * 1000);
  return object;
}

json source(const Span& span) {
  return {{"file", span.file.text()}, {"line", span.line}, {"instance", or_null(span.file.instance())}};
}

json rule(const drops::RuleDrops& row) {
  return with_tally(row.tally, {{"rule", row.rule.label},
                                {"log_name", or_null(row.rule.log_name)},
                                {"action", row.rule.action},
                                {"direction", row.rule.is_ingress ? "to-lport" : "from-lport"},
                                {"status", to_string(row.rule.status)},
                                {"acls", row.rule.acls},
                                {"groups", row.rule.groups},
                                {"sources", list(row.rule.sources, source)},
                                {"log_limit", or_null(row.rule.log_limit)},
                                {"nodes", row.nodes}});
}

json total(const drops::Total& row) {
  return {{"name", or_null(row.name)},
          {"dropped", row.dropped},
          {"would_drop", row.would_drop},
          {"rule_indexes", row.rules}};
}

json endpoint(const drops::Endpoint& end) {
  return {{"address", or_null(end.address)}, {"port", or_null(end.port)}};
}

json suggestion(const drops::Suggestion& group) {
  const auto rules = [](const std::vector<drops::SuggestedRule>& all, const char* side) {
    return list(all, [&](const drops::SuggestedRule& one) -> json {
      return {{"toml", planner::rule_text(side, one.rule, planner::Quotes::basic)},
              {"packets", one.packets},
              {"wider", one.wider}};
    });
  };
  return {{"group", group.group},
          {"source", source(group.source)},
          {"ingress", rules(group.ingress, "ingress")},
          {"egress", rules(group.egress, "egress")},
          {"notes", group.notes}};
}

json document(const std::string& cluster, const drops::Summary& summary) {
  json problems = json::array();
  for (const auto& [node, texts] : summary.problems)
    for (const std::string& text : texts) problems.push_back({{"node", or_null(node)}, {"message", text}});
  const auto flow = [&](const drops::Flow& row) {
    return with_tally(row.tally, {{"rule", summary.rules[row.rule].rule.label},
                                  {"rule_index", row.rule},
                                  {"port", or_null(row.port)},
                                  {"from", endpoint(row.from)},
                                  {"to", endpoint(row.to)},
                                  {"service", row.service},
                                  {"nodes", row.nodes}});
  };
  return {{"format_version", "1.0"},
          {"cluster", cluster},
          {"since", log_time(summary.since_ms * 1000)},
          {"nodes", summary.nodes},
          {"complete", summary.is_complete()},
          {"problems", std::move(problems)},
          {"dropped", summary.dropped},
          {"would_drop", summary.would_drop},
          {"rules", list(summary.rules, rule)},
          {"lines", list(summary.lines, total)},
          {"ports", list(summary.ports, total)},
          {"flows", list(summary.flows, flow)},
          {"suggestions", list(summary.suggestions, suggestion)},
          {"unlogged_rules", summary.unlogged_rules}};
}

}  // namespace
}  // namespace drop_json

std::string drops_json(const std::string& cluster, const drops::Summary& summary) {
  return json_text(drop_json::document(cluster, summary));
}

}  // namespace kiln::render
