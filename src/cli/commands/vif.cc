#include <fmt/format.h>

#include <chrono>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/ip.h"
#include "base/quote.h"
#include "base/text.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "cli/commands/commands.h"
#include "cli/libvirt_xml.h"
#include "config/decoding/format.h"
#include "config/load.h"
#include "network/ports.h"
#include "pki/digest.h"
#include "resources/paths.h"
#include "transport/process.h"

namespace kiln::cli {
namespace {

/// How the engine and vdsm name the driver.
constexpr const char* kVdsmPlugin = "OVIRT_PROVIDER_OVN";

std::string take_vif_mac(Arguments& arguments, const std::string& value) {
  const std::optional<Mac> mac = parse_mac(value);
  arguments.vif.mac = mac ? mac_text(*mac) : "";
  return mac ? "" : "`" + value + "` is not a MAC address";
}

std::string take_vm_id(Arguments& arguments, const std::string& value) {
  arguments.vif.vm_id = value;
  return Uuid::parse(value) ? "" : "`" + value + "` is not a UUID";
}

Result<std::string> run_vsctl(std::vector<std::string> words) {
  words.insert(words.begin(), {"ovs-vsctl", "--timeout=10"});
  KILN_TRY_ASSIGN(const transport::Ended ended, transport::run_process(words, "", std::chrono::seconds(15)));
  if (ended.exit_code != 0) return fail(ErrorCode::failed, std::string(trim(ended.errors)));
  return std::string(trim(ended.output));
}

Result<> check_link_name(const std::string& name) {
  if (config::is_normal(Format::link_name, name)) return {};
  return fail(ErrorCode::precondition,
              config::in_backticks(name) + " is not " + config::wanted(Format::link_name));
}

/// It does not take a device from another bridge.
Result<> unplug_interface(const std::string& link) {
  KILN_TRY(check_link_name(link));
  KILN_TRY(run_vsctl({"--if-exists", "del-port", "br-int", link}));
  return {};
}

Result<> plug_interface(const std::string& link, const std::string& port, const VifArguments& vif) {
  KILN_TRY(check_link_name(link));
  if (!config::is_normal(Format::northbound_name, port))
    return fail(ErrorCode::precondition, config::in_backticks(port) + " is not the name of a logical port");
  KILN_TRY_ASSIGN(const std::string existing, run_vsctl({"--if-exists", "get", "Interface", link, "name"}));
  std::vector<std::string> words{"--may-exist", "add-port", "br-int", link, "--", "set", "Interface", link};
  // ovn-controller binds the port as soon as it sees iface-id, so that comes last.
  for (const auto& [key, value] :
       {std::pair("attached-mac", vif.mac), std::pair("vm-id", vif.vm_id),
        std::pair("iface-status", std::string("active")), std::pair("iface-id", port)})
    if (!value.empty()) words.push_back(fmt::format("external_ids:{}={}", key, nlohmann::json(value).dump()));
  KILN_TRY(run_vsctl(std::move(words)));
  KILN_TRY_ASSIGN(const std::string error, run_vsctl({"get", "Interface", link, "error"}));
  if (error == "[]") return {};
  if (existing.empty()) KILN_TRY(unplug_interface(link));
  return fail(ErrorCode::failed, "Open vSwitch cannot use " + link + ": " + error);
}

/// vdsm gives a hook a file, which the hook changes.
template <typename Edit>
Result<> edit_hook_file(const char* variable, World& world, const Edit& edit) {
  const std::string path = world.environment(variable);
  if (path.empty())
    return fail(ErrorCode::precondition,
                std::string(variable) + " is not set: --vdsm is for the hooks of vdsm");
  KILN_TRY_ASSIGN(const std::string before, world.files.read(path));
  const Result<std::string> after = edit(before);
  if (!after) return fail(after.error(), path);
  return *after == before ? Result<>() : world.files.write(path, *after, world.mode_of(path));
}

Result<> run_device_hook(World& world) {
  if (world.environment("provider_type") != "EXTERNAL_NETWORK" ||
      world.environment("plugin_type") != kVdsmPlugin)
    return {};
  const std::string port = world.environment("vnic_id");
  if (!Uuid::parse(port)) return fail(ErrorCode::precondition, "vnic_id must be the UUID of a port");
  return edit_hook_file("_hook_domxml", world,
                        [&](const std::string& xml) { return connect_interface(xml, port); });
}

/// ovs-ctl sets the system-id from this file, which needs no privileges to read.
Result<std::string> binding_host_id(const World& world) {
  KILN_TRY_ASSIGN(const std::string text, world.files.read(resources::kSystemIdPath));
  return std::string(trim(text));
}

Result<> show_host_id(const World& world, Screen& screen) {
  KILN_TRY_ASSIGN(const std::string id, binding_host_id(world));
  screen.result(id + '\n');
  return {};
}

/// A host without Open vSwitch publishes nothing.
Result<> run_capabilities_hook(World& world) {
  if (!world.files.is_there(resources::kSystemIdPath)) return {};
  KILN_TRY_ASSIGN(const std::string id, binding_host_id(world));
  return edit_hook_file("_hook_json", world, [&](const std::string& text) -> Result<std::string> {
    nlohmann::json capabilities = nlohmann::json::parse(text, nullptr, false);
    if (!capabilities.is_object()) return fail(ErrorCode::malformed, "it is not a JSON object");
    nlohmann::json& ids = capabilities["openstack_binding_host_ids"];
    if (!ids.is_object()) ids = nlohmann::json::object();
    ids[kVdsmPlugin] = id;
    return capabilities.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  });
}

Result<> show_interface(const std::string& key, const std::string& file, const World& world, Screen& screen) {
  const config::Loaded loaded = config::load(file, world.files);
  if (!loaded.desired) {
    screen.findings(loaded.diags, loaded.sources);
    return fail(ErrorCode::precondition, "the configuration is not valid");
  }
  const RowSpec* port = loaded.desired->find(catalog::logical_switch_port(), key);
  for (const auto& [name, row] : loaded.desired->rows_of(catalog::logical_switch_port()))
    if (port == nullptr && row.row_name() == key) port = &row;
  if (port == nullptr)
    return fail(ErrorCode::precondition, "there is no port " + config::in_backticks(key) + " in " + file +
                                             "; ports are named SWITCH/PORT");
  if (!port->text("type").empty())
    return fail(ErrorCode::precondition,
                key + " has the type " + port->text("type") + ", so no VM can use it");
  VirtualInterface interface{.port = port->row_name(), .mac = network::mac_of(*port), .mtu = 0, .tap = ""};
  if (const RowSpec* on =
          loaded.desired->find(catalog::logical_switch(), port->key().substr(0, port->key().find('/'))))
    interface.mtu = std::get<std::optional<int>>(on->at("mtu")).value_or(0);
  if (!Uuid::parse(interface.port)) {
    interface.tap = "tap" + pki::sha256(interface.port).substr(0, 11);
    screen.talk(
        fmt::format("warning: libvirt connects only ports whose `name` is a UUID. Give the port such a name, "
                    "or run `kiln vif plug {} {}` after each start of the VM\n",
                    interface.tap, quote(interface.port)));
  }
  screen.result(interface_xml(interface));
  return {};
}

/// Nothing if the arguments do not fit the subcommand.
std::optional<Result<>> run_vif_verb(const Arguments& arguments, World& world, Screen& screen) {
  const std::vector<std::string>& words = arguments.words;
  const std::string& verb = arguments.word;
  if (arguments.vdsm) {
    if (!words.empty() || verb == "xml") return std::nullopt;
    // libvirt itself removes the port of a device that is unplugged.
    return verb == "plug"      ? run_device_hook(world)
           : verb == "host-id" ? run_capabilities_hook(world)
                               : Result<>();
  }
  if (verb == "plug" && words.size() == 2) return plug_interface(words[0], words[1], arguments.vif);
  if (verb == "unplug" && words.size() == 1) return unplug_interface(words[0]);
  if (verb == "xml" && (words.size() == 1 || words.size() == 2))
    return show_interface(words[0], words.size() == 2 ? words[1] : arguments.file, world, screen);
  if (verb == "host-id" && words.empty()) return show_host_id(world, screen);
  return std::nullopt;
}

ExitCode run_vif(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Result<>> done = run_vif_verb(arguments, world, screen);
  if (!done) {
    screen.error("expected `plug INTERFACE PORT`, `unplug INTERFACE`, `xml SWITCH/PORT [FILE]` or `host-id`",
                 "see `kiln vif --help`");
    return ExitCode::usage;
  }
  if (*done) return ExitCode::done;
  screen.error(done->error().text(), "");
  return done->error().code() == ErrorCode::precondition ? ExitCode::invalid : ExitCode::failed;
}

}  // namespace

CommandSpec vif_command() {
  return {.name = "vif",
          .group = CommandGroup::set_up,
          .summary = "connect the interface of a VM to a logical port",
          .detail =
              "`plug INTERFACE PORT` adds a device of this machine to br-int, as the logical port with that "
              "name or id. `unplug INTERFACE` removes it. `host-id` prints this machine's value for "
              "binding:host_id.\n\n"
              "`xml SWITCH/PORT [FILE]` prints libvirt's interface element for a port of the configuration.",
          .example = "kiln vif plug tap0 web-web1 --mac 02:00:00:00:00:11",
          .options = {{"--mac", "MAC", "plug: the VM's MAC address", nullptr, take_vif_mac},
                      {"--vm-id", "UUID", "plug: the VM's id", nullptr, take_vm_id},
                      {"--vdsm", "", "run as a hook of vdsm, and take the arguments from its environment",
                       &Arguments::vdsm}},
          .words = "ARGUMENT",
          .verbs = "plug|unplug|xml|host-id",
          .why_no_sandbox =
              "`xml` reads only the configuration, and no VM can connect to the dummy datapath of a sandbox",
          .run = run_vif};
}

}  // namespace kiln::cli
