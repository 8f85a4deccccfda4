#include "resources/relay/remotes.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/address.h"
#include "base/text.h"
#include "model/certified.h"
#include "resources/context.h"
#include "resources/relay/relay.h"

namespace kiln::resources {
namespace {

constexpr std::size_t kFallbacks = 2;
/// The least number of entries for preferred relays, for each fallback entry.
constexpr std::size_t kPreference = 9;

/// FNV-1a with a final mix. It must never change, because it decides the ovn-remote of existing chassis.
std::uint64_t pairing_hash(const std::string& chassis, const std::string& server) {
  std::uint64_t hash = 0xcbf29ce484222325U;
  for (const char c : chassis + ' ' + server) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3U;
  hash = (hash ^ (hash >> 32U)) * 0x9e3779b97f4a7c15U;
  return hash ^ (hash >> 32U);
}

/// Each chassis picks other fallbacks, so that the chassis of a failed zone spread over all servers. Adding
/// or removing a server changes only the chassis that pick it.
std::vector<std::string> pick_fallbacks(const std::string& chassis, std::vector<std::string> servers) {
  std::ranges::sort(servers, {}, [&](const std::string& server) { return pairing_hash(chassis, server); });
  servers.resize(std::min(servers.size(), kFallbacks));
  return servers;
}

std::string relay_endpoint(const NodeSpec& relay) {
  return ssl_address(relay.address, kRelayPort);
}

bool is_host_reachable(const Context& context, const NodeSpec& node) {
  return !context.facts.unknown(node.name, HostLook{});
}

ChassisRemotes remotes_without_relays(const Context& context) {
  const std::string& text = context.endpoints(Database::southbound);
  const std::vector<std::string> addresses = addresses_in(text);
  std::string address = addresses.empty() ? "" : addresses.front();
  for (const NodeSpec* central : context.nodes_with("central"))
    if (const auto* raft = context.facts.seen<RaftSeen>(central->name, RaftLook{Database::southbound});
        raft != nullptr && raft->works()) {
      address = central->address;
      break;
    }
  return {.text = text, .needs = {}, .trial = {address, client_port(Database::southbound), kControllerName}};
}

/// A relay whose change is deferred holds a chassis back only if the chassis could be left without a relay.
std::vector<Need> needs_of_relays(const Context& context, const std::vector<const NodeSpec*>& listed,
                                  const std::string& current) {
  const bool one_serves =
      std::ranges::any_of(listed, [&](const NodeSpec* relay) { return relay_serves(context, *relay); });
  const bool one_is_reachable =
      std::ranges::any_of(listed, [&](const NodeSpec* relay) { return is_host_reachable(context, *relay); });
  std::vector<Need> needs;
  for (const NodeSpec* relay : listed)
    needs.push_back({relay_id(relay->name), "a relay must serve the database before a chassis uses it",
                     one_serves || current.contains(relay_endpoint(*relay)) ||
                         (one_is_reachable && !is_host_reachable(context, *relay))});
  return needs;
}

}  // namespace

ChassisRemotes chassis_remotes(const Context& context, const NodeSpec& chassis, const std::string& current) {
  std::vector<const NodeSpec*> listed;
  std::vector<const NodeSpec*> others;
  for (const NodeSpec* relay : relay_nodes(context))
    if (!relay->drained()) (relay->zone == chassis.zone ? listed : others).push_back(relay);
  if (listed.empty()) listed.swap(others);
  if (listed.empty()) return *context.cached<ChassisRemotes>([&] { return remotes_without_relays(context); });

  std::vector<std::string> candidates;
  for (const NodeSpec* relay : others) candidates.push_back(relay_endpoint(*relay));
  if (listed.size() == 1 && others.empty()) candidates = split(context.endpoints(Database::southbound), ',');
  const std::vector<std::string> fallbacks = pick_fallbacks(chassis.name, std::move(candidates));

  const std::size_t times =
      std::max<std::size_t>(1, (kPreference * fallbacks.size() + listed.size() - 1) / listed.size());
  std::vector<std::string> entries;
  for (const NodeSpec* relay : listed) entries.insert(entries.end(), times, relay_endpoint(*relay));
  entries.insert(entries.end(), fallbacks.begin(), fallbacks.end());

  for (const NodeSpec* relay : others)
    if (std::ranges::count(fallbacks, relay_endpoint(*relay)) > 0) listed.push_back(relay);
  // If none serves the database yet, a reachable one will, because the chassis waits for it.
  const NodeSpec* tried = *std::ranges::max_element(listed, {}, [&](const NodeSpec* relay) {
    return std::pair(relay_serves(context, *relay), is_host_reachable(context, *relay));
  });
  return {.text = join(entries, ","),
          .needs = needs_of_relays(context, listed, current),
          .trial = {tried->address, kRelayPort, kControllerName}};
}

bool lists_relay(const std::string& remotes) {
  return remotes.contains(':' + std::to_string(kRelayPort));
}

AttributeValue counted_remotes(const std::string& remotes) {
  std::map<std::string, int> counts;
  for (const std::string& entry : split(remotes, ',')) ++counts[normal_words(entry)];
  std::set<std::string> counted;
  for (const auto& [entry, count] : counts)
    counted.insert(count == 1 ? entry : entry + " (" + std::to_string(count) + " times)");
  return counted;
}

bool changes_relays(const Change& change) {
  const auto remote = std::ranges::find(change.attributes, kRemoteAttribute, &AttributeChange::path);
  return remote != change.attributes.end() && remote->from && remote->to &&
         (lists_relay(to_text(*remote->from)) || lists_relay(to_text(*remote->to)));
}

}  // namespace kiln::resources
