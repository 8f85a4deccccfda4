#pragma once

#include <string>
#include <vector>

#include "model/plan.h"
#include "model/plan_summary.h"
#include "render/document/document.h"
#include "render/plan/host_rows.h"
#include "render/style.h"

/// The parts of plan_document(). Texts are whole lines; for render/ only.

namespace kiln::render {

/// What differs, by host: a symbol (+ ~ > - !), the resource, the line of the file, its attributes; of what
/// is new what tells most of it. Several of a kind have a heading, and of many the first are shown unless
/// `full`. `verbose` shows every attribute of all; else what hosts that did not answer put off is one
/// line.
std::string listed_changes_text(const ChangeList& changes, const Answers& answers, const Style& style,
                                bool verbose, bool full);

/// The address of each change.
ChangeList change_list(const std::vector<Change>& changes);

/// The lines below a change: why it is replaced, and its attributes with their old and new values.
std::string differences_text(const Change& change, const Style& style, bool verbose);

/// True if listed_changes_text() would leave out the values of some updates, unless it is told to list all.
bool listing_cuts_updates(const ChangeList& changes);

/// The changes of the plan that are not deferred, and that no access change describes.
ChangeList undescribed_changes(const Plan& plan);

/// Updates or replacements with the same values, apart from their node or their instance.
struct EqualChanges {
  ChangeList changes;
  bool are_identical = true;  ///< false if the values have the name or the addresses of each instance
};
/// The groups of nodes are in the order of the plan. Of the northbound rows, the odd ones come first.
std::vector<EqualChanges> equal_changes(const Plan& plan, const ChangeList& changes);

/// The first of these changes, with "<node>" for values that are the name of each node.
Change shared_change(const EqualChanges& equal);

/// The changes, with one row for those that are equal. None of them is deferred. `compact` gives one row to
/// all new northbound rows.
std::string grouped_changes_text(const Plan& plan, const ChangeList& changes, const Answers& answers,
                                 const Style& style, bool compact = false);

/// Deferred changes, grouped by reason. Reasons that differ only in the name of the host count as one.
std::string grouped_deferred_text(const ChangeList& changes, const Answers& answers, const Style& style);

/// The changes with all their values. Those that can destroy something come first.
List folded_changes(const Plan& plan, const ChangeList& changes);
/// Each cause once, with the changes that it defers.
List folded_deferrals(const ChangeList& changes);

/// Each title once, with the hosts on which it runs.
List grouped_steps(const std::vector<Step>& steps, const Answers& answers);

/// The order in short: by wave and reason to wait; steps that do the same on several hosts are one entry.
std::string waves_text(const Plan& plan, const Style& style);

/// Every step with its needs, actions and gates. Below it, it says what the tags mean that occur.
Section steps_in_detail(const Plan& plan, const std::string& title);

/// "[quorum, irreversible]", or "".
std::string tags_of(const Step& step);

/// "join OVN_Northbound [quorum, irreversible]", on one line.
std::string tagged_title(const Step& step);

/// Changes that one shorthand of the configuration generated.
struct ChangesOfShorthand {
  std::string shorthand;
  ChangeList changes;
};
/// The first group has no shorthand and may be empty. It has all changes if there are too many shorthands to
/// list, unless `all` is set.
std::vector<ChangesOfShorthand> changes_by_shorthand(const ChangeList& changes, bool all);

}  // namespace kiln::render
