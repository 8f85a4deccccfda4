#include <fmt/format.h>
#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <iterator>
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
#include "cli/netavark.h"
#include "cli/session.h"
#include "cli/vif_settings.h"
#include "config/decoding/format.h"
#include "config/load.h"
#include "engine/engine.h"
#include "network/ports.h"
#include "pki/digest.h"
#include "resources/paths.h"
#include "transport/process.h"
#include "transport/vif_script.h"

namespace kiln::cli {
namespace {

/// How the engine and vdsm name the driver.
constexpr const char* kVdsmPlugin = "OVIRT_PROVIDER_OVN";
/// A container may wait for the lock, the southbound database and ovn-controller.
constexpr std::chrono::minutes kVifScriptTimeout{5};

std::string take_vif_node(Arguments& arguments, const std::string& value) {
  arguments.nodes = {value};
  return "";
}

std::string take_vif_mac(Arguments& arguments, const std::string& value) {
  const std::optional<Mac> mac = parse_mac(value);
  arguments.vif.mac = mac ? mac_text(*mac) : "";
  return mac ? "" : "`" + value + "` is not a MAC address";
}

std::string take_vm_id(Arguments& arguments, const std::string& value) {
  arguments.vif.vm_id = value;
  return Uuid::parse(value) ? "" : "`" + value + "` is not a UUID";
}

/// The output of a script that succeeded.
Result<std::string> vif_script_output(const Result<transport::Ended>& ended) {
  if (!ended) return std::unexpected(ended.error());
  if (ended->exit_code == 0) return ended->output;
  const std::string why(trim(ended->errors));
  return fail(ErrorCode::failed, why.empty() ? fmt::format("sh ended with code {}", ended->exit_code) : why);
}

Result<std::string> run_vif_script_here(const std::string& script) {
  return vif_script_output(transport::run_process({"/bin/sh", "-s"}, script, kVifScriptTimeout));
}

/// It is no error, because a live migration connects the new node first.
void warn_if_bound_elsewhere(const std::string& port, const std::string& node, const Wanted& wanted,
                             Session& session, Screen& screen) {
  const RowsLook bindings_look{Database::southbound, "Port_Binding", {"chassis", "logical_port"}};
  const RowsLook chassis_look{Database::southbound, "Chassis", {"name"}};
  const Facts facts = engine::observe(wanted.desired, {{kCluster, bindings_look}, {kCluster, chassis_look}},
                                      session.seams(), {});
  const auto* bindings = facts.seen<RowsSeen>(kCluster, bindings_look);
  const auto* chassis = facts.seen<RowsSeen>(kCluster, chassis_look);
  if (bindings == nullptr || chassis == nullptr)
    return screen.talk(
        "warning: cannot read the southbound database, so the port may be in use on another node\n");
  for (const auto& [uuid, row] : bindings->rows()) {
    const std::optional<Uuid> holder = column(row, "chassis").as_uuid();
    if (column(row, "logical_port").as_string() != port || !holder) continue;
    for (const auto& [name, id] : chassis->names())
      if (id == *holder && name != node)
        screen.talk(fmt::format(
            "warning: port {} is in use on {}; both nodes compete for it until you unplug it there\n", port,
            name));
  }
}

struct VifScript {
  std::string text;
  std::string port;  ///< that it binds, or ""
};

/// Runs the script on the node of --node, which `file` defines, or else on this machine. `make_script` gets
/// the configuration, or null on this machine.
Result<> run_vif_script(const std::function<Result<VifScript>(const Desired*)>& make_script,
                        const std::string& file, const Arguments& arguments, World& world, Screen& screen) {
  if (arguments.nodes.empty()) {
    KILN_TRY_ASSIGN(const VifScript script, make_script(nullptr));
    KILN_TRY(run_vif_script_here(script.text));
    return {};
  }
  Arguments of_file = arguments;
  of_file.file = file;
  const std::optional<Wanted> wanted = load_wanted(of_file, world, screen);
  if (!wanted) return fail(ErrorCode::precondition, "no interface was changed");
  const std::string& node = arguments.nodes.front();
  KILN_TRY_ASSIGN(const VifScript script, make_script(&wanted->desired));
  Session session(wanted->desired, world, of_file, screen);
  if (!script.port.empty()) warn_if_bound_elsewhere(script.port, node, *wanted, session, screen);
  const Result<std::string> ran =
      vif_script_output(session.seams().transport.run(node, script.text, kVifScriptTimeout));
  if (!ran) return fail(ran.error(), node);
  return {};
}

Result<> check_link_name(const std::string& name) {
  if (config::is_normal(Format::link_name, name)) return {};
  return fail(ErrorCode::precondition,
              config::in_backticks(name) + " is not " + config::wanted(Format::link_name));
}

Result<> plug_interface(const Arguments& arguments, const std::string& file, World& world, Screen& screen) {
  const std::string& link = arguments.words[0];
  const std::string& port = arguments.words[1];
  KILN_TRY(check_link_name(link));
  if (!config::is_normal(Format::northbound_name, port))
    return fail(ErrorCode::precondition, config::in_backticks(port) + " is not the name of a logical port");
  const auto script = [&](const Desired* desired) -> Result<VifScript> {
    const RowSpec* row = desired == nullptr ? nullptr : desired->find(catalog::logical_switch_port(), port);
    if (row == nullptr && desired != nullptr && port.contains('/'))
      return fail(ErrorCode::precondition,
                  desired->network_errors.empty()
                      ? "there is no port " + config::in_backticks(port) + "; `kiln ports` lists the ports"
                      : "the logical networks have errors: correct them, or give the port's name in OVN");
    const std::string name = row == nullptr ? port : row->row_name();
    const std::vector<std::string> settings =
        interface_settings(name, {{"attached-mac", arguments.vif.mac}, {"vm-id", arguments.vif.vm_id}});
    return VifScript{.text = transport::plug_script(link, settings), .port = name};
  };
  return run_vif_script(script, file, arguments, world, screen);
}

Result<> unplug_interface(const Arguments& arguments, const std::string& file, World& world, Screen& screen) {
  KILN_TRY(check_link_name(arguments.words[0]));
  return run_vif_script(
      [&](const Desired* /*desired*/) {
        return VifScript{.text = transport::unplug_script(arguments.words[0]), .port = ""};
      },
      file, arguments, world, screen);
}

/// netavark reads an error from stdout. Rootless podman runs it as root of a user namespace.
ExitCode run_netavark_plugin(const Arguments& arguments, World& world, Screen& screen) {
  const std::string rootless_user = world.environment("_CONTAINERS_ROOTLESS_UID");
  const Result<std::string> answer = answer_netavark(
      arguments.words,
      {.files = &world.files,
       .is_root = geteuid() == 0 && (rootless_user.empty() || rootless_user == "0"),
       .read_input = [&] { return std::string(std::istreambuf_iterator<char>(world.in), {}); },
       .run = run_vif_script_here,
       .warn = [&](const std::string& text) { screen.talk("kiln: warning: " + text + '\n'); }});
  screen.result(answer ? *answer : netavark_error(answer.error()));
  return answer ? ExitCode::done : ExitCode::failed;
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
                    "or run `kiln vif plug --node NODE {} {}{}` after each start of the VM\n",
                    interface.tap, quote(interface.port), file == Arguments{}.file ? "" : ' ' + quote(file)));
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
  // The configuration may follow the operands, if there is a node to look up in it.
  const auto takes = [&](std::size_t operands) {
    return words.size() == operands || (words.size() == operands + 1 && !arguments.nodes.empty());
  };
  const auto file_after = [&](std::size_t operands) {
    return words.size() > operands ? words.back() : arguments.file;
  };
  if (verb == "plug" && takes(2)) return plug_interface(arguments, file_after(2), world, screen);
  if (verb == "unplug" && takes(1)) return unplug_interface(arguments, file_after(1), world, screen);
  if (verb == "xml" && (words.size() == 1 || words.size() == 2))
    return show_interface(words[0], file_after(1), world, screen);
  if (verb == "host-id" && words.empty()) return show_host_id(world, screen);
  return std::nullopt;
}

