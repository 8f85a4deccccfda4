#include "render/html_page.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <iterator>

#include "base/text.h"
#include "render/picture.h"
#include "render/plan_words.h"

namespace kiln::render {
namespace {

std::string labelled_item(const char* tone, const char* label, const std::string& text) {
  return element("li", toned(tone, label) + ' ' + message_html(text));
}

}  // namespace

std::string toned(const char* tone, const std::string& text) {
  return fmt::format("<span class=\"{}\">{}</span>", tone, markup_text(text));
}

std::string table_row(const std::vector<std::string>& texts, bool is_well) {
  std::string cells;
  for (const std::string& text : texts) cells += "<td>" + message_html(text) + "</td>";
  return (is_well ? "<tr>" : "<tr class=\"bad\">") + cells + "</tr>\n";
}

std::string html_table(const std::vector<std::string>& headings, const std::string& rows) {
  return rows.empty()
             ? ""
             : scrolled(element("table", "<tr><th>" + join(headings, "</th><th>") + "</th></tr>\n" + rows));
}

int risk_rank(Verb verb) {
  constexpr Verb kOrder[] = {Verb::remove, Verb::replace, Verb::update, Verb::create, Verb::defer};
  return static_cast<int>(std::ranges::find(kOrder, verb) - std::begin(kOrder));
}

std::string change_title_html(Verb verb, const ResourceId& id) {
  const char* tone = verb == Verb::create ? "good" : verb == Verb::remove ? "bad" : "warn";
  return toned(tone, std::string(verb_text(verb))) + ' ' + markup_text(id.text());
}

void Page::add(const std::string& heading, const std::string& inner) {
  document_.sections.push_back({.title = heading, .blocks = {Figure{inner}}});
}

void Page::set_script(const std::string& script, const std::string& digest) {
  document_.script = script;
  document_.script_digest = digest;
}

std::string Page::text(const std::string& cluster, const std::string& verdict, const char* tone,
                       const std::string& about) const {
  Document document = document_;
  document.cluster = cluster;
  document.verdict = verdict;
  document.tone = std::string_view(tone) == "good" ? Tone::good : Tone::bad;
  document.about = about;
  return draw_html(document);
}

void HtmlProblems::problem(const std::string& text) {
  problems_ += labelled_item("bad", "problem:", text);
}

void HtmlProblems::warning(const char* label, const std::string& text) {
  if (!text.empty()) warnings_ += labelled_item("warn", label, text);
}

void HtmlProblems::add(const std::vector<Finding>& troubles) {
  for (const Finding& trouble : troubles)
    problems_ += element("li", toned("bad", "problem:") + ' ' + message_html(to_text(trouble)) +
                                   (trouble.fix.empty() ? "" : "<br>fix: " + message_html(trouble.fix)));
}

std::string HtmlProblems::html() const {
  return problems_.empty() && warnings_.empty() ? "" : element("ul", problems_ + warnings_);
}

}  // namespace kiln::render
