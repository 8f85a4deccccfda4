#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <istream>
#include <map>
#include <set>
#include <sstream>
#include <streambuf>
#include <string>
#include <utility>
#include <vector>

#include "base/files_for_test.h"
#include "cli/run.h"

/// Whole command lines in a world where hosts tell next to nothing, and nothing is on the controller.

namespace kiln::cli {

/// Nodes answer that they have no units, and nothing else; some do not answer at all.
class TaciturnTransport : public transport::Transport {
 public:
  TaciturnTransport(const Fact& on_controller, std::set<HostName> silent)
      : on_controller_(on_controller), silent_(std::move(silent)) {}
  Facts look(const HostName& host, const std::vector<Look>& looks, Duration /*timeout*/) override {
    Facts facts;
    for (const Look& look : looks) {
      const bool told = std::holds_alternative<UnitLook>(look) || std::holds_alternative<HostLook>(look);
      facts.set({host, look}, host == kController      ? on_controller_
                              : silent_.contains(host) ? Fact(Unknown{"no route leads there"})
                              : told                   ? Fact(Absent{})
                                                       : Fact(Unknown{host + " does not tell"}));
    }
    return facts;
  }
  Result<transport::Outcome> act(const HostName& host, const Action& /*action*/,
                                 Duration /*timeout*/) override {
    ADD_FAILURE() << "nothing may be done to " << host;
    return fail(ErrorCode::unreachable, "no answer");
  }
  Result<transport::DatabaseCopy> copy_database(const HostName&, Database, const std::string&,
                                                Duration) override {
    return fail(ErrorCode::unreachable, "no answer");
  }
  transport::Counters counters() const override { return {}; }

 private:
  const Fact& on_controller_;
  const std::set<HostName> silent_;
};

class FixedClock : public Clock {
 public:
  TimePoint now() const override { return TimePoint(std::chrono::seconds(1795233146)); }
  Duration monotonic() const override { return Duration{0}; }
};

class FixedRandom : public Random {
 public:
  std::string bytes(std::size_t count) override { return std::string(count, 'k'); }
};

inline constexpr const char* kOneNode =
    "[cluster]\nname = \"edge\"\n\n[ca]\npassphrase = { env = \"KILN_TEST_NO_SUCH_VARIABLE\" }\n\n"
    "[nodes.n1]\naddress = \"192.0.2.11\"\nservices = [\"central\", \"chassis\", \"switch\"]\n";
/// The same with a passphrase that can be read, in /passphrase.
inline std::string file_with_passphrase() {
  std::string file = kOneNode;
  const std::string nowhere = "env = \"KILN_TEST_NO_SUCH_VARIABLE\"";
  file.replace(file.find(nowhere), nowhere.size(), "file = \"/passphrase\"");
  return file;
}

/// What is typed, line by line as somebody reads it; `on_answer` runs just before each.
class Typed : public std::streambuf {
 public:
  Typed(std::string text, std::function<void()> on_answer)
      : text_(std::move(text)), on_answer_(std::move(on_answer)) {}

 protected:
  int_type underflow() override {
    if (on_answer_) on_answer_();
    const std::size_t begin = std::exchange(read_, std::min(text_.find('\n', read_), text_.size() - 1) + 1);
    setg(text_.data(), text_.data() + begin, text_.data() + read_);
    return gptr() == egptr() ? traits_type::eof() : traits_type::to_int_type(*gptr());
  }

 private:
  std::string text_;
  std::function<void()> on_answer_;
  std::size_t read_ = 0;
};

struct Ran {
  std::string out;
  std::string err;
  ExitCode code{};
};

/// One controller with its files, for one command line after the other.
struct Controller {
  FakeFiles files;
  Fact looks = Absent{};            ///< whatever is looked at on it
  std::set<HostName> silent;        ///< nodes that do not answer
  std::string typed;                ///< on stdin
  std::function<void()> on_answer;  ///< what happens while somebody is asked
  bool terminal = false;            ///< stdin and stderr are one
  std::size_t lines_typed = 1000;   ///< before somebody presses Ctrl-C
  std::string unwritable;           ///< why no file can be made, or ""
  std::string home = "/nonexistent";

  Ran run(const std::vector<std::string>& words) {
    return in_world([&](World& world) { return cli::run(words, world); });
  }
  Ran in_world(const std::function<ExitCode(World&)>& command) {
    std::ostringstream out;
    std::ostringstream err;
    Typed answers(typed, on_answer);
    std::istream in(&answers);
    const FixedClock clock;
    FixedRandom random;
    World world{
        .out = {out},
        .err = {err, terminal},
        .in = in,
        .in_terminal = terminal,
        .wait_for_input = [left = lines_typed]() mutable { return left > 0 && left-- > 0; },
        .environment = [this](const std::string& name) { return name == "HOME" ? home : std::string(); },
        .files = files,
        .mode_of = [this](const std::string& path) { return files.modes[path]; },
        .may_write =
            [this](const std::string&) {
              return unwritable.empty() ? Result<>() : fail(ErrorCode::denied, unwritable);
            },
        .clock = clock,
        .random = random,
        .make_transport = [this](const Desired&, transport::Signer&,
                                 FileIo&) { return std::make_unique<TaciturnTransport>(looks, silent); },
        .own_cpu = [] { return Duration{1}; }};
    const ExitCode code = command(world);
    return {out.str(), err.str(), code};
  }
};

inline Ran run_with(const std::vector<std::string>& words, std::map<std::string, std::string> files) {
  Controller controller;
  controller.files.files = std::move(files);
  return controller.run(words);
}

}  // namespace kiln::cli
