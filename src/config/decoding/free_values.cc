#include "config/decoding/describe_modules.h"
#include "config/decoding/table_reader.h"
#include "config/syntax/value.h"
#include "model/describe_description.h"
#include "model/field.h"

// The keys whose content the decoder does not check: descriptions, and the values of variables.

namespace kiln::config {

void TableReader::operator()(const Field& field, FreeText /*member*/) {
  take(field, Value::Type::string);
}

void TableReader::operator()(const Field& field, VariableValue& member) {
  if (const Entry* entry = take(field)) member.value = &entry->value;
}

void TableReader::operator()(const Field& field, VariableValues& member) {
  if (const Entry* entry = take(field, Value::Type::table)) member.table = &entry->value;
}

}  // namespace kiln::config
