#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "base/address.h"
#include "base/quote.h"
#include "base/text.h"
#include "base/url.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/testbeds.h"
#include "config/checks/check_provider.h"
#include "config/load.h"
#include "config/provider_files.h"
#include "engine/credentials/secret_source.h"
#include "sandbox/start.h"
#include "serve/provider.h"
#include "serve/reload.h"

namespace kiln::cli {
namespace {

std::string take_listen(Arguments& arguments, const std::string& value) {
  arguments.listen.push_back(value);
  return Endpoint::parse(value) ? "" : "`" + value + "` is not an IP address, or an IP address with a port";
}

std::string take_auth(Arguments& arguments, const std::string& value) {
  arguments.auth = value;
  return one_of(value, {"password", "ovirt-sso", "none"});
}

std::string take_compat(Arguments& arguments, const std::string& value) {
  arguments.compat = value;
  return one_of(value, {"neutron", "ovirt"});
}

config::Loaded load_for_serving(const Arguments& arguments, World& world) {
  config::Loaded loaded;
  if (arguments.sandbox && arguments.file == Arguments{}.file && !world.files.is_there(arguments.file))
    loaded.desired.emplace().cluster.name = "sandbox";
  else
    loaded = config::load(arguments.file, world.files);
  return loaded;
}

/// Returns false if the result is invalid.
bool apply_serve_options(ProviderSpec& provider, const Arguments& arguments, Screen& screen) {
  if (!arguments.listen.empty())
    provider.listen.clear();
  else if (arguments.sandbox && !config::listens_locally(provider))
    provider.listen = ProviderSpec().listen;
  for (const std::string& text : arguments.listen) {
    const Endpoint endpoint = *Endpoint::parse(text);
    provider.listen.push_back(endpoint.address.text);
    if (endpoint.port != 0) provider.port = endpoint.port;
  }
  if (!arguments.auth.empty()) provider.auth = arguments.auth;
  if (!arguments.compat.empty()) provider.compat = arguments.compat;
  Diags problems;
  config::check_provider(provider, problems);
  for (const Diag& problem : problems.all()) screen.error(problem.message, problem.help);
  return !problems.has_errors();
}

Result<serve::Secrets> provider_secrets(const ProviderSpec& provider, const FileIo& files) {
  serve::Secrets secrets;
  for (const auto& [name, user] : provider.users) {
    if (provider.auth != "password" || !user.password_hash.empty()) continue;
    KILN_TRY_ASSIGN(secrets.passwords[name],
                    engine::read_password(user.password, "the password of user " + name, files));
  }
  if (provider.auth == "ovirt-sso") {
    KILN_TRY_ASSIGN(secrets.sso_client,
                    engine::read_password(provider.sso.client_secret, "the SSO client secret", files));
  }
  return secrets;
}

Result<RemoteSpec> provider_database(const Desired& desired) {
  if (desired.connects_directly()) return desired.northbound;
  if (desired.mode() != Mode::hosts)
    return fail(ErrorCode::precondition,
                "the configuration has no northbound database: add [northbound], or use --sandbox");
  if (desired.provider.database_certificate.empty())
    return fail(ErrorCode::precondition,
                "the provider needs a client certificate for the database: set `database-certificate` and "
                "`database-private-key` in [provider]");
  RemoteSpec remote{.remotes = {},
                    .private_key = desired.provider.database_private_key,
                    .certificate = desired.provider.database_certificate,
                    .ca_cert = desired.ca.dir + "/ca.pem",
                    .places = {}};
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (node->auto_services || node->has("central"))
      remote.remotes.push_back(fmt::format("ssl:{}:{}", IpAddress::parse(node->address)->bracketed(),
                                           client_port(Database::northbound)));
  return remote;
}

std::string provider_url(const ProviderSpec& provider, const std::string& address, int port) {
  return BaseUrl{.is_https = !provider.certificate.empty(), .host = address, .port = port}.text();
}

/// Gives a sandbox what it needs to be used at once. Returns the variables for clients.
std::string prepare_for_sandbox(ProviderSpec& provider, const sandbox::Sandbox& sandbox,
                                serve::Secrets& secrets, Random& random) {
  config::fit_to_sandbox(provider);
  provider.public_url = provider.public_identity_url = "";
  std::vector<std::pair<const char*, std::string>> variables{
      {"OS_AUTH_URL", provider_url(provider, provider.listen.front(), provider.identity_port) + "/v3"},
      {"OS_REGION_NAME", provider.region},
      {"OS_USER_DOMAIN_NAME", "Default"},
      {"OS_PROJECT_DOMAIN_NAME", "Default"},
      {"KILN_SANDBOX", sandbox.directory}};
  const bool has_users = !provider.users.empty();
  if (!has_users) {
    const std::string password = hexadecimal(random.bytes(16));
    provider.users["admin"] = {
        .name = "admin", .password = {}, .password_hash = "", .role = "admin", .project = "", .places = {}};
    secrets.passwords["admin"] = Secret(password);
    variables.insert(variables.begin() + 1,
                     {{"OS_USERNAME", "admin"}, {"OS_PASSWORD", password}, {"OS_PROJECT_NAME", "admin"}});
  }
  if (!provider.certificate.empty())
    variables.emplace_back("OS_CACERT", std::filesystem::absolute(provider.certificate).string());
  std::string lines;
  for (const auto& [name, value] : variables) lines += fmt::format("export {}={}\n", name, quote(value));
  if (has_users)
    lines += "# Also set OS_USERNAME, OS_PASSWORD and OS_PROJECT_NAME for a user in [provider.users].\n";
  return lines;
}

/// The configuration's own sandbox if that runs; otherwise a new one, which `temporary` then holds.
Result<sandbox::Sandbox> provider_sandbox(const Desired& desired, const Arguments& arguments,
                                          const World& world, Screen& screen,
                                          std::optional<sandbox::TemporarySandbox>& temporary) {
  if (Result<sandbox::Sandbox> running = sandbox::find(arguments.file, world.environment);
      running && running->has_running_daemon()) {
    KILN_TRY(running->check());
    return running;
  }
  KILN_TRY_ASSIGN(const sandbox::Installation ovn,
                  choose_installation(desired.packages.ovn, arguments, world, screen));
  KILN_TRY_ASSIGN(sandbox::TemporarySandbox started, sandbox::start_temporary(ovn, world.environment));
  return temporary.emplace(std::move(started)).sandbox;
}

Result<> serve_until_stopped(config::Loaded& loaded, const ProviderSpec& in_file, const Arguments& arguments,
                             World& world, Screen& screen) {
  Desired& desired = *loaded.desired;
  ProviderSpec& provider = desired.provider;
  KILN_TRY_ASSIGN(serve::Secrets secrets, provider_secrets(provider, world.files));
  std::optional<sandbox::TemporarySandbox> temporary;
  RemoteSpec northbound;
  RemoteSpec southbound = desired.southbound;
  std::string variables;
  if (arguments.sandbox) {
    KILN_TRY_ASSIGN(const sandbox::Sandbox sandbox,
                    provider_sandbox(desired, arguments, world, screen, temporary));
    northbound.remotes = {sandbox.remote(Database::northbound)};
    southbound.remotes = {sandbox.remote(Database::southbound)};
    variables = prepare_for_sandbox(provider, sandbox, secrets, world.random);
  } else {
    KILN_TRY_ASSIGN(northbound, provider_database(desired));
  }
  if (provider.auth == "password" && provider.users.empty())
    return fail(ErrorCode::precondition, "nobody could log in: add [provider.users.NAME] with a `password`");
  const serve::ConfigurationSource source{arguments.file, arguments.networks, arguments.sandbox};
  KILN_TRY_ASSIGN(const serve::Configuration configuration,
                  serve::serving_configuration(desired, source, world.files));
  std::mutex talking;
  const auto say = [&](const std::string& line) {
    const std::lock_guard lock(talking);
    screen.talk(line + '\n');
  };
  if (provider.certificate.empty() && !config::listens_locally(provider))
    say("warning: passwords and tokens cross the network unencrypted; set `certificate` and `private-key` in "
        "[provider]");
  const auto on_ready = [&] {
    for (const std::string& address : provider.listen)
      say(fmt::format("serving the Networking API at {} and the Identity API at {}",
                      provider_url(provider, address, provider.port),
                      provider_url(provider, address, provider.identity_port)));
    const std::lock_guard lock(talking);
    screen.result(variables);
  };
  const auto audit = [&](const std::string& json) {
    if (!arguments.quiet) say(json);
  };
  serve::ProviderReload reload(configuration, loaded, in_file, source, world.files, say);
  return serve::run_provider(configuration, [&] { return reload.poll(); }, northbound, southbound,
                             std::move(secrets), {.log = say, .audit = audit, .on_ready = on_ready});
}

ExitCode run_serve(const Arguments& arguments, World& world, Screen& screen) {
  if (!arguments.release.empty() && !arguments.sandbox)
    return screen.fail(ExitCode::usage, "--ovn needs --sandbox");
  config::Loaded loaded = load_for_serving(arguments, world);
  if (!loaded.desired) {
    screen.findings(loaded.diags, loaded.sources);
    return ExitCode::invalid;
  }
  const ProviderSpec in_file = loaded.desired->provider;
  if (!apply_serve_options(loaded.desired->provider, arguments, screen)) return ExitCode::invalid;
  const Result<> served = serve_until_stopped(loaded, in_file, arguments, world, screen);
  if (served) return ExitCode::done;
  screen.error(served.error().text(), "");
  return served.error().code() == ErrorCode::precondition ? ExitCode::invalid : ExitCode::failed;
}

}  // namespace

CommandSpec serve_command() {
  return {
      .name = "serve",
      .group = CommandGroup::set_up,
      .summary = "run the network provider: a REST API for oVirt and OpenStack clients",
      .detail =
          "Serves OpenStack's Networking and Identity APIs from the northbound database, with the settings "
          "in "
          "[provider]. It runs until SIGTERM or Ctrl-C, and writes one JSON line to stderr for each change "
          "and each login. It corrects the rows of its objects when it starts, and when it reloads the "
          "keys of [provider]: on SIGHUP, and after each change of a configuration without nodes. It knows "
          "the "
          "configured switches as `kiln apply` has applied them.\n\n"
          "With --sandbox it needs no configuration. It uses the sandbox that is running or starts a "
          "temporary one, listens on "
          "loopback, and prints the OS_* variables for clients.",
      .example = "kiln serve --sandbox",
      .takes_file = true,
      .options =
          {{"--listen", "ADDRESS",
            "listen on this IP address; repeatable. ADDRESS:PORT also sets the port of the Networking API",
            nullptr, take_listen, true},
           {"--auth", "METHOD", "password, ovirt-sso, or none (only on loopback)", nullptr, take_auth},
           {"--compat", "NAME", "`neutron` (default), or `ovirt` to behave as oVirt's provider", nullptr,
            take_compat},
           {"--networks", "FILE",
            "read the configured networks from this file, which `kiln apply` writes to a node", nullptr,
            take_text<&Arguments::networks>},
           kOvn},
      .sources = "live|sandbox",
      .starts_sandbox = true,
      .run = run_serve};
}

}  // namespace kiln::cli
