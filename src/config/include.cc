#include "config/include.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>

#include "base/text.h"
#include "base/toml_string.h"
#include "config/decoding/format.h"
#include "config/limits.h"
#include "config/merge.h"
#include "config/modules/expansion.h"
#include "config/paths.h"
#include "config/stray_exceptions.h"
#include "config/syntax/readable.h"
#include "config/syntax/scan.h"

namespace kiln::config {
namespace {

constexpr std::string_view kWildcards = "*?[";

class Includer {
 public:
  Includer(const FileIo& files, Diags& diags, EmptyModules empty_modules)
      : files_(files),
        diags_(diags),
        skips_empty_(empty_modules == EmptyModules::skipped),
        modules_([this](const std::string& path, const Span& from,
                        Diags& found) { return read_module(path, from, found); },
                 diags) {}

  /// `from`: where the file is included, unknown for the first one.
  void add(const std::string& path, const Span& from) {
    const auto open = std::ranges::find(chain_, path, &Link::file);
    if (open != chain_.end()) return refuse_cycle(path, from);
    if (!included_.insert(path).second) return;
    std::optional<Value> root = read(path, from);
    if (!root || !check_is_not_module(*root, from, diags_)) {
      document_.whole = false;
      return;
    }
    const std::vector<Value> patterns = take_include(*root);
    if (!drop_long_keys(*root, diags_)) document_.whole = false;
    std::ranges::move(fixed_sources(*root), std::back_inserter(module_sources_));
    instances_.take_from(*root);
    if (!expand_ranges(*root, document_.ranges, diags_)) document_.whole = false;
    if (document_.root)
      merge(*document_.root, std::move(*root), merged_, diags_);
    else
      document_.root = std::move(root);
    chain_.push_back({path, from});
    for (const Value& pattern : patterns) follow(pattern, path);
    chain_.pop_back();
  }

  /// Adds the instances of modules that the files declare.
  Document finish() {
    std::vector<Instance> instances = instances_.instances();
    std::vector<std::string> disabled;
    for (const Instance& instance : instances)
      if (!instance.enabled) disabled.push_back(instance.name);
    ExpandedModules modules =
        expand_modules(std::move(instances), modules_, skips_empty_, document_.ranges, diags_);
    for (const Value& pattern : deep_patterns_) warn_about_levels(pattern);
    if (diags_.has_errors()) modules_.read_all(module_sources_);
    document_.whole = document_.whole && instances_.is_complete() && modules.is_whole;
    if (modules.is_refused) document_.root.reset();
    if (!document_.root) return std::move(document_);
    for (Value& tree : modules.trees) merge(*document_.root, std::move(tree), merged_, diags_);
    modules.renames.apply(*document_.root, diags_);
    if (!diags_.has_errors())
      warn_about_stray_exceptions(*document_.root, document_.ranges, disabled, diags_);
    return std::move(document_);
  }

 private:
  struct Link {
    std::string file;
    Span from;
  };

  /// Null after an error. Each file is read once, so all that use it see the same text.
  const std::string* text_of(const std::string& path, const Span& from, const char* help, Diags& diags) {
    if (const auto known = document_.sources.find(path); known != document_.sources.end())
      return &known->second;
    // The file that was asked for may be what a shell makes of `<(command)`.
    const auto takes = from.known() ? FileIo::Takes::regular_files : FileIo::Takes::anything;
    auto text = files_.read_start(path, kLargestFile + 1, takes);
    if (!text) {
      Diag& diag = diags.error("file-unreadable", from, text.error().text());
      const bool missing = text.error().code() == ErrorCode::not_found;
      if (!from.known() && missing)
        diag.help = path.ends_with(".toml")
                        ? "run `kiln init` to create a configuration"
                        : "check the path; to save a plan there, run `kiln plan -o " + path + '`';
      if (from.known() && !missing) diag.help = help;
      return nullptr;
    }
    text->erase(0, text->size() - without_bom(*text).size());
    document_.files.push_back(path);
    return &(document_.sources[path] = std::move(*text));
  }

  /// What can be read of the file.
  std::optional<Value> read(const std::string& path, const Span& from) {
    const std::string* source =
        text_of(path, from,
                "each included path must be a readable regular file; for a directory, use a pattern such as "
                "\"nodes/*.toml\"",
                diags_);
    if (source == nullptr) return std::nullopt;
    Readable readable = read_what_can_be(path, *source, diags_);
    document_.whole = document_.whole && readable.whole;
    return std::move(readable.root);
  }

