#include "render/html.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/text.h"
#include "render/network_status.h"
#include "render/picture.h"
#include "render/plan_risks.h"
#include "render/plan_text.h"
#include "render/plan_text_parts.h"
#include "render/plan_words.h"
#include "render/reachability.h"
#include "render/report_css_page.h"
#include "render/test_text.h"

namespace kiln::render {
namespace {

/// `inner` is HTML already.
std::string element(const char* name, const std::string& inner) {
  return fmt::format("<{0}>{1}</{0}>\n", name, inner);
}

/// Escapes a message and renders each pair of backticks as a code element. A backtick without a partner
/// is kept.
std::string message_html(std::string_view text) {
  std::string html;
  while (true) {
    const std::size_t open = text.find('`');
    const std::size_t close = open == std::string_view::npos ? open : text.find('`', open + 1);
    if (close == std::string_view::npos) return html + markup_text(text);
    html += fmt::format("{}<code>{}</code>", markup_text(text.substr(0, open)),
                        markup_text(text.substr(open + 1, close - open - 1)));
    text.remove_prefix(close + 1);
  }
}

/// Escapes data, such as the content of a file, and keeps its line breaks and backticks.
std::string verbatim_html(std::string text) {
  if (text.ends_with('\n')) text.pop_back();
  std::vector<std::string> lines = split(text, '\n');
  for (std::string& line : lines) line = markup_text(line);
  return "<code>" + join(lines, "<br>") + "</code>";
}

std::string toned(const char* tone, const std::string& text) {
  return fmt::format("<span class=\"{}\">{}</span>", tone, markup_text(text));
}

/// What is wider than a phone is scrolled by itself, with the keyboard too.
std::string scrolled(const std::string& inner) {
  return "<div class=\"scroll\" tabindex=\"0\">\n" + inner + "</div>\n";
}

std::string table_row(const std::vector<std::string>& texts, bool is_well = true) {
  std::string cells;
  for (const std::string& text : texts) cells += "<td>" + message_html(text) + "</td>";
  return (is_well ? "<tr>" : "<tr class=\"bad\">") + cells + "</tr>\n";
}

std::string html_table(const std::vector<std::string>& headings, const std::string& rows) {
  return rows.empty()
             ? ""
             : scrolled(element("table", "<tr><th>" + join(headings, "</th><th>") + "</th></tr>\n" + rows));
}

class Page {
 public:
  /// Nothing where `inner` is empty.
  void add(const std::string& heading, const std::string& inner) {
    if (inner.empty()) return;
    contents_ += fmt::format("<a href=\"#part{}\">{}</a>\n", ++parts_, heading);
    body_ += fmt::format("<h2 id=\"part{}\">{}</h2>\n{}", parts_, heading, inner);
  }

  std::string text(const std::string& cluster, const std::string& verdict, const char* tone,
                   const std::string& about) const {
    return "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
           "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
           "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src "
           "'unsafe-inline'\">\n" +
           element("title", markup_text(cluster + ": " + verdict)) + element("style", page::report_css) +
           element("h1", markup_text(cluster) + ": " + toned(tone, verdict)) +
           element("p", message_html(about)) + element("nav", contents_) + element("main", body_) +
           "</html>\n";
  }

 private:
  int parts_ = 0;
  std::string contents_;
  std::string body_;
};

/// The list at the top of a page. Problems come before warnings, whatever the order of the calls.
class HtmlProblems {
 public:
  void problem(const std::string& text) { problems_ += item("bad", "problem:", text); }
  void warning(const char* label, const std::string& text) {
    if (!text.empty()) warnings_ += item("warn", label, text);
  }
  void add(const std::vector<Trouble>& troubles) {
    for (const Trouble& trouble : troubles)
      problems_ += element("li", toned("bad", "problem:") + ' ' + message_html(to_text(trouble)) +
                                     (trouble.mend.empty() ? "" : "<br>fix: " + message_html(trouble.mend)));
  }
  std::string html() const {
    return problems_.empty() && warnings_.empty() ? "" : element("ul", problems_ + warnings_);
  }

 private:
  static std::string item(const char* tone, const char* label, const std::string& text) {
    return element("li", toned(tone, label) + ' ' + message_html(text));
  }

