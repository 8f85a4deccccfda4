#include "transport/login_throttle.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "base/text.h"

namespace kiln::transport {
namespace {

/// How often a waiting thread checks whether the command was interrupted.
constexpr Duration kThrottlePoll{50};

constexpr std::string_view kBeforeKeyExchange = "kex_exchange_identification: ";

/// Whether the connection went through ProxyJump or ProxyCommand. Then two ssh processes report the failure,
/// and the second does not know the address of its server.
bool was_proxied(const std::string& ssh_output) {
  return ssh_output.contains("UNKNOWN port 65535") ||
         ssh_output.find(kBeforeKeyExchange) != ssh_output.rfind(kBeforeKeyExchange);
}

/// "bastion:2222" for "admin@bastion:2222,inner".
std::string first_hop(const std::string& jump) {
  const std::string hop = jump.substr(0, jump.find(','));
  return hop.substr(hop.find_last_of('@') + 1);  // npos + 1 is 0
}

}  // namespace

Result<> LoginThrottle::log_in(const std::string& jump, const std::atomic<bool>* given_up,
                               const std::function<Result<>()>& attempt) {
  std::unique_lock lock(mutex_);
  const Queue fresh{.limit = jump.empty() ? 0 : settings_.logins, .logins = {}};
  Queue& queue = queues_.try_emplace(first_hop(jump), fresh).first->second;
  Moment not_before{};
  for (int retry = 0;; ++retry) {
    while (Moment::clock::now() < not_before || !has_room(queue)) {
      if (given_up != nullptr && *given_up) return fail(ErrorCode::timed_out, "interrupted before the login");
      finished_.wait_for(lock, kThrottlePoll);
    }
    const auto own = queue.logins.insert(queue.logins.end(), Moment::clock::now());
    lock.unlock();
    Result<> result = attempt();
    lock.lock();
    queue.logins.erase(own);
    finished_.notify_all();
    if (result || retry == settings_.retries || !was_dropped(result.error().text(), !jump.empty()))
      return result;
    // Nodes without `jump` have no limit until it turns out that the user's ssh_config has a jump host.
    if (queue.limit == 0 && was_proxied(result.error().text()))
      queue.limit = settings_.logins;
    else if (queue.limit > 1)
      queue.limit /= 2;
    not_before = Moment::clock::now() + settings_.first_pause * (1 << retry);
  }
}

bool LoginThrottle::has_room(const Queue& queue) const {
  const Moment oldest = Moment::clock::now() - settings_.longest_login;
  const auto recent = std::ranges::count_if(queue.logins, [&](Moment start) { return start > oldest; });
  return queue.limit == 0 || static_cast<std::size_t>(recent) < queue.limit;
}

bool was_dropped(const std::string& ssh_output, bool has_jump) {
  constexpr std::array<std::string_view, 8> kOtherCauses = {
      "open failed",       "Permission denied", "Host key verification failed", "timed out",
      "Could not resolve", "connect to host",   "Received disconnect",          "Unable to negotiate"};
  if (std::ranges::any_of(kOtherCauses, [&](std::string_view cause) { return ssh_output.contains(cause); }))
    return false;
  std::vector<std::string> lines = split(ssh_output, '\n');
  std::erase_if(lines, [&](const std::string& line) {
    return !line.starts_with(kBeforeKeyExchange) && !line.starts_with("Connection closed by ") &&
           !line.starts_with("Connection reset by ");
  });
  if (ssh_output.contains(kBeforeKeyExchange))
    return !lines.empty() && lines.front().starts_with(kBeforeKeyExchange);
  // Some versions of ssh do not name the phase, so a closed connection counts only behind a jump host.
  return !lines.empty() && (has_jump || was_proxied(ssh_output));
}

}  // namespace kiln::transport