  /// A part of a module may lack variables, so it is used whole or not at all.
  std::optional<Value> read_module(const std::string& path, const Span& from, Diags& diags) {
    const std::string* source = text_of(
        path, from, "`source` must be the path of one TOML file, such as \"modules/tenant.toml\"", diags);
    if (source == nullptr) return std::nullopt;
    Readable readable = read_what_can_be(path, *source, diags);
    return diags.empty() ? std::move(readable.root) : std::nullopt;
  }

  /// The strings of `include`, which then is gone from the tree.
  std::vector<Value> take_include(Value& root) {
    const Entry* entry = root.find("include");
    if (!entry) return {};
    const Value value = entry->value;
    std::erase_if(root.entries, [](const Entry& other) { return other.key == "include"; });
    const bool fits =
        value.is(Value::Type::array) && std::ranges::all_of(value.items, [](const Value& item) {
          return item.is(Value::Type::string) && normal_text(Format::text, item.text).has_value();
        });
    if (fits) return value.items;
    document_.whole = false;
    if (value.is(Value::Type::unreadable)) return {};
    diags_
        .error("wrong-type", value.span,
               fmt::format("`include` is {}; expected an array of paths",
                           value.is(Value::Type::array) ? "an array with an element that is not a path"
                                                        : name_of(value.type)))
        .help = "for example: include = [\"nodes/*.toml\"]";
    return {};
  }

  void follow(const Value& pattern, const std::string& in_file) {
    const std::string path = beside(pattern.text, in_file);
    if (path.find_first_of(kWildcards) == std::string::npos) return add(path, pattern.span);
    const std::vector<std::string> found = files_.match(path);
    document_.includes[normal_pattern(pattern.text)] += found.size();
    if (pattern.text.contains("**")) deep_patterns_.push_back(pattern);
    if (found.empty())
      diags_.warning("include-nothing", pattern.span,
                     fmt::format("{} matches no file", in_backticks(pattern.text)));
    for (const std::string& file : found) add(file, pattern.span);
  }

  /// In other programs, `**` matches any number of directories. Call this when all files are read.
  void warn_about_levels(const Value& pattern) {
    constexpr int kMostLevels = 8;
    const std::size_t stars = pattern.text.find("**");
    // Only a whole component can stand for no directory at all.
    const bool is_directory =
        pattern.text.substr(stars).starts_with("**/") && (stars == 0 || pattern.text[stars - 1] == '/');
    std::vector<std::string> patterns;
    std::vector<std::string> skipped;
    std::string levels = is_directory ? "" : "*";
    for (int level = 0; level <= kMostLevels; ++level, levels += is_directory ? "*/" : "/*") {
      const std::string text = std::string(pattern.text).replace(stars, is_directory ? 3 : 2, levels);
      std::vector<std::string> found = files_.match(beside(text, pattern.span.file));
      std::erase_if(found, [&](const std::string& file) {
        return !file.ends_with(".toml") || (!included_.contains(file) && document_.sources.contains(file));
      });
      if (!found.empty()) patterns.push_back(toml_string(text));
      std::ranges::copy_if(found, std::back_inserter(skipped),
                           [&](const std::string& file) { return !included_.contains(file); });
    }
    Diag& diag =
        diags_.warning("include-one-level", pattern.span, "`**` matches one level of directories, like `*`");
    if (!skipped.empty()) diag.message += ", so kiln does not read " + names_in_short(skipped);
    diag.help = patterns.empty() ? "write `*`" : "write one pattern for each level: " + join(patterns, ", ");
  }

  void refuse_cycle(const std::string& path, const Span& from) {
    Diag& diag = diags_.error("include-cycle", from, fmt::format("{} includes itself", in_backticks(path)));
    const auto start = std::ranges::find(chain_, path, &Link::file);
    for (auto link = start + 1; link < chain_.end(); ++link)
      diag.notes.push_back(
          {.text = fmt::format("it includes {} here", in_backticks(link->file)), .span = link->from});
    diag.help = "include each file from one place only";
  }

  const FileIo& files_;
  Diags& diags_;
  bool skips_empty_;
  ModuleFiles modules_;
  std::vector<Value> module_sources_;
  Document document_;
  std::set<std::string> included_;
  MergeIndex merged_;
  InstanceTables instances_{skips_empty_ ? &modules_ : nullptr, document_.ranges, diags_};
  std::vector<Value> deep_patterns_;  ///< with `**`
  std::vector<Link> chain_;           ///< files being read, outermost first
};

}  // namespace

std::string normal_pattern(const std::string& pattern) {
  return std::filesystem::path(pattern).lexically_normal().string();
}

Document read_document(const std::string& path, const FileIo& files, Diags& diags,
                       EmptyModules empty_modules) {
  Includer includer(files, diags, empty_modules);
  includer.add(path, {});
  return includer.finish();
}

}  // namespace kiln::config
