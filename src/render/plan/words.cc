#include "render/plan/words.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "planner/chain_reason.h"

namespace kiln::render {
namespace {

struct AttributeWording {
  std::string_view kind;
  std::string_view stored;
  std::string_view shown;
};

constexpr AttributeWording kAttributeWordings[] = {
    {"trust", "trusted authority", "trusted CA"},
    {"trust", "every node trusts the authority", "every node trusts the CA"},
    {"deployment", "authority", "CA location"},
    {"packages", "units held by an installation", "units masked by an unfinished installation"},
    {"openvswitch-package", "units that run what was installed before",
     "units that still run the old version"},
    {"rbac", "not heeded on", "not enforced on"},
    {"database", "leads", "leader"},
    {"firewalld", "rules in force", "active rules"},
};

/// An empty `kind` matches every kind. In the other fields, `*` stands for any text.
struct ValueWording {
  std::string_view kind;
  std::string_view path;
  std::string_view stored;
  std::string_view shown;
};

constexpr ValueWording kValueWordings[] = {
    {"trust", "trusted authority", "the authority of *", "the CA of *"},
    {"trust", "trusted authority", "another authority", "a different CA"},
    {"trust", "trusted authority", "one", "present"},
    {"trust", "trusted authority", "not the same in *", "differs in *"},
    {"certificate", "issuer", "the authority of *", "the CA of *"},
    {"certificate", "issuer", "another authority", "a different CA"},
    {"certificate", "issuer", "whoever keeps its files", "external (from [nodes.NAME.certs])"},
    {"certificate", "key.pem", "not of its certificate", "does not match the certificate"},
    {"certificate", "renewal", "due: asked for", "due: requested"},
    {"authority", "certificate", "of an authority", "CA certificate"},
    {"authority", "key", "there", "present"},
    {"", "/*", "there", "present"},
    {"", "/*", "current", "written by kiln"},
    {"", "/*", "other mode", "wrong mode"},
    {"database", "status", "works", "healthy"},
    {"database", "database", "let go at *", "removed from the cluster, was at *"},
    {"database", "database", "refused by its server: *", "rejected by ovsdb-server: *"},
    {"database", "member", "*, of no node of the file", "*, not a configured node"},
    {"northd", "program", "of the release before", "previous release"},
    {"northd", "program", "held", "masked until the conversion"},
    {"schema", "schema", "that of OVN *", "the schema of OVN *"},
    {"chassis", "external_ids:ovn-remote", "of no database", "unset"},
    {"reach", "ports", "reached by the other centrals", "reachable from the other central nodes"},
    {"bgp-daemon", "password", "the file's", "as configured"},
    {"bgp-daemon", "password", "another one", "different"},
    {"bgp-daemon", "runs with", "another configuration", "a different configuration"},
};

/// The text that `*` stands for if `text` matches the pattern; empty if the pattern has no `*`.
std::optional<std::string_view> match_wildcard(std::string_view pattern, std::string_view text) {
  const std::size_t star = pattern.find('*');
  if (star == std::string_view::npos)
    return pattern == text ? std::optional(std::string_view()) : std::nullopt;
  if (text.size() + 1 < pattern.size() || !text.starts_with(pattern.substr(0, star)) ||
      !text.ends_with(pattern.substr(star + 1)))
    return std::nullopt;
  return text.substr(star, text.size() + 1 - pattern.size());
}

std::string replace_first(std::string text, std::string_view part, std::string_view by) {
  if (const std::size_t at = text.find(part); at != std::string::npos) text.replace(at, part.size(), by);
  return text;
}

std::string origin_words(const Plan& plan, Origin origin) {
  if (origin == Origin::drift) return "from drift";
  return "from commits since " + plan.since + (origin == Origin::both ? " and from drift" : "");
}

}  // namespace

std::string host_text(const HostName& host) {
  return host == kController ? "local machine" : host;
}

std::string_view verb_text(Verb verb) {
  return verb == Verb::remove ? "delete" : to_string(verb);
}

std::string origin_text(const Plan& plan, const Step& step) {
  const auto found = plan.origins.find(step.id);
  return found == plan.origins.end() ? "" : origin_words(plan, found->second);
}

std::string origin_text(const Plan& plan, const ResourceId& change) {
  const auto found = plan.change_origins.find(change);
  return found == plan.change_origins.end() ? "" : origin_words(plan, found->second);
}

std::string reason_text(const StepNeed& need) {
  return need.reason == planner::kChainReason ? "" : need.reason;
}

std::string kind_text(std::string_view kind) {
  if (kind == "mark") return "ownership mark";
  if (kind == "reach") return "reachability test";
  if (kind == "trust") return "trusted CA";
  return std::string(kind);
}

std::string deletion_note(std::string_view kind, Verb verb) {
  return kind == "packages" && verb == Verb::remove ? "unit drop-ins (the packages stay installed)" : "";
}

std::string attribute_name_text(std::string_view kind, std::string_view path) {
  for (const AttributeWording& wording : kAttributeWordings)
    if (wording.kind == kind && wording.stored == path) return std::string(wording.shown);
  return std::string(path);
}

std::string attribute_value_text(std::string_view kind, std::string_view path, const AttributeValue& value) {
  std::string text = to_text(value);
  if (kind == "logging") return replace_first(text, " but ", " except ");
  for (const ValueWording& wording : kValueWordings) {
    if ((!wording.kind.empty() && wording.kind != kind) || !match_wildcard(wording.path, path)) continue;
    if (const auto rest = match_wildcard(wording.stored, text))
      return replace_first(std::string(wording.shown), "*", *rest);
  }
  return text;
}

std::string why_text(const Step& step, const std::string& why) {
  const std::size_t colon = why.find(": ");
  const std::size_t arrow = why.find(" -> ");
  if (step.resources.size() != 1 || arrow == std::string::npos || colon >= arrow || arrow - colon < 2)
    return why;
  const std::string& kind = step.resources.front().kind;
  const std::string path = why.substr(0, colon);
  const auto side = [&](const std::string& value, std::string_view absent) {
    return value == absent ? std::string("(none)") : attribute_value_text(kind, path, value);
  };
  return fmt::format("{}: {} -> {}", attribute_name_text(kind, path),
                     side(why.substr(colon + 2, arrow - colon - 2), "not there"),
                     side(why.substr(arrow + 4), "not wanted"));
}

std::string approval_question(const Plan& plan) {
  const PlanSummary sum = summarize(plan);
  return fmt::format("Apply {}{}{} to {}? [y/N] ",
                     sum.steps == 1 ? "this step" : fmt::format("these {} steps", sum.steps),
                     sum.irreversible == 0 ? "" : fmt::format(" ({} irreversible)", sum.irreversible),
                     plan.later.incomplete ? ", and possibly more," : "", plan.cluster);
}

}  // namespace kiln::render
