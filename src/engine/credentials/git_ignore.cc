#include "engine/credentials/git_ignore.h"

#include <optional>

#include "base/text.h"

namespace kiln::engine {

Result<> ignore_in_git(FileIo& files, const std::string& directory, const std::string& pattern) {
  const std::string path = directory + "/.gitignore";
  KILN_TRY_ASSIGN(const std::optional<std::string> existing, files.read_if_there(path));
  std::string text = existing.value_or("");
  for (const std::string& line : split(text, '\n'))
    if (trim(line) == pattern) return {};
  if (!text.empty() && !text.ends_with('\n')) text += '\n';
  return files.write(path, text + pattern + '\n', 0644);
}

}  // namespace kiln::engine
