#include "config/include.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "base/text.h"
#include "config/decoding/format.h"
#include "config/merge.h"
#include "config/paths.h"
#include "config/syntax/readable.h"
#include "config/syntax/scan.h"

namespace kiln::config {
namespace {

constexpr std::string_view kWildcards = "*?[";

class Includer {
 public:
  Includer(const FileIo& files, Diags& diags) : files_(files), diags_(diags) {}

  /// `from`: where the file is included, unknown for the first one.
  void add(const std::string& path, const Span& from) {
    const auto open = std::ranges::find(chain_, path, &Link::file);
    if (open != chain_.end()) return refuse_cycle(path, from);
    if (document_.sources.contains(path)) return;
    std::optional<Value> root = read(path, from);
    if (!root) {
      document_.whole = false;
      return;
    }
    const std::vector<Value> patterns = take_include(*root);
    if (!expand_ranges(*root, document_.ranges, diags_)) document_.whole = false;
    if (document_.root)
      merge(*document_.root, std::move(*root), merged_, diags_);
    else
      document_.root = std::move(root);
    chain_.push_back({path, from});
    for (const Value& pattern : patterns) follow(pattern, path);
    chain_.pop_back();
  }

  Document finish() { return std::move(document_); }

 private:
  struct Link {
    std::string file;
    Span from;
  };

  /// What can be read of the file.
  std::optional<Value> read(const std::string& path, const Span& from) {
    // The file that was asked for may be what a shell makes of `<(command)`.
    const auto takes = chain_.empty() ? FileIo::Takes::anything : FileIo::Takes::regular_files;
    auto text = files_.read_start(path, kLargestFile + 1, takes);
    if (!text) {
      Diag& diag = diags_.error("file-unreadable", from, text.error().text());
      const bool missing = text.error().code() == ErrorCode::not_found;
      if (chain_.empty() && missing) diag.help = "run `kiln init` to create a configuration";
      if (!chain_.empty() && !missing)
        diag.help =
            "each included path must be a readable regular file; for a directory, use a pattern such as "
            "\"nodes/*.toml\"";
      return std::nullopt;
    }
    *text = std::string(without_bom(*text));
    document_.files.push_back(path);
    const std::string& source = document_.sources[path] = std::move(*text);
    Readable readable = read_what_can_be(path, source, diags_);
    document_.whole = document_.whole && readable.whole;
    return std::move(readable.root);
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
    if (found.empty())
      diags_.warning("include-nothing", pattern.span,
                     fmt::format("{} matches no file", in_backticks(pattern.text)));
    for (const std::string& file : found) add(file, pattern.span);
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
  Document document_;
  MergeIndex merged_;
  std::vector<Link> chain_;  ///< files being read, outermost first
};

}  // namespace

std::string normal_pattern(const std::string& pattern) {
  return std::filesystem::path(pattern).lexically_normal().string();
}

Document read_document(const std::string& path, const FileIo& files, Diags& diags) {
  Includer includer(files, diags);
  includer.add(path, {});
  return includer.finish();
}

}  // namespace kiln::config
