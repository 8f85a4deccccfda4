#pragma once

#include "import/import.h"

namespace kiln::importer {

/// Reads [provider] from the files that kiln wrote to the provider's nodes. It reads no secret; each becomes
/// a reference to an environment variable, with a note.
void import_provider(const ImportSource& source, Imported& to);

}  // namespace kiln::importer
