// The input of the hooks of podman and vdsm. It is read as a request of netavark, as libvirt's XML and as
// vdsm's capabilities. The text after a form feed is the node's file with the ports of the network `web`.

#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

#include "base/assert.h"
#include "base/error.h"
#include "base/files_for_test.h"
#include "fuzz.h"
#include "guests/libvirt_xml.h"
#include "guests/netavark.h"
#include "guests/vdsm_hooks.h"
#include "resources/paths.h"
#include "resources/podman/podman.h"

namespace kiln::guests {
namespace {

/// podman always gets JSON, and a refused container changes nothing on the node.
void check_netavark(const std::string& request, const std::string& ports) {
  FakeFiles files;
  files.files[resources::podman_ports_path("web")] = ports;
  int scripts = 0;
  const NetavarkHost host{.files = &files,
                          .is_root = true,
                          .read_input = [&] { return request; },
                          .run = [&](const std::string&) -> Result<std::string> {
                            ++scripts;
                            return "";
                          },
                          .warn = [](const std::string&) {}};
  const Result<std::string> answer = answer_netavark({"setup", "/run/netns/a"}, host);
  KILN_ASSERT(nlohmann::json::accept(answer ? *answer : netavark_error(answer.error())));
  KILN_ASSERT(scripts == (answer ? 1 : 0));
}

void check_interface(const std::string& xml) {
  const std::string port = "9e874433-0c39-40b5-b248-368e3a8b0903";
  const Result<std::string> connected = connect_interface(xml, port);
  KILN_ASSERT(!connected || *connected == xml || connected->contains("interfaceid=\"" + port + '"'));
}

void check_capabilities(const std::string& text) {
  FakeFiles files;
  files.files = {{resources::kSystemIdPath, "host-1\n"}, {"capabilities", text}};
  const Result<> done = run_capabilities_hook({.files = &files,
                                               .environment = [](const char*) { return "capabilities"; },
                                               .mode_of = [](const std::string&) { return 0600U; }});
  const std::string& written = files.files["capabilities"];
  KILN_ASSERT(done ? nlohmann::json::accept(written) && written.contains("\"host-1\"") : written == text);
}

}  // namespace
}  // namespace kiln::guests

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text = kiln::fuzz::text_of(data, size);
  const std::string first = text.substr(0, text.find('\f'));
  kiln::guests::check_netavark(first, text.substr(text.find('\f') + 1));
  kiln::guests::check_interface(first);
  kiln::guests::check_capabilities(first);
  return 0;
}
