#include "resources/bgp/seen.h"

#include <algorithm>

#include "base/address.h"
#include "base/number.h"
#include "base/text.h"

namespace kiln::resources {
namespace {

/// Those of a line; "" beyond its end.
class Words {
 public:
  explicit Words(std::string line) {
    std::ranges::replace_if(line, [](char c) { return c == '\t' || c == ','; }, ' ');
    words_ = words_of(line);
  }
  std::size_t size() const { return words_.size(); }
  std::string operator[](std::size_t at) const { return at < words_.size() ? words_[at] : ""; }
  std::string after(std::string_view word) const {
    return (*this)[static_cast<std::size_t>(std::ranges::find(words_, word) - words_.begin()) + 1];
  }

 private:
  std::vector<std::string> words_;
};

void read_route(const Words& words, VrfSeen& seen) {
  constexpr const char* kOvnRouteProtocol = "84";  // RTPROT_OVN
  if (words.after("proto") == kOvnRouteProtocol) {
    seen.advertised.insert(words[2]);  // behind its type
    return;
  }
  seen.is_used = true;
  int hops = 0;
  for (std::size_t at = 2; at < words.size(); ++at)
    if ((words[at - 1] == "via" || words[at - 2] == "via") && words[at + 1] == "dev") {
      seen.next_hops.emplace(words[at + 2], words[at]);
      ++hops;
    }
  seen.learned += hops > 0;
  seen.multipath += hops > 1;
}

/// ip-route(8) omits the length of a host route, and calls a default route "default".
std::string as_ip_route_shows(const std::string& prefix) {
  if (prefix.ends_with("/0")) return "default";
  return prefix.ends_with(prefix.contains(':') ? "/128" : "/32") ? prefix.substr(0, prefix.find('/'))
                                                                 : prefix;
}

/// `show protocols all`, then `show bfd sessions`. A protocol is "kiln_eth2", and whom it has taken
/// "kiln_eth2_1".
std::vector<BgpSession> sessions_of_bird(const std::vector<std::string>& lines) {
  std::vector<BgpSession> sessions;
  bool is_ours = false;
  for (const std::string& line : lines) {
    const Words words(line);
    if (!line.empty() && !line.starts_with(' ')) {
      is_ours = line.starts_with("kiln_") && words[1] == "BGP";
      if (is_ours)
        sessions.push_back({.veth = 'v' + split(words[0], '_')[1] + "-bgp",
                            .since = words[4].substr(0, words[4].find('.'))});
      for (BgpSession& session : sessions)
        if (session.veth == words[1] && session.peer == words[0]) session.bfd = words[2];
    }
    if (!is_ours) continue;
    BgpSession& session = sessions.back();
    if (line.contains("BGP state:")) session.state = words[2];
    if (line.contains("Neighbor address:")) session.peer = words[2].substr(0, words[2].find('%'));
    if (line.contains("Last error:")) session.error = trim(line.substr(line.find(':') + 1));
    if (words[0] == "Routes:") session.received += number_in<unsigned>(words[1]).value_or(0);
  }
  return sessions;
}

/// `show bgp neighbors`: "BGP neighbor on veth2-bgp: fe80::91, …".
std::vector<BgpSession> sessions_of_frr(const std::vector<std::string>& lines) {
  std::vector<BgpSession> sessions;
  for (const std::string& line : lines) {
    const Words words(line);
    if (line.starts_with("BGP neighbor on "))
      sessions.push_back(
          {.veth = words[3].substr(0, words[3].find(':')), .peer = words[4].contains(':') ? words[4] : ""});
    if (line.starts_with("BGP neighbor is ")) sessions.push_back({.veth = {}, .peer = words[3]});
    if (sessions.empty()) continue;
    BgpSession& session = sessions.back();
    if (words[0] == "Description:") session.veth = words[1];
    if (line.contains("BGP state = ")) {
      session.state = words[3];
      if (line.contains(" for ")) session.since = words.after("for") + " ago";
    }
    if (line.contains("Last reset ") && line.contains(','))
      session.error = trim(line.substr(line.find(',') + 1));
    if (words[0] == "Status:") session.bfd = words[1];
    if (words[1] == "accepted") session.received += number_in<unsigned>(words[0]).value_or(0);
  }
  return sessions;
}

}  // namespace

VrfSeen read_vrf(const std::string& text) {
  VrfSeen seen;
  for (const std::string& line : split(text, '\n')) {
    const Words words(line);
    if (line == "kernel lacks vrf") seen.possible = false;
    if (line == "rule l3mdev") ++seen.rules;
    if (line == "rule table") seen.is_used = true;
    if (words[0] == "vrf") seen.tables[words[1]] = words[2];
    if (words[0] == "default" && words.size() == 2) seen.default_links.insert(words[1]);
    if (words[0] == "route") read_route(words, seen);
  }
  return seen;
}

bool BgpSession::is_over_limit() const {
  return !is_established() &&
         (error.contains("limit exceeded") || error.contains("Maximum Number of Prefixes") ||
          error.contains("prefix count"));
}

std::string BgpSession::label(const std::string& interface) const {
  return (peer.empty() || peer.starts_with("fe80:") ? "on " : "with " + peer + " on ") + interface;
}

BgpSession BgpSeen::of(const BgpLink& link) const {
  BgpSession best{.veth = link.veth, .state = "Passive"};
  for (const BgpSession& session : sessions)
    if (session.veth == link.veth && !best.is_established() &&
        (best.peer.empty() || session.is_established()))
      best = session;
  return best;
}

std::vector<BgpSession> BgpSeen::all_of(const BgpLink& link) const {
  if (link.numbered_peers.empty())
    return {sessions.empty() ? BgpSession{.veth = link.veth, .state = "unknown"} : of(link)};
  std::vector<BgpSession> all;
  for (const BgpPeerSpec& peer : link.numbered_peers) {
    const auto found = std::ranges::find_if(sessions, [&](const BgpSession& session) {
      return session.veth == link.veth && normal_words(session.peer) == peer.address;
    });
    all.push_back(found != sessions.end()
                      ? *found
                      : BgpSession{.veth = link.veth, .peer = peer.address, .state = "unknown"});
  }
  return all;
}

BgpSeen read_bgp(const std::string& daemon, const std::string& text) {
  BgpSeen seen;
  std::vector<std::string> said;
  for (const std::string& line : split(text, '\n')) {
    const std::string rest = line.substr(line.find(' ') + 1);
    if (line.starts_with("file ")) seen.file = rest;
    if (line.starts_with("line ")) seen.lines.push_back(rest);
    if (line.starts_with("password ")) seen.password = Words(rest)[0];
    if (line.starts_with("says ")) said.push_back(rest);
    if (line.starts_with("exports ")) seen.exported.insert(as_ip_route_shows(rest));
    // Without its protocol for the table BIRD has sessions, and no routes.
    if (line == "unread" || (line.starts_with("says kernel") && Words(rest)[3] == "down")) seen.unread = true;
  }
  seen.sessions = daemon == "bird" ? sessions_of_bird(said) : sessions_of_frr(said);
  return seen;
}

std::optional<VrfSeen> vrf_on(const Facts& facts, const NodeSpec& node) {
  const auto* seen = facts.seen<TextSeen>(node.name, VrfLook{node.bgp.vrf.value_or(0)});
  return seen ? std::optional(read_vrf(seen->text)) : std::nullopt;
}

std::optional<BgpSeen> bgp_on(const Facts& facts, const HostName& host, const std::string& daemon) {
  const auto* seen = facts.seen<TextSeen>(host, BgpLook{daemon});
  return seen ? std::optional(read_bgp(daemon, seen->text)) : std::nullopt;
}

bool has_session(const Facts& facts, const HostName& host, const std::string& daemon) {
  const auto seen = bgp_on(facts, host, daemon);
  return seen && std::ranges::any_of(seen->sessions, &BgpSession::is_established);
}

}  // namespace kiln::resources
