#include <gtest/gtest.h>

#include <atomic>
#include <functional>
#include <memory>
#include <sstream>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "cli/world_for_test.h"

namespace kiln::cli::history_hosts_test {
namespace {

/// Its hosts never answer: a look ends only when the caller gives up.
class Hanging : public TaciturnTransport {
 public:
  Hanging(const Fact& fact, std::function<void()> on_look)
      : TaciturnTransport(fact, {"n1"}), on_look_(std::move(on_look)) {}
  void give_up_on(const std::atomic<bool>* flag) override { given_up_ = flag; }
  Facts look(const HostName& host, const std::vector<Look>& looks, Duration timeout) override {
    on_look_();
    EXPECT_NE(given_up_, nullptr) << "this look would wait for the timeout of ssh";
    while (given_up_ && !*given_up_) std::this_thread::yield();
    return TaciturnTransport::look(host, looks, timeout);
  }

 private:
  std::function<void()> on_look_;
  const std::atomic<bool>* given_up_ = nullptr;
};

TEST(HistoryHosts, local_runs_come_first_and_unreachable_hosts_are_given_up) {
  Controller controller;
  controller.files.files["kiln.toml"] = kOneNode;
  std::vector<std::string> shown_at_looks;
  const Ran ran = controller.in_world([&](World& world) {
    world.make_transport = [&](const auto&...) {
      return std::make_unique<Hanging>(controller.looks, [&] {
        shown_at_looks.push_back(dynamic_cast<std::ostringstream&>(world.out.stream).str());
      });
    };
    return run({"history", "--host-timeout", "0s"}, world);
  });
  EXPECT_EQ(ran.code, ExitCode::done) << ran.err;
  const std::string local = controller.run({"history", "--local"}).out;
  for (const std::string& shown : shown_at_looks) EXPECT_EQ(shown, local);
  EXPECT_TRUE(
      ran.out.starts_with(local + "cannot read the runs from other machines: n1 did not respond in time"))
      << ran.out;
}

}  // namespace
}  // namespace kiln::cli::history_hosts_test
