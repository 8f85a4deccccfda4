#include "transport/own_program.h"

#include <link.h>
#include <sys/auxv.h>

#include <cstddef>
#include <filesystem>
#include <map>
#include <system_error>

#include "base/seams.h"
#include "pki/digest.h"

namespace kiln::transport {
namespace {

using PathsByName = std::map<std::string, std::filesystem::path>;

int note_library(dl_phdr_info* library, std::size_t /*size*/, void* paths) {
  const std::filesystem::path path = library->dlpi_name;
  if (path.has_parent_path())  // neither the program nor the vDSO
    (*static_cast<PathsByName*>(
        paths))[library->dlpi_addr == _r_debug.r_ldbase ? "ld.so" : path.filename().string()] = path;
  return 0;
}

Result<std::string> list_program_files() {
  PathsByName paths{{"kiln", "/proc/self/exe"}};
  dl_iterate_phdr(note_library, &paths);
  // If the loader was run as a command, as in the portable archive, the kernel takes it for the program.
  // The loader then puts the path of the real program into AT_EXECFN.
  if (paths.contains("ld.so") && getauxval(AT_BASE) == 0) {
    paths["ld.so"] = "/proc/self/exe";
    paths["kiln"] = reinterpret_cast<const char*>(getauxval(AT_EXECFN));  // NOLINT(performance-no-int-to-ptr)
  }
  if (!paths.contains("ld.so"))
    return fail(ErrorCode::failed,
                "this kiln cannot copy itself: use the portable archive, or set `program` in [provider]");
  std::string lines;
  for (const auto& [name, path] : paths) {
    std::error_code error;
    const std::string file = std::filesystem::canonical(path, error).string();
    if (error) return fail(ErrorCode::failed, "cannot read " + path.string() + ": " + error.message());
    KILN_TRY_ASSIGN(const std::string content, SystemFileIo().read(file));
    lines += pki::sha256(content) + ' ' + name + ' ' + file + '\n';
  }
  return lines;
}

}  // namespace

const Result<std::string>& own_program_files() {
  static const Result<std::string> kFiles = list_program_files();
  return kFiles;
}

}  // namespace kiln::transport
