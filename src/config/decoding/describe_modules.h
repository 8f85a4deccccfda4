#pragma once

#include <map>
#include <string>

#include "config/syntax/value.h"
#include "model/describe_description.h"
#include "model/field.h"
#include "model/places.h"

/// The fields of `[modules]` and `[variables]`, for the visitors of model/describe.h.

namespace kiln::config {

/// The value of a variable, whose type the module declares. It points into the tree that was decoded.
struct VariableValue {
  const Value* value = nullptr;
};

/// A table of such values.
struct VariableValues {
  const Value* table = nullptr;
};

struct ModuleSpec {
  std::string source;
  VariableValues vars;
  bool enabled = true;
  std::string moved;
  Places places;
};

struct VariableSpec {
  std::string type;
  VariableValue default_value;
  Places places;
};

template <typename Visitor>
void describe(Visitor& visit, ModuleSpec& instance) {
  visit({.name = "source",
         .doc = "The module's file, relative to this file.",
         .example = "\"modules/tenant.toml\"",
         .required = true},
        instance.source);
  visit({.name = "vars",
         .doc = "Values of the module's variables.",
         .example = "{ net = \"10.{n}\", web = 3 }"},
        instance.vars);
  visit({.name = "enabled", .doc = "If false, the instance is left out.", .example = "false"},
        instance.enabled);
  visit({.name = "moved",
         .doc = "Previous name of the instance. The rows that are named after it are renamed, not recreated.",
         .format = Format::network_name,
         .example = "\"old\""},
        instance.moved);
  visit(description_field(), FreeText{});
}

template <typename Visitor>
void describe(Visitor& visit, VariableSpec& variable) {
  visit({.name = "type",
         .doc = "Type of the value. A list has strings, integers or booleans.",
         .choices = {"string", "integer", "boolean", "list"},
         .example = "\"string\"",
         .required = true},
        variable.type);
  visit({.name = "default",
         .doc = "Value for the instances that set none. It can use `${name}` and the variables above it. "
                "Without a default, every instance must set the variable.",
         .example = "2"},
        variable.default_value);
  visit(description_field(), FreeText{});
}

template <typename Visitor>
void describe_modules(Visitor& visit, std::map<std::string, ModuleSpec>& instances) {
  visit.map({.name = "modules",
             .doc = "Instances of modules, by name. A module is a file whose keys and strings can have "
                    "variables. As with nodes, a name can be a range, such as `t[01-20]`.",
             .format = Format::network_name,
             .example = "shop",
             .takes_ranges = true},
            instances, ModuleSpec{});
}

template <typename Visitor>
void describe_variables(Visitor& visit, std::map<std::string, VariableSpec>& variables) {
  visit.map({.name = "variables",
             .doc = "Only in a module: its variables, by name. `${NAME}` in a key or string stands for the "
                    "value, and `${name}` for the name of the instance.",
             .format = Format::network_name,
             .example = "net"},
            variables, VariableSpec{});
}

}  // namespace kiln::config
