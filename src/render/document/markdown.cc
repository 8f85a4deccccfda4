#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <limits>
#include <map>
#include <string>
#include <string_view>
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

/// Escapes text for a line of Markdown, so that none of it is markup, HTML, a mention or a reference.
std::string plain(std::string_view text) {
  static const std::map<char, std::string_view> kEntities{
      {'&', "&amp;"}, {'<', "&lt;"}, {'>', "&gt;"}, {'@', "&#64;"}, {'#', "&#35;"}};
  std::string escaped;
  for (const char letter : one_line(text)) {
    if (std::string_view("\\`*_[]~|").contains(letter)) escaped += '\\';
    const auto entity = kEntities.find(letter);
    escaped += entity == kEntities.end() ? std::string_view(&letter, 1) : entity->second;
  }
  return escaped;
}

std::string emphasised(std::string_view text, Tone tone) {
  const bool is_bold = !text.empty() && tone != Tone::plain && tone != Tone::dim;
  return is_bold ? "**" + plain(text) + "**" : plain(text);
}

/// Draws the entries of a section that fit in a number of bytes, and counts the others.
class MarkdownSection {
 public:
  MarkdownSection(const Section& section, std::size_t room) {
    constexpr std::size_t kNoticeBytes = 80;
    const std::string title = plain(section.title);
    std::string head = title.empty() ? "" : "#### " + title + "\n\n";
    if (section.is_detail) head = "<details><summary>" + title + "</summary>\n\n";
    const std::string tail = section.is_detail ? "</details>\n\n" : "";
    const std::size_t frame = head.size() + tail.size() + kNoticeBytes;
    room_ = room - std::min(room, frame);
    for (const SectionBlock& block : section.blocks) {
      std::visit([this](const auto& content) { draw(content); }, block);
      end_block();
    }
    if (is_cut())
      head += fmt::format("**NOT SHOWN: {} did not fit in this comment.**\n\n",
                          has_lost_changes_ ? count_of(left_out_, "change", "changes")
                                            : count_of(left_out_, "line", "lines"));
    if (!text_.empty() || (is_cut() && room >= frame)) text_ = head + text_ + tail;
  }

  [[nodiscard]] const std::string& text() const { return text_; }
  [[nodiscard]] bool is_cut() const { return left_out_ > 0; }

 private:
  /// `reserved` bytes must remain, for the end of the block.
  bool take(const std::string& entry, std::size_t count = 1, std::size_t reserved = 1) {
    const bool fits = text_.size() + entry.size() + reserved <= room_;
    if (fits) text_ += entry;
    left_out_ += fits ? 0 : count;
    return fits;
  }

  void end_block() {
    if (!text_.empty() && !text_.ends_with("\n\n")) text_ += '\n';
  }

  /// Lines in a fence that is longer than any in `all`. A `+` or `-` in front is coloured.
  template <typename TakeEach>
  void fenced(const std::string& all, TakeEach take_each) {
    std::string fence = "```";
    while (all.contains(fence)) fence += '`';
    bool is_open = false;
    take_each([&](const std::string& lines, std::size_t count) {
      std::string entry = is_open ? "" : fence + "diff\n";
      for (const std::string& line : split(lines, '\n'))
        if (!line.empty()) entry += line.substr(line.starts_with("  ") ? 2 : 0) + '\n';
      const bool fits = take(entry, count, fence.size() + 2);
      is_open = is_open || fits;
      return fits;
    });
    if (is_open) text_ += fence + "\n\n";
  }

  void draw(const Paragraph& paragraph) {
    if (!paragraph.text.empty()) take(emphasised(paragraph.text, paragraph.tone) + '\n');
  }

  void draw(const List& list) {
    for (const ListItem& item : list.items) draw(item, "", true);
  }

  void draw(const ListItem& item, const std::string& indent, bool has_parent) {
    const std::string_view label = label_words(item);
    const std::string text = label.empty() ? emphasised(item.text, item.tone)
                                           : emphasised(label, Tone::strong) + ' ' + plain(item.text);
    const std::string note = item.note.empty() ? "" : " (" + plain(item.note) + ')';
    const bool is_shown = has_parent && take(indent + "- " + text + note + '\n');
    left_out_ += has_parent ? 0 : 1;
    if (is_shown) draw(item.diff);
    for (const ListItem& child : item.below) draw(child, indent + "  ", is_shown);
  }

