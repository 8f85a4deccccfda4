// The texts in northbound rows, which anybody with access to the database can write. Each line of the input
// changes one text of a small cloud: `TABLE ROW COLUMN TEXT` or `TABLE ROW COLUMN:KEY TEXT`, where ROW is a
// number, and `|` separates the elements of a set. The rules and the search for losses then read the result.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/assert.h"
#include "base/files_for_test.h"
#include "base/number.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/load.h"
#include "fuzz.h"
#include "network/audit.h"
#include "network/gateways.h"
#include "network/losses/losses.h"
#include "network/rows_for_test.h"
#include "network/rules.h"

namespace kiln::network {
namespace {

constexpr const char* kCloud = R"(
[cluster]
name = "shop"
[ca]
passphrase.env = "P"
[nodes."n[1-2]"]
address = "192.0.2.{n+10}"
bridges.br-ex = { port = "eth1", physnet = "public" }
[switches.web]
subnet = ["10.0.1.0/24", "fd00:1::/64"]
router = "edge"
ports."web[1-2]" = { ip = "10.0.1.{n+10}", security-groups = "web" }
[switches.db]
subnet = "10.0.2.0/24"
router = "edge"
ports.db1 = {}
[security-groups.web]
ingress = [{ from = "0.0.0.0/0", tcp = 443 }]
[routers.edge]
floating-ips."203.0.113.11" = "web/web1"
uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["n1", "n2"], snat = "auto" }]
[load-balancers.shop]
router = "edge"
vips = { "203.0.113.80:443" = "@web:443" }
health-check = true
)";

const Desired& configuration() {
  static const config::Loaded loaded = [] {
    FakeFiles files;
    files.files["kiln.toml"] = kCloud;
    return config::load("kiln.toml", files);
  }();
  KILN_ASSERT(loaded.desired);
  return *loaded.desired;
}

const ovsdb::Tables& cloud() {
  static const ovsdb::Tables tables = tables_of(configuration(), true);
  return tables;
}

/// The key of a column that the schema lets hold any text, or null.
const RowKey* free_text_key(const std::string& table, const std::string& column) {
  for (const RowKind* kind : catalog::row_kinds())
    for (const RowKey& key : kind->keys)
      if (kind->table == table && key.column == column && key.refers_to == nullptr &&
          key.field.choices.empty())
        return &key;
  return nullptr;
}

/// Applies one line of the input to both the tables and the transaction.
void edit(const std::string& line, ovsdb::Tables& tables, ovsdb::Transaction& transaction) {
  const std::vector<std::string> words = split(line, ' ');
  if (words.size() < 4 || !tables.contains(words[0])) return;
  const std::string column = words[2].substr(0, words[2].find(':'));
  const RowKey* key = free_text_key(words[0], column);
  if (key == nullptr) return;
  ovsdb::Table& table = tables.at(words[0]);
  const std::size_t number = number_in<std::size_t>(words[1]).value_or(0) % table.size();
  auto& [uuid, row] = *std::next(table.begin(), static_cast<std::ptrdiff_t>(number));
  const std::string text = join(std::vector(words.begin() + 3, words.end()), " ");
  if (key->is_map()) {
    auto pairs = row[column].as_string_map();
    pairs[words[2].substr(words[2].find(':') + 1)] = text;
    row[column] = ovsdb::Value::strings(pairs);
  } else if (std::holds_alternative<std::vector<std::string>>(key->otherwise)) {
    row[column] = ovsdb::Value::strings(split(text, '|'));
  } else if (std::holds_alternative<std::string>(key->otherwise)) {
    row[column] = text;
  }
  transaction.emplace_back(ovsdb::Update{words[0], {{"_uuid", "==", uuid}}, {{column, row[column]}}});
}

void check_losses(const ovsdb::Tables& tables, const ovsdb::Transaction& transaction) {
  rows::Overlay changed(tables);
  changed.apply(transaction);
  const Model before(rows::Overlay(tables), &configuration());
  const Model after(std::move(changed), &configuration());
  Environment environment;
  environment.chassis = {{"n1", {}}, {"n2", {}}};
  Report old_report(before, &environment);
  Report new_report(after, &environment);
  check_rows(old_report);
  check_rows(new_report);
  const Usage usage{.guest_on = [](const Row&) { return std::optional(Guest{.chassis = "n1"}); },
                    .active_chassis = [](const Gateway&) { return std::optional<std::string>("n1"); },
                    .name_of = [](const Row& row) { return row.uuid.text(); },
                    .fault_on = [](const Gateway&, const std::string&, bool) { return ""; },
                    .missed_move = [](const Gateway&) { return ""; },
                    .is_behind = [](const std::string&, const std::string&) { return false; },
                    .replugging = [](const Gateway&) { return ""; }};
  const Losses losses =
      find_losses({before, environment, [&]() -> const Report& { return old_report; }},
                  {after, environment, [&]() -> const Report& { return new_report; }}, usage);
  for (const Loss& loss : losses.all)
    KILN_ASSERT(!loss.subject.empty() && !loss.loses.empty() && !loss.cause.empty());
}

void check_edits(const std::string& input) {
  ovsdb::Tables tables = cloud();
  ovsdb::Transaction forward;
  for (const std::string& line : split(input, '\n')) edit(line, tables, forward);
  for (const AuditedCause& finding : audit(tables).findings)
    KILN_ASSERT(!finding.slug.empty() && !finding.evidence.empty() && !finding.rows.empty());
  check_losses(cloud(), forward);
  ovsdb::Transaction back = forward;
  for (ovsdb::Operation& operation : back) {
    auto& update = std::get<ovsdb::Update>(operation);
    update.row = cloud().at(update.table).at(*rows::uuid_in(update.where));
  }
  check_losses(tables, back);
}

}  // namespace
}  // namespace kiln::network

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  kiln::network::check_edits(kiln::fuzz::text_of(data, size));
  return 0;
}
