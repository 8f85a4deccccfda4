#pragma once

#include <string>
#include <vector>

#include "model/finding.h"
#include "model/release_note.h"
#include "render/document/document.h"

/// The sections about things that a plan does not change.

namespace kiln::render {

Section warnings_section(const std::vector<std::string>& warnings);

/// What is as configured and does not work, each with its fix.
Section troubles_section(const std::vector<Finding>& troubles);

/// Counts the unmanaged objects, and lists a few that are on managed ones. `verbose` lists all.
Section beside_section(const std::vector<Beside>& beside, bool verbose);

/// Lists the notes that affect this deployment, with what they affect. `verbose` lists all.
Section release_notes_section(const std::vector<ReleaseNote>& notes, bool verbose);

}  // namespace kiln::render
