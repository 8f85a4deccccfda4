#include "resources/provider/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>

#include "base/text.h"
#include "resources/paths.h"
#include "resources/program_copy.h"
#include "resources/provider/provider.h"

namespace kiln::resources {
namespace {

/// The first command records which files the process starts with; shell/provider.sh compares them.
constexpr const char* kProviderUnitText = R"([Unit]
Description=kiln: network provider
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
User={user}
ExecStartPre=+/bin/sh -c 'umask 077; sha256sum {programs}/* {files}/* {unit} {program} >/run/kiln-provider/loaded 2>/dev/null; true'
ExecStart={command} serve {files}/kiln.toml --networks {files}/networks.json
Restart=always
RestartSec=2
RuntimeDirectory=kiln-provider
LimitNOFILE=131072
NoNewPrivileges=yes
CapabilityBoundingSet={capabilities}
AmbientCapabilities={capabilities}
ProtectSystem=strict
ProtectHome=yes
ProtectKernelTunables=yes
ProtectKernelModules=yes
ProtectControlGroups=yes
PrivateTmp=yes
ReadOnlyPaths=/run/kiln-provider
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6
RestrictNamespaces=yes
RestrictSUIDSGID=yes
LockPersonality=yes
MemoryDenyWriteExecute=yes
SystemCallArchitectures=native

[Install]
WantedBy=multi-user.target
)";

std::string provider_unit_text(const ProviderSpec& provider) {
  constexpr int kFirstUnprivilegedPort = 1024;
  const std::string copy = program_copy_command(kProviderProgramDirectory);
  return fmt::format(
      kProviderUnitText, fmt::arg("user", kProviderName), fmt::arg("programs", kProviderProgramDirectory),
      fmt::arg("files", kProviderDirectory), fmt::arg("unit", unit_path(kProviderUnit)),
      fmt::arg("program", provider.program),
      fmt::arg("command", provider.program.empty() ? copy : provider.program),
      fmt::arg("capabilities", std::min(provider.port, provider.identity_port) < kFirstUnprivilegedPort
                                   ? "CAP_NET_BIND_SERVICE"
                                   : ""));
}

std::string provider_configuration_text(const Context& context, const NodeSpec& node) {
  const ProviderSpec& provider = context.desired.provider;
  const std::string leaf = fmt::format("certificate = \"{}\"\nprivate-key = \"{}\"\n",
                                       certificate_path(kProviderName), key_path(kProviderName));
  std::string text = fmt::format(
      "[cluster]\nname = \"{}\"\n\n[northbound]\nremote = [\"{}\"]\n{}ca-cert = \"{}\"\n\n[provider]\n",
      context.desired.cluster.name, fmt::join(split(context.endpoints(Database::northbound), ','), "\", \""),
      leaf, kTrustPath);
  if (!provider.places.has("listen"))
    text += node.address.contains(':') ? "listen = \"::\"\n" : "listen = \"0.0.0.0\"\n";
  return text + (provider.certificate.empty() ? leaf : "") + provider.files.settings;
}

}  // namespace

std::map<std::string, std::string> provider_texts(const Context& context, const NodeSpec& node) {
  const std::string header = file_header(context.desired.cluster.name, provider_id(node.name).text());
  return {{provider_configuration_path(), header + provider_configuration_text(context, node)},
          {std::string(kProviderDirectory) + "/networks.json", context.desired.provider.files.networks},
          {unit_path(kProviderUnit), header + provider_unit_text(context.desired.provider)}};
}

}  // namespace kiln::resources
