#include "serve/networking/migration.h"

#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/text.h"
#include "serve/networking/owner_rows.h"

namespace kiln::serve {

std::string requested_chassis(const ovsdb::Row* row, const std::string& host) {
  if (row == nullptr || host.empty() || ovsdb::column(*row, "up").as_bool() != true) return host;
  const std::vector<std::string> before =
      split(ovsdb::column(*row, "options").at("requested-chassis").value_or(""), ',');
  if (before.empty() || before.front() == host) return host;
  if (before.back() == host) return join(before, ",");
  // A source that has died never releases the port, so the VM may be on the previous destination.
  return before.front() + (before.size() > 1 ? ',' + before.back() : "") + ',' + host;
}

Outcome<Answer> finish_migrations(Draft draft) {
  const Store& store = draft.store();
  SystemRandom random;
  Call call{
      .draft = std::move(draft), .settings = store.settings(), .caller = {}, .now = {}, .random = random};
  std::set<Draft::Id> ports;
  for (const Uuid& row : store.released_ports())
    if (const std::optional<Object> port = store.load(Type::port, row)) ports.emplace(Type::port, port->id());
  KILN_TRY_ASSIGN(ovsdb::Transaction transaction, transaction_for_owners(call, ports));
  return Answer{.response = {}, .transaction = std::move(transaction)};
}

}  // namespace kiln::serve
