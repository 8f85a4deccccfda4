// The core of the network provider. Each line of an input is a request, "METHOD TARGET BODY"; a lower-case
// method is sent by a member instead of an admin, and $0 to $9 stand for the ids of the objects that were
// created. No request may throw. Its transaction must commit, every object must then be readable, and every
// match must parse.

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include "base/assert.h"
#include "base/text.h"
#include "fuzz.h"
#include "match/parse.h"
#include "serve/service.h"
#include "support/fake_transaction.h"

namespace kiln::serve {
namespace {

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

class FuzzedProvider {
 public:
  explicit FuzzedProvider(bool is_ovirt) : store_(settings_) {
    settings_.is_ovirt = is_ovirt;
    settings_.provider.physnets = {"public"};
    settings_.provider.gateway_nodes = {"n1", "n2"};
  }

  void send(std::string line) {
    for (std::size_t number = 0; number < std::min<std::size_t>(ids_.size(), 10); ++number)
      for (std::size_t at = 0; (at = line.find('$' + std::to_string(number), at)) != std::string::npos;)
        line.replace(at, 2, ids_[number]);
    const std::vector<std::string> words = split(line, ' ');
    if (words.size() < 2 || words[0].empty()) return;
    Request request{.api = words[1].starts_with("/v3") ? Api::identity : Api::networking,
                    .method = words[0],
                    .target = words[1],
                    .body = line.substr(words[0].size() + 1 + words[1].size())};
    const bool is_member = std::islower(static_cast<unsigned char>(request.method.front())) != 0;
    for (char& letter : request.method)
      letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
    Call call{.draft = Draft(store_),
              .settings = settings_,
              .caller = {.user = "u",
                         .project = is_member ? "guest" : kDefaultProject,
                         .role = is_member ? Role::member : Role::admin},
              .now = {},
              .random = random_};
    const Outcome<Answer> answered = answer(call, accounts_, request, Target::parse(request.target));
    KILN_ASSERT(answered || answered.error().status != 500 || settings_.is_ovirt);
    if (!answered) return;
    KILN_ASSERT(answered->response.body.empty() || Json::accept(answered->response.body));
    commit(answered->transaction);
    for (const auto& [type, id] : call.draft.changed()) check_stored(type, id, call.draft.get(type, id));
    for (const auto& [name, value] : answered->response.headers)
      if (name == "Location") ids_.push_back(value.substr(value.rfind('/') + 1));
  }

 private:
  void commit(const ovsdb::Transaction& transaction) {
    if (transaction.empty()) return;
    test::FakeTransaction run(Database::northbound, tables_, random_);
    KILN_ASSERT(run.run(transaction).has_value());
    for (const auto& [table, rows] : tables_)
      for (const auto& [uuid, row] : rows)
        if (!run.tables[table].contains(uuid)) store_.erase(table, uuid);
    for (const auto& [table, rows] : run.tables)
      for (const auto& [uuid, row] : rows)
        if (const ovsdb::Row* old = store_.find(table, uuid); old == nullptr || *old != row)
          put(table, uuid, row);
    store_.end_update();
    tables_ = std::move(run.tables);
  }

  void put(const std::string& table, const Uuid& uuid, const ovsdb::Row& row) {
    if (table == "ACL")
      KILN_ASSERT(match::parse(ovsdb::column(row, "match").as_string().value_or("")).expression.has_value());
    store_.put(table, uuid, row);
  }

  void check_stored(Type type, const std::string& id, const Object* wanted) const {
    const std::optional<Object> stored = store_.load(type, id);
    KILN_ASSERT(stored.has_value() == (wanted != nullptr));
    KILN_ASSERT(!stored || write_record(type, stored->doc) == write_record(type, wanted->doc));
  }

  Settings settings_;
  Store store_;
  Accounts accounts_;
  FixedRandom random_;
  ovsdb::Tables tables_;
  std::vector<std::string> ids_;
};

}  // namespace
}  // namespace kiln::serve

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text = kiln::fuzz::text_of(data, size);
  kiln::serve::FuzzedProvider provider(text.starts_with("ovirt"));
  for (const std::string& line : kiln::split(text, '\n')) provider.send(line);
  return 0;
}
