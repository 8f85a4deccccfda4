#pragma once

#include <string>

#include "base/diag.h"
#include "base/seams.h"
#include "import/import.h"
#include "model/spec.h"

namespace kiln::importer {

/// The file that says what was imported: only keys that do not hold their default, and a comment wherever
/// something was guessed, or stays outside of it. `ssh`: how the hosts are reached.
std::string import_text(const Imported& imported, const SshSpec& ssh);

/// Takes the unmanaged rows that have errors out of the import. `diags` are the findings in `text`, which
/// import_text() made. Returns false if there was no such row.
bool leave_out_invalid_rows(Imported& imported, const std::string& text, const Diags& diags);

/// The steps between an import into `file` and the first plan. It names the CA files that are still missing.
std::string import_next_steps(const Desired& imported, const std::string& file, const FileIo& files);

}  // namespace kiln::importer
