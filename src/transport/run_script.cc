#include "transport/run_script.h"

#include "base/quote.h"
#include "transport/shell.h"

namespace kiln::transport {

std::string tool_script(std::vector<std::string> command) {
  for (const Database database : kClustered)
    if (command.size() > 2 && command[0].ends_with("-appctl") && command[1] == "-t" &&
        command[2] == short_name(database))
      command[2] = control_path(database);
  return std::string(shell::environment) + shell::tools + "umask 022\nrun_tool" + quote_words(command) + '\n';
}

std::string support_script(const std::string& part) {
  return std::string(shell::environment) + shell::support + quote(part) + '\n';
}

std::string last_writer_script(Database database, const std::string& word) {
  return std::string(shell::environment) + shell::tools + "last_writer" +
         quote_words({file_path(database), word}) + '\n';
}

}  // namespace kiln::transport
