#pragma once

#include <string>
#include <vector>

#include "base/text.h"
#include "cli/options.h"

/// How options take their values, and the options that several commands have. What is returned says what is
/// wrong with a value; "" if nothing is.

namespace kiln::cli {

std::string one_of(const std::string& value, const std::vector<std::string>& words);
/// From 1 to `most`.
std::string take_number(std::size_t& taken, const std::string& value, std::size_t most);
std::string take_allow_delete(Arguments& arguments, const std::string& value);
std::string take_database(Arguments& arguments, const std::string& value);
std::string take_diagnostics(Arguments& arguments, const std::string& value);
/// "90s", "5m", "1h" or seconds.
std::string take_seconds(int& taken, const std::string& value);
std::string take_lock_timeout(Arguments& arguments, const std::string& value);
std::string take_pattern(Arguments& arguments, const std::string& value);
std::string take_most_bytes(Arguments& arguments, const std::string& value);
/// A duration or a time, as log_since() reads it.
std::string take_log_since(Arguments& arguments, const std::string& value);
/// An OVN release.
std::string take_release(Arguments& arguments, const std::string& value);
std::string take_allowed_loss(Arguments& arguments, const std::string& value);
std::string take_on_failed_check(Arguments& arguments, const std::string& value);
/// "renew".
std::string take_part(Arguments& arguments, const std::string& value);

/// Where something is written, and a file of kiln's would be lost.
template <std::string Arguments::* kMember>
std::string take_new_file(Arguments& arguments, const std::string& value) {
  arguments.*kMember = value;
  if (value.ends_with(".toml"))
    return "`" + value + "` looks like a configuration file and would be overwritten; choose another name";
  return value.empty() ? "the file name is missing" : "";
}

template <std::string InitAnswers::* kMember>
std::string take_init(Arguments& arguments, const std::string& value) {
  arguments.init.*kMember = value;
  return value.empty() ? "the value is empty" : "";
}

template <std::string Arguments::* kMember>
std::string take_text(Arguments& arguments, const std::string& value) {
  arguments.*kMember = value;
  return value.empty() ? "the value is empty" : "";
}

template <std::vector<std::string> Arguments::* kMember>
std::string take_nodes(Arguments& arguments, const std::string& value) {
  for (const std::string& name : split(value, ',')) (arguments.*kMember).push_back(name);
  return value.empty() ? "the node name is missing" : "";
}

inline constexpr OptionSpec kNode{"--node",
                                  "NODE",
                                  "limit the run to this node and the changes it depends on; repeatable",
                                  nullptr,
                                  take_nodes<&Arguments::nodes>,
                                  true};
inline constexpr OptionSpec kOnlyNode{
    "--node", "NODE", "only this node; repeatable", nullptr, take_nodes<&Arguments::nodes>, true};
inline constexpr OptionSpec kExclude{
    "--exclude", "NODE", "skip this node; repeatable", nullptr, take_nodes<&Arguments::excluded>, true};
inline constexpr OptionSpec kRevision{"--rev", "REF", "read the configuration from this git commit", nullptr,
                                      take_text<&Arguments::revision>};
inline constexpr OptionSpec kOvn{"--ovn", "RELEASE",
                                 "the OVN release, such as 25.03 (default: [packages] ovn, or any)", nullptr,
                                 take_release};
inline constexpr OptionSpec kDown{"--down",
                                  "NODE",
                                  "treat this node's chassis as stopped; repeatable",
                                  nullptr,
                                  take_nodes<&Arguments::down>,
                                  true};
inline constexpr OptionSpec kRequireClean{"--require-clean", "",
                                          "refuse a configuration that is not a clean git commit",
                                          &Arguments::require_clean};
inline constexpr OptionSpec kAllowedSigners{"--allowed-signers", "FILE",
                                            "require a commit that is signed by one of the SSH keys in FILE",
                                            nullptr, take_text<&Arguments::allowed_signers>};
inline constexpr OptionSpec kAllowOlder{"--allow-older", "",
                                        "allow a commit that is older than the last applied commit",
                                        &Arguments::allow_older};
inline constexpr OptionSpec kAllowLoss{
    "--allow-loss",
    "SUBJECT",
    "accept the losses of this subject, in which * is any text; repeatable",
    nullptr,
    take_allowed_loss,
    true};
inline constexpr OptionSpec kOnFailedCheck{"--on-failed-check", "ACTION",
                                           "report, refuse or rollback, overriding the key in [safety]",
                                           nullptr, take_on_failed_check};
inline constexpr OptionSpec kOnly{
    "--only", "WHAT", "with the value `renew`: only renew certificates that are due", nullptr, take_part};
inline constexpr OptionSpec kEmptyInclude{"--allow-empty-include",
                                          "PATTERN",
                                          "allow this include pattern to match no files; repeatable",
                                          nullptr,
                                          take_pattern,
                                          true};
inline constexpr OptionSpec kAutoApprove{"-y,--auto-approve", "", "do not ask for approval",
                                         &Arguments::auto_approve};
inline constexpr OptionSpec kMostBytes{
    "--max-bytes", "N", "truncate Markdown output to N bytes (default: 60000)", nullptr, take_most_bytes};
inline constexpr OptionSpec kFull{"--full", "", "list every resource and the step order, without grouping",
                                  &Arguments::full};
inline constexpr OptionSpec kFolder{"--out", "DIR", "write backups to DIR (default: backups)", nullptr,
                                    take_text<&Arguments::folder>};
inline constexpr OptionSpec kLockTimeout{"--lock-timeout", "SPAN",
                                         "how long to wait for the lock, such as 5m (default: 0)", nullptr,
                                         take_lock_timeout};
inline constexpr OptionSpec kPurge{
    "--purge", "", "also wipe the database files, archives and logs of removed nodes", &Arguments::purge};
inline constexpr OptionSpec kDiagnostics{
    "--diagnostics", "FORM", "format of configuration errors and warnings: text, json, github or sarif",
    nullptr, take_diagnostics};

}  // namespace kiln::cli
