#pragma once

#include <string>

#include "model/look.h"
#include "model/row.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/resource.h"

/// The kind `global-options`: the keys of NB_Global.options that `[global]` sets. The names of those keys are
/// recorded in NB_Global.external_ids, so that kiln removes only its own.

namespace kiln::resources {

inline constexpr const char* kGlobalOptionsKind = "global-options";

struct Context;

/// With the name of a deployment, the key in NB_Global.external_ids that lists its options.
inline constexpr const char* kOptionListPrefix = "kiln-options-";

RowsLook global_settings_look();

/// The options in the row of NB_Global that this deployment has written.
TextMap managed_global_options(const ovsdb::Row& global, const std::string& cluster);

/// The value that an option has once the configuration is applied, or "".
std::string global_option_after_apply(const Context& context, const std::string& name);

/// Changes this deployment's options in the row of NB_Global to `wanted`.
ovsdb::Mutate change_global_options(const ovsdb::Row& global, const std::string& cluster,
                                    const TextMap& wanted);

void make_global_options(const Context& context, Resources& resources);

}  // namespace kiln::resources
