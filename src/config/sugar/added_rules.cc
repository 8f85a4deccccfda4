#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/syntax/value.h"
#include "model/security_group.h"

// The rules that other files add to a security group, with `[[security-groups.NAME.ingress]]`.

namespace kiln::config {
namespace {

/// A file, or the file of one instance of a module.
using Writer = std::pair<std::string, std::string>;

Writer writer_of(const Span& place) {
  return {place.file.text(), place.file.instance()};
}

/// What one writer has of a group.
struct Share {
  Span place;
  bool has_egress = false;
};

std::map<Writer, Share> shares_of(const SecurityGroupSpec& group) {
  std::map<Writer, Share> shares;
  const auto add = [&](const Span& place, bool is_egress) {
    shares.try_emplace(writer_of(place), place).first->second.has_egress |= is_egress;
  };
  add(group.places.self, false);
  if (group.filters_egress()) add(group.places.at("egress"), true);
  for (const SecurityRule& rule : group.ingress) add(rule.places.self, false);
  for (const SecurityRule& rule : group.egress) add(rule.places.self, true);
  return shares;
}

bool has_header(const SecurityGroupSpec& group) {
  return std::ranges::none_of(
      group.places.keys, [&](const auto& key) { return starts_together(group.places.self, key.second); });
}

void warn_about_unused_group(Expansion& to, const SecurityGroupSpec& group) {
  constexpr std::size_t kMostSuggestions = 100;  // each one compares all names
  Diag& diag = to.diags().warning(
      "ignored-setting", group.places.self,
      fmt::format("this adds a rule to security group `{}`, which has no ports and no table of its own",
                  group.name));
  diag.help = "check the name of the group";
  if (to.diags().size() > kMostSuggestions) return;
  std::vector<std::string> names;
  for (const auto& [name, other] : to.desired().security_groups)
    if (name != group.name) names.push_back(name);
  if (const auto near = near_names(group.name, names); !near.empty())
    diag.help = "did you mean `" + near.front() + "`?";
}

}  // namespace

void check_added_rules(Expansion& to, const SecurityGroupSpec& group,
                       const std::vector<std::string>& members) {
  const bool is_defined = has_header(group);
  if (!is_defined && members.empty()) warn_about_unused_group(to, group);
  const std::map<Writer, Share> shares = shares_of(group);
  if (shares.size() < 2) return;
  if (!is_defined && shares.begin()->first.first == shares.rbegin()->first.first) {
    Diag& diag = to.diags().error("duplicate-definition", std::next(shares.begin())->second.place,
                                  fmt::format("[security-groups.{}] is defined twice", group.name));
    diag.notes.push_back({.text = "first defined here", .span = shares.begin()->second.place});
    diag.help =
        "give each instance its own name for it, such as with `${name}`, or define the group outside the "
        "module";
    return;
  }
  if (!group.filters_egress()) return;
  // Without a header, the group belongs to the files that put ports into it. Failing that, it may be any.
  std::map<Writer, Share> owners;
  const auto add_owner = [&](const Span& place) {
    if (const auto share = shares.find(writer_of(place)); share != shares.end()) owners.insert(*share);
  };
  if (is_defined) add_owner(group.places.self);
  for (const std::string& key : is_defined ? std::vector<std::string>() : members)
    add_owner(to.desired().find(catalog::logical_switch_port(), key)->places.at("security-groups"));
  for (const auto& [writer, owner] : owners.empty() ? shares : owners) {
    if (owner.has_egress) continue;
    Diag& diag = to.diags().error(
        "closes-egress", group.places.at("egress"),
        fmt::format(
            "security group `{}` is defined without `egress`, so this rule would close all its other egress",
            group.name));
    diag.notes.push_back({.text = "the group is defined here", .span = owner.place});
    diag.help =
        "remove the rule, because the group allows all egress; or limit egress where the group is defined";
    return;
  }
}

}  // namespace kiln::config
