// What plans of many logical switch ports take of memory, beside the bytes that ovsdb-server sends of them.
//
//   kiln_memory [PORTS…]     default 2000 20000; exits with 1 where it is more than it was
//
// All but the hosts is the real thing: the file is read, rows come as the text with which an ovsdb-server
// answers monitor_cond_since, the plan is made and ordered. Limits are of memory, not of time, which is
// another on every machine.

#include <fmt/format.h>
#include <malloc.h>

#include <array>
#include <cmath>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "allocations.h"
#include "base/heap.h"
#include "config/load.h"
#include "ovsdb/json.h"
#include "ovsdb/reply.h"
#include "support/lab.h"

namespace kiln::bench {
namespace {

constexpr std::size_t kPortsOfASwitch = 100;
constexpr int kSkipped = 77;  ///< SKIP_RETURN_CODE in CMakeLists.txt
/// Memory of a first plan and of one without changes, × wire.
constexpr std::array kMost = {10.0, 8.0};

/// The file, and nothing else.
class OneFile : public FileIo {
 public:
  explicit OneFile(std::string text) : text_(std::move(text)) {}
  Result<std::string> read(const std::string& path) const override {
    if (path == "kiln.toml") return text_;
    return fail(ErrorCode::not_found, "there is no " + path);
  }
  Result<> write(const std::string&, const std::string&, unsigned) override { return {}; }

 private:
  std::string text_;
};

std::string file_with(std::size_t ports) {
  std::string text =
      "[cluster]\nname = \"big\"\n[ca]\ndir = \"/pki\"\npassphrase = { env = \"KILN_CA_PASSPHRASE\" }\n";
  for (int n = 1; n <= 3; ++n) text += fmt::format("[nodes.n{0}]\naddress = \"192.0.2.1{0}\"\n", n);
  for (std::size_t i = 0; i < ports; ++i)
    text += fmt::format(
        "[switches.ls{}.ports.p{}]\naddresses = [\"02:00:00:{:02x}:{:02x}:{:02x} 10.{}.{}.{}\"]\n",
        i / kPortsOfASwitch, i, i >> 16, i >> 8 & 255, i & 255, i >> 16, i >> 8 & 255, i & 255);
  return text;
}

Desired load(const std::string& text) {
  config::Loaded loaded = config::load("kiln.toml", OneFile(text));
  if (loaded.desired) return std::move(*loaded.desired);
  fmt::print(stderr, "{}\n", loaded.diags.all().front().message);
  std::exit(2);
}

/// The fake cluster, whose northbound answers in JSON as a server does.
class Wire : public transport::Transport {
 public:
  explicit Wire(test::FakeCluster& cluster) : cluster_(cluster) {}

  Facts look(const HostName& host, const std::vector<Look>& looks, Duration timeout) override {
    const auto* rows = std::get_if<RowsLook>(&looks.front());
    if (!rows || rows->database != Database::northbound) return cluster_.look(host, looks, timeout);
    auto message = ovsdb::Message::parse(answer_);
    std::vector<RowsLook> tables;
    for (const Look& look : looks) tables.push_back(std::get<RowsLook>(look));
    ovsdb::Snapshot snapshot = *std::move(*message).read_since();
    std::map<std::string, RowsSeen> seen;
    for (auto& [name, all] : snapshot.tables) seen.emplace(name, std::move(all));
    Facts read;
    for (const RowsLook& look : tables) read.set({host, look}, Seen(seen[look.table]));
    return read;
  }
  Result<transport::Outcome> act(const HostName& host, const Action& action, Duration timeout) override {
    return cluster_.act(host, action, timeout);
  }
  Result<transport::DatabaseCopy> copy_database(const HostName&, Database, const std::string&,
                                                Duration) override {
    return fail(ErrorCode::failed, "nothing is copied here");
  }
  transport::Counters counters() const override { return {}; }

  /// What is in the northbound now is what it answers. Returns the bytes.
  std::size_t freeze() {
    nlohmann::json updates = nlohmann::json::object();
    for (const auto& [table, rows] : cluster_.rows(Database::northbound).tables())
      for (const auto& [uuid, row] : rows) {
        ovsdb::Row sent;  // the server leaves out what holds its default
        for (const auto& [column, value] : row)
          if (!value.empty() && value.as_bool() != false) sent.emplace(column, value);
        updates[table][uuid.text()]["initial"] = ovsdb::to_json(sent);
      }
    answer_ = nlohmann::json{{"id", 1}, {"error", nullptr}, {"result", {false, "", updates}}}.dump();
    return answer_.size();
  }