  void draw(const Table& table) {
    const auto line = [](const std::vector<Table::Cell>& cells) {
      std::string text = "|";
      for (const Table::Cell& cell : cells) text += ' ' + emphasised(cell.text, cell.tone) + " |";
      return text + '\n';
    };
    const std::vector<std::string>& headings = table.headings();
    std::string head = line({headings.begin(), headings.end()}) + line({headings.size(), "---"});
    for (const std::vector<Table::Cell>& row : table.rows())
      if (take(head + line(row))) head.clear();
  }

  void draw(const Diff& diff) {
    std::string all;
    for (const DiffRow& row : diff) all += draw_text(row, nullptr, kMarkdownStyle);
    fenced(all, [&](auto take_lines) {
      const DiffRow* above = nullptr;
      for (const DiffRow& row : diff)
        if (take_lines(draw_text(row, above, kMarkdownStyle), row.count))
          above = &row;
        else
          has_lost_changes_ = true;
    });
  }

  /// A line may belong to the one above it, so the listing ends at the first that does not fit.
  void draw(const Listing& listing) {
    fenced(listing.lines, [&](auto take_lines) {
      bool fits = true;
      for (const std::string& line : split(listing.lines, '\n')) {
        if (line.empty()) continue;
        left_out_ += fits ? 0 : 1;
        fits = fits && take_lines(line, 1);
      }
    });
  }

  void draw(const Figure& /*figure*/) {}

  std::string text_;
  std::size_t room_ = 0;
  std::size_t left_out_ = 0;
  bool has_lost_changes_ = false;
};

std::string truncation_notice(const Document& document, const std::vector<std::string>& titles) {
  return fmt::format("**Truncated:** this comment lacks all or part of: {}. Run `kiln {}` to see the rest.\n",
                     plain(join(titles, "; ")), document.command);
}

}  // namespace

std::string_view label_words(const ListItem& item) {
  const std::string_view label = trim(item.label);
  const bool is_symbol = width_of(label) == 1 && label.find_first_of("!*+-?~✓✗") == 0;
  return is_symbol ? "" : label;
}

std::string draw_markdown(const Document& document, std::size_t most) {
  std::string text = fmt::format("<!-- kiln {0} {1} -->\n### kiln {0} for {1}: {2}\n\n", document.command,
                                 plain(document.cluster), plain(document.verdict));
  const Section about{.title = "", .blocks = {Paragraph{document.about}}};
  std::vector<const Section*> sections{&about};
  for (const Section& section : document.sections) sections.push_back(&section);
  const auto name_of = [](const Section* section) {
    return section->title.empty() ? "Summary" : section->title.substr(0, section->title.find(" ("));
  };
  std::vector<std::string> whole;
  std::vector<std::string> titles;
  std::size_t needed = 0;  // by the sections that follow, without the details
  for (const Section* section : sections) {
    whole.push_back(MarkdownSection(*section, std::numeric_limits<std::size_t>::max()).text());
    if (!whole.back().empty()) titles.push_back(name_of(section));
    needed += section->is_detail ? 0 : whole.back().size();
  }
  if (std::string all = text + join(whole, ""); all.size() <= most) return all;

  const std::size_t limit = most - std::min(most, truncation_notice(document, titles).size());
  titles.clear();
  for (std::size_t at = 0; at < sections.size(); ++at) {
    needed -= sections[at]->is_detail ? 0 : whole[at].size();
    std::size_t room = limit - std::min(limit, text.size());
    room -= std::min(needed, room / 4);  // One long section must not push out all that follow.
    const bool fits = whole[at].size() <= room;
    text += fits ? whole[at] : MarkdownSection(*sections[at], room).text();
    if (!fits) titles.push_back(name_of(sections[at]));
  }
  return text + truncation_notice(document, titles);
}

}  // namespace kiln::render