  std::string problems_;
  std::string warnings_;
};

/// Lists each cause of a deferral once. Changes that only wait for another deferred change are left out.
std::string plan_problems_html(const Plan& plan) {
  HtmlProblems list;
  list.add(plan.troubles);
  std::map<std::string, std::vector<std::string>> deferred;  // resource ids by cause
  for (const Change& change : plan.changes)
    if (change.verb == Verb::defer && !change.waits) deferred[change.why].push_back(change.id.text());
  for (const auto& [why, ids] : deferred)
    list.warning("deferred:",
                 fmt::format("{}{}: {}", ids.front(),
                             ids.size() > 1 ? fmt::format(" and {} more", ids.size() - 1) : "", why));
  for (const Impact& impact : plan.impacts) list.warning("in use:", impact_text(impact, impact.names.size()));
  for (const std::string& warning : plan.warnings) list.warning("warning:", warning);
  return list.html();
}

void add_node_problems(const survey::NodeStatus& node, HtmlProblems& list) {
  if (!node.reachable) {
    list.problem(node.name + " is unreachable" + (node.problem.empty() ? "" : ": " + node.problem));
    return;
  }
  if (!node.problem.empty()) list.problem(node.name + ": " + node.problem);
  if (node.former) list.problem(node.name + " is in the deployment but not in the configuration");
  for (const survey::ServiceStatus& service : node.services)
    if (service.wanted && service.state != "running" && service.state != "maintenance")
      list.problem(fmt::format("{}: the {} service is {}", node.name, service.name, service.state));
}

bool is_healthy_member(const survey::MemberStatus& member) {
  return member.status == "cluster member" && (member.role == "leader" || member.role == "follower");
}

std::string certificate_name(const survey::CertificateStatus& certificate) {
  return certificate.name == "authority" ? "CA" : certificate.name;
}

/// Lists every finding that makes the status unhealthy. An unreachable node is listed once, not again for
/// its members and certificates.
std::string status_problems_html(const survey::Status& status) {
  const auto is_unreachable = [&](const std::string& name) {
    return std::ranges::any_of(
        status.nodes, [&](const survey::NodeStatus& node) { return node.name == name && !node.reachable; });
  };
  HtmlProblems list;
  for (const survey::NodeStatus& node : status.nodes) add_node_problems(node, list);
  for (const survey::DatabaseClusterStatus& database : status.databases) {
    if (!database.problem.empty())
      list.problem(database.name + ": " + database.problem);
    else if (database.leader.empty())
      list.problem(database.name + " has no leader");
    for (const survey::MemberStatus& member : database.members)
      if (!is_healthy_member(member) && !is_unreachable(member.node))
        list.problem(fmt::format("{} on {} is unhealthy: {}", database.name, member.node,
                                 member.status.empty() ? member.role : member.role + ", " + member.status));
  }
  for (const survey::ChassisStatus& chassis : status.chassis)
    if (chassis.node.empty()) list.problem("chassis " + chassis.name + " is not a node of the configuration");
  for (const survey::CertificateStatus& one : status.certificates)
    if ((!one.problem.empty() || one.days_left < 0) && !is_unreachable(one.node))
      list.problem(fmt::format("{} certificate on {}: {}", certificate_name(one), host_text(one.node),
                               one.problem.empty() ? "expired" : one.problem));
  list.add(status.troubles);
  for (const std::string& error : status.pending.errors) list.problem(error);
  for (const std::string& pause : status.pauses) list.warning("warning:", pause);
  for (const Trouble& warning : status.networks.warnings)
    list.warning("warning:", warning.seen + place_suffix(warning.place) + "; fix: " + warning.mend);
  for (const std::string& unchecked : status.networks.unchecked) list.warning("unknown:", unchecked);
  list.warning("warning:", status.older_commit);
  list.warning("unknown:", engine::unknown_in_short(status.pending));
  list.warning("waiting:", engine::waiting_in_short(status.pending));
  return list.html();
}

/// report.css shows one of the two layouts, depending on the width of the screen.
std::string picture_html(const Picture& picture) {
  return "<div class=\"scroll wide\" tabindex=\"0\">\n" + picture_svg(picture) +
         "</div>\n<div class=\"narrow\">\n" + picture_narrow_svg(picture) + "</div>\n" +
         element("small", "+ create, ~ update, − delete, ! unhealthy");
}

std::string steps_html(const Plan& plan) {
  std::map<std::string, std::size_t> numbers;
  std::string items;
  for (const Step& step : plan.steps) {
    const std::size_t number = numbers.emplace(step.id, numbers.size() + 1).first->second;
    std::string lines;
    const auto add = [&](const std::string& word, const std::string& text) {
      lines += element("li", word + ' ' + message_html(text));
    };
    for (const std::string& why : step.why) add("reason:", why_text(step, why));
    for (const StepNeed& need : step.needs) {
      if (!numbers.contains(need.step)) continue;
      const std::string reason = reason_text(need);
      add(fmt::format("after <a href=\"#step{0}\">step {0}</a>", numbers.at(need.step)),
          reason.empty() ? "" : "because " + reason);
    }
    for (const Gate& guard : step.guards) add("only if", describe(guard.condition));
    for (const Action& action : step.actions) add("action:", describe(action));
    for (const Gate& gate : step.gates) add("wait until", describe(gate.condition));
    const std::string summary = element("b", markup_text(host_text(step.host))) + message_html(step.title) +
                                ' ' + toned("warn", tags_of(step));
    items += fmt::format("<li id=\"step{}\">{}</li>\n", number,
                         element("details", element("summary", summary) + element("ul", lines)));
  }
  return items.empty() ? "" : element("ol", items);
}

/// Changes that can destroy something come first.
int risk_rank(Verb verb) {
  constexpr Verb kOrder[] = {Verb::remove, Verb::replace, Verb::update, Verb::create, Verb::defer};
  return static_cast<int>(std::ranges::find(kOrder, verb) - std::begin(kOrder));
}

std::string change_title_html(Verb verb, const ResourceId& id) {
  const char* tone = verb == Verb::create ? "good" : verb == Verb::remove ? "bad" : "warn";
  return toned(tone, std::string(verb_text(verb))) + ' ' + markup_text(id.text());
}

std::string diff_html(const Change& change) {
  std::string rows;
  for (const AttributeChange& attribute : change.attributes) {
    const auto cell = [&](const std::optional<AttributeValue>& value) {
      return element("td", value ? verbatim_html(attribute_value_text(change.id.kind, attribute.path, *value))
                                 : element("small", "not set"));
    };
    rows += element("tr", element("td", markup_text(attribute_name_text(change.id.kind, attribute.path))) +
                              cell(attribute.from) + cell(attribute.to));
  }
  if (rows.empty()) return "";
  return "<table class=\"diff\"><tr><th>attribute</th><th>before</th><th>after</th></tr>\n" + rows +
         "</table>\n";
}

/// Diffs are open, except those of the many resources that a large plan creates. Deferred changes are closed,
/// because the list of problems has their causes.
std::string changes_html(const Plan& plan) {
  constexpr std::ptrdiff_t kMostOpenCreations = 10;
  const bool few_creations =
      std::ranges::count(plan.changes, Verb::create, &Change::verb) <= kMostOpenCreations;
  std::map<int, std::string> by_risk;
  for (const Change& change : plan.changes) {
    std::vector<std::string> notes;
    if (change.span.known()) notes.push_back(change.span.text());
    if (!change.shorthand.empty()) notes.push_back(change.shorthand);
    if (std::string origin = origin_text(plan, change); !origin.empty()) notes.push_back(std::move(origin));
    const std::string title =
        change_title_html(change.verb, change.id) + ' ' + element("small", markup_text(join(notes, ", ")));
    const std::string body = message_html(change.why) + diff_html(change);
    const bool open = change.verb == Verb::create ? few_creations : change.verb != Verb::defer;
    by_risk[risk_rank(change.verb)] += body.empty()
                                           ? "<div class=\"change\">" + title + "</div>\n"
                                           : fmt::format("<details{}>{}{}</details>\n", open ? " open" : "",
                                                         element("summary", title), body);
  }
  std::string html;
  for (const auto& [rank, changes] : by_risk) html += changes;
  return html;
}

/// A status knows which resources would change, but not their attributes.
std::string pending_changes_html(const engine::Pending& pending) {
  std::map<int, std::string> by_risk;
  for (const auto& [id, verb] : pending.verbs)
    by_risk[risk_rank(verb)] += element("li", change_title_html(verb, id));
  if (by_risk.empty()) return "";
  std::string items;
  for (const auto& [rank, changes] : by_risk) items += changes;
  return element("ul", items) + element("p", message_html("Run `kiln plan` to see the details."));
}

void add_status(const survey::Status& status, Page& page) {
  std::string rows;
  for (const survey::NodeStatus& node : status.nodes) {
    std::vector<std::string> states;
    for (const survey::ServiceStatus& service : node.services)
      if (service.wanted) states.push_back(service.name + ' ' + service.state);
    if (!node.problem.empty()) states.push_back(node.problem);
    const auto applied = status.applied.find(node.name);
    rows += table_row(
        {node.name, node.address, node.ovn_version, node.ovs_version, join(states, ", "),
         applied == status.applied.end() ? "" : applied->second.commit + " by " + applied->second.by},
        node.reachable && node.problem.empty());
  }
  page.add("Nodes", html_table({"node", "address", "OVN", "OVS", "services", "last changed"},
                               std::exchange(rows, {})));
  for (const survey::DatabaseClusterStatus& database : status.databases) {
    if (!database.problem.empty()) rows += table_row({database.name, "", database.problem, "", ""}, false);
    for (const survey::MemberStatus& member : database.members)
      rows += table_row({database.name, member.node, member.role, member.schema_version,
                         member.lag ? std::to_string(*member.lag) : "unknown"},
                        is_healthy_member(member));
  }
  page.add("Databases", html_table({"database", "node", "role", "schema", "lag"}, std::exchange(rows, {})));
  for (const survey::ChassisStatus& chassis : status.chassis)
    rows += table_row({chassis.name + (chassis.node.empty() ? " (not in the configuration)" : ""),
                       join(chassis.encaps, ", "), std::to_string(chassis.ports)},
                      !chassis.node.empty());
  page.add("Chassis", html_table({"chassis", "encaps", "ports"}, std::exchange(rows, {})));
  for (const NetworkTable& table : network_tables(status.networks, true)) {
    for (const NetworkTable::Line& line : table.lines) rows += table_row(line.cells, line.healthy);
    page.add(table.heading, html_table(table.columns, std::exchange(rows, {})));
  }
  for (const survey::BgpStatus& link : status.bgp)
    rows += table_row({link.node, link.interface, link.session.peer, link.session.state, link.session.since},
                      link.asn == 0 || link.session.is_established());
  page.add("BGP", html_table({"node", "interface", "peer", "state", "since"}, std::exchange(rows, {})));
  for (const survey::CertificateStatus& one : status.certificates)
    rows += table_row({host_text(one.node), certificate_name(one),
                       one.problem.empty() ? std::to_string(one.days_left) : one.problem},
                      one.problem.empty() && one.days_left >= 0);
  page.add("Certificates", html_table({"node", "certificate", "days left"}, rows));
}

}  // namespace

std::string plan_html(const Plan& plan, const Answers& answers, const Desired& desired,
                      const survey::Status* status, const std::string& made_at,
                      const std::string& reachability, const std::string& broken_checks) {
  Page page;
  page.add("Checks", broken_checks);
  page.add("Problems", plan_problems_html(plan));
  page.add("Changes", changes_html(plan));
  page.add("Reachability", reachability);
  page.add("Picture", picture_html(make_picture(desired, status, &plan)));
  page.add("Steps", steps_html(plan));
  std::string later;
  for (const Step& step : plan.later.steps)
    later += table_row({host_text(step.host), step.title, tags_of(step)}, !step.irreversible);
  page.add(kLaterHeading, html_table({"node", "step", "risk"}, later));
  if (status) add_status(*status, page);
  const PlanSummary sum = summarize(plan);
  return page.text(
      plan.cluster, verdict_text(plan),
      plan.well()             ? "good"
      : plan.troubles.empty() ? "warn"
                              : "bad",
      fmt::format("Plan {}{}, created {}; {}. {}, {}, {} irreversible.{}{}", plan.id,
                  plan.revision.empty() ? "" : " of commit " + plan.revision, made_at, answers_text(answers),
                  count_of(sum.steps, "step", "steps"), count_of(sum.restarts, "restart", "restarts"),
                  sum.irreversible, plan.later.incomplete ? std::string(" ") + kTotalsAreMinimum : "",
                  plan.part.empty() ? "" : " Partial plan: " + plan.part + '.'));
}

std::string status_html(const survey::Status& status, const Desired& desired, const std::string& made_at,
                        const std::string& reachability) {
  Page page;
  page.add("Problems", status_problems_html(status));
  page.add("Pending changes", pending_changes_html(status.pending));
  page.add("Reachability", reachability);
  page.add("Picture", picture_html(make_picture(desired, &status, nullptr)));
  add_status(status, page);
  return page.text(status.cluster, status.healthy() ? "healthy" : "needs attention",
                   status.healthy() ? "good" : "bad",
                   "Inspected " + made_at +
                       (status.commit.empty() ? "." : ". Last applied commit: " + status.commit + '.'));
}

std::string test_html(const checks::TestRun& run, const std::string& made_at) {
  HtmlProblems problems;
  for (const health::RejectedRow& row : run.rejected) problems.problem(rejection_text(row));
  std::string rows;
  for (const checks::CheckResult& check : run.checks) {
    for (const std::string& line : failure_lines(check))
      problems.problem(check.traffic.title() + ": " + line);
    rows += table_row({check.traffic.title(), check.passed() ? "passed" : "failed", coverage_text(check)},
                      check.passed());
  }
  Page page;
  page.add("Problems", problems.html());
  page.add("Checks", html_table({"check", "result", "coverage"}, rows));
  if (run.reachability)
    page.add("Reachability",
             reachability_html(*run.reachability, run.since.empty() ? "" : "since " + run.since));
  return page.text(run.cluster, run.passed() ? "test passed" : "test failed", run.passed() ? "good" : "bad",
                   fmt::format("Tested {} on OVN {}: {}.", made_at, run.version, test_summary(run)));
}

}  // namespace kiln::render
