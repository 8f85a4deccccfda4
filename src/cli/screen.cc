#include "cli/screen.h"

#include <algorithm>
#include <istream>
#include <ostream>
#include <utility>

#include "base/text.h"
#include "base/visible_text.h"
#include "config/modules/findings.h"
#include "health/networks.h"
#include "render/event_json.h"
#include "render/line.h"

namespace kiln::cli {
namespace {

render::Style style_of(const Output& output, const World& world, const Arguments& arguments) {
  return {render::use_color(arguments.color, output.terminal, world.environment),
          render::use_utf8(world.environment), output.width};
}

render::ProgressMode progress_mode_of(const World& world, const Arguments& arguments) {
  using render::ProgressMode;
  const std::string said =
      arguments.progress.empty() ? world.environment("KILN_PROGRESS") : arguments.progress;
  if (arguments.quiet) return ProgressMode::quiet;
  if (said == "json") return ProgressMode::json;
  if (said == "actions") return ProgressMode::actions;
  const bool live = said != "lines" && world.err.terminal && world.environment("TERM") != "dumb";
  return live ? ProgressMode::live : ProgressMode::lines;
}

}  // namespace

Screen::Screen(World& world, const Arguments& arguments)
    : world_(world),
      progress_mode_(progress_mode_of(world, arguments)),
      diagnostics_(arguments.diagnostics),
      findings_are_result_(arguments.command == "validate"),
      file_(arguments.file),
      json_(arguments.json),
      json_into_(arguments.json_into),
      out_style_(style_of(world.out, world, arguments)),
      err_style_(style_of(world.err, world, arguments)),
      progress_(world.err.stream, err_style_, progress_mode(), arguments.verbose) {}

void Screen::result(const std::string& text) {
  has_result_ = true;
  progress_.clear();
  // A pipe gets the exact output of `kiln fmt` and `kiln exec`.
  world_.out.stream << (world_.out.terminal ? escape_layout_controls(text) : text) << std::flush;
}

void Screen::result(const Form& text, const Form& json) {
  const std::string document = json_ || !json_into_.empty() ? json() : std::string();
  result(json_ ? document : escape_layout_controls(text()));
  if (!json_into_.empty()) document_ = document;
}

ExitCode Screen::end(ExitCode code) {
  if (findings_are_result_ && findings_for_programs() && !json_ && !has_result_ && code != ExitCode::done) {
    // The configuration could not be opened, for example at an unknown revision. A pipeline still uploads
    // stdout, so it must be a valid document.
    Diags unread;
    unread.error("file-unreadable", {}, failure_.error);
    findings(unread, {});
  }
  // An error that is no finding, such as an unsigned commit, must not look like a valid configuration.
  if (findings_are_result_ && !failure_.error.empty()) document_.clear();
  if (findings_are_result_ && json_ && !document_.empty()) result(document_);
  const bool lacks_result = json_ ? !has_result_ : document_.empty();
  if (code != ExitCode::done && lacks_result) {
    failure_.exit_code = static_cast<int>(code);
    document_ = render::error_json(failure_);
    if (json_) result(document_);
  }
  if (json_into_.empty()) return code;
  const Result<> written = world_.files.write(json_into_, document_, 0644);
  if (written) return code;
  error(written.error().text(), "the result was not saved");
  return code == ExitCode::done ? ExitCode::failed : code;
}

void Screen::talk(const std::string& text) {
  progress_.clear();
  world_.err.stream << (progress_mode_ == render::ProgressMode::json
                            ? render::message_line(world_.clock.now(), text)
                            : escape_layout_controls(text))
                    << std::flush;
}

void Screen::error(const std::string& text, const std::string& state) {
  std::string said = err_style_.paint(render::Tone::bad, "kiln: error:");
  for (const std::string& line : split(text, '\n')) said += ' ' + render::one_line(line) + '\n';
  talk(state.empty() ? said : said + state + '\n');
  failure_.error += (failure_.error.empty() ? "" : "\n") + text;
  failure_.state = state;
}

std::string Screen::take_error() {
  const render::Failure told = std::exchange(failure_, {});
  for (const Diag& diag : told.findings.all())
    if (diag.severity == Severity::error) return diag.message;
  return told.error;
}

void Screen::stopped(const std::string& text, const std::string& state) {
  talk(text + "; " + state + '\n');
  failure_.error = text;
  failure_.state = state;
}

void Screen::findings(const Diags& diags, const std::map<std::string, std::string>& sources) {
  Diags all = std::exchange(held_, {});
  for (const Diag& diag : diags.all()) all.add(diag);
  all.sort();
  all = config::merge_instance_findings(all);
  for (const Diag& diag : all.all()) failure_.findings.add(diag);
  if (findings_are_result_) document_ = render::diags_json(all);
  if (findings_are_result_ && json_) return;  // end() prints it
  if (findings_are_result_ && findings_for_programs())
    return result(render::render_diags(all, sources, diagnostics_, false, file_));
  if (!all.empty()) talk(render::render_diags(all, sources, diagnostics_, err_style_.color, file_));
}

void Screen::hold(Diags diags) {
  held_ = std::move(diags);
}

void Screen::withdraw(const std::vector<Span>& places) {
  const Diags held = std::exchange(held_, {});
  for (const Diag& diag : held.all())
    if (!health::may_be_confirmed(diag.slug) || !std::ranges::binary_search(places, diag.span))
      held_.add(diag);
}

std::optional<std::string> Screen::line_to(const std::string& question) {
  talk(question);
  ++asked_;
  // The lease of a second round is given back when somebody interrupts its question.
  const bool waits = world_.in_terminal && world_.in.rdbuf()->in_avail() <= 0;
  std::string line;
  if ((!waits || world_.wait_for_input()) && std::getline(world_.in, line)) return std::string(trim(line));
  talk("\n");
  return std::nullopt;
}

std::string Screen::answer_to(const std::string& question) {
  return line_to(question).value_or("");
}

bool Screen::agreed(const std::string& question) {
  const std::string word = answer_to(question);
  return word == "y" || word == "Y" || word == "yes";
}

}  // namespace kiln::cli
