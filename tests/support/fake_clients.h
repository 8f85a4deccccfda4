#pragma once

#include <string>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "model/action.h"
#include "model/fact.h"
#include "pki/digest.h"
#include "resources/paths.h"
#include "support/fake_host.h"
#include "transport/transport.h"

/// The programs of [clients] on a fake host. A unit's `certificate` is what it read at its last start.

namespace kiln::test {

/// The mode of a symbolic link, whose content is its target.
inline constexpr unsigned kLinkMode = 0777;
/// Incus is installed if this file exists. It holds the northbound remotes.
inline constexpr const char* kIncusDatabase = "/var/lib/incus/database";

inline void install_client_unit(FakeHost& host, const std::string& unit) {
  host.files["/etc/systemd/system/" + unit].content = "[Service]\n";
  host.units[unit].loaded = "[Service]\n";
  host.units[unit].active = "active";
}

inline void install_incus(FakeHost& host) {
  install_client_unit(host, "incus.service");
  host.files[kIncusDatabase].content = "unix:/run/ovn/ovnnb_db.sock";
}

inline Fact see_incus(const FakeHost& host) {
  std::vector<std::string> lines;
  for (const auto& [path, file] : host.files)
    if (path.starts_with("/etc/ovn/"))
      lines.push_back(file.mode == kLinkMode ? "link " + path + ' ' + file.content : "file " + path);
  if (!host.files.contains(kIncusDatabase))
    lines.emplace_back("state missing");
  else if (host.running("incus.service"))
    lines.push_back("state running\nnorthbound " + host.content(kIncusDatabase));
  else
    lines.emplace_back("state stopped");
  return TextSeen{join(lines, "\n")};
}

inline Result<transport::Outcome> set_incus_option(FakeHost& host, const SetIncusOption& action) {
  if (!host.running("incus.service")) return fail(ErrorCode::failed, "Incus does not run");
  if (!host.files.contains(host.content("/etc/ovn/key_host")))
    return fail(ErrorCode::failed, "OVN is configured to use SSL but no client key was found");
  const bool changed = host.content(kIncusDatabase) != action.value;
  host.files[kIncusDatabase].content = action.value;
  return transport::Outcome{.changed = changed, .detail = {}};
}

inline Result<transport::Outcome> restart_client(FakeHost& host, const RestartClient& action) {
  const std::string certificate = host.content(action.directory + "/cert.pem");
  if (certificate.empty()) return fail(ErrorCode::failed, "there is no certificate");
  const std::string loaded = action.settings + "certificate " + pki::sha256(certificate) + "\ntrusted-ca " +
                             pki::sha256(host.content(resources::kTrustPath)) + '\n';
  if (host.content(action.directory + "/loaded") == loaded)
    return transport::Outcome{.changed = false, .detail = {}};
  for (const std::string& unit : action.units) {
    if (!host.running(unit)) continue;
    host.units.at(unit).certificate = certificate;
    ++host.units.at(unit).starts;
  }
  host.files[action.directory + "/loaded"].content = loaded;
  return transport::Outcome{};
}

}  // namespace kiln::test
