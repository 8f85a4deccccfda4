#include "doctor/nft_ruleset.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "base/number.h"
#include "base/text.h"

namespace kiln::doctor {
namespace {

enum class NftMatch { never, perhaps, always };

struct NftRule {
  NftMatch match = NftMatch::always;
  std::string verdict;
  std::string target;  ///< of a jump or goto
};

/// A quoted string is one word, and so is a set: `{ 22, 80 }` becomes "22,80".
std::vector<std::string> nft_words(const std::string& line) {
  std::vector<std::string> words(1);
  bool in_string = false;
  bool in_set = false;
  for (const char c : line) {
    if (c == '"') in_string = !in_string;
    if (!in_string && (c == '{' || c == '}'))
      in_set = c == '{';
    else if (in_string || c != ' ')
      words.back() += c;
    else if (!in_set)
      words.emplace_back();
  }
  return words;
}

NftMatch nft_match_port(const std::string& list, int port) {
  for (const std::string& range : split(list, ',')) {
    const auto first = number_in<int>(range.substr(0, range.find('-')));
    const auto last = number_in<int>(range.substr(range.find('-') + 1));
    if (!first || !last) return NftMatch::perhaps;
    if (*first <= port && port <= *last) return NftMatch::always;
  }
  return NftMatch::never;
}

/// Judges a condition such as `ct state established,related`. Negations, named sets and maps are not
/// understood.
NftMatch nft_match(const std::string& key, const std::string& value, const IncomingConnection& connection) {
  if (value.empty() || value == "vmap" || value.find_first_of("!@&./") != std::string::npos)
    return NftMatch::perhaps;
  const auto lists = [&](const std::string& word) {
    return std::ranges::count(split(value, ','), word) > 0 ? NftMatch::always : NftMatch::never;
  };
  // Open vSwitch or the administrator may exempt tunnels from connection tracking.
  if (key == "ct state") return value.contains("untracked") ? NftMatch::perhaps : lists("new");
  if (key == "ct status" && value == "dnat") return NftMatch::never;
  if (key == "meta l4proto" || key == (connection.v6 ? "ip6 nexthdr" : "ip protocol"))
    return value.find_first_of("0123456789") == 0 ? NftMatch::perhaps : lists(connection.protocol);
  if (key == connection.protocol + " dport" || key == "th dport")
    return nft_match_port(value, connection.port);
  for (const char* other : {"icmp ", "icmpv6 ", connection.protocol == "tcp" ? "udp " : "tcp "})
    if (key.starts_with(other)) return NftMatch::never;
  return NftMatch::perhaps;
}

NftRule read_nft_rule(const std::string& line, const IncomingConnection& connection) {
  // The usual map accepts established connections and leaves new ones to the next rule.
  if (line.starts_with("ct state vmap {") && !line.contains("new") && !line.contains("untracked")) return {};
  const std::vector<std::string> words = nft_words(line);
  const auto word = [&](std::size_t at) { return at < words.size() ? words[at] : ""; };
  NftRule rule;
  for (std::size_t at = 0; at < words.size(); ++at) {
    const std::string& first = words[at];
    for (const char* verdict : {"accept", "drop", "reject", "return", "jump", "goto", "queue"})
      if (first == verdict) return {rule.match, first, word(at + 1)};
    if (first == "vmap") return {rule.match, "accept", ""};
    if (first == "counter") continue;
    const bool is_local = first.starts_with("iif") && word(at + 1) == "\"lo\"";
    const NftMatch match =
        is_local ? NftMatch::never : nft_match(first + ' ' + word(at + 1), word(at + 2), connection);
    rule.match = std::min(rule.match, match);
    if (match == NftMatch::always) at += 2;
  }
  return rule;
}

}  // namespace

NftRuleset::NftRuleset(const std::vector<std::string>& lines) {
  std::string table;
  bool is_dormant = false;
  Chain* chain = nullptr;
  for (const std::string& line : lines) {
    const std::vector<std::string> words = split(line, ' ');
    if (line.starts_with("table ") && words.size() > 2) {
      table = words[1] + ' ' + words[2];
      is_dormant = false;
    } else if (line.starts_with("chain ") && words.size() > 1) {
      chain = &chains_[table + ' ' + words[1]];
      chain->table = table;
    } else if (line == "}" || chain == nullptr) {
      chain = nullptr;
      is_dormant = is_dormant || line.starts_with("flags dormant");
    } else if (line.starts_with("type ")) {
      chain->is_input = !is_dormant && line.contains(" hook input ");
      chain->drops_by_default = line.contains("policy drop");
    } else {
      chain->rules.push_back(line);
    }
  }
}

std::vector<std::string> NftRuleset::chains_dropping(const IncomingConnection& connection) const {
  std::vector<std::string> names;
  std::map<std::string, Fate> known;
  for (const auto& [name, chain] : chains_) {
    const bool has_family = name.starts_with("inet ") || name.starts_with(connection.v6 ? "ip6 " : "ip ");
    if (!chain.is_input || !has_family) continue;
    const Fate fate = fate_in(name, connection, known);
    if (fate == Fate::dropped || (fate == Fate::returned && chain.drops_by_default)) names.push_back(name);
  }
  return names;
}

NftRuleset::Fate NftRuleset::fate_in(const std::string& name, const IncomingConnection& connection,
                                     std::map<std::string, Fate>& known) const {
  const auto [entry, is_new] = known.try_emplace(name, Fate::accepted);
  if (!is_new || !chains_.contains(name)) return entry->second;
  const Chain& chain = chains_.at(name);
  Fate best = Fate::dropped;
  for (const std::string& line : chain.rules) {
    const NftRule rule = read_nft_rule(line, connection);
    if (rule.match == NftMatch::never || rule.verdict.empty()) continue;
    Fate fate = Fate::accepted;
    if (rule.verdict == "drop" || rule.verdict == "reject") fate = Fate::dropped;
    if (rule.verdict == "return") fate = Fate::returned;
    if (rule.verdict == "jump" || rule.verdict == "goto")
      fate = fate_in(chain.table + ' ' + rule.target, connection, known);
    if (rule.verdict == "jump" && fate == Fate::returned) continue;
    best = std::max(best, fate);
    if (rule.match == NftMatch::always) return entry->second = best;
  }
  return entry->second = std::max(best, Fate::returned);
}

}  // namespace kiln::doctor
