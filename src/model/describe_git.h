#pragma once

#include "model/field.h"
#include "model/spec.h"

/// The fields of what has to do with commits and with runs that nobody attends, as model/describe.h has the
/// others.

namespace kiln {

/// A key that takes a date and time with an offset, as a TOML date-time or as a string.
struct UtcTime {
  std::string& text;  ///< in UTC, as utc_text() writes it
};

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
         .doc = "When the pause ends: a TOML date-time or an RFC 3339 string, with `Z` or an offset.",
         .example = "2026-11-21T18:00:00Z",
         .required = true},
        UtcTime{pause.until});
}

template <typename Visitor>
void describe(Visitor& visit, WatchSpec& watch) {
  visit({.name = "apply",
         .doc = "What is done unattended: `drift` from the commit that was applied last, certificates to "
                "`renew`, `updates` of packages within their release; or `everything` that is on `branch`. "
                "The rest is reported.",
         .choices = {"drift", "renew", "updates", "everything"},
         .example = "[\"drift\", \"renew\"]"},
        watch.apply);
  visit({.name = "branch",
         .doc = "No commit is used that is not on this one (gitrevisions(7)).",
         .example = "\"origin/main\""},
        watch.branch);
  visit({.name = "hours",
         .doc = "When updates may begin, in UTC or with an offset (`22:00-04:00 +01:00`); without it, never.",
         .example = "\"22:00-04:00\""},
        watch.hours);
  visit(
      {.name = "take-over-after",
       .doc =
           "How long the watcher in charge may be silent before another one is: some periods of their timer.",
       .format = Format::time_span,
       .example = "\"15m\""},
      watch.take_over_after);
  visit({.name = "metrics-file",
         .doc = "Written after each pass, for the textfile collector of Prometheus' node exporter.",
         .format = Format::path,
         .example = "\"/var/lib/prometheus/node-exporter/kiln.prom\""},
        watch.metrics_file);
}

template <typename Visitor>
void describe(Visitor& visit, NotifySpec& notify) {
  visit({.name = "url",
         .doc = "Gets what `kiln watch --json` prints by POST, when the state has changed.",
         .example = "\"https://alerts.example.net/kiln\""},
        notify.url);
  visit({.name = "secret-url",
         .doc = "Where to find another such, which is a secret.",
         .example = "{ env = \"KILN_NOTIFY_URL\" }"},
        notify.secret_url);
}

}  // namespace kiln
