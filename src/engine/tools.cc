#include "engine/tools.h"

#include "base/text.h"
#include "transport/process.h"
#include "transport/ssh_options.h"

namespace kiln::engine {

Tools::Tools(const Desired& desired)
    : hidden_(transport::secret_variables(desired)), directory_(transport::private_places()) {}

Result<std::string> Tools::path(const std::string& name) const {
  if (directory_.path().empty()) return fail(ErrorCode::failed, "cannot create a temporary directory");
  return directory_.path() + '/' + name;
}

Result<std::string> Tools::put(const std::string& name, const std::string& content) const {
  KILN_TRY_ASSIGN(std::string file, path(name));
  KILN_TRY(SystemFileIo().write(file, content, 0600));
  return file;
}

Result<std::string> Tools::run(const std::vector<std::string>& arguments, const std::string& input,
                               Duration timeout) const {
  KILN_TRY_ASSIGN(transport::Ended ended, transport::run_process(arguments, input, timeout, hidden_));
  if (ended.exit_code == 0) return std::move(ended.output);
  const std::string said = join(split(trim(ended.errors), '\n'), " ").substr(0, 1000);
  return fail(
      ErrorCode::failed,
      said.empty() ? arguments.front() + " exited with status " + std::to_string(ended.exit_code) : said);
}

}  // namespace kiln::engine
