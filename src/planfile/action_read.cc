#include "planfile/action_read.h"

#include <algorithm>
#include <charconv>
#include <concepts>
#include <optional>

#include "ovsdb/json.h"

namespace kiln::planfile {
namespace {

/// The visitor of model/plan_field.h that reads JSON.
class FieldsIn {
 public:
  explicit FieldsIn(const Fields& from) : from_(from) {}
  void operator()(const PlanField& field, auto& member) { read(from_.at(field.name), member); }
  void operator()(const PlanField& field, std::string& text) {
    const Fields from = from_.at(field.name);
    text = field.many_lines ? from.text() : from.line();
  }

  static void read(const Fields& from, std::string& text) { text = from.line(); }
  static void read(const Fields& from, bool& flag) { flag = from.flag(); }
  static void read(const Fields& from, std::integral auto& number) { number = from.number(); }
  /// "0644"
  static void read(const Fields& from, unsigned& mode) {
    const std::string text = from.text();
    const auto read = std::from_chars(text.data(), text.data() + text.size(), mode, 8);
    if (read.ptr != text.data() + text.size() || text.empty() || mode > 07777) from.wrong("a file mode");
  }
  static void read(const Fields& from, Database& database) {
    const std::string name = from.text();
    const auto* const found = std::ranges::find(kDatabases, name, schema_name);
    if (found == std::end(kDatabases)) from.wrong("a database");
    database = *found;
  }
  static void read(const Fields& from, UnitVerb& verb) { verb = from.word<UnitVerb>(kUnitVerbs); }
  static void read(const Fields& from, pki::Usage& usage) { usage = from.word<pki::Usage>(pki::kUsages); }
  static void read(const Fields& from, ovsdb::Operation& operation) {
    auto read = ovsdb::operation_from_json(from.json());
    if (!read) throw Malformed(from.place() + ": " + read.error().text());
    operation = std::move(*read);
  }
  template <typename Member>
  static void read(const Fields& from, std::vector<Member>& members) {
    for (const Fields& item : from.items()) read(item, members.emplace_back());
  }
  static void read(const Fields& from, auto& part) {
    FieldsIn visit(from);
    part.fields(visit, part);
  }

 private:
  const Fields& from_;
};

template <typename Variant>
Variant read_told(const Fields& fields) {
  const std::string type = fields.at("type").text();
  std::optional<Variant> found;
  for_each_type<Variant>([&](auto it) {
    if (type != it.kType) return;
    FieldsIn::read(fields, it);
    found = std::move(it);
  });
  if (!found) fields.at("type").wrong("a type that this version of kiln supports");
  return std::move(*found);
}

}  // namespace

Action read_action(const Fields& fields) {
  return read_told<Action>(fields);
}

Condition read_condition(const Fields& fields) {
  return read_told<Condition>(fields);
}

}  // namespace kiln::planfile
