#pragma once

#include "model/field.h"
#include "model/spec.h"

/// The fields of what has to do with commits and with runs that nobody attends, as model/describe.h has the
/// others.

namespace kiln {

template <typename Visitor>
void describe(Visitor& visit, GitSpec& git) {
  visit({.name = "allowed-signers",
         .doc =
             "File with the SSH keys of those whose commits may be applied (ssh-keygen(1), ALLOWED SIGNERS).",
         .format = Format::path,
         .example = "\"allowed_signers\""},
        git.allowed_signers);
  visit({.name = "gpg-keyring",
         .doc = "The same for OpenPGP, as `gpg --export` writes it.",
         .format = Format::path,
         .example = "\"signers.gpg\""},
        git.gpg_keyring);
}

template <typename Visitor>
void describe(Visitor& visit, PauseSpec& pause) {
  visit({.name = "who", .doc = "Whom to ask.", .example = "\"ann\"", .required = true}, pause.who);
  visit({.name = "why", .doc = "What is going on.", .example = "\"a capture runs\"", .required = true},
        pause.why);
  visit({.name = "until",
         .doc = "When it ends by itself: RFC 3339, in UTC.",
         .example = "\"2026-11-21T18:00:00Z\"",
         .required = true},
        pause.until);
}

}  // namespace kiln
