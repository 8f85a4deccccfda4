#pragma once

#include <set>
#include <string>
#include <utility>

#include "base/diag.h"
#include "config/syntax/string_places.h"
#include "match/expression.h"
#include "model/row.h"

namespace kiln::config {

/// Helps to report findings in the `match` of an ACL or a router policy.
class MatchReport {
 public:
  explicit MatchReport(const SourceTexts& sources) : places_(sources) {}

  /// The place of this part of the row's match.
  Span place(const RowSpec& row, match::Range range) {
    return places_.part_of(row.places.at("match"), row.text("match"), range.begin, range.end);
  }
  /// Returns false if the same match was seen at the same place before. The rows of a range share one place.
  bool is_new(const RowSpec& row) { return seen_.emplace(row.places.at("match"), row.text("match")).second; }
  /// "the match of ACL `web/http`"
  static std::string subject(const RowSpec& row) {
    return std::string("the match of ") + row.kind->one + " `" + row.key() + '`';
  }

 private:
  StringPlaces places_;
  std::set<std::pair<Span, std::string>> seen_;
};

}  // namespace kiln::config
