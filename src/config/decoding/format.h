#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "model/describe.h"

namespace kiln::config {

/// Why a text does not have its format.
struct TextProblem {
  std::string slug;
  std::string wanted;  ///< "an IP address"
  std::string why;     ///< what is wrong with it in particular, or empty
  std::string help;    ///< one thing to do, or empty
};

/// The normal form of a text: addresses as RFC 5952 and lower case, one space between words.
std::expected<std::string, TextProblem> normal_text(Format format, std::string_view text);

/// True if it is its own normal form.
bool is_normal(Format format, std::string_view text);

/// Whether the text is an integer that the field takes.
bool is_in_range(const Field& field, std::string_view text);

/// Whether the file takes this text there as it is.
bool may_be_value(const Field& field, std::string_view text);

/// What of a normal text must not be in a list twice: two levels of one place contradict each other.
std::string once_in_a_list(Format format, const std::string& text);

/// What a text of this format is, with its article: "an IP address".
std::string wanted(Format format);

/// In backticks, cut where it is very long.
std::string in_backticks(std::string_view text);

/// True for a lower-case label of a DNS name (RFC 1123, 2.1). Format::label also refuses reserved names.
bool is_label(std::string_view text);
/// True if every character is an ASCII letter, a digit, or in `punctuation`.
bool is_alphanumeric(std::string_view text, std::string_view punctuation = "");

}  // namespace kiln::config
