#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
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
  bool has_ingress = false;
  bool has_egress = false;
};

std::map<Writer, Share> shares_of(const SecurityGroupSpec& group) {
  std::map<Writer, Share> shares;
  const auto share = [&](const Span& place) -> Share& {
    return shares.try_emplace(writer_of(place), place).first->second;
  };
  share(group.places.self);
  if (group.filters_egress()) share(group.places.at("egress")).has_egress = true;
  for (const SecurityRule& rule : group.ingress) share(rule.places.self).has_ingress = true;
  for (const SecurityRule& rule : group.egress) share(rule.places.self).has_egress = true;
  return shares;
}

bool has_header(const SecurityGroupSpec& group) {
  return std::ranges::none_of(
      group.places.keys, [&](const auto& key) { return starts_together(group.places.self, key.second); });
}

/// A group without a header belongs to the instance that it is named after, or else to a file that has rules
/// for both directions. Failing that, it may belong to any.
std::vector<Share> likely_owners(const SecurityGroupSpec& group, const std::map<Writer, Share>& shares) {
  std::vector<Share> named;
  std::vector<Share> all;
  for (const auto& [writer, share] : shares) {
    const std::string instance = writer.second.substr(writer.second.rfind('/') + 1);  // npos + 1 is 0
    if (!instance.empty() && group.name.contains(instance)) named.push_back(share);
    all.push_back(share);
  }
  const auto complete =
      std::ranges::find_if(all, [](const Share& share) { return share.has_ingress && share.has_egress; });
  if (!named.empty()) return named;
  return complete == all.end() ? all : std::vector{*complete};
}

}  // namespace

void check_added_rules(Expansion& to, const SecurityGroupSpec& group, bool has_members) {
  const bool is_defined = has_header(group);
  if (!is_defined && !has_members)
    to.diags()
        .warning(
            "stray-exception", group.places.self,
            fmt::format("this adds a rule to security group `{}`, which has no ports and no table of its own",
                        group.name))
        .help = "correct the name of the group, or remove the rule";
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
  for (const Share& owner :
       is_defined ? std::vector{shares.at(writer_of(group.places.self))} : likely_owners(group, shares)) {
    if (owner.has_egress) continue;
    Diag& diag = to.diags().error(
        "closes-egress", group.places.at("egress"),
        fmt::format(
            "security group `{}` is defined without `egress`, so this rule would close all its other egress",
            group.name));
    diag.notes.push_back({.text = "the group is defined here", .span = owner.place});
    diag.help =
        "remove the rule, because the group allows all egress; or write `egress` under [security-groups." +
        group.name + "] where it is defined";
    return;
  }
}

}  // namespace kiln::config
