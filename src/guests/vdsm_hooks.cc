#include "guests/vdsm_hooks.h"

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "base/text.h"
#include "base/uuid.h"
#include "guests/libvirt_xml.h"
#include "resources/paths.h"

namespace kiln::guests {
namespace {

/// How the engine and vdsm name the driver.
constexpr const char* kVdsmPlugin = "OVIRT_PROVIDER_OVN";

template <typename Edit>
Result<> edit_hook_file(const char* variable, const VdsmHost& host, const Edit& edit) {
  const std::string path = host.environment(variable);
  if (path.empty())
    return fail(ErrorCode::precondition,
                std::string(variable) + " is not set: --vdsm is for the hooks of vdsm");
  KILN_TRY_ASSIGN(const std::string before, host.files->read(path));
  const Result<std::string> after = edit(before);
  if (!after) return fail(after.error(), path);
  return *after == before ? Result<>() : host.files->write(path, *after, host.mode_of(path));
}

}  // namespace

Result<> run_device_hook(const VdsmHost& host) {
  if (host.environment("provider_type") != "EXTERNAL_NETWORK" ||
      host.environment("plugin_type") != kVdsmPlugin)
    return {};
  const std::string port = host.environment("vnic_id");
  if (!Uuid::parse(port)) return fail(ErrorCode::precondition, "vnic_id must be the UUID of a port");
  return edit_hook_file("_hook_domxml", host,
                        [&](const std::string& xml) { return connect_interface(xml, port); });
}

/// ovs-ctl sets the system-id from this file.
Result<std::string> binding_host_id(const FileIo& files) {
  KILN_TRY_ASSIGN(const std::string text, files.read(resources::kSystemIdPath));
  return std::string(trim(text));
}

Result<> run_capabilities_hook(const VdsmHost& host) {
  if (!host.files->is_there(resources::kSystemIdPath)) return {};
  KILN_TRY_ASSIGN(const std::string id, binding_host_id(*host.files));
  return edit_hook_file("_hook_json", host, [&](const std::string& text) -> Result<std::string> {
    nlohmann::json capabilities = nlohmann::json::parse(text, nullptr, false);
    if (!capabilities.is_object()) return fail(ErrorCode::malformed, "it is not a JSON object");
    nlohmann::json& ids = capabilities["openstack_binding_host_ids"];
    if (!ids.is_object()) ids = nlohmann::json::object();
    ids[kVdsmPlugin] = id;
    return json_line(capabilities);
  });
}

}  // namespace kiln::guests
