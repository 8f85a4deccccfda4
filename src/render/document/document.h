#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "render/style.h"
#include "render/table.h"

/// What a command has to say, without a format. Texts are given as they are: the drawers escape them.

namespace kiln::render {

struct Paragraph {
  std::string text;
  Tone tone = Tone::plain;
};

/// An old and a new value, either of which may be empty. No drawer shortens them.
struct DiffRow {
  Table::Cell sign = "";  ///< "+", "~" or "-"
  std::string subject = {};
  std::string key = {};
  std::string before = {};
  std::string after = {};
  Span span = {};
  std::string place = {};   ///< the text of `span`, which more words may follow
  std::string others = {};  ///< names the equal changes that the row stands for
  std::size_t count = 1;    ///< of all those changes
};
using Diff = std::vector<DiffRow>;

/// Whether HTML hides what is below an item until the reader opens it.
enum class Fold : std::uint8_t { never, closed, open };

struct ListItem {
  /// "fix: ". Text keeps its spaces, and wraps `text` behind it. The other formats omit a mere symbol: "! ".
  std::string label = {};
  std::string text = {};
  Tone tone = Tone::plain;
  std::size_t indent = 2;  ///< in text, from the left edge
  std::string note = {};   ///< follows the text, less prominently
  Diff diff = {};
  std::vector<ListItem> below = {};
  Fold fold = Fold::never;
  std::string anchor = {};  ///< unique in the document
  std::string link = {};    ///< the anchor to which the label leads in HTML
};

struct List {
  std::vector<ListItem> items;
  /// Text counts the items after these, and refers to `-v`.
  std::size_t most_in_text = std::numeric_limits<std::size_t>::max();
};

/// Whole lines that are laid out and escaped for a terminal, and indented by at least two columns.
struct Listing {
  std::string lines;
};

/// Trusted HTML, such as a picture. The other formats omit it.
struct Figure {
  std::string html;
};

using SectionBlock = std::variant<Paragraph, List, Table, Diff, Listing, Figure>;

/// How text shows the title of a section.
enum class TextTitle : std::uint8_t { with_colon, bare, hidden };

/// A section whose blocks are all empty is not drawn.
struct Section {
  std::string title;  ///< may be empty
  std::vector<SectionBlock> blocks;
  TextTitle text_title = TextTitle::with_colon;
  Tone tone = Tone::strong;  ///< of the title in text
  /// A result. Text shows it after the other sections, where it stays on the screen.
  bool ends_text = false;
  /// Markdown folds it, and shortens it first.
  bool is_detail = false;
};

struct Document {
  std::string command = {};  ///< "plan"
  std::string cluster = {};
  /// The title and the first paragraph of Markdown and HTML.
  std::string verdict = {};
  Tone tone = Tone::plain;
  std::string about = {};
  Listing text_header = {};  ///< takes their place in text
  std::vector<Section> sections = {};
  /// The one script that a page may run, and its SHA-256 in base64.
  std::string script = {};
  std::string script_digest = {};
};

}  // namespace kiln::render
