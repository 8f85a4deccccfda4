#include "config/modules/variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/number.h"
#include "base/source_file.h"
#include "base/text.h"
#include "config/decoding/decode.h"
#include "config/decoding/describe_modules.h"
#include "config/decoding/format.h"
#include "config/modules/substitution.h"
#include "config/sugar/range.h"
#include "config/syntax/statement.h"
#include "config/syntax/value.h"

namespace kiln::config {
namespace {

constexpr std::string_view kInstanceName = "name";

Value::Type variable_type(const std::string& name) {
  if (name == "integer") return Value::Type::integer;
  if (name == "boolean") return Value::Type::boolean;
  return name == "list" ? Value::Type::array : Value::Type::string;
}

void check_variable_name(const Entry& entry, Diags& diags) {
  if (entry.key == kInstanceName)
    diags.error("bad-name", entry.key_span, "the variable `name` is always the name of the instance").help =
        "remove this declaration, or give the variable another name";
  else if (is_normal(Format::network_name, entry.key) && !std::ranges::all_of(entry.key, is_bare))
    diags.error("bad-name", entry.key_span,
                fmt::format("the name of a variable is {}; expected letters, digits, `-` and `_`",
                            in_backticks(entry.key)));
}

/// What is wrong with the type of a variable's value, or "".
std::string type_mismatch(const Value& value, Value::Type type) {
  if (!value.is(type))
    return fmt::format("is {}; expected {}", name_of(value.type),
                       type == Value::Type::array ? "a list" : name_of(type));
  for (const Value& item : value.items)
    if (!item.is(Value::Type::string) && !item.is(Value::Type::integer) && !item.is(Value::Type::boolean))
      return fmt::format("has an element that is {}; expected strings, integers or booleans",
                         name_of(item.type));
  return "";
}

std::string help_for_type(const Value& value, Value::Type type) {
  const bool is_string = value.is(Value::Type::string);
  if (value.is(Value::Type::table) || (value.is(type) && type == Value::Type::array))
    return "a value cannot add a table or a key; write the table in the module, or add a rule from any file "
           "with [[security-groups.NAME.ingress]]";
  if (type == Value::Type::array) return "put the value in brackets";
  if (type == Value::Type::string && !value.is(Value::Type::array)) return "put the value in quotes";
  const bool is_quoted =
      is_string && (type == Value::Type::integer ? number_in<int>(value.text).has_value()
                                                 : value.text == "true" || value.text == "false");
  return is_quoted ? "remove the quotes" : "change the value, or the `type` of the variable";
}

/// Returns the error, or null.
Diag* check_type(const char* what, const std::string& name, const Value& value, Value::Type type,
                 Diags& diags) {
  const std::string mismatch = type_mismatch(value, type);
  if (mismatch.empty()) return nullptr;
  Diag& diag = diags.error("wrong-type", value.span, fmt::format("{} `{}` {}", what, name, mismatch));
  diag.help = help_for_type(value, type);
  return &diag;
}

class Binding {
 public:
  Binding(const std::vector<Variable>& declared, const SourceFile& file, Ranges& ranges, Diags& diags)
      : declared_(declared), file_(file), ranges_(ranges), diags_(diags), findings_(diags.size()) {}

  std::optional<Variables> bind(const std::string& name, const Value& vars) && {
    Value& own_name = values_[std::string(kInstanceName)];
    own_name.type = Value::Type::string;
    own_name.text = name;
    std::map<std::string_view, const Variable*> by_name;
    for (const Variable& variable : declared_) by_name.emplace(variable.name, &variable);
    for (const Entry& entry : vars.entries) {
      if (has_enough_errors()) break;
      if (const auto variable = by_name.find(entry.key); variable != by_name.end())
        set(*variable->second, entry.value, "variable");
      else
        refuse_unknown(entry);
    }
    for (const Variable& variable : declared_)
      if (!values_.contains(variable.name) && !has_enough_errors()) set_default(variable, name);
    if (has_failed()) return std::nullopt;
    return std::move(values_);
  }

