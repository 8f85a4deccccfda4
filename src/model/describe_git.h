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
         .doc = "File with the SSH keys that may sign the commits that kiln applies (ssh-keygen(1), ALLOWED "
                "SIGNERS).",
         .format = Format::path,
         .example = "\"allowed_signers\""},
        git.allowed_signers);
  visit({.name = "gpg-keyring",
         .doc = "File with the OpenPGP keys that may sign the commits that kiln applies, as `gpg --export` "
                "writes it.",
         .format = Format::path,
         .example = "\"signers.gpg\""},
        git.gpg_keyring);
}

template <typename Visitor>
void describe(Visitor& visit, PauseSpec& pause) {
  visit({.name = "who", .doc = "Person to contact about the pause.", .example = "\"ann\"", .required = true},
        pause.who);
  visit({.name = "why", .doc = "Reason for the pause.", .example = "\"a capture runs\"", .required = true},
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
         .doc = "Changes that `kiln watch` applies unattended. `drift`: revert drift from the last applied "
                "commit; `renew`: renew certificates; `updates`: update packages within their release; "
                "`everything`: apply all that is on `branch`. Other changes are only reported.",
         .choices = {"drift", "renew", "updates", "everything"},
         .example = "[\"drift\", \"renew\"]"},
        watch.apply);
  visit({.name = "branch",
         .doc = "The watcher uses only commits on this branch (gitrevisions(7)).",
         .example = "\"origin/main\""},
        watch.branch);
  visit({.name = "hours",
         .doc = "Time window in which package updates may start, in UTC or with an offset (`22:00-04:00 "
                "+01:00`). If unset, they never start.",
         .example = "\"22:00-04:00\""},
        watch.hours);
  visit({.name = "take-over-after",
         .doc = "How long the active watcher may be inactive before another watcher takes over. Use several "
                "times the interval of the watch timer.",
         .format = Format::time_span,
         .example = "\"15m\""},
        watch.take_over_after);
  visit({.name = "metrics-file",
         .doc = "File that is written after each pass, for the textfile collector of the Prometheus node "
                "exporter.",
         .format = Format::path,
         .example = "\"/var/lib/prometheus/node-exporter/kiln.prom\""},
        watch.metrics_file);
}

template <typename Visitor>
void describe(Visitor& visit, NotifySpec& notify) {
  visit(
      {.name = "url",
       .doc = "URL that receives the output of `kiln watch --json` in a POST request when the state changes.",
       .example = "\"https://alerts.example.net/kiln\""},
      notify.url);
  visit({.name = "secret-url",
         .doc = "Where to read a second notification URL that must be kept secret.",
         .example = "{ env = \"KILN_NOTIFY_URL\" }"},
        notify.secret_url);
}

}  // namespace kiln
