#pragma once

#include <gtest/gtest.h>

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/observer.h"
#include "engine/session.h"
#include "support/lab.h"
#include "transport/through.h"

/// An engine::Session on the fake cluster, without a terminal.

namespace kiln::test {

/// A session sleeps by itself, which the cluster does not notice: its time passes when somebody asks for it.
class PassingClock : public Clock {
 public:
  explicit PassingClock(FakeTime& time) : time_(time) {}
  TimePoint now() const override { return time_.now(); }
  Duration monotonic() const override {
    for (int turn = 0; turn < 5; ++turn) time_.sleep(Duration{2});
    return time_.monotonic();
  }

 private:
  FakeTime& time_;
};

/// The fake's daemons follow no sequence number: it stays where it is.
inline const Action kRaise =
    Transact{Database::northbound,
             {ovsdb::Mutate{"NB_Global", {}, {{"nb_cfg", "+=", ovsdb::Value(std::int64_t{1})}}}}};

/// The cluster under the fence of the session.
class Fenced : public transport::Through {
 public:
  explicit Fenced(FakeCluster& cluster) : Through(cluster), cluster_(cluster) {}
  Result<transport::Outcome> act(const HostName& host, const Action& action, Duration timeout) override {
    if (action == kRaise) return transport::Outcome{};
    return cluster_.act_under(fence_, host, action, timeout);
  }
  void carry(const std::optional<Fence>& fence) override { fence_ = fence; }

 private:
  FakeCluster& cluster_;
  std::optional<Fence> fence_;
};

/// A machine with a passphrase and nothing else.
class OnlyPassphrase : public FileIo {
 public:
  Result<std::string> read(const std::string& path) const override {
    if (path == "/passphrase") return "open sesame";
    return fail(ErrorCode::not_found, "no " + path);
  }
  Result<> write(const std::string& path, const std::string& /*content*/, unsigned /*mode*/) override {
    return fail(ErrorCode::denied, "no " + path);
  }
};

class Asked : public engine::Stop {
 public:
  explicit Asked(bool asked) : asked_(asked) {}
  const std::atomic<bool>& asked() const override { return asked_; }

 private:
  const std::atomic<bool> asked_;
};

/// Writes down what it is shown, told and asked.
class Witness : public engine::Observer {
 public:
  std::vector<std::string> heard;
  bool agrees = true;
  std::function<void()> on_question = [] {};

  void show(const engine::Planned& planned) override {
    heard.emplace_back(planned.plan.steps.empty() ? "nothing to do" : "a plan");
  }
  void show_restore(const engine::Backup& /*backup*/, const engine::RestorePlan& /*restore*/) override {
    heard.emplace_back("a restore");
  }
  void show_reboot(const planner::RollingReboot& /*reboot*/) override { heard.emplace_back("a reboot"); }
  void show_recovery(const planner::Recovery& /*recovery*/, Database /*database*/) override {
    heard.emplace_back("a recovery");
  }
  void begins(const Plan& /*plan*/) override { heard.emplace_back("it begins"); }
  void goes_on(const std::string& why) override { heard.push_back(why); }
  bool approves(const Plan& /*plan*/) override { return answer("may it?"); }
  bool accepts_loss(const Plan& /*plan*/) override { return answer("may it be lost?"); }

 private:
  bool answer(const char* question) {
    heard.emplace_back(question);
    on_question();
    return agrees;
  }
};

class SessionTest : public testing::Test {
 protected:
  explicit SessionTest(int nodes = 1) : lab_(deployment(nodes)) {
    lab_.desired.ca.passphrase = {SecretReference::Source::file, "/passphrase"};
    lab_.cluster.oracle().expect_several();
  }
  /// A deployment that is as the file says.
  void deploy() {
    lab_.apply();
    lab_.cluster.settle();
    before_ = lab_.cluster.sent().size();
  }
  std::unique_ptr<engine::Session> open_session() {
    const engine::Machine machine{
        .files = *files_,
        .clock = clock_,
        .random = lab_.cluster.random(),
        .make_transport = [&](const Desired&,
                              transport::Signer&) { return std::make_unique<Fenced>(lab_.cluster); },
        .listen = [&] { return std::make_unique<Asked>(interrupted_); },
        .journal = fail(ErrorCode::failed, "nobody reads it"),
        .version = "1"};
    return std::make_unique<engine::Session>(lab_.desired, machine, events_,
                                             engine::Limits{.gate_interval = Duration{1}});
  }
  std::size_t changes() const { return lab_.cluster.sent().size() - before_; }

  Lab lab_;
  std::size_t before_ = 0;
  bool interrupted_ = false;
  std::unique_ptr<FileIo> files_ = std::make_unique<OnlyPassphrase>();
  PassingClock clock_{lab_.cluster.time()};
  NoEvents events_;
};

}  // namespace kiln::test
