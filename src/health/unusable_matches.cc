#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "base/uuid.h"
#include "base/version.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/network_parts.h"
#include "match/expression.h"
#include "match/fields.h"
#include "match/parse.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/row.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/nb/rows.h"

// ovn-controller rejects a whole match if a set, a group or a field in it is unknown. It logs that at a
// limited rate, and only on a chassis with a port on the switch, so kiln decides from the rows instead.

namespace kiln::health {
namespace {

/// The newest release whose fields src/match/ lists.
constexpr std::string_view kNewestKnownRelease = "26.03";

std::vector<int> release_numbers(std::string_view version) {
  std::vector<int> numbers = version_numbers(version);
  numbers.resize(2);
  return numbers;
}

class MatchJudge {
 public:
  explicit MatchJudge(const resources::Context& context) : context_(context) {
    if (const auto* global = context.facts.seen<RowsSeen>(kCluster, resources::global_options_look()))
      for (const auto& [uuid, row] : global->rows()) {
        const std::string version = column(row, "options").at("northd_internal_version").value_or("");
        release_ = version.substr(0, version.find('-'));
      }
  }

  std::optional<UnusableRow> judge(const RowSpec& row) {
    const match::Parsed parsed = match::parse(row.text("match"));
    for (const match::Problem& problem : parsed.problems) {
      if (problem.kind != match::Problem::Kind::error || row.text("match").empty()) continue;
      UnusableRow invalid = unusable(row, "the match is invalid (" + problem.message + ')',
                                     problem.help.empty() ? "correct the match" : problem.help);
      invalid.may_be_written = true;  // validation has reported it, and refuses it if that is asked for
      return invalid;
    }
    if (!parsed.expression) return std::nullopt;
    for (const match::Leaf& leaf : match::leaves(*parsed.expression)) {
      if (lacks_field(leaf.field))
        return unusable(row, "OVN " + release_ + " has no field `" + leaf.field + '`',
                        "use a field that ovn-sb(5) of that release lists under Logical_Flow");
      for (const match::Constant& constant : leaf.constants) {
        if (constant.kind == match::Constant::Kind::address_set && !has_address_set(context_, constant.name))
          return missing(row, "address set", '$', catalog::address_set(), constant.name);
        if (constant.kind != match::Constant::Kind::port_group) continue;
        if (!will_exist(context_, catalog::port_group(), constant.name))
          return missing(row, "port group", '@', catalog::port_group(), constant.name);
        if (auto found = judge_switches(row, constant.name)) return found;
      }
    }
    return std::nullopt;
  }

 private:
  static UnusableRow unusable(const RowSpec& row, const std::string& why, std::string fix) {
    return {&row, "match", why + ", so OVN ignores the whole " + row.kind->one, std::move(fix)};
  }

  UnusableRow missing(const RowSpec& row, const std::string& called, char sign, const RowKind& kind,
                      const std::string& name) const {
    std::vector<std::string> names;
    for (const auto& [key, spec] : context_.desired.rows_of(kind)) names.push_back(key);
    for (const auto& [uuid, live] : live_rows(context_, kind))
      if (!resources::is_of(live, context_.desired.cluster.name)) names.push_back(text_in(live, "name"));
    const std::vector<std::string> near = near_names(name, names);
    return unusable(
        row, "the " + called + " `" + sign + name + "` is in neither the configuration nor the database",
        near.empty() ? "correct the name, or add [" + std::string(kind.block.name) + '.' + name + ']'
                     : std::string("did you mean `") + sign + near.front() + "`?");
  }

  bool lacks_field(const std::string& name) const {
    if (release_.empty()) return false;
    const std::vector<int> running = release_numbers(release_);
    const match::Field* field = match::find_field(name);
    if (field == nullptr) return running <= release_numbers(kNewestKnownRelease);
    return (!field->since.empty() && running < release_numbers(field->since)) ||
           (!field->removed.empty() && running >= release_numbers(field->removed));
  }

  /// The southbound database has a group only for the switches on which the group has a port.
  std::optional<UnusableRow> judge_switches(const RowSpec& row, const std::string& group) {
    const std::string fix = "match its addresses with `$" + group + "_ip4` or `$" + group + "_ip6` instead";
    if (row.kind == &catalog::router_policy())
      return unusable(row, "a router does not know `@" + group + '`', fix);
    const bool of_group = row.kind == &catalog::acl();
    if (of_group && group == row.parent) return std::nullopt;
    const std::set<std::string>& defined_on = switches_of(group);
    for (const std::string& name : of_group ? switches_of(row.parent) : std::set{row.parent})
      if (!defined_on.contains(name))
        return UnusableRow{&row, "match",
                           "`@" + group + "` has no port on switch " + name + ", so OVN ignores the whole " +
                               row.kind->one + " there",
                           fix};
    return std::nullopt;
  }

  /// The switches of the group's configured ports and of its unmanaged members.
  const std::set<std::string>& switches_of(const std::string& group) {
    const auto [known, is_new] = switches_.try_emplace(group);
    std::set<std::string>& switches = known->second;
    if (!is_new) return switches;
    const RowSpec* spec = context_.desired.find(catalog::port_group(), group);
    if (spec != nullptr)
      for (const std::string& port : spec->texts("ports")) switches.insert(port.substr(0, port.find('/')));
    const ovsdb::Table& ports = live_rows(context_, catalog::logical_switch_port());
    std::set<Uuid> members;
    for (const auto& [uuid, row] : live_rows(context_, catalog::port_group()))
      if (text_in(row, "name") == group)
        for (const Uuid& port : column(row, "ports").as_uuids())
          if (spec == nullptr ||
              (ports.contains(port) && !resources::is_of(ports.at(port), context_.desired.cluster.name)))
            members.insert(port);
    if (members.empty()) return switches;
    for (const auto& [uuid, row] : live_rows(context_, catalog::logical_switch()))
      if (std::ranges::any_of(column(row, "ports").as_uuids(),
                              [&](const Uuid& port) { return members.contains(port); }))
        switches.insert(text_in(row, "name"));
    return switches;
  }

  const resources::Context& context_;
  std::string release_;  ///< of ovn-northd, or "" if none has connected
  std::map<std::string, std::set<std::string>> switches_;
};

}  // namespace

bool will_exist(const resources::Context& context, const RowKind& kind, const std::string& name) {
  return context.desired.find(kind, name) != nullptr || has_unmanaged(context, kind, name);
}

bool has_address_set(const resources::Context& context, const std::string& name) {
  // ovn-northd keeps a set of its own, and two for each port group.
  if (name == "svc_monitor_mac" || will_exist(context, catalog::address_set(), name)) return true;
  return (name.ends_with("_ip4") || name.ends_with("_ip6")) &&
         will_exist(context, catalog::port_group(), name.substr(0, name.size() - 4));
}

void add_unusable_matches(const resources::Context& context, std::vector<UnusableRow>& found) {
  MatchJudge judge(context);
  for (const RowKind* kind : catalog::kinds_with_match())
    for (const auto& [key, row] : context.desired.rows_of(*kind))
      if (auto unusable = judge.judge(row)) found.push_back(std::move(*unusable));
}

}  // namespace kiln::health
