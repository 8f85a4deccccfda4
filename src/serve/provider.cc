#include "serve/provider.h"

#include <memory>
#include <utility>
#include <vector>

#include "serve/http_server.h"
#include "serve/service.h"

namespace kiln::serve {

Result<> run_provider(const ProviderSpec& provider, const std::string& networks, const RemoteSpec& northbound,
                      Secrets secrets, const Observers& observers) {
  KILN_TRY_ASSIGN(const Settings settings, Settings::from(provider, networks));
  std::vector<ovsdb::Remote> remotes;
  for (const std::string& remote : northbound.remotes) {
    KILN_TRY_ASSIGN(remotes.emplace_back(), ovsdb::Remote::parse(remote));
  }
  Northbound database(settings, std::move(remotes),
                      {.private_key = northbound.private_key,
                       .certificate = northbound.certificate,
                       .ca_cert = northbound.ca_cert},
                      observers.log);
  KILN_TRY(database.start());
  Accounts accounts;
  for (const auto& [name, user] : settings.provider.users) accounts.add(user, secrets.passwords[name]);
  secrets.passwords.clear();
  auto sso = settings.provider.auth == "ovirt-sso"
                 ? std::make_unique<OvirtSso>(settings.provider.sso, std::move(secrets.sso_client))
                 : nullptr;
  Service service(settings, database, accounts, std::move(sso), observers.audit);
  return run_http_server(settings.provider, service, observers.log, observers.on_ready);
}

}  // namespace kiln::serve
