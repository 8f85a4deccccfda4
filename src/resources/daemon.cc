#include "resources/daemon.h"

#include <algorithm>
#include <charconv>

#include "base/text.h"
#include "resources/paths.h"
#include "resources/resource.h"
#include "resources/steps.h"

namespace kiln::resources {
namespace {

constexpr std::string_view kOptionsVariable = "OVN_CTL_OPTS=";

/// systemd.exec(5). ovn-ctl(8) gives the folders to root at each start, and signals what it has started.
constexpr const char* kSandbox = R"(NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=read-only
ProtectKernelTunables=yes
ProtectControlGroups=yes
PrivateTmp=yes
ReadOnlyPaths=/run/systemd
InaccessiblePaths=-/run/systemd/private -/run/dbus
RuntimeDirectory=ovn
RuntimeDirectoryPreserve=yes
LogsDirectory=ovn
ReadWritePaths=-/var/lib/ovn -/etc/ovn
CapabilityBoundingSet=CAP_CHOWN CAP_DAC_OVERRIDE CAP_FOWNER CAP_IPC_LOCK CAP_KILL CAP_SYS_NICE
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
RestrictNamespaces=yes
)";
constexpr const char* kOfNetwork =
    "CapabilityBoundingSet=CAP_NET_ADMIN CAP_NET_RAW\nRestrictAddressFamilies=AF_PACKET\n";

/// The options in an EnvironmentFile as kiln writes it.
std::set<std::string> options_in(const std::string& content) {
  for (const std::string& line : split(content, '\n')) {
    if (!line.starts_with(kOptionsVariable)) continue;
    std::string value = line.substr(kOptionsVariable.size());
    std::erase(value, '"');
    const std::vector<std::string> words = split(value, ' ');
    return {words.begin(), words.end()};
  }
  return {};
}

std::string reload_path(const std::string& unit) {
  return unit + " definition";
}

std::string state_of(const UnitSeen& unit, bool drained) {
  // A mask keeps a unit from starting, and does not stop it.
  const bool stopped = unit.active_state == "inactive" || unit.active_state == "failed";
  if (drained && !stopped) return unit.active_state;
  if (is_masked(&unit)) return "masked";
  return unit.active_state;
}

}  // namespace

void Daemon::add_tls(const std::string& prefix, const std::string& holder, const std::string& trust) {
  const std::string key = key_path(holder);
  const std::string certificate = certificate_path(holder);
  options.insert(options.end(),
                 {prefix + "key=" + key, prefix + "cert=" + certificate, prefix + "ca-cert=" + trust});
  arguments.insert({"--private-key=" + key, "--certificate=" + certificate, "--ca-cert=" + trust});
}

std::string Daemon::environment() const {
  return file_header(cluster, resource) + std::string(kOptionsVariable) + '"' + join(options, " ") + "\"\n";
}

std::string Daemon::drop_in() const {
  // Read after the package's own file, so that kiln's options are the ones that count.
  std::string text = file_header(cluster, resource) + "[Service]\nEnvironmentFile=" + environment_path + '\n';
  if (!stop_command.empty()) text += "ExecStop=\nExecStop=" + stop_command + '\n';
  return text + kSandbox + (of_network ? kOfNetwork : "");
}

std::vector<Probe> Daemon::probes(const HostName& host) const {
  return {{host, UnitLook{unit}}, {host, FileLook{environment_path}}, {host, FileLook{drop_in_path(unit)}}};
}

void Daemon::add_wanted(State& state) const {
  state[unit] = std::string(drained ? "masked" : "active");
  // What systemd knows of a masked unit, and how one that does not run was started, is of no matter.
  if (!drained) {
    state[arguments_path()] = arguments;
    state[reload_path(unit)] = std::string("loaded");
  }
  state[environment_path] = std::set<std::string>(options.begin(), options.end());
  add_file_wanted(state, drop_in_path(unit));
}

std::optional<std::string> Daemon::add_observed(const Facts& facts, const HostName& host,
                                                State& state) const {
  if (auto why = why_unknown(facts, probes(host))) return why;
  if (const auto* seen = facts.seen<UnitSeen>(host, UnitLook{unit})) {
    state[unit] = state_of(*seen, drained);
    if (!drained) state[reload_path(unit)] = std::string(seen->needs_reload ? "changed on disk" : "loaded");
    std::set<std::string> running;
    for (const std::string& argument : seen->command_line)
      if (arguments.contains(argument) ||
          std::ranges::any_of(watched, [&](const std::string& start) { return argument.starts_with(start); }))
        running.insert(argument);
    if (!drained && !seen->command_line.empty()) state[arguments_path()] = running;
  }
  if (const auto* seen = facts.seen<FileSeen>(host, FileLook{environment_path}))
    state[environment_path] = options_in(seen->content);
  add_file_seen(facts, host, drop_in_path(unit), drop_in(), state);
  return std::nullopt;
}

bool Daemon::untouched(const State& seen) const {
  const auto state = seen.find(unit);
  const bool idle = state == seen.end() || to_text(state->second) == "inactive";
  return idle && !seen.contains(environment_path);
}

