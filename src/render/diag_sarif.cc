#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>
#include <utility>

#include "base/json_text.h"
#include "base/text.h"
#include "base/url.h"
#include "model/slugs.h"
#include "render/diag_formats.h"
#include "render/line.h"

// SARIF 2.1.0, https://docs.oasis-open.org/sarif/sarif/v2.1.0/; the sections are of that text.

namespace kiln::render {
namespace {

using nlohmann::json;

/// 3.10: a URI reference (RFC 3986); what is no unreserved character or `/` is percent-encoded.
std::string uri_of(const std::string& path) {
  std::vector<std::string> segments = split(path, '/');
  for (std::string& segment : segments) segment = percent_encoded(segment);
  return (path.starts_with('/') ? "file://" : "") + join(segments, "/");
}

/// 3.30: columns count from 1 in the unit of the run's columnKind; the end is exclusive, as ours.
json location(const Span& span) {
  const json region{{"startLine", span.line},
                    {"startColumn", span.column},
                    {"endLine", span.end_line},
                    {"endColumn", span.end_column}};
  return {{"physicalLocation", {{"artifactLocation", {{"uri", uri_of(span.file)}}}, {"region", region}}}};
}

/// 3.11.5: braces are doubled, or they would be placeholders. 3.11.6: `[text](target)` would be a link.
std::string message_string(std::string_view text) {
  const bool has_link = text.contains("](");
  std::string escaped;
  for (const char c : text) {
    if (c == '{' || c == '}') escaped += c;
    if (has_link && (c == '[' || c == ']')) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

std::string message_of(const Diag& diag) {
  std::string text = one_line(diag.message);
  for (const Note& note : diag.notes)
    if (!note.span.known()) text += "\nnote: " + one_line(note.text);
  if (!diag.help.empty()) text += "\nhelp: " + one_line(diag.help);
  return message_string(text);
}

std::vector<std::string> slugs_in(const Diags& diags) {
  std::vector<std::string> slugs;
  for (const Diag& diag : diags.all()) slugs.push_back(diag.slug);
  std::ranges::sort(slugs);
  const auto twice = std::ranges::unique(slugs);
  slugs.erase(twice.begin(), twice.end());
  return slugs;
}

json rule(const std::string& slug) {
  json rule{{"id", slug}};
  const SlugPage* const page = find_slug(slug);
  if (!page) return rule;
  rule["shortDescription"]["text"] = message_string(page->cause);
  rule["help"]["text"] = message_string(page->fix);
  rule["defaultConfiguration"]["level"] = to_string(page->severity);
  return rule;
}

json result(const Diag& diag, const std::vector<std::string>& rules, const std::string& main_file) {
  json result{{"ruleId", diag.slug},
              {"ruleIndex", std::ranges::lower_bound(rules, diag.slug) - rules.begin()},
              {"level", to_string(diag.severity)},
              {"message", {{"text", message_of(diag)}}}};
  const Span start{.file = main_file, .line = 1, .column = 1, .end_line = 1, .end_column = 1};
  result["locations"] = json::array({location(diag.span.known() ? diag.span : start)});
  std::set<std::pair<Span, std::string>> listed;  // 3.27.22: related locations are unique
  json related = json::array();
  for (const Note& note : diag.notes) {
    if (!note.span.known() || !listed.emplace(note.span, note.text).second) continue;
    related.push_back(location(note.span));
    related.back()["message"]["text"] = message_string(one_line(note.text));
  }
  if (!related.empty()) result["relatedLocations"] = related;
  return result;
}

}  // namespace

std::string diags_sarif(const Diags& diags, const std::string& main_file) {
  const std::vector<std::string> slugs = slugs_in(diags);
  json rules = json::array();
  for (const std::string& slug : slugs) rules.push_back(rule(slug));
  json results = json::array();
  for (const Diag& diag : diags.all()) results.push_back(result(diag, slugs, main_file));
  const json driver{{"name", "kiln"}, {"rules", std::move(rules)}};
  const json run{
      {"tool", {{"driver", driver}}}, {"columnKind", "unicodeCodePoints"}, {"results", std::move(results)}};
  return json_text({{"$schema", "https://json.schemastore.org/sarif-2.1.0.json"},
                    {"version", "2.1.0"},
                    {"runs", json::array({run})}});
}

}  // namespace kiln::render
