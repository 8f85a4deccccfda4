#pragma once

#include <deque>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/finding.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/state.h"
#include "network/filters.h"
#include "network/row.h"
#include "ovsdb/value.h"
#include "planner/access/renamed_names.h"
#include "resources/context.h"

/// What the files that find the access changes of a plan share.

namespace kiln::planner {

class RuleReader;

/// A change with the row that it starts from and the row that it leads to.
struct ChangedRow {
  const Change* change;
  std::optional<network::Row> before;  ///< nothing if the row is created; its match has the new names
  std::optional<network::Row> after;   ///< nothing if the row is deleted

  bool follows_rename = false;  ///< the match differs only in the names that the plan changes

  const network::Row& any() const { return after ? *after : *before; }
};

/// Looks up the changes of a plan, and collects their access changes.
struct AccessReview {
  const Plan& plan;
  const resources::Context& context;
  std::vector<AccessChange> found = {};
  RenamedNames renamed{plan};
  mutable std::deque<ovsdb::Row> renamed_rows = {};  ///< for ChangedRow::before

  /// Includes deferred changes.
  std::span<const Change> changes_of(std::string_view kind) const;
  /// Verb::none if the plan has no change for the row.
  Verb verb_of(const RowKind& kind, std::string_view key) const;
  /// Nothing if the change is deferred, or if a saved plan names a row that no longer exists.
  std::optional<ChangedRow> rows_of(const RowKind& kind, const Change& change) const;
  /// True if `default_acl_drop` is or becomes set. A switch that loses its last ACL then drops nothing.
  bool drops_by_default() const;
  /// Adds an opening change without values. The reference is valid until the next call.
  AccessChange& add(std::string subject, std::string key, const Span& span);
};

/// False for an attribute that has no influence on which traffic passes, such as `log`.
bool affects_access(std::string_view path);
/// The attributes of the change for which affects_access() is true.
std::vector<std::string_view> access_attributes(const ChangedRow& row);

/// The elements of `from` that `to` lacks, and the reverse. A value that is not a set has no elements.
std::vector<std::string> lost_elements(const AttributeChange& attribute);
std::vector<std::string> gained_elements(const AttributeChange& attribute);

/// "router edge" for that router and for the rows in it.
std::string access_subject(const RowKind& kind, const ResourceId& id);
/// "nat.web" for a row that the user wrote, "nat" for a generated one, and "" for one without a parent.
std::string access_key(const RowKind& kind, const Change& change);

/// True if no traffic is admitted because an allowing filter matches less, or is deleted.
bool can_only_allow(const AccessReview& review, const network::Row& filter);
/// True if the matches prove that `wide` has every packet of `narrow`.
bool match_covers(const std::string& wide, const std::string& narrow);

/// Describes the change of an ACL or a router policy by its action and its match.
void add_filter_change(AccessReview& review, const ChangedRow& row, const std::string& subject,
                       const std::string& key);
/// The same for an ACL that a shorthand generates. If its match only gains and loses constants, it is
/// described by those.
void add_generated_filter_change(AccessReview& review, const ChangedRow& row, const std::string& subject,
                                 const std::string& key);

/// Each of these adds the changes of some kinds.
void add_group_access(AccessReview& review);        ///< port groups, security groups and their ACLs
void add_address_set_access(AccessReview& review);  ///< address sets
void add_dangling_filters(AccessReview& review);    ///< filters that name a renamed or deleted row
void add_row_access(AccessReview& review);          ///< all other rows, and the global options

/// Describes the changes to the ACLs of a security group that the configuration has.
void add_security_rule_access(AccessReview& review, const SecurityGroupSpec& group,
                              const std::vector<ChangedRow>& acls, const RuleReader& reader);

}  // namespace kiln::planner
