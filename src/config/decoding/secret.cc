#include "config/decoding/secret.h"

#include <fmt/format.h>

#include "config/decoding/format.h"
#include "config/paths.h"
#include "config/syntax/invisible.h"

namespace kiln::config {
namespace {

using Source = SecretReference::Source;

Source source_of(const std::string& key) {
  if (key == "env") return Source::environment;
  if (key == "file") return Source::file;
  if (key == "command") return Source::command;
  return Source::none;
}

bool is_variable(const std::string& name) {
  return !name.empty() && (name[0] < '0' || name[0] > '9') && is_alphanumeric(name, "_");
}

void refuse(const std::string& slug, const Span& span, const std::string& message, const std::string& help,
            Diags& diags) {
  diags.error(slug, span, message).help = help;
}

/// What is wrong with the value of one of the three keys; nothing if it is fine.
std::string problem_of(Source source, const Value& value) {
  if (!value.is(Value::Type::string)) return fmt::format("is {}; expected a string", name_of(value.type));
  const bool fits =
      source == Source::environment
          ? is_variable(value.text)
          : normal_text(source == Source::file ? Format::path : Format::text, value.text).has_value();
  if (fits) return {};
  if (const char32_t point = first_invisible(value.text); point != 0)
    return "contains " + describe_invisible(point);
  if (source == Source::environment)
    return "is not the name of an environment variable; expected only letters, digits and `_`, and no "
           "leading digit";
  return source == Source::file ? "is not a valid path" : "is empty or has characters that are not printable";
}

}  // namespace

std::string help_for_secret(std::string_view key, std::string_view source) {
  if (source.empty())
    return fmt::format(
        "refer to the secret with {} = {{ env = \"NAME\" }}, {{ file = \"PATH\" }} or {{ command = "
        "\"COMMAND\" }}",
        key);
  const char* placeholder = source == "env" ? "NAME" : source == "file" ? "PATH" : "COMMAND";
  return fmt::format("write it in the form {} = {{ {} = \"{}\" }}", key, source, placeholder);
}

SecretReference read_secret(const Entry& entry, const std::string& where, Diags& diags) {
  const Value& value = entry.value;
  if (!value.is(Value::Type::table)) {
    refuse("literal-secret", value.span,
           fmt::format("`{}` in {} is a literal value; kiln does not accept secrets in the configuration",
                       entry.key, where),
           help_for_secret(entry.key, ""), diags);
    return {};
  }
  SecretReference reference;
  bool good = true;
  const bool has_source = value.find("env") || value.find("file") || value.find("command");
  for (const Entry& part : value.entries) {
    const Source source = source_of(part.key);
    if (source == Source::none) {
      refuse("literal-secret", part.value.span,
             fmt::format("`{}` in {} has the unknown key {}; expected `env`, `file` or `command`", entry.key,
                         where, in_backticks(part.key)),
             has_source ? "remove " + in_backticks(part.key) : help_for_secret(entry.key, ""), diags);
      good = false;
    } else if (const std::string problem = problem_of(source, part.value); !problem.empty()) {
      // What is there instead may be the secret: masked like one.
      refuse("literal-secret", part.value.span,
             fmt::format("`{}` of `{}` in {} {}", part.key, entry.key, where, problem),
             help_for_secret(entry.key, part.key), diags);
      good = false;
    }
    reference = {.source = source, .value = part.value.text};
    if (source == Source::file) reference.value = absolute_path(reference.value, value.span.file);
  }
  if (!good) return {};
  if (value.entries.size() != 1) {
    refuse("secret-reference", entry.key_span,
           fmt::format("`{}` in {} has {} of `env`, `file` and `command`; expected exactly one", entry.key,
                       where, has_source ? "more than one" : "none"),
           has_source ? "keep only one of them" : help_for_secret(entry.key, ""), diags);
    return {};
  }
  return reference;
}

}  // namespace kiln::config
