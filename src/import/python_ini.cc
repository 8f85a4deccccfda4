#include "import/python_ini.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string_view>
#include <utility>

#include "base/lower_case.h"
#include "base/text.h"

namespace kiln::importer {
namespace {

constexpr const char* kDefaultSection = "DEFAULT";
constexpr int kDeepestInterpolation = 10;
constexpr std::size_t kLongestValue = 65536;

}  // namespace

Result<> PythonIni::read(const std::string& name, std::string text) {
  text = without_bom(text);
  if (text.contains('\0')) return fail(ErrorCode::malformed, name + " is not UTF-8 text; save it as UTF-8");
  if (!text.contains('\n')) std::ranges::replace(text, '\r', '\n');
  std::string section;
  std::set<std::pair<std::string, std::string>> seen;
  Value* open = nullptr;
  std::size_t open_indent = 0;
  int number = 0;
  for (const std::string& whole : split(text, '\n')) {
    const std::string place = name + ':' + std::to_string(++number);
    const std::string_view line = trim(whole);
    if (line.empty() || line.starts_with('#') || line.starts_with(';')) continue;
    const std::size_t indent = whole.find(line.front());
    if (open != nullptr && indent > open_indent) {
      open->text.append(open->text.empty() ? "" : "\n").append(line);
      continue;
    }
    const bool is_header = line.starts_with('[') && line.rfind(']') > 1 && line.contains(']');
    const std::size_t sign = line.find_first_of("=:");
    if (is_header) section = line.substr(1, line.rfind(']') - 1);
    if (!is_header && (section.empty() || sign == 0 || sign == std::string_view::npos))
      return fail(ErrorCode::malformed,
                  place + (section.empty() ? ": expected [SECTION]" : ": expected [SECTION] or KEY=VALUE"));
    const std::string key = is_header ? "" : lower_case(trim(line.substr(0, sign)));
    if (!seen.emplace(section, key).second && (!is_header || section != kDefaultSection))
      return fail(ErrorCode::malformed, place + ": this file already has " +
                                            (is_header ? "the section" : "the key") + "; remove one");
    auto& keys = sections_[section];
    open = is_header ? nullptr
                     : &(keys[key] = {.text = std::string(trim(line.substr(sign + 1))), .place = place});
    open_indent = indent;
  }
  return {};
}

std::vector<std::string> PythonIni::sections() const {
  std::vector<std::string> names;
  for (const auto& [name, keys] : sections_)
    if (name != kDefaultSection) names.push_back(name);
  return names;
}

const PythonIni::Value* PythonIni::find(const std::string& section, const std::string& key) const {
  if (!sections_.contains(section)) return nullptr;
  for (const std::string& name : {section, std::string(kDefaultSection)})
    if (sections_.contains(name) && sections_.at(name).contains(key)) return &sections_.at(name).at(key);
  return nullptr;
}

// NOLINTNEXTLINE(misc-no-recursion): kDeepestInterpolation ends it
Result<std::string> PythonIni::expand(const std::string& section, const Value& value, int depth) const {
  std::string done;
  for (std::string_view rest = value.text; !rest.empty();) {
    const std::size_t plain = std::min(rest.find('%'), rest.size());
    done += rest.substr(0, plain);
    rest.remove_prefix(plain);
    if (rest.starts_with("%%")) {
      done += '%';
      rest.remove_prefix(2);
    } else if (!rest.empty()) {
      const std::size_t end = rest.starts_with("%(") ? rest.find(")s") : std::string_view::npos;
      const Value* const named =
          end == std::string_view::npos ? nullptr : find(section, lower_case(rest.substr(2, end - 2)));
      if (named == nullptr || depth == kDeepestInterpolation || done.size() > kLongestValue)
        return fail(ErrorCode::malformed,
                    value.place + ": `%` must be written `%%`, or name another key as `%(KEY)s`");
      KILN_TRY_ASSIGN(const std::string part, expand(section, *named, depth + 1));
      done += part;
      rest.remove_prefix(end + 2);
    }
  }
  return done;
}

Result<std::optional<std::string>> PythonIni::text(const std::string& section, const std::string& key) const {
  const Value* const value = find(section, key);
  if (value == nullptr) return std::nullopt;
  return expand(section, *value, 0);
}

Result<bool> PythonIni::flag(const std::string& section, const std::string& key) const {
  KILN_TRY_ASSIGN(const std::optional<std::string> written, text(section, key));
  const std::string word = lower_case(written.value_or("false"));
  if (word == "true" || word == "yes" || word == "on" || word == "1") return true;
  if (word == "false" || word == "no" || word == "off" || word == "0") return false;
  return fail(ErrorCode::malformed,
              find(section, key)->place + ": " + key + " must be true or false, without quotes or a comment");
}

}  // namespace kiln::importer
