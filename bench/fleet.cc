// Measures plans of a simulated fleet with 100 logical switch ports for each host.
//
//   kiln_fleet [--no-delays] [HOSTS…]     default: 100 1000
//
// Each measurement covers the way from the text of the configuration to the text of the plan. It leaves out
// ssh and the inspection script, which bench/hosts measures. Exits with 1 if a plan of a deployed fleet
// reports a change or a problem.

#include <fmt/core.h>
#include <malloc.h>
#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <exception>
#include <fstream>
#include <new>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/heap.h"
#include "engine/engine.h"
#include "model/plan_summary.h"
#include "model/run_input.h"
#include "render/plan/plan_text.h"
#include "simulated_fleet.h"
#include "support/fake_authority.h"
#include "support/fake_cluster.h"
#include "support/lab.h"
#include "support/seams.h"

namespace kiln::bench {
namespace {

/// A figure of proc_pid_status(5), in MB.
double megabytes(const std::string& name) {
  std::ifstream lines("/proc/self/status");
  for (std::string line; std::getline(lines, line);)
    if (line.starts_with(name + ':')) return std::stod(line.substr(name.size() + 1)) / 1024;
  return 0;
}

/// Occupies the free blocks that the fake has left all over the heap, so that a plan allocates as in a new
/// process. Reusing the blocks would hide some of the plan's memory, and add cache misses to its CPU time.
class HeapBallast {
 public:
  HeapBallast() {
    std::size_t left = ::mallinfo2().fordblks;  // also ends the loop under another allocator
    for (const std::size_t size : {65536U, 4096U, 512U, 64U, 24U})
      for (const void* const top = ::sbrk(0); left >= size && ::sbrk(0) == top; left -= size)
        last_ = new (::operator new(size)) Block{last_};
  }
  ~HeapBallast() {
    while (last_ != nullptr) ::operator delete(std::exchange(last_, last_->previous));
  }
  HeapBallast(const HeapBallast&) = delete;
  HeapBallast& operator=(const HeapBallast&) = delete;

 private:
  struct Block {
    Block* previous;
  };
  Block* last_ = nullptr;
};

/// Plans as `kiln plan` does. Returns false if the plan is not the expected one.
bool plan(const std::string& text, test::FakeCluster& cluster, Recording& hosts, bool expects_changes) {
  test::NoEvents events;
  engine::Seams seams{
      .transport = hosts, .clock = cluster.time(), .random = cluster.random(), .events = events};
  const auto planned = engine::plan(load_fleet(text), seams, {});
  if (!planned) {
    fmt::print(stderr, "{}\n", planned.error().text());
    return false;
  }
  const std::string shown =
      render::plan_text(planned->plan, {.total = planned->desired.nodes.size(), .silent = {}}, {}, false);
  if (planned->plan.changes.empty() != expects_changes && planned->plan.troubles.empty()) return true;
  fmt::print(stderr, "unexpected plan:\n{}", shown);
  return false;
}

/// Prints one line of the table.
bool measure(const char* name, test::FakeCluster& cluster, std::size_t hosts, Tunnels tunnels, bool delays) {
  const std::string text = fleet_configuration(hosts, hosts * kPortsOfAHost);
  const bool expects_changes = tunnels == Tunnels::none;
  Recording recording(cluster, hosts, tunnels);
  if (!plan(text, cluster, recording, expects_changes)) return false;
  recording.replay(delays);

  test::cache_certificate_checks(false);
  ::malloc_trim(0);
  const HeapBallast ballast;
  std::ofstream("/proc/self/clear_refs") << 5;  // proc_pid_clear_refs(5): resets VmHWM
  const double before = megabytes("VmRSS");
  const bool has_peak = megabytes("VmHWM") <= before * 1.1;
  const std::clock_t cpu_before = std::clock();
  const auto start = std::chrono::steady_clock::now();
  const bool as_expected = plan(text, cluster, recording, expects_changes);
  const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - start;
  fmt::print("{:>6} {:>8} {:<30} {:>9.1f} {:>7.2f} {:>11} {:>11.1f}\n", hosts, hosts * kPortsOfAHost, name,
             static_cast<double>(recording.bytes()) / 1024 / 1024,
             static_cast<double>(std::clock() - cpu_before) / CLOCKS_PER_SEC,
             has_peak ? fmt::format("{:.0f}", megabytes("VmHWM") - before) : "unknown", elapsed.count());
  test::cache_certificate_checks(true);
  return std::fflush(stdout) == 0 && as_expected;
}

bool measure_fleet(std::size_t hosts, bool delays) {
  test::FakeCluster fresh(load_fleet(fleet_configuration(hosts, 0)), 1);
  if (!measure("first plan", fresh, hosts, Tunnels::none, delays)) return false;
  test::Lab lab(load_fleet(fleet_configuration(3, 0)), fresh);
  lab.apply();
  deploy_fleet(lab.cluster, hosts);
  return measure("no changes, flow-based tunnels", lab.cluster, hosts, Tunnels::flow_based, delays) &&
         measure("no changes, full mesh", lab.cluster, hosts, Tunnels::mesh, delays);
}

int run(std::span<char*> words) {
  bool delays = true;
  std::vector<std::size_t> sizes;
  for (const std::string_view word : words) {
    if (word == "--no-delays") {
      delays = false;
      continue;
    }
    const bool is_number =
        !word.empty() && word.size() < 5 && word.find_first_not_of("0123456789") == std::string_view::npos;
    sizes.push_back(is_number ? std::stoul(std::string(word)) : 0);
    if (sizes.back() >= 4) continue;
    fmt::print(stderr, "usage: kiln_fleet [--no-delays] [HOSTS...], with 4 to 9999 hosts\n");
    return 2;
  }
  if (sizes.empty()) sizes = {100, 1000};
  fmt::print("{:>6} {:>8} {:<30} {:>9} {:>7} {:>11} {:>11}\n", "hosts", "ports", "plan", "rows, MB", "CPU, s",
             "memory, MB", "elapsed, s");
  for (const std::size_t hosts : sizes)
    if (!measure_fleet(hosts, delays)) return 1;
  return 0;
}

}  // namespace
}  // namespace kiln::bench

int main(int count, char** words) try {
  kiln::use_two_heaps();  // as kiln does
  return kiln::bench::run(std::span(words, static_cast<std::size_t>(count)).subspan(1));
} catch (const std::exception& error) {
  static_cast<void>(std::fputs(error.what(), stderr));
  return 2;
}
