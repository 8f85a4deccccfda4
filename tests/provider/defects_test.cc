#include <fmt/format.h>
#include <gmock/gmock.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>

#include "ovsdb/ovsdb_server_for_test.h"
#include "serve/provider.h"
#include "support/memory_provider.h"

// Exceptions in requests and in background jobs, with a real ovsdb-server.

namespace kiln::serve::defects_test {
namespace {

using testing::HasSubstr;

constexpr std::chrono::seconds kLong{60};
constexpr const char* kSchema = R"({"name": "OVN_Northbound", "version": "7.0.0", "tables": {
  "Logical_Switch": {"isRoot": true, "columns": {"name": {"type": "string"},
    "external_ids": {"type": {"key": "string", "value": "string", "min": 0, "max": "unlimited"}}}},
  "DNS": {"isRoot": true, "columns": {
    "external_ids": {"type": {"key": "string", "value": "string", "min": 0, "max": "unlimited"}}}}}})";

struct Defects : testing::Test {
  void SetUp() override {
    ASSERT_TRUE(server->connect()->transact(
        "OVN_Northbound", {ovsdb::Insert{"Logical_Switch", {{"name", "one"}}, {}, ""}}, kLong));
  }
  bool logs(const std::string& words) {
    for (const ovsdb::Deadline deadline(kLong); deadline.left() > Duration{0};
         std::this_thread::sleep_for(Duration{5}))
      if (const std::lock_guard lock(mutex); lines.contains(words)) return true;
    return false;
  }

  const std::unique_ptr<ovsdb::OvsdbServer> server = ovsdb::OvsdbServer::standalone(kSchema);
  std::mutex mutex;
  std::string lines;
  const Log log = [this](const std::string& line) {
    const std::lock_guard lock(mutex);
    lines += line + '\n';
  };
};

struct DefectsOfReplica : Defects {
  void SetUp() override {
    Defects::SetUp();
    ASSERT_TRUE(northbound.start());
  }
  static Outcome<Answer> count_networks(const Draft& draft) {
    return Answer{.response = {.body = std::to_string(draft.store().rows_with(Type::network).size())}};
  }

  Northbound northbound{test::MemoryProvider::settings_of({}),
                        {ovsdb::Remote::parse("unix:" + server->socket()).value()},
                        {},
                        log};
};

TEST_F(DefectsOfReplica, AWriteThatThrowsIsAnsweredAndTheNextOneRuns) {
  const Outcome<Response> failed =
      northbound.write([](const Draft&) -> Outcome<Answer> { throw std::runtime_error("injected"); });
  ASSERT_FALSE(failed);
  EXPECT_EQ(failed.error().status, 500);
  EXPECT_TRUE(logs("writing to the database failed because of a defect in kiln: injected"));
  EXPECT_EQ(northbound.write(count_networks).value().body, "1");
}

TEST_F(DefectsOfReplica, ACompletionThatThrowsLeavesTheWriterRunning) {
  northbound.start_write(count_networks,
                         [](const Outcome<Response>&) { throw std::runtime_error("injected"); });
  EXPECT_EQ(northbound.write(count_networks).value().body, "1");
  EXPECT_TRUE(logs("a response failed because of a defect in kiln: injected"));
}

TEST_F(DefectsOfReplica, NoRequestSeesAHalfUpdatedStore) {
  northbound.exclusively([](Store& store, const ovsdb::Replica&) {
    store.begin_update();
    store.erase("Logical_Switch", store.rows_with(Type::network).front());
    store.Store::end_update();
    throw std::runtime_error("injected");
  });
  if (const auto early = northbound.read_possibly_stale(count_networks)) {
    EXPECT_EQ(early->value().response.body, "1");
  }
  EXPECT_EQ(northbound.read(count_networks).value().response.body, "1");
}

/// The status that curl reports.
std::string status_of(const std::string& arguments) {
  const std::string command = "curl -s --noproxy '*' -m 60 -o /dev/null -w '%{http_code}' " + arguments;
  // NOLINTNEXTLINE(bugprone-command-processor): the command is made of constants
  const std::unique_ptr<FILE, int (*)(FILE*)> output(::popen(command.c_str(), "r"), ::pclose);
  std::array<char, 4> status{};
  return output && std::fgets(status.data(), status.size(), output.get()) != nullptr ? status.data() : "";
}

TEST_F(Defects, TheServerOutlivesExceptionsInItsAuditLogAndItsReload) {
  Configuration configuration{.provider = {}, .networks = R"({"format": 1})"};
  const std::string address = fmt::format("127.99.{}.{}", (::getpid() / 250) % 250, (::getpid() % 250) + 1);
  configuration.provider.listen = {address};
  configuration.provider.auth = "none";
  RemoteSpec northbound;
  northbound.remotes = {"unix:" + server->socket()};
  std::atomic<int> reloads = 0;
  const auto reload = [&]() -> std::optional<Configuration> {
    throw std::runtime_error("reload " + std::to_string(++reloads));
  };
  const Observers observers{.log = log,
                            .audit = [](const std::string&) { throw std::runtime_error("audit"); },
                            .on_ready = [&] { log("ready"); }};
  std::future<Result<>> served = std::async(
      std::launch::async, [&] { return run_provider(configuration, reload, northbound, {}, {}, observers); });
  ASSERT_TRUE(logs("ready")) << lines;
  EXPECT_EQ(status_of("-d '{}' http://" + address + ":9696/v2.0/networks"), "500");
  EXPECT_EQ(status_of("-d '{}' http://" + address + ":35357/v3/auth/tokens"), "500");
  EXPECT_TRUE(logs("a request failed because of a defect in kiln: audit"));
  EXPECT_TRUE(logs("defect in kiln: reload 2"));
  EXPECT_EQ(status_of("http://" + address + ":9696/v2.0/networks"), "200");
  ::kill(::getpid(), SIGTERM);
  EXPECT_TRUE(served.get());
}

TEST(Faults, EachStatusHasATitle) {
  for (int status = 400; status < 600; ++status)
    EXPECT_THAT(response_for({.status = status, .type = "", .message = ""}, false).body,
                HasSubstr(R"("title":")"));
  EXPECT_THAT(response_for({.status = 412, .type = "", .message = ""}, false).body,
              HasSubstr("Precondition Failed"));
}

}  // namespace
}  // namespace kiln::serve::defects_test