 private:
  test::FakeCluster& cluster_;
  std::string answer_;
};

/// A figure of this process in kB: proc_pid_status(5).
double status(const std::string& name) {
  std::ifstream lines("/proc/self/status");
  for (std::string line; std::getline(lines, line);)
    if (line.starts_with(name + ':')) return std::strtod(line.c_str() + name.size() + 1, nullptr);
  return 0;
}

struct Cost {
  double kilobytes = 0;  ///< of memory that was in use at once
  double allocations = 0;
  double cpu_ms = 0;
};

/// From the file's text to the plan.
Cost plan(const std::string& text, test::FakeCluster& cluster, Wire& wire, Plan* made = nullptr) {
  malloc_trim(0);
  std::ofstream("/proc/self/clear_refs") << 5;  // proc_pid_clear_refs(5): VmHWM begins anew
  const double before = status("VmRSS");
  if (status("VmHWM") > before * 1.1) {
    fmt::print("this kernel does not reset VmHWM, so memory cannot be measured\n");
    std::exit(kSkipped);
  }
  const std::int64_t allocated = allocations();
  const std::clock_t began = std::clock();
  {
    const RunInput desired(load(text));
    release_free_memory();  // as the program does for a large configuration
    test::NoEvents events;
    engine::Seams seams{wire, cluster.time(), cluster.random(), events};
    Result<engine::Planned> planned = engine::plan(desired, seams, {});
    if (made) *made = std::move(planned->plan);
  }
  return {status("VmHWM") - before, double(allocations() - allocated),
          double(std::clock() - began) * 1000 / CLOCKS_PER_SEC};
}

struct Costs {
  double ports = 0;
  double wire = 0;
  std::array<Cost, 2> of;  ///< the first plan, and one without changes
};

Costs measure(std::size_t ports) {
  test::Lab lab(RunInput(load(file_with(0))));
  lab.apply();
  Wire wire(lab.cluster);
  wire.freeze();

  Costs costs;
  const std::string text = file_with(ports);
  Plan first;
  costs.ports = double(ports);
  costs.of[0] = plan(text, lab.cluster, wire, &first);
  ovsdb::Transaction all;
  for (const Step& step : first.steps)
    for (const Action& action : step.actions)
      if (const auto* transact = std::get_if<Transact>(&action))
        all.insert(all.end(), transact->transaction.begin(), transact->transaction.end());
  first = {};
  lab.cluster.edit(Database::northbound, all);
  costs.wire = double(wire.freeze()) / 1024;
  Plan second;
  costs.of[1] = plan(text, lab.cluster, wire, &second);
  if (!second.changes.empty()) {
    fmt::print("the second plan has changes: {}\n", test::changes_of(second).front());
    std::exit(1);
  }
  return costs;
}

int main(const std::vector<std::size_t>& sizes) {
  bool missed = false;
  std::vector<Costs> all;
  fmt::print("{:>8} {:>10} {:<14} {:>10} {:>7} {:>12} {:>9}\n", "ports", "wire, kB", "plan", "memory, kB",
             "× wire", "allocations", "CPU, ms");
  for (const std::size_t ports : sizes) {
    const Costs& costs = all.emplace_back(measure(ports));
    for (std::size_t i = 0; i < costs.of.size(); ++i) {
      const Cost& cost = costs.of[i];
      const double times = cost.kilobytes / costs.wire;
      missed = missed || (ports == sizes.back() && times > kMost[i]);
      fmt::print("{:>8} {:>10.0f} {:<14} {:>10.0f} {:>7.1f} {:>12.0f} {:>9.0f}\n", ports, costs.wire,
                 i ? "no changes" : "first plan", cost.kilobytes, times, cost.allocations, cost.cpu_ms);
    }
  }
  return missed ? 1 : 0;
}

}  // namespace
}  // namespace kiln::bench

int main(int count, char** words) {
  kiln::use_two_heaps();  // as the program does
  std::vector<std::size_t> sizes;
  for (int i = 1; i < count; ++i) sizes.push_back(std::strtoull(words[i], nullptr, 10));
  if (sizes.empty()) sizes = {2000, 20000};
  return kiln::bench::main(sizes);
}
