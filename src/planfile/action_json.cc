#include <fmt/format.h>

#include <concepts>
#include <nlohmann/json.hpp>

#include "ovsdb/json.h"
#include "planfile/plan_json.h"

namespace kiln::planfile {

using nlohmann::json;

namespace {

/// The visitor of model/plan_field.h that writes JSON.
class FieldsOut {
 public:
  explicit FieldsOut(json& to) : to_(to) {}
  void operator()(const PlanField& field, const auto& member) { to_[field.name] = value(member); }

  static json value(const std::string& text) { return text; }
  static json value(const std::integral auto& number) { return number; }
  static json value(unsigned mode) { return fmt::format("{:04o}", mode); }
  static json value(Database database) { return schema_name(database); }
  static json value(UnitVerb verb) { return to_string(verb); }
  static json value(pki::Usage usage) { return to_string(usage); }
  static json value(const ovsdb::Operation& operation) { return ovsdb::to_json(operation); }
  template <typename Member>
  static json value(const std::vector<Member>& members) {
    json list = json::array();
    for (const Member& member : members) list.push_back(value(member));
    return list;
  }
  static json value(const auto& part) {
    json fields = json::object();
    FieldsOut visit(fields);
    part.fields(visit, part);
    return fields;
  }

 private:
  json& to_;
};

/// An action or a condition.
json told(const auto& variant) {
  json shown = std::visit(
      [](const auto& it) {
        json fields = FieldsOut::value(it);
        fields["type"] = it.kType;
        return fields;
      },
      variant);
  shown["text"] = describe(variant);
  return shown;
}

}  // namespace

json to_json(const Action& action) {
  return told(action);
}

json to_json(const Condition& condition) {
  return told(condition);
}

}  // namespace kiln::planfile
