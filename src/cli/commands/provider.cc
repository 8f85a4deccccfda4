#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/quote.h"
#include "base/text.h"
#include "base/toml_string.h"
#include "base/url.h"
#include "base/visible_text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/terminal.h"
#include "config/checks/check_provider.h"
#include "config/writing/toml_values.h"
#include "engine/credentials/secret_source.h"
#include "engine/provider/rows.h"
#include "engine/safety/safeguards.h"
#include "resources/provider/provider.h"
#include "resources/resources.h"
#include "serve/ovirt_engine.h"

namespace kiln::cli {
namespace {

template <std::string ProviderArguments::* kMember>
std::string take_provider_text(Arguments& arguments, const std::string& value) {
  arguments.provider.*kMember = value;
  return value.empty() ? "the value is empty" : "";
}

std::string take_engine_password(Arguments& arguments, const std::string& value) {
  InitAnswers scratch;
  if (!take_passphrase(scratch, value).empty()) return kGiveReference;
  arguments.provider.engine_password = SecretReference::parse(value);
  return "";
}

/// What a client needs.
struct ProviderAccess {
  BaseUrl networking;
  BaseUrl identity;
  std::string ca_cert;  ///< "" if kiln does not know the CA
  const ProviderUser* user = nullptr;

  std::string project() const { return user->project.empty() ? user->name : user->project; }
};

/// It asks the hosts only if the configuration leaves open which nodes are central.
Result<std::string> provider_node_address(const RunInput& desired, const Arguments& arguments, World& world,
                                          Screen& screen) {
  resources::Placement placement = resources::widest(desired);
  if (std::ranges::count(desired.provider.nodes, kCentralNodes) > 0 &&
      std::cmp_greater(placement.centrals.size(), desired.central.count)) {
    Session session(desired, world, arguments, screen);
    std::vector<std::string> problems;
    placement = resources::place(
        desired,
        engine::observe(desired, resources::probes_of(desired, {}), session.seams(), session.limits()),
        problems);
    screen.progress().clear_for_result();
  }
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (resources::runs_provider(desired, placement, node->name))
      return resources::provider_look(desired.provider, *node).address;
  return fail(ErrorCode::precondition, "no node runs the provider: check `nodes` in [provider]");
}

Result<const ProviderUser*> chosen_user(const ProviderSpec& provider, const std::string& name) {
  if (provider.auth != "password") return nullptr;
  if (!name.empty() && !provider.users.contains(name))
    return fail(ErrorCode::precondition, "there is no [provider.users." + config::toml_key(name) + ']');
  if (provider.users.empty())
    return fail(ErrorCode::precondition, "the configuration has no [provider.users.NAME]");
  const auto chosen = std::ranges::find_if(provider.users, [&](const auto& user) {
    return name.empty() ? user.second.role == "admin" : user.first == name;
  });
  return &(chosen == provider.users.end() ? provider.users.begin() : chosen)->second;
}

Result<ProviderAccess> provider_access(const RunInput& desired, const Arguments& arguments, World& world,
                                       Screen& screen) {
  const ProviderSpec& provider = desired.provider;
  KILN_TRY_ASSIGN(const ProviderUser* const user, chosen_user(provider, arguments.provider.user));
  if (const auto networking = BaseUrl::parse(provider.public_url),
      identity = BaseUrl::parse(provider.public_identity_url);
      networking && identity)
    return ProviderAccess{.networking = *networking, .identity = *identity, .ca_cert = "", .user = user};
  const bool is_deployed = !provider.nodes.empty();
  std::string host = provider.host;
  if (host.empty() && is_deployed) {
    KILN_TRY_ASSIGN(host, provider_node_address(desired, arguments, world, screen));
  }
  if (host.empty()) host = provider.listen.front();
  if (host == "0.0.0.0" || host == "::") host = "localhost";
  const bool is_https = is_deployed || !provider.certificate.empty();
  return ProviderAccess{
      .networking = {.is_https = is_https, .host = host, .port = provider.port},
      .identity = {.is_https = is_https, .host = host, .port = provider.identity_port},
      .ca_cert = is_deployed && provider.certificate.empty() ? desired.ca.dir + "/ca.pem" : "",
      .user = user};
}

/// A word of the shell that reads a password as engine::read_password() does.
std::string shell_reference(const SecretReference& secret) {
  using enum SecretReference::Source;
  const SecretReference::Source source = secret.source;
  const char* const reader = source == environment ? "printenv" : source == file ? "cat --" : "sh -c";
  return fmt::format(R"sh("$({} {} | sed "1s/^$(printf '\357\273\277')//; s/$(printf '\r')*\$//")")sh",
                     reader, quote(secret.value));
}

Result<std::string> client_settings(const Desired& desired, const ProviderAccess& access,
                                    const Arguments& arguments, const World& world) {
  const ProviderSpec& provider = desired.provider;
  std::vector<std::pair<std::string, std::string>> auth;
  std::vector<std::pair<std::string, std::string>> others{{"region_name", provider.region}};
  if (!access.ca_cert.empty()) others.emplace_back("cacert", access.ca_cert);
  if (provider.auth == "none") {
    auth = {{"endpoint", access.networking.text()}};
    others.emplace_back("auth_type", "none");
  } else {
    auth = {{"auth_url", access.identity.text() + "/v3"},
            {"user_domain_name", "Default"},
            {"project_domain_name", "Default"}};
    const std::string name = access.user != nullptr            ? access.user->name
                             : arguments.provider.user.empty() ? provider.sso.user
                                                               : arguments.provider.user;
    if (!name.empty()) auth.emplace_back("username", name);
    auth.emplace_back("project_name", access.user != nullptr ? access.project() : "tenant");
  }
  const bool has_reference = access.user != nullptr && !access.user->password.value.empty();
  if (arguments.show_password && has_reference) {
    KILN_TRY_ASSIGN(const Secret password,
                    engine::read_password(access.user->password, "the password of user " + access.user->name,
                                          world.files));
    auth.emplace_back("password", password.reveal());
  }
  std::string text;
  if (arguments.clouds_yaml) {
    text = "clouds:\n  " + toml_string(desired.cluster.name) + ":\n    auth:\n";
    for (const auto& [key, value] : auth) text += "      " + key + ": " + toml_string(value) + '\n';
    for (const auto& [key, value] : others) text += "    " + key + ": " + toml_string(value) + '\n';
    return text + (provider.auth == "none" || (arguments.show_password && has_reference)
                       ? ""
                       : "# The password is not included.\n");
  }
  auth.insert(auth.end(), others.begin(), others.end());
  for (auto& [key, value] : auth) {
    std::ranges::transform(key, key.begin(),
                           [](char c) { return c == '_' ? c : static_cast<char>(c - 'a' + 'A'); });
    text += "export OS_" + key + '=' + quote(value) + '\n';
  }
  if (!has_reference && provider.auth != "none")
    text += "# Also set OS_PASSWORD, and OS_USERNAME if it is missing.\n";
  if (has_reference && !arguments.show_password)
    text += "export OS_PASSWORD=" + shell_reference(access.user->password) + '\n';
  return text;
}

Result<std::string> register_with_engine(const Desired& desired, const ProviderAccess& access,
                                         const ProviderArguments& given, const World& world) {
  const ProviderSpec& provider = desired.provider;
  const std::string& host = access.networking.host;
  if ((host == "localhost" || host.starts_with("127.") || host == "::1") && provider.host.empty() &&
      provider.public_url.empty())
    return fail(ErrorCode::precondition,
                "set `host` in [provider] to the name by which the engine reaches the provider");
  serve::OvirtEngine engine{
      .url = given.engine, .ca_cert = given.engine_ca, .user = given.engine_user, .password = {}};
  while (engine.url.ends_with('/')) engine.url.pop_back();
  if (engine.url.ends_with("/api")) engine.url.resize(engine.url.size() - 4);
  KILN_TRY_ASSIGN(engine.password,
                  engine::read_password(given.engine_password, "the password for the engine", world.files));
  serve::ProviderRegistration registration{.name = given.name,
                                           .url = access.networking,
                                           .identity_url = access.identity,
                                           .user = "",
                                           .password = {}};
  if (provider.auth == "ovirt-sso") {
    registration.user = engine.user;
    registration.password = Secret(std::string(engine.password.reveal()));
  } else if (access.user != nullptr) {
    if (access.user->password.value.empty())
      return fail(ErrorCode::precondition,
                  "user " + access.user->name +
                      " has only a `password-hash`: choose a user with a `password` with --user");
    registration.user = access.user->name;
    KILN_TRY_ASSIGN(registration.password,
                    engine::read_password(access.user->password, "the password of user " + registration.user,
                                          world.files));
  }
  KILN_TRY_ASSIGN(const bool is_new, serve::register_provider(engine, registration));
  std::string text = fmt::format("{} the provider `{}` at {}\n", is_new ? "registered" : "updated",
                                 given.name, registration.url.text());
  if (provider.compat != "ovirt") text += "The engine expects compat = \"ovirt\" in [provider].\n";
  if (!access.networking.is_https) return text;
  return text + fmt::format(
                    "\nUnless the engine trusts the provider's CA already, copy {} to the engine's host as "
                    "kiln-ca.pem, and run there:\n"
                    "  keytool -importcert -noprompt -alias {} -file kiln-ca.pem -keystore "
                    "/var/lib/ovirt-engine/external_truststore -storepass changeit\n",
                    access.ca_cert.empty() ? "its certificate" : access.ca_cert, quote(given.name));
}

/// Where `kiln serve --sandbox` listens.
ProviderSpec as_served_in_sandbox(ProviderSpec provider) {
  if (!config::listens_locally(provider)) provider.listen = ProviderSpec().listen;
  provider.nodes.clear();
  provider.host = provider.public_url = provider.public_identity_url = "";
  return provider;
}

std::string differences_text(const std::vector<serve::Difference>& differences) {
  std::string text;
  for (const serve::Difference& one : differences) {
    text += visible_text(one.subject()) + '\n';
    for (const std::string& change : one.changes) text += "  " + visible_text(change) + '\n';
    if (!one.obstacle.empty()) text += "  cannot be corrected: " + visible_text(one.obstacle) + '\n';
  }
  return text;
}

ExitCode sync_provider(const Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  const RunInput& desired = wanted.desired;
  Session session(desired, world, arguments, screen);
  auto read = engine::read_provider_differences(desired, session.seams(), session.limits());
  screen.progress().clear_for_result();
  if (!read)
    return screen.fail(ExitCode::failed, "cannot compare the rows: " + read.error().text(), kUnchanged);
  if (!*read || (*read)->differences.empty()) {
    // New objects then get the rows of this release.
    if (*read && !arguments.check)
      if (const Result<> written = engine::correct_provider_rows(desired, std::move(**read), true,
                                                                 session.seams(), session.limits());
          !written)
        return screen.fail(ExitCode::failed, "cannot update the settings: " + written.error().text(),
                           "run `kiln provider sync` again");
    screen.result(*read ? "No changes. The rows of the network provider match its objects.\n"
                        : "No changes. The database has no objects of the network provider.\n");
    return ExitCode::done;
  }
  serve::Reconciliation& found = **read;
  screen.result(differences_text(found.differences));
  const auto count_with = [&](auto has) {
    return static_cast<std::size_t>(std::ranges::count_if(found.differences, has));
  };
  const std::size_t stuck = count_with([](const serve::Difference& one) { return !one.obstacle.empty(); });
  const std::size_t changed = count_with([](const serve::Difference& one) { return !one.changes.empty(); });
  const std::string objects = count_of(changed, "object", "objects");
  if (changed > 0) {
    const bool is_only_outdated = std::ranges::all_of(found.differences, &serve::Difference::is_outdated);
    if (is_only_outdated) screen.result("These rows work. They are as an earlier release wrote them.\n");
    if (arguments.check) return is_only_outdated ? ExitCode::done : ExitCode::pending;
    if (engine::needs_apply(desired, found))
      return screen.fail(ExitCode::failed, "the configuration has other gateway nodes than the servers use",
                         "run `kiln apply`, which prepares the nodes before it moves the gateways");
    if (found.replaces_settings)
      screen.result(
          "The servers use another configuration. They will follow this one until they restart or reload.\n");
    Terminal terminal(wanted, arguments, world, screen);
    const Result<Plan> judged = engine::judge_corrections(desired, found, session.seams(), session.limits());
    screen.progress().clear_for_result();
    if (!judged)
      return screen.fail(ExitCode::failed, "cannot find the losses: " + judged.error().text(), kUnchanged);
    if (const auto refusal = engine::check_losses(*judged)) return terminal.end(*refusal);
    for (const Loss& loss : judged->losses) screen.result(visible_text("! " + loss.text()) + '\n');
    for (const std::string& warning : judged->warnings) screen.result(visible_text("! " + warning) + '\n');
    if (!arguments.auto_approve && !terminal.agrees_to("Correct the rows of " + objects + "? [y/N] "))
      return ExitCode::gate_closed;
    const Result<> written = engine::correct_provider_rows(desired, std::move(found), !arguments.auto_approve,
                                                           session.seams(), session.limits());
    screen.progress().clear_for_result();
    if (!written)
      return screen.fail(
          written.error().code() == ErrorCode::precondition ? ExitCode::stale : ExitCode::failed,
          "cannot correct the rows: " + written.error().text(), "run `kiln provider sync` again");
    screen.result("Corrected the rows of " + objects + ".\n");
  }
  if (stuck == 0) return ExitCode::done;
  return screen.fail(ExitCode::failed,
                     "the rows of " + count_of(stuck, "object", "objects") + " cannot be corrected",
                     "restore what is missing, or delete these objects");
}

ExitCode run_provider_command(const Arguments& arguments, World& world, Screen& screen) {
  const ProviderArguments& given = arguments.provider;
  const bool registers = arguments.word == "register";
  const char* const wrong = !given.engine.starts_with("https://")
                                ? "--engine must be a URL such as https://HOST/ovirt-engine"
                            : given.engine_user.empty()           ? "--engine-user is missing"
                            : given.engine_password.value.empty() ? "--engine-password is missing"
                                                                  : nullptr;
  if (registers && arguments.sandbox)
    return screen.fail(ExitCode::usage,
                       "`kiln provider register` does not take --sandbox: it changes a real oVirt engine");
  if (registers && wrong != nullptr) return screen.fail(ExitCode::usage, wrong, "see `kiln provider --help`");
  std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  if (arguments.word == "sync") return sync_provider(*wanted, arguments, world, screen);
  if (wanted->whole) wanted->desired.provider = as_served_in_sandbox(wanted->whole->provider);
  const Result<ProviderAccess> access = provider_access(wanted->desired, arguments, world, screen);
  const Result<std::string> text = !access     ? std::unexpected(access.error())
                                   : registers ? register_with_engine(wanted->desired, *access, given, world)
                                               : client_settings(wanted->desired, *access, arguments, world);
  if (!text)
    return screen.fail(text.error().code() == ErrorCode::precondition ? ExitCode::invalid : ExitCode::failed,
                       text.error().text());
  screen.result(*text);
  return ExitCode::done;
}

}  // namespace

CommandSpec provider_command() {
  return {.name = "provider",
          .group = CommandGroup::set_up,
          .summary = "connect clients or an oVirt engine to the provider, or correct its rows",
          .detail =
              "`env` prints the OS_* variables for OpenStack clients. They read the password from where the "
              "configuration does.\n\n"
              "`register` adds the provider to an oVirt engine, or updates the one with that name. It needs "
              "curl.\n\n"
              "`sync` shows the rows that differ from the provider's objects and this configuration, and "
              "corrects them after approval. It also brings the rows of an earlier release up to date.",
          .example = "kiln provider env --user admin",
          .takes_file = true,
          .options = {{"--user", "NAME", "the user of the provider (default: the first admin)", nullptr,
                       take_provider_text<&ProviderArguments::user>},
                      {"--clouds-yaml", "", "env: print a clouds.yaml instead", &Arguments::clouds_yaml},
                      {"--show-password", "", "env: include the password itself", &Arguments::show_password},
                      {"--engine", "URL", "register: the engine, such as https://HOST/ovirt-engine", nullptr,
                       take_provider_text<&ProviderArguments::engine>},
                      {"--engine-user", "USER", "register: an administrator, such as admin@ovirt@internalsso",
                       nullptr, take_provider_text<&ProviderArguments::engine_user>},
                      {"--engine-password", "REF",
                       "register: where to read that password: env:NAME, file:PATH or command:COMMAND",
                       nullptr, take_engine_password},
                      {"--engine-ca", "FILE", "register: the engine's CA (default: the system's CAs)",
                       nullptr, take_provider_text<&ProviderArguments::engine_ca>},
                      {"--name", "NAME", "register: the provider's name in the engine (default: kiln)",
                       nullptr, take_provider_text<&ProviderArguments::name>},
                      {"--check", "", "sync: only show the differences, and exit with 2 if there are any",
                       &Arguments::check},
                      kAutoApprove,
                      kAllowLoss},
          .sources = "live|sandbox",
          .verbs = "env|register|sync",
          .run = run_provider_command};
}

}  // namespace kiln::cli
