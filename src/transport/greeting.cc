#include "transport/greeting.h"

#include <vector>

#include "base/text.h"
#include "model/finding.h"
#include "transport/shell.h"

namespace kiln::transport {
namespace {

constexpr const char* kSupported = "kiln supports only Debian and Ubuntu with systemd and dpkg";

std::string why_not_root(const SshSpec& ssh) {
  if (!ssh.become.empty()) return ssh.become + " does not give " + ssh.user + " root privileges on the host";
  const std::string where = place_suffix(ssh.places.at("become"));
  return (ssh.local ? "kiln is not running as root" : ssh.user + " is not root on the host") +
         ": set `become = \"sudo\"` in " + "the node's `ssh` table" + where;
}

}  // namespace

std::string greeting_script(const std::string& nonce) {
  return std::string(shell::environment) + shell::os_release + shell::greeting + "greet " + nonce + '\n';
}

std::string why_unfit(const std::string& output, const std::string& nonce, const SshSpec& ssh) {
  const std::string begin = nonce + " greeting ";
  const std::size_t at = output.find(begin);
  if (at == std::string::npos) return "";
  const std::size_t after = at + begin.size();
  const std::vector<std::string> words = split(output.substr(after, output.find('\n', after) - after), ' ');
  if (words.size() < 2) return "";
  if (words[1] != "debian" && words[1] != "ubuntu")
    return "its operating system is " + words[1] + "; " + kSupported;
  if (words.size() > 2)
    return "it has no " + join({words.begin() + 2, words.end()}, " and no ") + "; " + kSupported;
  return words[0] == "0" ? "" : why_not_root(ssh);
}

}  // namespace kiln::transport
