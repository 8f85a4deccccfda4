#include "transport/prefetched.h"

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "transport/through.h"

namespace kiln::transport {
namespace {

bool is_look_at_northbound_rows(const Look& look) {
  const auto* const rows = std::get_if<RowsLook>(&look);
  return rows != nullptr && rows->database == Database::northbound;
}

/// Keeps the result of every look.
class LookRecorder : public Through {
 public:
  LookRecorder(Transport& inner, const std::atomic<bool>& abandoned)
      : Through(inner), abandoned_(abandoned) {}

  Facts look(const HostName& host, const std::vector<Look>& looks, Duration timeout) override {
    if (abandoned_) return {};  // every probe is unknown
    Facts facts = Through::look(host, looks, timeout);
    const std::scoped_lock lock(mutex_);
    results_[host].push_back(facts);
    if (std::ranges::any_of(looks, is_look_at_northbound_rows))
      northbound_looks_ = {looks.begin(), looks.end()};
    return facts;
  }

  /// Removes and returns the oldest result that answers any of these looks.
  std::optional<Facts> take(const HostName& host, const std::vector<Look>& looks) {
    const std::scoped_lock lock(mutex_);
    std::vector<Facts>& results = results_[host];
    const auto found = std::ranges::find_if(results, [&](const Facts& facts) {
      return std::ranges::any_of(
          looks, [&](const Look& look) { return facts.all().contains({.host = host, .look = look}); });
    });
    if (found == results.end()) return std::nullopt;
    Facts facts = std::move(*found);
    results.erase(found);
    return facts;
  }

  void forget() {
    const std::scoped_lock lock(mutex_);
    results_.clear();
  }

  /// The looks with which the northbound database was read. Valid once the observation has ended.
  const std::set<Look>& northbound_looks() const { return northbound_looks_; }

 private:
  const std::atomic<bool>& abandoned_;
  std::mutex mutex_;
  std::map<HostName, std::vector<Facts>> results_;
  std::set<Look> northbound_looks_;
};

class PrefetchedTransport : public Transport {
 public:
  PrefetchedTransport(std::unique_ptr<Transport> inner, std::function<void(Transport&)> observe)
      : inner_(std::move(inner)), recorder_(*inner_, abandoned_) {
    inner_->give_up_on(&abandoned_);
    thread_ = std::thread([this, observe = std::move(observe)] { observe(recorder_); });
  }
  PrefetchedTransport(const PrefetchedTransport&) = delete;
  PrefetchedTransport& operator=(const PrefetchedTransport&) = delete;
  PrefetchedTransport(PrefetchedTransport&&) = delete;
  PrefetchedTransport& operator=(PrefetchedTransport&&) = delete;
  ~PrefetchedTransport() override {
    abandoned_ = true;
    if (thread_.joinable()) thread_.join();
  }

  Facts look(const HostName& host, const std::vector<Look>& looks, Duration timeout) override {
    idle();
    const std::optional<Facts> recorded = recorder_.take(host, looks);
    if (!recorded) return look_again(host, looks, timeout);
    const bool is_silent = std::ranges::all_of(
        recorded->all(), [](const auto& fact) { return std::holds_alternative<Unknown>(fact.second); });
    Facts facts;
    std::vector<Look> missing;
    for (const Look& look : looks) {
      const Probe probe{.host = host, .look = look};
      if (recorded->all().contains(probe))
        facts.set(probe, recorded->at(probe));
      else if (is_silent)  // a second timeout would tell nothing new
        facts.set(probe, recorded->all().begin()->second);
      else
        missing.push_back(look);
    }
    if (!missing.empty()) facts.merge(inner_->look(host, missing, timeout));
    return facts;
  }

  Result<Outcome> act(const HostName& host, const Action& action, Duration timeout) override {
    return writing().act(host, action, timeout);
  }
  Result<DatabaseCopy> copy_database(const HostName& host, Database database, const std::string& path,
                                     Duration timeout) override {
    return idle().copy_database(host, database, path, timeout);
  }
  Result<DatabaseCopy> copy_file(const HostName& host, Database database, const std::string& path,
                                 Duration timeout) override {
    return idle().copy_file(host, database, path, timeout);
  }
  Result<Ended> run(const HostName& host, const std::string& script, Duration timeout) override {
    return writing().run(host, script, timeout);
  }
  Result<std::string> swap_lease(const HostName& host, LeasePlace place, const std::string& expected,
                                 const std::string& wanted, Duration timeout) override {
    return writing().swap_lease(host, place, expected, wanted, timeout);
  }
  void give_up_on(const std::atomic<bool>* interrupted) override { idle().give_up_on(interrupted); }
  void carry(const std::optional<Fence>& fence) override { writing().carry(fence); }
  void add(const NodeSpec& node) override { idle().add(node); }
  Counters counters() const override { return inner_->counters(); }

 private:
  /// The inner transport, once the observation has ended.
  Transport& idle() {
    std::call_once(joined_, [this] {
      thread_.join();
      inner_->give_up_on(nullptr);
    });
    return *inner_;
  }

  Transport& writing() {
    idle();
    recorder_.forget();
    return *inner_;
  }

  /// A connection reads only the changes if it gets the same looks as before, so further looks go separately.
  Facts look_again(const HostName& host, const std::vector<Look>& looks, Duration timeout) {
    const std::set<Look>& before = recorder_.northbound_looks();
    std::vector<Look> same;
    std::vector<Look> further;
    for (const Look& look : looks) (before.contains(look) ? same : further).push_back(look);
    if (same.empty() || further.empty() || same.size() < before.size())
      return inner_->look(host, looks, timeout);
    Facts facts = inner_->look(host, same, timeout);
    facts.merge(inner_->look(host, further, timeout));
    return facts;
  }

  std::atomic<bool> abandoned_{false};
  std::unique_ptr<Transport> inner_;
  LookRecorder recorder_;
  std::once_flag joined_;
  std::thread thread_;
};

}  // namespace

std::unique_ptr<Transport> with_prefetch(std::unique_ptr<Transport> inner,
                                         std::function<void(Transport&)> observe) {
  return std::make_unique<PrefetchedTransport>(std::move(inner), std::move(observe));
}

}  // namespace kiln::transport
