#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/diag.h"
#include "base/error.h"
#include "cli/arguments.h"
#include "cli/world.h"
#include "render/error_json.h"
#include "render/progress.h"

namespace kiln::cli {

/// The state after most errors.
inline constexpr const char* kUnchanged = "nothing was changed";

/// stdout and stderr of one command: the result on the one, talk on the other. Before either, what shows how
/// a run goes on is taken off the screen.
class Screen {
 public:
  Screen(World& world, const Arguments& arguments);

  const render::Style& out_style() const { return out_style_; }
  const render::Style& err_style() const { return err_style_; }

  void result(const std::string& text);
  /// The same of a command that has --json: in the form that was asked for, and as JSON in the file of
  /// --json-into. Only what is needed is made.
  using Form = std::function<std::string()>;
  void result(const Form& text, const Form& json);
  /// The last word of a command: with --json there is a document of why it came to no result, and the file of
  /// --json-into is written. Returns `code`, or failed where that could not be done.
  ExitCode end(ExitCode code);
  void talk(const std::string& text);
  /// "kiln: error: …", then the state that things are in now.
  void error(const std::string& text, const std::string& state);
  /// error() as the last word of a command, which then returns `code`.
  ExitCode fail(ExitCode code, const std::string& text, const std::string& state = "") {
    error(text, state);
    return code;
  }
  /// What error() and findings() have told since the last call, in short.
  std::string take_error();
  /// Why it ends here, where that is no error: "not approved", and the state.
  void stopped(const std::string& text, const std::string& state);
  /// What is wrong with the file, in the form of --diagnostics: validate's forms for programs are its result,
  /// all else is talk. Findings that were held come with it.
  void findings(const Diags& diags, const std::map<std::string, std::string>& sources);
  /// Findings that will be shown with the next ones, so that a program gets one document. They replace
  /// those held before.
  void hold(Diags diags);
  /// Drops the held warnings about possibly unmanaged objects that lie within these places.
  void withdraw(const std::vector<Span>& places);
  /// True if --diagnostics is a form for programs.
  bool findings_for_programs() const { return diagnostics_ != render::DiagFormat::text; }
  /// Asks on stderr: what was typed, without white space around it; nothing where the input ends, or
  /// somebody stops the run.
  std::optional<std::string> line_to(const std::string& question);
  /// The same, where no answer is an empty one.
  std::string answer_to(const std::string& question);
  /// Asks on stderr; anything but y or yes is no.
  bool agreed(const std::string& question);
  /// How often somebody was asked: each took as long as it took.
  std::size_t asked() const { return asked_; }
  /// False without a person to ask.
  bool can_ask() const { return world_.in_terminal && world_.err.terminal; }

  render::ProgressMode progress_mode() const { return progress_mode_; }
  /// What goes on, as long as it does.
  render::Progress& progress() { return progress_; }

 private:
  World& world_;
  const render::ProgressMode progress_mode_;
  const render::DiagFormat diagnostics_;
  const bool findings_are_result_;
  const std::string file_;  ///< the main configuration file
  const bool json_;
  const std::string json_into_;
  std::string document_;  ///< for json_into_
  bool has_result_ = false;
  render::Failure failure_;  ///< what was told so far, should there be no result
  std::size_t asked_ = 0;
  Diags held_;
  render::Style out_style_;
  render::Style err_style_;
  render::Progress progress_;
};

}  // namespace kiln::cli
