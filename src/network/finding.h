#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/diag.h"
#include "match/expression.h"
#include "model/finding.h"
#include "network/model.h"

namespace kiln::network {

/// The answer of a rule that does not hold.
enum class Verdict {
  broken,
  unknown  ///< it depends on rows or chassis that the rule was not given
};

/// A finding of a rule, with its rows. `severity` is `fail` if the row cannot work.
struct RowFinding : Finding {
  std::vector<Note> notes;
  const Row* row = nullptr;
  std::string key;             ///< at fault, such as "options.chassis"; "" for the whole row
  const Row* other = nullptr;  ///< the row that it conflicts with
  std::string detail;          ///< tells apart the findings of one key: an address, or a name in a match
  std::optional<match::Range> range;  ///< the part of a match that is at fault
  Verdict verdict = Verdict::broken;
  bool is_doubt = false;  ///< an earlier release accepted it, so only `[safety] strict` refuses it

  /// Set if a deployment with this finding is unhealthy. It says what is wrong without naming the row.
  std::string problem;
  std::string remedy;  ///< for `problem`, if it is not `fix`
                       /// The missing part can be created only once this row exists.
  const Row* prerequisite = nullptr;
  /// A plan that introduces it is carried out all the same, because the fix lies outside the plan.
  bool may_be_written = false;
  bool is_unparsable = false;  ///< OVN cannot parse the row's match, and skips the row

  RowFinding& note(std::string text, const Row& at, const std::string& at_key = {});
  RowFinding& advise(std::string text);

  RowFinding& unhealthy(std::string what, std::string how = {});
  RowFinding& about(std::string text);
  Diag diag_with_notes() const;
};

struct Chassis {
  std::string hostname = {};
  std::string address = {};
  std::optional<std::set<std::string>> physnets = {};  ///< that it maps to a bridge; nothing if unknown
  bool is_registered = false;                          ///< the southbound database is known to have it
  bool is_excused = false;  ///< a node that is in maintenance, leaving, paused or unreachable
  bool exists = true;       ///< false for a node that runs no chassis
  bool has_only_vxlan = false;
  bool is_userspace = false;  ///< it is known to have that datapath
  /// By physnet and VLAN id: the host's VLAN link that receives those frames instead of Open vSwitch.
  std::map<std::pair<std::string, int>, std::string> diverted = {};

  /// That link for a localnet port, or "".
  std::string diverting_link(const Row& localnet) const;
};

/// What the rules know besides northbound rows.
struct Environment {
  std::map<std::string, Chassis> chassis;
  bool has_all_chassis = false;
  const std::map<std::string, std::string>* bindings = nullptr;  ///< chassis by port name; null if unknown
  bool is_default_drop_meant = false;  ///< `default_acl_drop` is marked as intended, or kiln has set it
  std::set<std::string> dhcp_options;  ///< that the running OVN knows; empty if unknown
};

/// The input of the rules, and what they find.
class Report {
 public:
  /// Without `environment`, the rules about chassis do not run.
  explicit Report(const Model& of, const Environment* given = nullptr) : model(of), environment(given) {}

  const Model& model;
  const Environment* environment;
  std::deque<RowFinding> findings;
  std::set<const Row*> without_duplicates;  ///< switches whose addresses need no second comparison

  RowFinding& error(std::string slug, const Row& row, std::string key, std::string message);
  RowFinding& doubt(std::string slug, const Row& row, std::string key, std::string message);
  RowFinding& warning(std::string slug, const Row& row, std::string key, std::string message);
  /// Something outside the configuration keeps the row from working. That never stops a plan.
  RowFinding& problem(std::string slug, const Row& row, std::string key, const std::string& what,
                      std::string fix);
  /// Something is missing. If others may have it, this is a warning with the text `if_unknown`. Otherwise the
  /// row has `problem`. With an empty `problem` it is a warning in both cases.
  RowFinding& missing(std::string slug, const Row& row, std::string key, std::string if_unknown,
                      const std::string& problem, const std::string& fix = {});
  /// How to say that the model lacks a row: "is not in the configuration" or "does not exist".
  std::string is_absent() const;
  /// "; unless it exists in OVN, " for a configuration, and ", so " for a database.
  std::string so(const char* it = "it") const;

  /// The name of the port that `name` probably stands for, or "". `kind` may be null.
  std::string intended_port(const std::string& name, const RowKind* kind);
  /// Counts a search for a similar name among so many. Their number is limited, so that the time stays linear
  /// even if every row has a finding.
  bool may_search(std::size_t names) { return ++searches_ <= 20 + 10'000 / (names + 1); }

 private:
  std::size_t searches_ = 0;
};

/// "did you mean `NEAR`?", or `otherwise` if `near` is empty.
std::string did_you_mean(const std::string& near, std::string otherwise);
/// The most similar of `names`, or "".
std::string nearest(std::string_view name, const std::vector<std::string>& names);

}  // namespace kiln::network
