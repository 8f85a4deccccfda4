#pragma once

#include <set>

#include "serve/call.h"
#include "serve/store/row_changes.h"

/// Every row of the provider has one owner: an object, or something that several objects share. Its rows are
/// a function of the objects and the settings.

namespace kiln::serve {

/// How an owner's rows differ from what the call's objects need. Closed groups come last, because they depend
/// on the changes in `earlier`.
RowChanges changes_of(Call& call, const Draft::Id& owner, const RowPlan& earlier);

/// The transaction that corrects the rows of these owners.
Outcome<ovsdb::Transaction> transaction_for_owners(Call& call, const std::set<Draft::Id>& owners);
/// The transaction that stores what the call has changed.
Outcome<ovsdb::Transaction> transaction_of(Call& call);

}  // namespace kiln::serve