std::vector<Action> Daemon::configure(const Change& change) const {
  std::vector<Action> actions;
  if (change.touches(environment_path))
    actions.push_back(WriteFile{.path = environment_path, .content = environment(), .mode = 0644});
  if (change.touches(drop_in_path(unit)))
    actions.push_back(WriteFile{.path = drop_in_path(unit), .content = drop_in(), .mode = 0644});
  if (change.touches(drop_in_path(unit)) || change.touches(reload_path(unit)))
    actions.push_back(DaemonReload{});
  return actions;
}

std::vector<Action> Daemon::run(const Change& change) const {
  const auto seen = std::ranges::find(change.attributes, unit, &AttributeChange::path);
  const bool inactive = seen != change.attributes.end();
  const std::string state = inactive && seen->from ? to_text(*seen->from) : "";
  std::vector<Action> actions;
  if (drained) {
    // In this order: one that is masked is known to be stopped.
    if (inactive) actions = {UnitAction{unit, UnitVerb::stop}, UnitAction{unit, UnitVerb::mask}};
    return actions;
  }
  if (state == "masked") actions.push_back(UnitAction{unit, UnitVerb::unmask});
  if (inactive)
    actions.push_back(UnitAction{unit, UnitVerb::start});
  else if (change.touches(arguments_path()))
    actions.push_back(UnitAction{unit, UnitVerb::restart});
  return actions;
}

FileLook uptime_look() {
  return {"/proc/uptime", true};
}

std::optional<Duration> runs_for(const Facts& facts, const HostName& host, const std::string& unit) {
  const auto* seen = facts.seen<UnitSeen>(host, UnitLook{unit});
  const auto* uptime = facts.seen<FileSeen>(host, uptime_look());
  if (!seen || !uptime || seen->active_since_us == 0) return std::nullopt;
  std::int64_t seconds = 0;
  const char* const end = uptime->content.data() + uptime->content.size();
  if (std::from_chars(uptime->content.data(), end, seconds).ec != std::errc()) return std::nullopt;
  return Duration{(seconds - seen->active_since_us / 1'000'000) * 1000};
}

bool is_masked(const UnitSeen* unit) {
  // A mask of this boot alone holds the unit while packages are installed, and goes with that.
  return unit && unit->file_state != "masked-runtime" &&
         (unit->load_state == "masked" || unit->file_state == "masked");
}

void add_unit_wanted(State& wanted, const std::string& unit) {
  wanted[unit] = std::string("active");
  wanted[at_boot(unit)] = std::string("enabled");
}

void add_unit_seen(const Facts& facts, const HostName& host, const std::string& unit, State& observed) {
  const auto* seen = facts.seen<UnitSeen>(host, UnitLook{unit});
  if (!seen) return;
  observed[unit] = seen->active_state;
  observed[at_boot(unit)] = seen->file_state;
}

void add_file_wanted(State& wanted, const std::string& path) {
  wanted[path] = std::string("current");
}

void add_file_seen(const Facts& facts, const HostName& host, const std::string& path,
                   const std::string& content, State& observed) {
  if (const auto* seen = facts.seen<FileSeen>(host, FileLook{path}))
    observed[path] = std::string(seen->content == content ? "current" : "differs");
}

FileLook outdated_look(const std::string& unit) {
  return {"/run/" + unit + ".outdated"};
}

void add_unit_load_seen(const Facts& facts, const HostName& host, const std::string& unit, State& observed) {
  const auto file = observed.find(unit_path(unit));
  if (file == observed.end() || to_text(file->second) != "current") return;
  if (facts.seen(host, outdated_look(unit)))
    file->second = std::string("not started");
  else if (const auto* seen = facts.seen<UnitSeen>(host, UnitLook{unit}); seen && seen->needs_reload)
    observed[reload_path(unit)] = std::string("changed on disk");
}

void add_unit_file_seen(const Facts& facts, const HostName& host, const std::string& unit,
                        const std::string& content, State& observed) {
  add_file_seen(facts, host, unit_path(unit), content, observed);
  add_unit_load_seen(facts, host, unit, observed);
}

bool add_reload_step(const Change& change, const std::string& unit, std::vector<Step>& steps) {
  if (!change.touches(reload_path(unit))) return false;
  steps.push_back(make_step(change, "reload", "reload systemd's unit files"));
  steps.back().actions = {DaemonReload{}};
  return change.attributes.size() == 1;
}

std::vector<std::string> reasons(const Change& change) {
  std::vector<std::string> lines;
  for (const AttributeChange& attribute : change.attributes) {
    const std::string from = attribute.from ? to_text(*attribute.from) : "not there";
    const std::string to = attribute.to ? to_text(*attribute.to) : "not wanted";
    lines.push_back(attribute.path + ": " + from + " -> " + to);
  }
  if (lines.empty()) lines.push_back(std::string(to_string(change.verb)) + ' ' + change.id.text());
  return lines;
}

}  // namespace kiln::resources