 private:
  bool has_failed() const { return is_unreadable_ || diags_.size() > findings_ || ranges_.is_exhausted(); }
  bool has_enough_errors() const { return diags_.size() - findings_ >= 20; }

  void set(const Variable& variable, Value value, const char* what) {
    if (value.is_placeholder && variable.type == Value::Type::integer) {
      value.type = Value::Type::integer;
      value.integer = number_in<int>(std::exchange(value.text, {})).value_or(0);
    }
    if (value.is(Value::Type::unreadable)) {
      is_unreadable_ = true;
    } else if (Diag* diag = check_type(what, variable.name, value, variable.type, diags_);
               diag != nullptr && value.span.file != file_) {
      diag->notes.push_back({"declared here", place_in(file_, variable.place)});
    }
    values_[variable.name] = std::move(value);
  }

  void set_default(const Variable& variable, const std::string& instance) {
    if (!variable.default_value) {
      if (misspelt_.contains(variable.name)) return;
      diags_
          .error("missing-variable", place_in(file_, variable.place),
                 fmt::format("instance `{}` does not set variable `{}`, which has no default", instance,
                             variable.name))
          .help = fmt::format("add {} = … to the `vars` of the instance, or give the variable a `default`",
                              variable.name);
    } else if (!has_failed()) {
      if (std::optional<Value> value = substitute(*variable.default_value, values_, file_, ranges_, diags_))
        set(variable, std::move(*value), "the default of variable");
    }
  }

  void refuse_unknown(const Entry& entry) {
    std::vector<std::string> names;
    for (const Variable& variable : declared_) names.push_back(variable.name);
    const std::vector<std::string> near = near_names(entry.key, names);
    Diag& diag = diags_.error(
        "unknown-variable", entry.key_span,
        fmt::format("module {} has no variable {}", in_backticks(file_.text()), in_backticks(entry.key)));
    if (entry.key == kInstanceName) {
      diag.help = "remove it; `${name}` is always the name of the instance";
    } else if (near.empty()) {
      diag.help = "remove it, or declare it in the module's [variables]";
      if (!names.empty()) diag.notes.push_back({"its variables: " + names_in_short(names), {}});
    } else {
      misspelt_.insert(near.front());
      const Variable& meant = *std::ranges::find(declared_, near.front(), &Variable::name);
      diag.notes.push_back({fmt::format("`{}` is declared here", meant.name), place_in(file_, meant.place)});
      diag.help = fmt::format("did you mean `{}`?", meant.name);
    }
  }

  const std::vector<Variable>& declared_;
  const SourceFile& file_;
  Ranges& ranges_;
  Diags& diags_;
  std::size_t findings_;
  bool is_unreadable_ = false;
  Variables values_;
  std::set<std::string> misspelt_;
};

}  // namespace

std::optional<std::vector<Variable>> take_variables(Value& root, Diags& diags) {
  const Value declarations = split_off(root, "variables");
  std::vector<Variable> variables;
  if (declarations.entries.empty()) return variables;
  const std::size_t findings = diags.size();
  const std::map<std::string, VariableSpec> specs = decode_variables(declarations, diags);
  for (const Entry& entry : declarations.entries.front().value.entries) {
    check_variable_name(entry, diags);
    const VariableSpec& spec = specs.at(entry.key);
    const Value* given = spec.default_value.value;
    if (given != nullptr && !spec.type.empty() && !given->text.contains("${"))
      check_type("the default of variable", entry.key, *given, variable_type(spec.type), diags);
    variables.push_back({.name = entry.key,
                         .type = variable_type(spec.type),
                         .default_value = given != nullptr ? std::optional(*given) : std::nullopt,
                         .place = entry.place()});
  }
  if (diags.size() > findings) return std::nullopt;
  return variables;
}

std::optional<Variables> bind_variables(const std::vector<Variable>& declared, const std::string& name,
                                        const Value& vars, const SourceFile& file, Ranges& ranges,
                                        Diags& diags) {
  return Binding(declared, file, ranges, diags).bind(name, vars);
}

}  // namespace kiln::config