ExitCode run_vif(const Arguments& arguments, World& world, Screen& screen) {
  if (!arguments.nodes.empty() &&
      (arguments.vdsm || (arguments.word != "plug" && arguments.word != "unplug"))) {
    screen.error("--node is only for `plug INTERFACE PORT` and `unplug INTERFACE`", "see `kiln vif --help`");
    return ExitCode::usage;
  }
  if (arguments.word == "netavark") return run_netavark_plugin(arguments, world, screen);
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
  return {
      .name = "vif",
      .group = CommandGroup::set_up,
      .summary = "connect the interface of a VM to a logical port",
      .detail =
          "`plug INTERFACE PORT` adds a device of this machine to br-int, as the logical port with that "
          "name or id. `unplug INTERFACE` removes it. `host-id` prints this machine's value for "
          "binding:host_id.\n\n"
          "With --node, `plug` and `unplug` work on that node, which needs no kiln. The configuration is "
          "kiln.toml, or a FILE after the other arguments.\n\n"
          "`xml SWITCH/PORT [FILE]` prints libvirt's interface element for a port of the configuration. "
          "`netavark` is the plug-in that podman calls on a node with `podman.networks`.",
      .example = "kiln vif plug tap0 web-web1 --mac 02:00:00:00:00:11",
      .options = {{"--node", "NODE", "plug, unplug: the node that has the interface", nullptr, take_vif_node},
                  {"--mac", "MAC", "plug: the VM's MAC address", nullptr, take_vif_mac},
                  {"--vm-id", "UUID", "plug: the VM's id", nullptr, take_vm_id},
                  {"--vdsm", "", "run as a hook of vdsm, and take the arguments from its environment",
                   &Arguments::vdsm}},
      .words = "ARGUMENT",
      .verbs = "plug|unplug|xml|host-id|netavark",
      .why_no_sandbox =
          "`xml` reads only the configuration, and no VM can connect to the dummy datapath of a sandbox",
      .run = run_vif};
}

}  // namespace kiln::cli
