#include "engine/checking/check_record.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "base/visible_text.h"
#include "engine/observation/global_keys.h"
#include "engine/proof/checks.h"
#include "model/run_record.h"
#include "pki/digest.h"

namespace kiln::engine {
namespace {

using CheckState = CheckRecord::Entry::State;

constexpr std::string_view kCheckRecordFormat = "1";
constexpr std::array<std::string_view, 4> kCheckStates{"passed", "failed", "undecided", "not-run"};

/// Any writer of the database can have written a field, and it is shown to people.
std::string record_field(std::string text) {
  constexpr std::size_t kLongest = 600;
  std::ranges::replace(text, '\t', ' ');
  return std::string(utf8_prefix(visible_text(join(split(text, '\n'), "; ")), kLongest));
}

}  // namespace

std::string digest_of_check(const CheckSpec& check) {
  TrafficSpec claim = check.traffic;
  claim.name.clear();
  for (std::vector<std::string>* list : {&claim.from, &claim.to, &claim.except, &claim.resolve})
    std::ranges::sort(*list);
  for (std::vector<PortRange>* list : {&claim.tcp, &claim.udp}) std::ranges::sort(*list);
  // Stored digests depend on this text.
  std::string text = check.from + '\n' + check.to + '\n' + claim.expect + '\n' + claim.services() + '\n' +
                     std::to_string(claim.size.value_or(0)) + (claim.dhcp ? " dhcp" : "");
  for (const std::vector<std::string>* list : {&claim.from, &claim.to, &claim.except, &claim.resolve})
    text += '\n' + join(*list, " ");
  return pki::sha256(text).substr(0, 12);
}

void CheckRecord::follow(const Desired& desired) {
  std::map<std::string, Entry> followed;
  for (const CheckSpec& check : desired.checks) {
    const std::string digest = digest_of_check(check);
    followed[digest] = checks[digest];
  }
  checks = std::move(followed);
}

void CheckRecord::update(const Desired& desired, const std::vector<StepReport>& reports, TimePoint now) {
  for (const StepReport& report : reports) {
    const CheckSpec* const check = check_of(desired, report.step);
    const auto entry = check == nullptr ? checks.end() : checks.find(digest_of_check(*check));
    if (entry == checks.end() || report.evidence == Evidence::none) continue;
    // A partial run may have left out the test that failed.
    if (report.status == StepStatus::done && (!report.is_partial || entry->second.since.empty()))
      entry->second = {CheckState::passed};
    const CheckState state = report.undecided ? CheckState::undecided : CheckState::failed;
    // The text of a failure can differ from run to run, so the first one stays.
    if (report.status == StepStatus::failed && entry->second.state != state)
      entry->second = {state, format_utc(now), record_field(report.title), record_field(report.text)};
  }
}

std::string CheckRecord::text() const {
  std::string lines(checks.empty() ? "" : kCheckRecordFormat);
  for (const auto& [digest, entry] : checks) {
    lines += '\n' + digest + '\t' + std::string(kCheckStates.at(static_cast<std::size_t>(entry.state)));
    if (!entry.since.empty()) lines += '\t' + entry.since + '\t' + entry.title + '\t' + entry.why;
  }
  return lines;
}

CheckRecord CheckRecord::read(const std::string& text) {
  CheckRecord record;
  const std::vector<std::string> lines = split(text, '\n');
  if (lines.empty() || lines.front() != kCheckRecordFormat) return record;
  for (const std::string& line : lines) {
    std::vector<std::string> fields = split(line, '\t');
    fields.resize(5);
    if (const auto* const state = std::ranges::find(kCheckStates, fields[1]); state != kCheckStates.end())
      record.checks[fields[0]] = {static_cast<CheckState>(state - kCheckStates.begin()),
                                  record_field(fields[2]), record_field(fields[3]), record_field(fields[4])};
  }
  return record;
}

CheckRecord CheckRecord::in(const Facts& facts, const Desired& desired) {
  return read(global_key_in(facts, desired, kChecksKey));
}

std::vector<Finding> troubles_of_checks(const CheckRecord& record, CheckState state) {
  std::vector<Finding> troubles;
  for (const auto& [digest, entry] : record.checks)
    if (entry.state == state)
      troubles.push_back(
          {{"check", entry.title},
           kCluster,
           (state == CheckState::failed ? "it has failed since " : "it has been undecided since ") +
               entry.since + ": " + entry.why,
           "correct the configuration and run `kiln apply`; if the cause was elsewhere, run `kiln verify`",
           Passing::by_hand});
  return troubles;
}

Result<> record_checks(const Desired& desired, const std::vector<StepReport>& reports, bool is_applied,
                       Seams& seams, const Limits& limits) {
  GlobalKeys keys(desired, seams.transport, limits.look_timeout);
  KILN_TRY_ASSIGN(TextMap stored, keys.read());
  CheckRecord record = CheckRecord::read(stored[kChecksKey]);
  const CheckRecord before = record;
  if (is_applied) record.follow(desired);
  record.update(desired, reports, seams.clock.now());
  if (record.checks == before.checks) return {};
  return record.checks.empty() ? keys.erase(kChecksKey, stored[kChecksKey])
                               : keys.swap(kChecksKey, stored[kChecksKey], record.text());
}

}  // namespace kiln::engine
