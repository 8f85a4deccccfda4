#pragma once

#include <string>

#include "base/error.h"
#include "model/spec.h"
#include "transport/child.h"

namespace kiln::transport {

/// Why a host could not be reached, by what ssh or sudo said, and one thing to do. It does not name the host:
/// the same cause has the same text wherever it is met. What is not known is handed on in their words. Behind
/// a jump host `ssh.host` is what ssh calls the node: what names it not is of the way there. `locked`: the
/// key has a passphrase, and no agent holds it.
std::string why_unreached(const Error& error, const SshSpec& ssh, bool locked);

/// Whether ssh had to leave out the key because of its passphrase. Asks ssh-keygen(1) and ssh-add(1).
bool is_locked(const std::string& identity_file, const Hidden& hidden = {});

/// The error is one that a locked key has, too.
bool may_be_locked(const Error& error);

}  // namespace kiln::transport
