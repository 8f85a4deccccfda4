#pragma once

#include <map>
#include <optional>
#include <string>

#include "base/error.h"
#include "model/defaults.h"
#include "model/run_input.h"
#include "planfile/plan_json.h"

namespace kiln::planfile {

/// A plan that was written down to be applied later, with the file that it is for: `kiln plan -o` makes it,
/// `kiln show` and `kiln apply` read it. It holds no secret.
struct SavedPlan {
  Plan plan;
  Answers answers;
  std::string file;                            ///< as it was given to `kiln plan`
  std::map<std::string, std::string> sources;  ///< texts of the file and of what it includes, by path
  std::string made_at;                         ///< UTC, RFC 3339
  /// The format of its file ("1.0") if that is an earlier major version, otherwise empty. Such a plan can be
  /// shown but not applied: its steps lack safety checks, and its id cannot be verified.
  std::string earlier_format = {};
  /// What the plan was limited to. Plans of earlier versions have it only as the text Plan::part.
  std::optional<Scope> scope = {};
  bool sandbox = false;           ///< it was made with --sandbox
  std::string kiln_version = {};  ///< of the program that saved it; empty up to c8faa6a0
  int defaults_version = kFirstDefaults;
  bool operator==(const SavedPlan&) const = default;
};

/// plan_json() with one key more, "saved": {"file", "sources", "made_at", "scope", "sandbox",
/// "kiln_version", "defaults_version"}; each change and step is one line.
std::string saved_plan_text(const SavedPlan& saved);

/// True for what saved_plan_text() makes, and never for TOML.
bool looks_like_saved_plan(const std::string& text);

/// Reads every released format. malformed: the text is not a plan (with the place), or has an unknown format.
Result<SavedPlan> read_saved_plan(const std::string& text);

}  // namespace kiln::planfile
