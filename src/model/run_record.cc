#include "model/run_record.h"

#include <algorithm>

#include "base/number.h"
#include "base/text.h"
#include "base/visible_text.h"
#include "model/defaults.h"

namespace kiln {
namespace {

constexpr std::string RunRecord::* kRecordWords[] = {
    &RunRecord::at,   &RunRecord::command, &RunRecord::by,    &RunRecord::kiln,
    &RunRecord::plan, &RunRecord::commit,  &RunRecord::result};

std::string record_word(const std::string& text) {
  std::string plain = text;
  std::ranges::replace_if(plain, [](unsigned char c) { return c <= ' ' || c == 0x7f; }, '_');
  return std::string(utf8_prefix(visible_text(plain), 100));
}

}  // namespace

std::string RunRecord::text() const {
  std::vector<std::string> words;
  for (const auto member : kRecordWords)
    words.push_back((this->*member).empty() ? "-" : record_word(this->*member));
  if (!defaults.empty()) words.push_back(record_word(defaults));
  return join(words, " ");
}

std::vector<RunRecord> read_run_records(std::string_view text) {
  std::vector<RunRecord> records;
  for (const std::string& line : split(text, '\n')) {
    const std::vector<std::string> words = split(line, ' ');
    if (words.size() < std::size(kRecordWords) || !words.front().ends_with('Z') ||
        records.size() == kRecordedRuns)
      continue;
    RunRecord& record = records.emplace_back();
    for (std::size_t at = 0; at < std::size(kRecordWords); ++at)
      record.*kRecordWords[at] = words[at] == "-" ? "" : record_word(words[at]);
    if (words.size() > std::size(kRecordWords)) record.defaults = record_word(words[std::size(kRecordWords)]);
  }
  return records;
}

int applied_defaults(const std::vector<RunRecord>& runs) {
  if (runs.empty()) return kCurrentDefaults;
  return std::clamp(number_in<int>(runs.front().defaults).value_or(0), kFirstDefaults, kCurrentDefaults);
}

}  // namespace kiln
