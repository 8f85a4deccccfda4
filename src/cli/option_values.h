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
std::string take_lock_timeout(Arguments& arguments, const std::string& value);
std::string take_pattern(Arguments& arguments, const std::string& value);
/// "text", "json", "markdown" or "html".
std::string take_format(Arguments& arguments, const std::string& value);
std::string take_most_bytes(Arguments& arguments, const std::string& value);
/// "renew".
std::string take_part(Arguments& arguments, const std::string& value);

/// Where something is written, and a file of kiln's would be lost.
template <std::string Arguments::* kMember>
std::string take_new_file(Arguments& arguments, const std::string& value) {
  arguments.*kMember = value;
  if (value.ends_with(".toml")) return "`" + value + "` would be overwritten; another name is expected";
  return value.empty() ? "a file's name is missing" : "";
}

template <std::string InitAnswers::* kMember>
std::string take_init(Arguments& arguments, const std::string& value) {
  arguments.init.*kMember = value;
  return value.empty() ? "it is empty" : "";
}

template <std::string Arguments::* kMember>
std::string take_text(Arguments& arguments, const std::string& value) {
  arguments.*kMember = value;
  return value.empty() ? "it is empty" : "";
}

template <std::vector<std::string> Arguments::* kMember>
std::string take_nodes(Arguments& arguments, const std::string& value) {
  for (const std::string& name : split(value, ',')) (arguments.*kMember).push_back(name);
  return value.empty() ? "a node's name is missing" : "";
}

inline constexpr OptionSpec kNode{"--node",
                                  "NODE",
                                  "only these, and what their changes need; repeatable",
                                  nullptr,
                                  take_nodes<&Arguments::nodes>,
                                  true};
inline constexpr OptionSpec kExclude{
    "--exclude", "NODE", "all but these; repeatable", nullptr, take_nodes<&Arguments::excluded>, true};
inline constexpr OptionSpec kRevision{"--rev", "REF",
                                      "read the file and its includes as they are in this commit of git",
                                      nullptr, take_text<&Arguments::revision>};
inline constexpr OptionSpec kRequireClean{"--require-clean", "",
                                          "refuse a configuration that is not a clean git commit",
                                          &Arguments::require_clean};
inline constexpr OptionSpec kAllowedSigners{"--allowed-signers", "FILE",
                                            "only a commit that one of these SSH keys has signed", nullptr,
                                            take_text<&Arguments::allowed_signers>};
inline constexpr OptionSpec kAllowOlder{
    "--allow-older", "", "a newer commit was applied, and is meant to be undone", &Arguments::allow_older};
inline constexpr OptionSpec kOnly{"--only", "WHAT", "`renew`: certificates that are due, and nothing else",
                                  nullptr, take_part};
inline constexpr OptionSpec kEmptyInclude{"--allow-empty-include",
                                          "PATTERN",
                                          "that this pattern of include matches no more is meant; repeatable",
                                          nullptr,
                                          take_pattern,
                                          true};
inline constexpr OptionSpec kAutoApprove{"-y,--auto-approve", "", "do not ask", &Arguments::auto_approve};
inline constexpr OptionSpec kJson{"--json", "", "the result as JSON, alone on stdout; an error too",
                                  &Arguments::json};
inline constexpr OptionSpec kJsonInto{"--json-into", "FILE",
                                      "the result as JSON in FILE, beside what is shown", nullptr,
                                      take_new_file<&Arguments::json_into>};
inline constexpr OptionSpec kFormat{
    "--format", "OUTPUT", "text, json, markdown (for a merge request) or html", nullptr, take_format};
inline constexpr OptionSpec kMostBytes{"--max-bytes", "N", "of markdown: cut it there (60000)", nullptr,
                                       take_most_bytes};
inline constexpr OptionSpec kFull{"--full", "", "show all changes, however many are of a kind",
                                  &Arguments::full};
inline constexpr OptionSpec kFolder{"--out", "DIR", "make the folder in DIR (backups)", nullptr,
                                    take_text<&Arguments::folder>};
inline constexpr OptionSpec kLockTimeout{
    "--lock-timeout", "SPAN", "wait so long for another run (0), such as 5m", nullptr, take_lock_timeout};
inline constexpr OptionSpec kPurge{"--purge", "", "wipe what is put aside on nodes that leave",
                                   &Arguments::purge};
inline constexpr OptionSpec kDiagnostics{"--diagnostics", "FORM", "findings as text, json, github or sarif",
                                         nullptr, take_diagnostics};

}  // namespace kiln::cli
