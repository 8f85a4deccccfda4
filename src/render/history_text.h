#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "engine/history/journal_read.h"
#include "model/run_record.h"
#include "render/style.h"

namespace kiln::render {

/// What `kiln history` shows of a journal.
struct History {
  std::string cluster;
  std::string journal;                ///< its path
  std::vector<engine::PastRun> runs;  ///< newest first
  std::size_t older = 0;              ///< runs that were asked not to be shown
  bool detailed = false;              ///< with the steps and actions of each run
  std::vector<engine::UnreadLine> unread;
  std::vector<RunRecord> elsewhere = {};  ///< those of the deployment's record that the journal has not
  std::string why_not_elsewhere = {};     ///< why these are not known, or ""
};

/// A table of the runs, or each with its steps and actions; then what of the journal could not be read. On
/// less than 120 columns a run has two lines. Never empty.
std::string history_text(const History& history, const Style& style);

/// The last part of history_text(): the runs of other machines, or why they are not known.
std::string history_elsewhere_text(const History& history, const Style& style);

/// One run with its steps and actions.
std::string run_text(const engine::PastRun& run, const Style& style);

/// For the word of a result.
Tone tone_of(engine::PastResult result);

}  // namespace kiln::render
