#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/text.h"
#include "render/document/document.h"
#include "render/document/draw.h"
#include "render/line.h"
#include "render/style.h"
#include "render/table.h"

namespace kiln::render {
namespace {

struct TextDrawer {
  Style style;

  std::string operator()(const Paragraph& paragraph) const {
    return paragraph.text.empty() ? "" : hanging("", one_line(paragraph.text), style, paragraph.tone);
  }
  std::string operator()(const ListItem& item) const {
    std::string text = hanging(std::string(item.indent, ' ') + one_line(item.label),
                               one_line(item.note.empty() ? item.text : item.text + " (" + item.note + ')'),
                               style, item.tone);
    text += (*this)(item.diff);
    for (const ListItem& child : item.below) text += (*this)(child);
    return text;
  }
  std::string operator()(const List& list) const {
    const std::size_t shown = std::min(list.items.size(), list.most_in_text);
    std::string text;
    for (const ListItem& item : std::span(list.items).first(shown)) text += (*this)(item);
    if (shown == list.items.size()) return text;
    return text + "  and " + std::to_string(list.items.size() - shown) + " more; -v lists all\n";
  }
  std::string operator()(const Diff& diff) const {
    std::string text;
    const DiffRow* above = nullptr;
    for (const DiffRow& row : diff) text += draw_text(row, std::exchange(above, &row), style);
    return text;
  }
  std::string operator()(const Table& table) const { return table.empty() ? "" : table.text(style, 2); }
  std::string operator()(const Listing& listing) const { return listing.lines; }
  std::string operator()(const Figure& /*figure*/) const { return ""; }
};

}  // namespace

std::string draw_text(const Document& document, const Style& style) {
  std::vector<std::string> parts{document.text_header.lines};
  for (const bool last : {false, true})
    for (const Section& section : document.sections)
      if (section.ends_text == last) parts.push_back(draw_text(section, style));
  std::erase(parts, "");
  return join(parts, "\n");
}

std::string draw_text(const Section& section, const Style& style) {
  std::string text;
  for (const SectionBlock& block : section.blocks) text += std::visit(TextDrawer{style}, block);
  if (text.empty() || section.title.empty() || section.text_title == TextTitle::hidden) return text;
  const char* colon = section.text_title == TextTitle::with_colon ? ":" : "";
  return hanging("", one_line(section.title) + colon, style, section.tone) + text;
}

std::string draw_text(const DiffRow& row, const DiffRow* above, const Style& style) {
  const auto beside = [](const std::string& left, const std::string& right) {
    return left.empty() || right.empty() ? left + right : left + "  " + right;
  };
  const auto fits = [&](const std::string& text, std::size_t margin) {
    return margin + width_of(text) <= style.width;
  };
  const std::string indent(6, ' ');
  const std::string arrow(style.arrow());
  const bool has_both = !row.before.empty() && !row.after.empty();
  const std::string sign = "  " + style.paint(row.sign.tone, pad(one_line(row.sign.text), 1)) + ' ';
  const std::string title = one_line(beside(row.subject, row.key));
  const std::string values = one_line(row.before + (has_both ? ' ' + arrow + ' ' : "") + row.after);
  const std::string place = one_line(row.place);
  const std::string others = row.others.empty() ? "" : hanging(indent, one_line(row.others), style);
  const auto line = [&](const std::string& text, const std::string& at) {
    return sign + beside(text, style.paint(Tone::dim, at)) + '\n';
  };

  const std::string whole = beside(title, values);
  if (fits(beside(whole, place), 4)) return line(whole, place) + others;
  const std::string number = "line " + std::to_string(row.span.line);
  if (above != nullptr && row.span.known() && row.place == row.span.text() &&
      above->span.file == row.span.file && above->span.file.instance() == row.span.file.instance() &&
      fits(beside(whole, number), 4))
    return line(whole, number) + others;

  const std::string first = beside(title, place);
  std::string text = fits(first, 4) ? line(title, place) : sign + hanging("    ", first, style).substr(4);
  if (has_both && !fits(values, indent.size()))
    text += hanging(indent, one_line(row.before), style) +
            hanging(indent + arrow + ' ', one_line(row.after), style);
  else if (!values.empty())
    text += hanging(indent, values, style);
  return text + others;
}

}  // namespace kiln::render
