#pragma once

#include <algorithm>
#include <cstddef>
#include <iostream>
#include <random>
#include <string>
#include <utility>

#include "base/assert.h"
#include "match/parse.h"
#include "serve/reconcile.h"
#include "serve/service.h"
#include "support/fake_transaction.h"

namespace kiln::test {

// NOLINTNEXTLINE(bugprone-random-generator-seed): an input must always give the same run
class FixedRandom : public Random {
 public:
  std::string bytes(std::size_t count) override {
    std::string made(count, '\0');
    std::ranges::generate(made, [&] { return static_cast<char>(engine_()); });
    return made;
  }

 private:
  std::mt19937 engine_;
};

/// The core of the network provider on tables in memory. It aborts if a transaction does not commit, if a
/// match does not parse, or if a changed object cannot be read again.
class MemoryProvider {
 public:
  explicit MemoryProvider(const ProviderSpec& spec) : store_(settings_of(spec)) {}

  /// With the physical network `public`, and the gateway nodes n1 and n2.
  static ProviderSpec usual_spec(bool is_ovirt = false) {
    ProviderSpec spec;
    spec.compat = is_ovirt ? "ovirt" : "neutron";
    spec.physnets = {"public"};
    spec.gateway_nodes = {"n1", "n2"};
    spec.availability_zones = {{"east", {.nodes = {"n1"}, .places = {}}},
                               {"west", {.nodes = {"n9"}, .places = {}}}};
    return spec;
  }
  static serve::Settings settings_of(const ProviderSpec& spec) {
    return serve::Settings::from(spec, R"({"format": 1})").value();
  }

  serve::Outcome<serve::Response> send(const serve::Request& request, const serve::Caller& caller) {
    serve::Call call{.draft = serve::Draft(store_),
                     .settings = store_.settings(),
                     .caller = caller,
                     .now = now,
                     .random = random_};
    serve::Outcome<serve::Answer> answered =
        answer(call, accounts_, request, serve::Target::parse(request.target));
    if (!answered) return serve::Refusal(answered.error());
    commit(answered->transaction);
    for (const auto& [type, id] : call.draft.changed()) {
      const serve::Object* const wanted = call.draft.get(type, id);
      const std::optional<serve::Object> stored = store_.load(type, id);
      KILN_ASSERT(stored.has_value() == (wanted != nullptr));
      const bool is_same = !stored || write_record(type, stored->doc) == write_record(type, wanted->doc);
      if (!is_same)
        std::cerr << request.method << ' ' << request.target << ' ' << request.body << '\n'
                  << serve::Json::diff(wanted->doc, stored->doc) << '\n';
      KILN_ASSERT(is_same);
    }
    return std::move(answered->response);
  }

  void commit(const ovsdb::Transaction& transaction) {
    if (transaction.empty()) return;
    FakeTransaction run(Database::northbound, tables_, random_);
    const auto result = run.run(transaction);
    if (!result) std::cerr << result.error().text() << '\n';
    KILN_ASSERT(result.has_value());
    replace_tables(std::move(run.tables));
  }

  void replace_tables(ovsdb::Tables tables) {
    for (const auto& [table, rows] : tables_)
      for (const auto& [uuid, row] : rows)
        if (!tables[table].contains(uuid)) store_.erase(table, uuid);
    for (const auto& [table, rows] : tables)
      for (const auto& [uuid, row] : rows) {
        if (const auto old = tables_[table].find(uuid); old != tables_[table].end() && old->second == row)
          continue;
        if (table == "ACL")
          KILN_ASSERT(
              match::parse(ovsdb::column(row, "match").as_string().value_or("")).expression.has_value());
        store_.put(table, uuid, row);
      }
    store_.end_update();
    tables_ = std::move(tables);
  }

  /// As a server does that starts with these settings.
  serve::Reconciliation restart(const ProviderSpec& spec) {
    store_.set_own_settings(settings_of(spec));
    commit({store_.publication(true)});
    serve::Reconciliation found = reconcile(store_).value();
    commit(found.transaction);
    return found;
  }

  serve::Store& store() { return store_; }
  const ovsdb::Tables& tables() const { return tables_; }

  TimePoint now;

 private:
  serve::Store store_;
  serve::Accounts accounts_;
  FixedRandom random_;
  ovsdb::Tables tables_;
};

}  // namespace kiln::test
