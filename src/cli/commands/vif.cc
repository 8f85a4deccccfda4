#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/sandbox_target.h"
#include "cli/session.h"
#include "cli/version.h"
#include "config/decoding/format.h"
#include "config/load.h"
#include "config/sugar/kept_addresses.h"
#include "engine/engine.h"
#include "guests/libvirt_xml.h"
#include "guests/netavark.h"
#include "guests/vdsm_hooks.h"
#include "guests/vif_settings.h"
#include "model/libvirt_links.h"
#include "network/ports.h"
#include "render/ports/port_inventories.h"
#include "survey/port_list.h"
#include "transport/process.h"
#include "transport/vif_script.h"

namespace kiln::cli {
namespace {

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
    const std::vector<std::string> settings = guests::interface_settings(
        name, {{"attached-mac", arguments.vif.mac}, {"vm-id", arguments.vif.vm_id}});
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
  const Result<std::string> answer = guests::answer_netavark(
      arguments.words,
      {.files = &world.files,
       .is_root = geteuid() == 0 && (rootless_user.empty() || rootless_user == "0"),
       .version = kiln_version(),
       .read_input = [&] { return std::string(std::istreambuf_iterator<char>(world.in), {}); },
       .run = run_vif_script_here,
       .warn = [&](const std::string& text) { screen.talk("kiln: warning: " + text + '\n'); }});
  screen.result(answer ? *answer : guests::netavark_error(answer.error()));
  return answer ? ExitCode::done : ExitCode::failed;
}

Result<> show_host_id(const World& world, Screen& screen) {
  KILN_TRY_ASSIGN(const std::string id, guests::binding_host_id(world.files));
  screen.result(id + '\n');
  return {};
}

/// True if only the database knows the port's MAC address for certain.
bool may_have_other_mac(const Desired& desired, const RowSpec& port) {
  const config::LiveAddresses none;
  const Pin* pin = config::KeptAddresses(desired, none).find_pin(port);
  return network::mac_of(port).empty() ? network::is_dynamic(port)
                                       : port.derives_mac && (pin == nullptr || pin->mac.empty());
}

/// Gives `desired` the addresses of the database, as `kiln ports` does. Warns and returns nothing if it
/// cannot.
std::optional<Facts> read_live_ports(RunInput& desired, const Arguments& arguments, World& world,
                                     Screen& screen) {
  std::string why = "no database was read";
  if (!arguments.local && desired.mode() != Mode::offline) {
    Session session(desired, world, arguments, screen);
    Diags conflicts;
    Result<Facts> facts = survey::observe_ports(desired, engine::Precedence::pins, session.seams(),
                                                session.limits(), conflicts);
    if (facts && !conflicts.has_errors()) return std::move(*facts);
    why = facts ? "`kiln ports` reports a conflict of addresses" : facts.error().text();
  }
  screen.talk(
      "warning: the port may have another MAC address, because its address is neither written nor pinned (" +
      why + "). Run `kiln ports --pin`\n");
  return std::nullopt;
}

Result<> show_interface(const std::string& key, const Arguments& arguments, World& world, Screen& screen) {
  const std::string& file = arguments.file;
  config::Loaded loaded = config::load(file, world.files);
  if (!loaded.desired) {
    screen.findings(loaded.diags, loaded.sources);
    return fail(ErrorCode::precondition, "the configuration is not valid");
  }
  if (arguments.sandbox && !direct_at_sandbox(*loaded.desired, file, world, screen))
    return fail(ErrorCode::precondition, "no interface was printed");
  RunInput desired(std::move(*loaded.desired));
  const RowSpec* port = desired.find(catalog::logical_switch_port(), key);
  for (const auto& [name, row] : desired.rows_of(catalog::logical_switch_port()))
    if (port == nullptr && row.row_name() == key) port = &row;
  if (port == nullptr || (port->generated && port->text("type").empty()))
    return fail(ErrorCode::precondition, "there is no port " + config::in_backticks(key) + " in " + file +
                                             "; ports are named SWITCH/PORT");
  if (!port->text("type").empty())
    return fail(ErrorCode::precondition,
                key + " has the type " + port->text("type") + ", so no VM can use it");
  const std::string own_key = port->key();  // the live addresses replace the rows
  const std::optional<Facts> facts =
      may_have_other_mac(desired, *port) ? read_live_ports(desired, arguments, world, screen) : std::nullopt;
  const std::vector<survey::ListedPort> ports = survey::list_ports(desired, facts ? &*facts : nullptr);
  const survey::ListedPort& listed = *std::ranges::find(ports, own_key, &survey::ListedPort::key);
  guests::VirtualInterface interface{
      .port = listed.name, .mac = listed.mac, .mtu = listed.settings.mtu.value_or(0), .tap = ""};
  // libvirt itself connects only a port whose name is a UUID.
  if (!listed.attached_on.empty() || !Uuid::parse(interface.port)) interface.tap = listed.link;
  if (const auto node = desired.nodes.find(listed.attached_on); node != desired.nodes.end())
    interface.offloads = node->second.integration_datapath() != "netdev";
  if (!interface.tap.empty() && listed.attached_on.empty()) screen.talk(render::unattached_warning(listed));
  if (is_reserved_by_libvirt(interface.tap))
    screen.talk("warning: libvirt may ignore the name " + interface.tap +
                ", because it reserves that prefix. Change `attach` of the workload\n");
  screen.result(guests::interface_xml(interface));
  return {};
}

/// Nothing if the arguments do not fit the subcommand.
std::optional<Result<>> run_vif_verb(const Arguments& arguments, World& world, Screen& screen) {
  const std::vector<std::string>& words = arguments.words;
  const std::string& verb = arguments.word;
  if (arguments.vdsm) {
    if (!words.empty() || verb == "xml") return std::nullopt;
    // libvirt itself removes the port of a device that is unplugged.
    const guests::VdsmHost host{&world.files, world.environment, world.mode_of};
    return verb == "plug"      ? run_device_hook(host)
           : verb == "host-id" ? run_capabilities_hook(host)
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
  if (verb == "xml" && (words.size() == 1 || words.size() == 2)) {
    Arguments of_file = arguments;
    of_file.file = file_after(1);
    return show_interface(words[0], of_file, world, screen);
  }
  if (verb == "host-id" && words.empty()) return show_host_id(world, screen);
  return std::nullopt;
}

ExitCode run_vif(const Arguments& arguments, World& world, Screen& screen) {
  if (!arguments.nodes.empty() &&
      (arguments.vdsm || (arguments.word != "plug" && arguments.word != "unplug"))) {
    screen.error("--node is only for `plug INTERFACE PORT` and `unplug INTERFACE`", "see `kiln vif --help`");
    return ExitCode::usage;
  }
  if ((arguments.sandbox || arguments.local || arguments.live) && arguments.word != "xml") {
    screen.error("only `xml` takes --local, --live or --sandbox", "see `kiln vif --help`");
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
          "If the MAC address is neither written nor pinned, it is read from the northbound database. "
          "`netavark` is the plug-in that podman calls on a node with `podman.networks`.",
      .example = "kiln vif plug tap0 web-web1 --mac 02:00:00:00:00:11",
      .options = {{"--node", "NODE", "plug, unplug: the node that has the interface", nullptr, take_vif_node},
                  {"--mac", "MAC", "plug: the VM's MAC address", nullptr, take_vif_mac},
                  {"--vm-id", "UUID", "plug: the VM's id", nullptr, take_vm_id},
                  {"--vdsm", "", "run as a hook of vdsm, and take the arguments from its environment",
                   &Arguments::vdsm}},
      .sources = "live|local|sandbox",
      .words = "ARGUMENT",
      .verbs = "plug|unplug|xml|host-id|netavark",
      .starts_sandbox = true,  // show_interface() looks for it, because only that knows the file
      .run = run_vif};
}

}  // namespace kiln::cli
