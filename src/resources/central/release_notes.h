#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/release_note.h"
#include "resources/context.h"

/// What can hurt on the way from one release of OVN or Open vSwitch to another: a selection from their NEWS
/// files and of what was measured, with the rows and options of a deployment that it is about.

namespace kiln::resources {

/// Of all releases after `from`, up to `to`: "25.03.1" is 25.03. `component`: "OVN" or "Open vSwitch".
std::vector<ReleaseNote> release_notes_between(std::string_view component, std::string_view from,
                                               std::string_view to, const Context& context);

/// Of the way that the deployment has before it, as [packages] says; none where it has come to its end.
std::vector<ReleaseNote> release_notes(const Context& context);

/// The tables of release notes in docs/guides/upgrade.md.
std::string release_notes_page();

}  // namespace kiln::resources
