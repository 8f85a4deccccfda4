#include "serve/reload.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <utility>

#include "config/provider_files.h"

namespace kiln::serve {
namespace {

std::atomic<bool> has_hung_up = false;

void note_hang_up(int /*signal*/) {
  has_hung_up = true;
}

/// Whether stderr is a terminal, and whether it is that of this session. Both end with the session.
std::pair<bool, bool> terminal_state() {
  return {::isatty(STDERR_FILENO) != 0, ::tcgetpgrp(STDERR_FILENO) != -1};
}

/// `running`, with the keys of `next` that need no restart.
ProviderSpec with_reloadable_keys(ProviderSpec running, const ProviderSpec& next) {
  running.physnets = next.physnets;
  running.gateway_nodes = next.gateway_nodes;
  running.availability_zones = next.availability_zones;
  running.requested_chassis = next.requested_chassis;
  running.indirect_snat = next.indirect_snat;
  running.shared_networks = next.shared_networks;
  running.external_networks = next.external_networks;
  running.defaults = next.defaults;
  running.quotas = next.quotas;
  running.limits.max_mtu = next.limits.max_mtu;
  return running;
}

std::string keys_that_need_restart(const ProviderSpec& provider) {
  return config::provider_toml(with_reloadable_keys(provider, {}));
}

std::int64_t modification_time(const std::string& path) {
  struct stat status{};
  return ::stat(path.c_str(), &status) == 0 ? status.st_mtime : 0;
}

}  // namespace

Result<Configuration> serving_configuration(const Desired& desired, const ConfigurationSource& source,
                                            const FileIo& files) {
  if (source.networks.empty())
    return Configuration{.provider = desired.provider, .networks = config::provider_networks(desired)};
  KILN_TRY_ASSIGN(std::string networks, files.read(source.networks));
  return Configuration{
      .provider = desired.provider,
      .networks = std::move(networks),
      .written = std::max(modification_time(source.file), modification_time(source.networks))};
}

ProviderReload::ProviderReload(Configuration running, const config::Loaded& loaded,
                               const ProviderSpec& in_file, const ConfigurationSource& source,
                               const FileIo& files, std::function<void(const std::string&)> log)
    : running_(std::move(running)),
      cluster_(loaded.desired->cluster.name),
      northbound_(loaded.desired->northbound),
      fixed_keys_(keys_that_need_restart(in_file)),
      source_(source),
      files_(files),
      log_(std::move(log)) {
  if (loaded.desired->nodes.empty() && source.networks.empty()) previous_ = loaded_ = loaded.sources;
  if (std::signal(SIGHUP, note_hang_up) != SIG_IGN && terminal_state().first) terminal_ = terminal_state();
}

/// A file must stay the same for one poll, so that none is read while it is being written.
bool ProviderReload::files_have_changed() {
  std::map<std::string, std::string> now;
  for (const auto& [path, text] : loaded_)
    now[path] = files_.read_start(path, std::string::npos, FileIo::Takes::regular_files).value_or(text);
  if (now != std::exchange(previous_, now) || now == loaded_) return false;
  loaded_ = std::move(now);
  return true;
}

Result<Configuration> ProviderReload::read() {
  config::Loaded loaded = config::load(source_.file, files_);
  if (!loaded.desired) return fail(ErrorCode::malformed, "it has errors; run `kiln validate`");
  Desired& desired = *loaded.desired;
  if (desired.cluster.name != cluster_ || desired.northbound.remotes != northbound_.remotes)
    return fail(ErrorCode::precondition, "the cluster or its database has changed; restart the server");
  if (!loaded_.empty()) loaded_.merge(loaded.sources);
  if (keys_that_need_restart(desired.provider) != fixed_keys_)
    log_("some changes in [provider], such as those of users, addresses and limits, need a restart");
  desired.provider = with_reloadable_keys(running_.provider, desired.provider);
  if (source_.in_sandbox) config::fit_to_sandbox(desired.provider);
  return serving_configuration(desired, source_, files_);
}

std::optional<Configuration> ProviderReload::poll() {
  const bool is_signalled = has_hung_up.exchange(false);
  // A shell may pass the signal on a moment before its terminal closes.
  was_signalled_ = was_signalled_ || is_signalled;
  if (was_signalled_ && terminal_ && terminal_ != terminal_state()) {
    terminal_.reset();
    ::kill(::getpid(), SIGTERM);
    return std::nullopt;
  }
  if (!is_signalled && !files_have_changed()) return std::nullopt;
  Result<Configuration> next = read();
  log_(next ? "reloaded the configuration" : "keeping the previous configuration: " + next.error().text());
  if (!next) return std::nullopt;
  return running_ = std::move(*next);
}

}  // namespace kiln::serve
