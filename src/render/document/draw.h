#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "render/document/document.h"
#include "render/style.h"

/// The three formats of a document. They know nothing about its subject.

namespace kiln::render {

/// For a terminal, with an empty line between sections.
std::string draw_text(const Document& document, const Style& style);
/// Whole lines, or "" for an empty section.
std::string draw_text(const Section& section, const Style& style);
/// A place in the same file and instance as that of the row `above` may become a line number. `above` may be
/// null.
std::string draw_text(const DiffRow& row, const DiffRow* above, const Style& style);

/// For the listings in Markdown.
inline constexpr Style kMarkdownStyle{.color = false, .utf8 = true, .width = 110};

/// A comment for GitHub or GitLab. Its first line is a hidden mark with the command and the cluster, by which
/// a script finds its earlier comment. To stay within `most` bytes it omits whole entries. Each shortened
/// section then counts them, and the last line names those sections.
std::string draw_markdown(const Document& document, std::size_t most);

/// A page that loads nothing, and is complete without scripts.
std::string draw_html(const Document& document);
/// Only the blocks, without the title.
std::string draw_html(const Section& section);

/// The label without its spaces, or "" if it is only a symbol.
std::string_view label_words(const ListItem& item);

/// `inner` is HTML already.
std::string element(const char* name, const std::string& inner);
/// Escapes a message and renders each pair of backticks as a code element. A backtick without a partner
/// is kept.
std::string message_html(std::string_view text);
/// Lets content that is wider than a phone scroll by itself, with the keyboard too.
std::string scrolled(const std::string& inner);

}  // namespace kiln::render
