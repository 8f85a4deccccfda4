#pragma once

#include <string>

namespace kiln {

struct RowKind;

/// The version of the rows that shorthands expand to. Saved plans and run records state theirs, so that a
/// newer kiln can still apply such a plan, and `kiln watch` does not take corrected rows for drift. Data
/// without a version has the first.
inline constexpr int kFirstDefaults = 1;
inline constexpr int kCurrentDefaults = 5;

/// A key of a row's `options`, or a whole row, that kiln adds unless the live database speaks against it.
struct DefaultSetting {
  const RowKind* kind;
  std::string row;     ///< RowSpec::key()
  std::string option;  ///< "" for the whole row
  bool needs_dns_options = false;
};

}  // namespace kiln
