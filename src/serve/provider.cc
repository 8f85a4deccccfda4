#include "serve/provider.h"

#include <memory>
#include <utility>

#include "serve/http_server.h"
#include "serve/service.h"
#include "serve/settings_keeper.h"
#include "transport/remote_transport.h"

namespace kiln::serve {

namespace {

Result<Settings> settings_of(const Configuration& configuration) {
  KILN_TRY_ASSIGN(Settings settings, Settings::from(configuration.provider, configuration.networks));
  settings.written = configuration.written;
  return settings;
}

}  // namespace

Result<> run_provider(const Configuration& configuration,
                      const std::function<std::optional<Configuration>()>& reload,
                      const RemoteSpec& northbound, const RemoteSpec& southbound, Secrets secrets,
                      const Observers& observers) {
  KILN_TRY_ASSIGN(const Settings settings, settings_of(configuration));
  Northbound database(settings, transport::parsed_remotes(northbound), transport::tls_files_of(northbound),
                      observers.log);
  KILN_TRY(database.start());
  Accounts accounts;
  for (const auto& [name, user] : settings.provider.users) accounts.add(user, secrets.passwords[name]);
  secrets.passwords.clear();
  auto sso = settings.provider.auth == "ovirt-sso"
                 ? std::make_unique<OvirtSso>(settings.provider.sso, std::move(secrets.sso_client))
                 : nullptr;
  Service service(settings, database, accounts, std::move(sso), observers.audit);
  const auto reloaded = [&]() -> std::optional<Settings> {
    const std::optional<Configuration> changed = reload();
    if (!changed) return std::nullopt;
    Result<Settings> next = settings_of(*changed);
    if (!next) observers.log(next.error().text());
    return next ? std::optional(std::move(*next)) : std::nullopt;
  };
  SettingsKeeper keeper(database, {.northbound = northbound, .southbound = southbound}, reloaded,
                        observers.log);
  // A second server that cannot listen must not change any row.
  return run_http_server(settings.provider, service, observers.log, [&] {
    keeper.start();
    observers.on_ready();
  });
}

}  // namespace kiln::serve
