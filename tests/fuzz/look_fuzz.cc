// What a host prints for a script of looks, whole, cut and hostile.
//
// An input that begins with `!` is the output as it comes. Any other is the content of the sections, with
// ASCII's record separator between them, each with its exit code in its last line: these are framed as a host
// frames them, and cut at two places. What was cut away is then
// Unknown, never Absent, and what is there reads as in the whole output.

#include <algorithm>

#include "base/assert.h"
#include "base/text.h"
#include "fuzz.h"
#include "transport/look_script.h"

namespace kiln::transport {
namespace {

constexpr char kSeparator = '\x1e';
const HostName kHost = "n1";
const std::string kNonce = "k00ff";

/// A look of each kind, and two of those that share a section. (Of a list of all in braces GCC 12 makes code
/// that doubles with each.)
std::vector<Look> looks() {
  std::vector<Look> looks;
  const auto add = [&](Look look) { looks.push_back(std::move(look)); };
  add(HostLook{});
  add(FileLook{"/etc/kiln/ovn.env"});
  add(FileLook{"/etc/b"});
  add(FileLook{.path = "/etc/key.pem", .content = false});
  add(DatabaseFileLook{Database::northbound});
  add(DatabaseLogLook{Database::northbound});
  add(DatabaseCheckLook{Database::northbound});
  add(RaftLook{Database::northbound});
  add(AppctlLook{"ovn-northd", "status"});
  add(NamespaceLook{"vm1"});
  add(ServedCertificateLook{"192.0.2.11", 6641});
  add(PingLook{"vm1", "172.16.255.22", 3});
  add(ListenersLook{});
  add(PackagesLockLook{});
  add(ReleaseLook{});
  add(UnattendedLook{});
  add(UpgradeLook{{"ovn-host=26.03.*"}});
  add(PortsLook{"192.0.2.12", {6641, 6643}});
  add(FlowsLook{"br-int"});
  add(FlowsLook{"br-phys", true});
  add(UnitLook{"ovn-northd.service"});
  add(UnitLook{"ovn-controller.service"});
  add(LogLook{.daemon = "nb", .since_ms = 1, .most = 9, .journal_cursor = "s=1", .file_cursor = ""});
  add(PackageLook{"ovn-central"});
  add(PackageLook{"ovn-host"});
  add(StaleClientLook{"ovn-northd", Database::southbound});
  return looks;
}

const LookScript& script() {
  static const LookScript made = make_look_script(kHost, looks(), kNonce);
  return made;
}

Facts read(const std::string& output) {
  return read_look_output(kHost, script(), kNonce, output);
}

const Unknown* unknown(const Facts& facts, const Look& look) {
  return std::get_if<Unknown>(&facts.at({kHost, look}));
}

/// Every look has an answer, and what is not known says why.
void check_answers(const Facts& facts) {
  KILN_ASSERT(facts.all().size() == script().looks.size());
  for (const Look& look : script().looks) {
    const Unknown* found = unknown(facts, look);
    KILN_ASSERT(!found || !found->why.empty());
  }
}

std::string framed(const std::string& input) {
  std::string output;
  std::size_t number = 0;
  for (const std::string& content : split(input, kSeparator)) {
    const std::size_t last_line = content.rfind('\n');
    const std::string section = kNonce + ' ' + std::to_string(number++);
    output += section + '\n' + content.substr(0, last_line) + '\n' + section + " ends " +
              (last_line == std::string::npos ? "0" : content.substr(last_line + 1)) + '\n';
  }
  return output;
}

void check_cut(const std::string& output, const Facts& whole, std::size_t length) {
  const Facts cut = read(output.substr(0, length));
  check_answers(cut);
  for (const Look& look : script().looks)
    KILN_ASSERT(unknown(cut, look) || cut.at({kHost, look}) == whole.at({kHost, look}));
}

void check_sections(const std::string& input) {
  const std::string output = framed(input);
  const Facts whole = read(output);
  check_answers(whole);
  // A host's files cannot hold the nonce, which is random. With it, the input could forge a second section.
  if (output.empty() || input.contains(kNonce)) return;
  const std::size_t at = input.size() * 7919 % output.size();  // somewhere else for another input
  check_cut(output, whole, at);
  check_cut(output, whole, output.find('\n', at));  // the line is there but for its end
}

}  // namespace
}  // namespace kiln::transport

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace kiln::transport;
  const std::string input = kiln::fuzz::text_of(data, size);
  if (input.starts_with('!'))
    check_answers(read(input.substr(1)));
  else
    check_sections(input);
  return 0;
}
