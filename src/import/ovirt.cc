#include "import/ovirt.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "import/ovirt_settings.h"
#include "model/certified.h"
#include "pki/certificate.h"

namespace kiln::importer {
namespace {

constexpr const char* kOvirtDirectory = "/etc/ovirt-provider-ovn";
constexpr const char* kOvirtMainFile = "/ovirt-provider-ovn.conf";

FolderLook ovirt_overrides_look() {
  return {std::string(kOvirtDirectory) + "/conf.d"};
}

/// In the order in which oVirt's provider reads them.
std::vector<std::string> ovirt_files_on(const Facts& facts, const HostName& host) {
  const auto* seen = facts.seen<TextSeen>(host, ovirt_overrides_look());
  std::vector<std::string> names = split(seen == nullptr ? "" : seen->text, '\n');
  std::ranges::sort(names);
  std::vector<std::string> paths{std::string(kOvirtDirectory) + kOvirtMainFile};
  for (const std::string& name : names)
    if (name.ends_with(".conf")) paths.push_back(ovirt_overrides_look().path + '/' + name);
  return paths;
}

/// The TLS files with which ovn-controller runs, unless they are kiln's.
OwnCertificateSpec controller_files_on(const Facts& facts, const HostName& host) {
  const auto* unit = facts.seen<UnitSeen>(host, UnitLook{"ovn-controller.service"});
  const auto value_of = [&](std::string_view option) {
    for (const std::string& argument : unit == nullptr ? std::vector<std::string>() : unit->command_line)
      if (argument.starts_with(option)) return argument.substr(option.size());
    return std::string();
  };
  OwnCertificateSpec own{.key = value_of("--private-key="),
                         .certificate = value_of("--certificate="),
                         .places = {},
                         .ca_cert = value_of("--ca-cert=")};
  const bool is_usable = own.key.starts_with('/') && own.certificate.starts_with('/') &&
                         own.ca_cert.starts_with('/') && !own.key.starts_with("/etc/kiln/");
  return is_usable ? own : OwnCertificateSpec{};
}

void import_vdsm_certificates(const ImportSource& source, Imported& to) {
  for (const NodeSpec* host : source.hosts.nodes_in_file_order()) {
    const OwnCertificateSpec own = controller_files_on(source.facts, host->name);
    const auto* ca =
        own.key.empty() ? nullptr : source.facts.seen<FileSeen>(host->name, FileLook{own.ca_cert});
    if (ca == nullptr) continue;
    to.desired.nodes.at(source.names.at(host->name)).certs[kControllerName] = own;
    if (to.ca_certificate.empty()) to.ca_certificate = pki::normalised(ca->content);
  }
  if (to.ca_certificate.empty()) return;
  to.desired.ca.mode = "provided";
  to.notes["ca"].emplace_back(
      "The hosts trust the engine's CA. Its key is /etc/pki/ovirt-engine/private/ca.pem on the engine.");
}

}  // namespace

Result<Imported> import_ovirt_tree(const std::string& tree, const std::string& cluster, const FileIo& files) {
  const Result<std::vector<std::string>> names = files.list(tree + "/conf.d");
  if (!names && names.error().code() != ErrorCode::not_found) return std::unexpected(names.error());
  std::vector<std::string> paths;
  for (const std::string& name : names.value_or(std::vector<std::string>()))
    if (name.ends_with(".conf") && !name.starts_with('.'))
      paths.emplace_back(tree).append("/conf.d/").append(name);
  if (files.is_there(tree + kOvirtMainFile)) paths.insert(paths.begin(), tree + kOvirtMainFile);
  if (paths.empty())
    return fail(
        ErrorCode::not_found,
        tree + " has neither ovirt-provider-ovn.conf nor conf.d/*.conf: give a copy of " + kOvirtDirectory);
  OvirtSettings settings;
  for (const std::string& path : paths) {
    KILN_TRY_ASSIGN(std::string text, files.read(path));
    KILN_TRY(settings.read(path, std::move(text)));
  }
  Imported imported;
  Desired& desired = imported.desired;
  name_cluster(cluster, imported);
  settings.import_to(imported);
  desired.provider.listen = {"0.0.0.0", "::"};
  const std::string key =
      settings.get("SSL/ssl-key-file", "/etc/pki/ovirt-engine/keys/ovirt-provider-ovn.key.nopass");
  const std::string certificate =
      settings.get("SSL/ssl-cert-file", "/etc/pki/ovirt-engine/certs/ovirt-provider-ovn.cer");
  if (settings.is_on("SSL/https-enabled")) {
    desired.provider.private_key = key;
    desired.provider.certificate = certificate;
  } else {
    imported.notes["provider"].emplace_back(
        "oVirt's provider used HTTP, so passwords cross the network unencrypted. Set `certificate` and "
        "`private-key` for HTTPS.");
  }
  RemoteSpec& northbound = desired.northbound;
  for (const std::string& remote : split(settings.get("OVN REMOTE/ovn-remote", "tcp:127.0.0.1:6641"), ','))
    northbound.remotes.emplace_back(trim(remote));
  if (std::ranges::any_of(northbound.remotes,
                          [](const std::string& remote) { return remote.starts_with("ssl:"); }))
    northbound = {.remotes = northbound.remotes,
                  .private_key = key,
                  .certificate = certificate,
                  .ca_cert = settings.get("SSL/ssl-cacert-file", "/etc/pki/ovirt-engine/ca.pem"),
                  .places = {}};
  KILN_TRY(settings.first_error());
  return imported;
}

std::vector<Probe> ovirt_directory_probes(const Desired& hosts) {
  std::vector<Probe> probes;
  for (const auto& [name, host] : hosts.nodes) probes.push_back({name, ovirt_overrides_look()});
  return probes;
}

std::vector<Probe> ovirt_file_probes(const ImportSource& source) {
  std::vector<Probe> probes;
  for (const auto& [host, name] : source.names) {
    for (const std::string& path : ovirt_files_on(source.facts, host))
      probes.push_back({host, FileLook{path}});
    if (const OwnCertificateSpec own = controller_files_on(source.facts, host); !own.key.empty())
      probes.push_back({host, FileLook{own.ca_cert}});
  }
  return probes;
}

Result<> import_ovirt_hosts(const ImportSource& source, Imported& to) {
  import_vdsm_certificates(source, to);
  for (const NodeSpec* host : source.hosts.nodes_in_file_order()) {
    OvirtSettings settings;
    bool has_files = false;
    if (const auto why = source.facts.unknown(host->name, ovirt_overrides_look()))
      return fail(ErrorCode::unreachable, *why);
    for (const std::string& path : ovirt_files_on(source.facts, host->name)) {
      if (const auto why = source.facts.unknown(host->name, FileLook{path}))
        return fail(ErrorCode::unreachable, *why);
      if (const auto* file = source.facts.seen<FileSeen>(host->name, FileLook{path})) {
        KILN_TRY(settings.read(host->name + ':' + path, file->content));
        has_files = true;
      }
    }
    if (!has_files) continue;
    settings.import_to(to);
    if (!to.desired.has_external_databases()) to.desired.provider.nodes = {source.names.at(host->name)};
    if (!settings.is_on("SSL/https-enabled"))
      to.notes["provider"].emplace_back(
          "oVirt's provider used HTTP. kiln's uses HTTPS, so change its URLs in the engine.");
    to.notes["provider"].emplace_back(
        "Before you apply this file, run `systemctl disable --now ovirt-provider-ovn` on " +
        source.names.at(host->name) +
        ". engine-setup starts it again; the oVirt guide has the steps for an upgrade of the engine.");
    return settings.first_error();
  }
  to.notes[""].push_back(std::string("None of these hosts has ") + kOvirtDirectory +
                         ", so there is no [provider]. Add the engine's host with --host.");
  return {};
}

}  // namespace kiln::importer
