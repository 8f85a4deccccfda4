#include <algorithm>
#include <optional>
#include <set>

#include "base/number.h"
#include "transport/parse.h"

namespace kiln::transport {
namespace {

/// Takes what stands before the next NUL; nothing is left where there is none.
std::string take_word(std::string_view& said) {
  const std::size_t end = said.find('\0');
  const std::string word(said.substr(0, end));
  said.remove_prefix(end == std::string_view::npos ? said.size() : end + 1);
  return word;
}

/// Of stat(1): the octal mode, owner, group and size, each with its NUL.
std::optional<FileSeen> take_stat(std::string_view& said) {
  FileSeen seen;
  const auto mode = number_in<unsigned>(take_word(said), 8);
  seen.owner = take_word(said);
  seen.group = take_word(said);
  const auto size = number_in<std::int64_t>(take_word(said));
  if (!mode || !size || *size < 0) return std::nullopt;
  seen.mode = *mode;
  seen.size = *size;
  return seen;
}

using Told = std::vector<std::pair<FileLook, FileSeen>>;

/// Of those that stat(1) has told of, in their order, each behind its path: then a NUL. Nothing if it is not
/// so. Of what is not `there`, such as a folder in a file's place, it tells, too.
std::optional<Told> take_stats(const std::vector<FileLook>& looks, const std::set<FileLook>& there,
                               std::string_view& said) {
  Told told;
  for (const FileLook& look : looks) {
    if (!said.starts_with(look.path + '\0')) continue;
    take_word(said);
    std::optional<FileSeen> seen = take_stat(said);
    if (!seen) return std::nullopt;
    if (there.contains(look)) told.emplace_back(look, std::move(*seen));
  }
  if (!said.starts_with('\0')) return std::nullopt;
  said.remove_prefix(1);
  return told;
}

/// Of head(1) -v: `==> PATH <==`, a newline, and as many bytes as stat told; a newline before the next; none
/// of what it could not read. Where a file has changed in between, only what they hold could tell where the
/// others begin: then nothing, so that no byte of one passes for another's. What could not be read is taken
/// out of `told`.
bool take_contents(Told& told, std::string_view said) {
  bool first = true;
  std::erase_if(told, [&](auto& file) {
    auto& [look, seen] = file;
    if (!look.content) return false;
    const std::string begin = (first ? "==> " : "\n==> ") + look.path + " <==\n";
    if (!said.starts_with(begin)) return true;
    first = false;
    said.remove_prefix(begin.size());
    const auto size = static_cast<std::size_t>(std::min<std::int64_t>(seen.size, kMostOfFile));
    seen.content = said.substr(0, size);
    said.remove_prefix(std::min(size, said.size()));
    return false;
  });
  return said.empty() && std::ranges::all_of(told, [](const auto& file) {
           const auto& [look, seen] = file;
           return !look.content || std::ssize(seen.content) == std::min<std::int64_t>(seen.size, kMostOfFile);
         });
}

}  // namespace

void read_files(const HostName& host, const std::vector<FileLook>& looks, const std::string& output, int code,
                Facts& facts) {
  const std::size_t letters = output.find('\n');
  if (code != 0 || letters != looks.size()) {
    for (const FileLook& look : looks) facts.set({host, look}, unknown(output, code));
    return;
  }
  std::set<FileLook> there;
  for (std::size_t i = 0; i < looks.size(); ++i) {
    if (output[i] == 'f') there.insert(looks[i]);
    facts.set({host, looks[i]},
              output[i] == '-' ? Fact(Absent{})
              : output[i] == 'f'
                  ? Unknown{"the file could not be read, or files changed while they were read"}
                  : Unknown{"not a regular file"});
  }
  std::string_view said = std::string_view(output).substr(letters + 1);
  std::optional<Told> told = take_stats(looks, there, said);
  if (!told || !take_contents(*told, said)) return;
  for (auto& [look, seen] : *told)
    facts.set({host, look}, look.content && seen.size > kMostOfFile ? Fact(Unknown{"larger than 256 KiB"})
                                                                    : Fact(std::move(seen)));
}

}  // namespace kiln::transport
