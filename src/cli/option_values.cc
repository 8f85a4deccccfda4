#include "cli/option_values.h"
#include "cli/log_since.h"

#include <algorithm>

#include "base/number.h"
#include "base/time_span.h"
#include "config/decoding/format.h"

namespace kiln::cli {
namespace {

constexpr std::size_t kMostDeleted = 1'000'000;

}  // namespace

std::string take_number(std::size_t& taken, const std::string& value, std::size_t most) {
  const std::size_t number = number_in<std::size_t>(value).value_or(0);
  if (number == 0 || number > most)
    return "`" + value + "` is not a number from 1 to " + std::to_string(most);
  taken = number;
  return "";
}

std::string one_of(const std::string& value, const std::vector<std::string>& words) {
  return std::ranges::count(words, value) > 0 ? "" : "`" + value + "` is not one of " + join(words, ", ");
}

std::string take_allow_delete(Arguments& arguments, const std::string& value) {
  return take_number(arguments.allow_delete, value, kMostDeleted);
}

std::string take_database(Arguments& arguments, const std::string& value) {
  for (const Database database : {Database::northbound, Database::southbound})
    if (value == short_name(database)) arguments.database = database;
  return one_of(value, {"nb", "sb"});
}

std::string take_diagnostics(Arguments& arguments, const std::string& value) {
  using enum render::DiagFormat;
  if (value == "text")
    arguments.diagnostics = text;
  else if (value == "json")
    arguments.diagnostics = json_document;
  else if (value == "github")
    arguments.diagnostics = github;
  else if (value == "sarif")
    arguments.diagnostics = sarif;
  else
    return "`" + value + "` is not one of text, json, github, sarif";
  return "";
}

std::string take_seconds(int& taken, const std::string& value) {
  const std::string text = number_in<std::size_t>(value) ? value + 's' : value;
  const Duration span = read_time_span(text).value_or(Duration{0});
  if ((span == Duration{0} && text != "0s") || span > std::chrono::days(1))
    return "`" + value + "` is not a duration such as 90s or 5m (the maximum is 1d)";
  taken = static_cast<int>(span / std::chrono::seconds(1));
  return "";
}

std::string take_lock_timeout(Arguments& arguments, const std::string& value) {
  return take_seconds(arguments.lock_timeout_s, value);
}

std::string take_pattern(Arguments& arguments, const std::string& value) {
  arguments.empty_includes.push_back(value);
  return value.empty() ? "the pattern is missing" : "";
}

std::string take_most_bytes(Arguments& arguments, const std::string& value) {
  constexpr std::size_t kLeast = 1000;
  const std::string wrong = take_number(arguments.most_bytes, value, 100'000'000);
  return wrong.empty() && arguments.most_bytes < kLeast ? "the minimum is 1000 bytes" : wrong;
}

std::string take_allowed_loss(Arguments& arguments, const std::string& value) {
  arguments.allowed_losses.push_back(value);
  return value.empty() ? "expected the subject of a loss, such as web/web1 or router/edge" : "";
}

std::string take_on_failed_check(Arguments& arguments, const std::string& value) {
  arguments.on_failed_check = value;
  return one_of(value, {"report", "refuse", "rollback"});
}

std::string take_part(Arguments& arguments, const std::string& value) {
  arguments.renewals = true;
  return value == "renew" ? "" : "`" + value + "` is not supported; the only value is `renew`";
}

std::string take_log_since(Arguments& arguments, const std::string& value) {
  arguments.since = value;
  return log_since(value, TimePoint{}) ? ""
                                       : "`" + value +
                                             "` is neither a duration such as 15m nor a time such as "
                                             "2026-11-21T21:10Z";
}

std::string take_release(Arguments& arguments, const std::string& value) {
  arguments.release = value;
  return config::is_normal(Format::release, value) ? ""
                                                   : '`' + value + "` is not an OVN release such as 25.03";
}

}  // namespace kiln::cli
