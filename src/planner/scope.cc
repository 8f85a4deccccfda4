#include "planner/scope.h"

#include <algorithm>

#include "base/text.h"
#include "catalog/catalog.h"
#include "planner/defer.h"
#include "resources/nb/deployment.h"

namespace kiln::planner {
namespace {

constexpr std::string_view kOnly = "only ";
constexpr std::string_view kBut = " but ";
constexpr std::string_view kRenewals = "renewals";
constexpr std::string_view kRenewalsOf = "renewals of ";

/// One that cannot be looked at may be due.
bool is_renewal(const Change& change) {
  if (change.verb == Verb::defer) return change.id.kind == kCertificateKind;
  return change.verb == Verb::update && change.touches(kRenewal);
}

/// A conversion is put off in a run about some nodes, and is in it to say who is missing. Its commit is
/// recorded as any other, or an older one would take it back.
bool is_about(const Scope& scope, const Change& change) {
  if (!scope.kinds.empty()) return scope.kinds.contains(change.id.kind);
  if (scope.renewals) return scope.has(change.node()) && is_renewal(change);
  return scope.has(change.node()) || change.id.kind == kSchemaKind || resources::is_only_commit(change);
}

/// What this change needs counts for the scope.
bool counts(const Scope& scope, const Change& change, const Edge& need, const Changes& changes) {
  const bool renews = scope.renewals || (!scope.unattended.empty() && is_renewal(change));
  const std::string& kind = changes[need.to].id.kind;
  return !need.order_only && (!renews || kind == kAuthorityKind || kind == kTrustKind);
}

/// With a row those in its block.
bool excludes_resource(const Scope& scope, const ResourceId& id) {
  return scope.excludes(id.text()) || std::ranges::any_of(catalog::row_kinds(), [&](const RowKind* kind) {
           return kind->parent && id.kind == kind->name &&
                  excludes_resource(scope, {kind->parent().name, std::string(id.parent())});
         });
}

/// Which changes stay: positions in the graph's resources.
std::vector<bool> chosen(const Scope& scope, const ResourceGraph& graph, const Changes& changes) {
  std::vector<bool> stays(changes.size());
  std::vector<std::size_t> open;
  const auto take = [&](std::size_t at) {
    if (stays[at] || changes[at].verb == Verb::none || scope.excludes(changes[at].node())) return;
    if (excludes_resource(scope, changes[at].id)) return;
    if (!scope.unattended.empty() && !scope.unattended.contains(changes[at].id)) return;
    stays[at] = true;
    if (changes[at].id.kind != kSchemaKind) open.push_back(at);  // it needs nothing to be put off
  };
  for (std::size_t at = 0; at < changes.size(); ++at)
    if (is_about(scope, changes[at])) take(at);
  while (!open.empty()) {
    const std::size_t at = open.back();
    open.pop_back();
    for (const Edge& need : graph.needs[at])
      if (counts(scope, changes[at], need, changes)) take(need.to);
  }
  return stays;
}

}  // namespace

std::string to_text(const Scope& scope) {
  if (!scope.unattended.empty()) return "changes allowed to run unattended";
  if (!scope.kinds.empty()) return "the changes that a restore needs";
  std::string text(scope.renewals ? kRenewals : "");
  if (!scope.only.empty()) text = std::string(scope.renewals ? kRenewalsOf : kOnly) + join(scope.only, ", ");
  if (scope.but.empty()) return text;
  return (text.empty() ? "all" : text) + std::string(kBut) + join(scope.but, ", ");
}

Scope read_scope(const std::string& text) {
  const auto names = [](const std::string& list) {
    std::vector<std::string> found;
    for (const std::string& name : split(list, ',')) found.emplace_back(trim(name));
    return found;
  };
  Scope scope;
  const std::size_t but = text.rfind(kBut);  // a node may be called so
  if (but != std::string::npos) scope.but = names(text.substr(but + kBut.size()));
  const std::string rest = text.substr(0, but);
  scope.renewals = rest == kRenewals || rest.starts_with(kRenewalsOf);
  if (rest.starts_with(kRenewalsOf)) scope.only = names(rest.substr(kRenewalsOf.size()));
  if (rest.starts_with(kOnly)) scope.only = names(rest.substr(kOnly.size()));
  return scope;
}

std::size_t limit(const Scope& scope, const ResourceGraph& graph, Changes& changes) {
  if (scope.whole()) return 0;
  const std::vector<bool> stays = chosen(scope, graph, changes);
  for (std::size_t at = 0; at < changes.size(); ++at) {
    if (!stays[at] || changes[at].verb == Verb::defer) continue;
    for (const Edge& need : graph.needs[at])
      if (counts(scope, changes[at], need, changes) && !stays[need.to] && changes[need.to].verb != Verb::none)
        defer(changes[at], {Reason::left_out,
                            "needs " + changes[need.to].id.text() + ", which is excluded from this run"});
  }
  std::size_t left_out = 0;
  for (std::size_t at = 0; at < changes.size(); ++at) {
    if (stays[at] || changes[at].verb == Verb::none) continue;
    changes[at].verb = Verb::none;
    changes[at].attributes.clear();
    ++left_out;
  }
  return left_out;
}

}  // namespace kiln::planner
