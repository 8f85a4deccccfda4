#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/text.h"
#include "render/document/document.h"
#include "render/document/draw.h"
#include "render/picture.h"
#include "render/report_css_page.h"
#include "render/style.h"
#include "render/table.h"

namespace kiln::render {
namespace {

std::string in_tone(Tone tone, const std::string& html) {
  if (html.empty() || tone == Tone::plain) return html;
  if (tone == Tone::strong) return "<b>" + html + "</b>";
  if (tone == Tone::dim) return "<small>" + html + "</small>";
  const char* cautious = tone == Tone::warn ? "warn" : "bad";
  return fmt::format("<span class=\"{}\">{}</span>", tone == Tone::good ? "good" : cautious, html);
}

/// Escapes data, such as the content of a file, and keeps its line breaks and backticks.
std::string data_html(std::string text) {
  if (text.empty()) return text;
  if (text.ends_with('\n')) text.pop_back();
  std::vector<std::string> lines = split(text, '\n');
  for (std::string& line : lines) line = markup_text(line);
  return "<code>" + join(lines, "<br>") + "</code>";
}

struct HtmlDrawer {
  std::string operator()(const Paragraph& paragraph) const {
    return paragraph.text.empty() ? "" : element("p", in_tone(paragraph.tone, message_html(paragraph.text)));
  }
  std::string operator()(const ListItem& item) const {
    std::string label =
        in_tone(item.tone == Tone::plain ? Tone::strong : item.tone, markup_text(label_words(item)));
    if (!item.link.empty()) label = fmt::format("<a href=\"#{}\">{}</a>", markup_text(item.link), label);
    std::string line =
        label.empty() ? in_tone(item.tone, message_html(item.text)) : label + ' ' + message_html(item.text);
    if (!item.note.empty()) line += ' ' + in_tone(Tone::dim, message_html(item.note));
    const std::string below = (*this)(item.diff) + (*this)(item.below);
    const bool folds = item.fold != Fold::never && !below.empty();
    return fmt::format(
        "<li{}>{}</li>\n", item.anchor.empty() ? "" : " id=\"" + markup_text(item.anchor) + '"',
        folds ? fmt::format("<details{}>{}{}</details>", item.fold == Fold::open ? " open" : "",
                            element("summary", line), below)
              : line + below);
  }
  std::string operator()(const std::vector<ListItem>& items) const {
    std::string html;
    for (const ListItem& item : items) html += (*this)(item);
    if (html.empty()) return html;
    return (items.front().fold == Fold::never ? "<ul>" : "<ul class=\"folds\">") + html + "</ul>\n";
  }
  std::string operator()(const List& list) const { return (*this)(list.items); }
  std::string operator()(const Table& table) const {
    std::string html = "<tr>";
    for (const std::string& heading : table.headings()) html += "<th>" + markup_text(heading) + "</th>";
    for (const std::vector<Table::Cell>& row : table.rows()) {
      html += "</tr>\n<tr>";
      for (const Table::Cell& cell : row)
        html += "<td>" + in_tone(cell.tone, message_html(cell.text)) + "</td>";
    }
    return table.empty() ? "" : scrolled(element("table", html + "</tr>\n"));
  }
  std::string operator()(const Diff& diff) const {
    std::string rows;
    for (const DiffRow& row : diff) {
      std::string title = in_tone(Tone::strong, markup_text(row.subject)) + ' ' + markup_text(row.key);
      for (const std::string* note : {&row.place, &row.others})
        if (!note->empty()) title += "<br>" + in_tone(Tone::dim, markup_text(*note));
      rows += element("tr", element("td", title) + element("td", data_html(row.before)) +
                                element("td", data_html(row.after)));
    }
    if (rows.empty()) return rows;
    return "<table class=\"diff\"><tr><th>change</th><th>before</th><th>after</th></tr>\n" + rows +
           "</table>\n";
  }
  std::string operator()(const Listing& listing) const {
    return trim(listing.lines).empty() ? "" : scrolled(element("pre", data_html(listing.lines)));
  }
  std::string operator()(const Figure& figure) const { return figure.html; }
};

}  // namespace

std::string draw_html(const Document& document) {
  std::size_t number = 0;
  std::string links;
  std::string body;
  for (const Section& section : document.sections) {
    const std::string inner = draw_html(section);
    if (!inner.empty() && !section.title.empty()) {
      links += fmt::format("<a href=\"#part{}\">{}</a>\n", ++number, message_html(section.title));
      body += fmt::format("<h2 id=\"part{}\">{}</h2>\n", number, message_html(section.title));
    }
    body += inner;
  }
  const bool has_script = !document.script.empty();
  return "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
         "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src "
         "'unsafe-inline'" +
         (has_script ? "; script-src 'sha256-" + document.script_digest + '\'' : "") + "\">\n" +
         element("title", markup_text(document.cluster + ": " + document.verdict)) +
         element("style", page::report_css) +
         element("h1", markup_text(document.cluster) + ": " +
                           in_tone(document.tone, markup_text(document.verdict))) +
         element("p", message_html(document.about)) + element("nav", links) + element("main", body) +
         (has_script ? element("script", document.script) : "") + "</html>\n";
}

std::string draw_html(const Section& section) {
  std::string html;
  for (const SectionBlock& block : section.blocks) html += std::visit(HtmlDrawer(), block);
  return html;
}

std::string element(const char* name, const std::string& inner) {
  return fmt::format("<{0}>{1}</{0}>\n", name, inner);
}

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

std::string scrolled(const std::string& inner) {
  return "<div class=\"scroll\" tabindex=\"0\">\n" + inner + "</div>\n";
}

}  // namespace kiln::render
