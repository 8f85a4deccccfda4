#include "render/html.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "render/picture.h"
#include "render/plan_text.h"
#include "render/plan_text_parts.h"
#include "render/report_css_page.h"

namespace kiln::render {
namespace {

/// `inner` is HTML already.
std::string element(const char* name, const std::string& inner) {
  return fmt::format("<{0}>{1}</{0}>\n", name, inner);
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
  for (const std::string& text : texts) cells += "<td>" + markup_text(text) + "</td>";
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
           element("p", markup_text(about)) + element("nav", contents_) + element("main", body_) +
           "</html>\n";
  }

 private:
  int parts_ = 0;
  std::string contents_;
  std::string body_;
};

std::string attention_html(const std::vector<Trouble>& troubles, const std::vector<std::string>& warnings) {
  std::string items;
  for (const Trouble& trouble : troubles)
    items += element(
        "li", toned("bad", "does not work: ") + markup_text(to_text(trouble) + ". Mend: " + trouble.mend));
  for (const std::string& warning : warnings)
    items += element("li", toned("warn", "warning: ") + markup_text(warning));
  return items.empty() ? "" : element("ul", items);
}

std::string picture_html(const Picture& picture) {
  return scrolled(picture_svg(picture)) +
         element("small", "+ is to be made, ~ changed, − removed; ! is not well");
}

std::string steps_html(const Plan& plan) {
  std::map<std::string, std::size_t> numbers;
  std::string items;
  for (const Step& step : plan.steps) {
    const std::size_t number = numbers.emplace(step.id, numbers.size() + 1).first->second;
    std::string lines;
    const auto add = [&](const std::string& word, const std::string& text) {
      lines += element("li", word + ' ' + markup_text(text));
    };
    for (const std::string& why : step.why) add("because", why);
    for (const StepNeed& need : step.needs)
      if (numbers.contains(need.step))
        add(fmt::format("after <a href=\"#step{0}\">step {0}</a>:", numbers.at(need.step)), need.reason);
    for (const Gate& guard : step.guards) add("only if", describe(guard.condition));
    for (const Action& action : step.actions) add("does:", describe(action));
    for (const Gate& gate : step.gates) add("until", describe(gate.condition));
    const std::string summary = element("b", markup_text(step.host)) + markup_text(step.title) + ' ' +
                                toned("warn", tags_of(step)) + ' ' +
                                element("small", markup_text(origin_text(plan, step)));
    items += fmt::format("<li id=\"step{}\">{}</li>\n", number,
                         element("details", element("summary", summary) + element("ul", lines)));
  }
  return items.empty() ? "" : element("ol", items);
}

std::string changes_html(const Plan& plan) {
  const auto shown = [](const std::optional<AttributeValue>& value) {
    return value ? to_text(*value) : "not there";
  };
  std::string text;
  for (const Change& change : plan.changes) {
    std::string rows;
    for (const AttributeChange& attribute : change.attributes)
      rows += table_row({attribute.path, shown(attribute.from), shown(attribute.to)});
    const char* tone = change.verb == Verb::create ? "good" : change.verb == Verb::remove ? "bad" : "warn";
    const std::string place =
        change.span.known() ? fmt::format("{}:{}", change.span.file.text(), change.span.line) : "";
    text +=
        element("details", element("summary", toned(tone, std::string(to_string(change.verb))) + ' ' +
                                                  markup_text(change.id.text()) + ' ' +
                                                  element("small", markup_text(place))) +
                               markup_text(change.why) + html_table({"attribute", "found", "wanted"}, rows));
  }
  return text;
}

void add_found(const survey::Status& status, Page& page) {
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
                        member.status == "cluster member");
  }
  page.add("Databases", html_table({"database", "node", "role", "schema", "lag"}, std::exchange(rows, {})));
  for (const survey::ChassisStatus& chassis : status.chassis)
    rows += table_row({chassis.name + (chassis.node.empty() ? " (of no node)" : ""),
                       join(chassis.encaps, ", "), std::to_string(chassis.ports)},
                      !chassis.node.empty());
  page.add("Chassis", html_table({"chassis", "encaps", "ports"}, std::exchange(rows, {})));
  for (const survey::BgpStatus& link : status.bgp)
    rows += table_row({link.node, link.interface, link.session.peer, link.session.state, link.session.since},
                      link.asn == 0 || link.session.is_established());
  page.add("BGP", html_table({"node", "interface", "peer", "state", "since"}, std::exchange(rows, {})));
  for (const survey::CertificateStatus& one : status.certificates)
    rows += table_row({one.node, one.name, one.problem.empty() ? std::to_string(one.days_left) : one.problem},
                      one.problem.empty() && one.days_left >= 0);
  page.add("Certificates", html_table({"node", "of", "days left"}, rows));
}

}  // namespace

std::string plan_html(const Plan& plan, const Answers& answers, const Desired& desired,
                      const survey::Status* status, const std::string& made_at) {
  Page page;
  page.add("Attention", attention_html(plan.troubles, plan.warnings));
  page.add("Picture", picture_html(make_picture(desired, status, &plan)));
  page.add("Steps", steps_html(plan));
  std::string later;
  for (const Step& step : plan.later.steps)
    later += table_row({step.host, step.title, tags_of(step)}, !step.irreversible);
  page.add(kLaterHeading, html_table({"node", "step", "risk"}, later));
  page.add("Changes", changes_html(plan));
  if (status) add_found(*status, page);
  const PlanSummary sum = summarize(plan);
  return page.text(
      plan.cluster, verdict_text(plan),
      plan.well()             ? "good"
      : plan.troubles.empty() ? "warn"
                              : "bad",
      fmt::format("Plan {}{}, made {}; {}. {}, {}, {} irreversible.{}{}", plan.id,
                  plan.revision.empty() ? "" : " of commit " + plan.revision, made_at, answers_text(answers),
                  count_of(sum.steps, "step", "steps"), count_of(sum.restarts, "restart", "restarts"),
                  sum.irreversible, plan.later.incomplete ? std::string(" ") + kTotalsAreMinimum : "",
                  plan.part.empty() ? "" : " PARTIAL: " + plan.part + '.'));
}

std::string status_html(const survey::Status& status, const Desired& desired, const std::string& made_at) {
  std::vector<std::string> warnings = status.pending.errors;
  warnings.insert(warnings.end(), status.pauses.begin(), status.pauses.end());
  for (const std::string& more :
       {status.older_commit, engine::changes_in_short(status.pending),
        engine::unknown_in_short(status.pending), engine::waiting_in_short(status.pending)})
    if (!more.empty()) warnings.push_back(more);
  Page page;
  page.add("Attention", attention_html(status.troubles, warnings));
  page.add("Picture", picture_html(make_picture(desired, &status, nullptr)));
  add_found(status, page);
  return page.text(status.cluster, status.healthy() ? "all is well" : "not all is well",
                   status.healthy() ? "good" : "bad",
                   "As found " + made_at +
                       (status.commit.empty() ? "." : "; commit " + status.commit + " was applied last."));
}

}  // namespace kiln::render
