#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/diag.h"

namespace kiln::config {

/// The text of each configuration file, by its path.
using SourceTexts = std::map<std::string, std::string>;

/// Finds the place of a part of a string value in its file, allowing for quotes, escapes and line breaks.
class StringPlaces {
 public:
  explicit StringPlaces(const SourceTexts& sources);
  ~StringPlaces();

  /// The place of the bytes `begin` to `end` of `text`, a string that was written at `whole`. Returns `whole`
  /// if the part is empty, or if the file has a different text there, as it does with the placeholders of a
  /// range.
  Span part_of(const Span& whole, std::string_view text, std::size_t begin, std::size_t end);

 private:
  class Cursor;
  struct Progress;

  std::string_view source_from(const Span& span);

  const SourceTexts& sources_;
  std::map<std::string, std::vector<std::size_t>> line_starts_;
  std::unique_ptr<Progress> last_;
};

}  // namespace kiln::config
