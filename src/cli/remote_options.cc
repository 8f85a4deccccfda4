#include "cli/remote_options.h"

#include <algorithm>

#include "base/text.h"
#include "ovsdb/remote.h"

namespace kiln::cli {

std::string take_northbound(Arguments& arguments, const std::string& value) {
  for (const std::string& text : split(value, ',')) {
    const Result<ovsdb::Remote> remote = ovsdb::Remote::parse(trim(text));
    if (!remote) return '`' + text + "` is not a valid remote: " + remote.error().text();
    arguments.northbound.remotes.push_back(config::absolute_remote(remote->text(), ""));
  }
  return value.empty() ? "the remote is empty" : "";
}

std::string why_tls_files_are_missing(const RemoteSpec& remote) {
  const bool uses_tls =
      std::ranges::any_of(remote.remotes, [](const auto& text) { return text.starts_with("ssl:"); });
  const bool has_files =
      !remote.private_key.empty() && !remote.certificate.empty() && !remote.ca_cert.empty();
  return uses_tls && !has_files ? "an ssl: remote needs --private-key, --certificate and --ca-cert" : "";
}

}  // namespace kiln::cli
