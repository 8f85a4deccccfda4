#include "match/near_field.h"

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/lower_case.h"
#include "base/text.h"
#include "match/expression.h"
#include "match/fields.h"
#include "match/problem.h"

namespace kiln::match {
namespace {

using Synonyms = std::map<std::string_view, std::string_view>;

/// Whole names from ovs-ofctl, nftables, tcpdump and Wireshark.
const Synonyms kOtherNames{
    {"true", "1"},
    {"any", "1"},
    {"all", "1"},
    {"false", "0"},
    {"in_port", "inport"},
    {"out_port", "outport"},
    {"dl_src", "eth.src"},
    {"dl_dst", "eth.dst"},
    {"dl_type", "eth.type"},
    {"dl_vlan", "vlan.vid"},
    {"nw_src", "ip4.src"},
    {"nw_dst", "ip4.dst"},
    {"nw_proto", "ip.proto"},
    {"nw_ttl", "ip.ttl"},
    {"tp_src", "tcp.src"},
    {"tp_dst", "tcp.dst"},
    {"sport", "tcp.src"},
    {"dport", "tcp.dst"},
    {"src", "ip4.src"},
    {"dst", "ip4.dst"},
    {"port", "tcp.dst"},
    {"proto", "ip.proto"},
    {"protocol", "ip.proto"},
    {"vlan", "vlan.vid"},
    {"ip.src", "ip4.src"},
    {"ip.dst", "ip4.dst"},
    {"ip4.proto", "ip.proto"},
    {"ip6.proto", "ip.proto"},
    {"ip4.ttl", "ip.ttl"},
    {"ip6.ttl", "ip.ttl"},
    {"icmp.type", "icmp4.type"},
    {"icmp.code", "icmp4.code"},
    {"ping", "icmp"},
    {"ssh", "tcp.dst == 22"},
    {"http", "tcp.dst == 80"},
    {"https", "tcp.dst == 443"},
    {"dns", "udp.dst == 53"},
    {"dhcp", "udp.dst == 67"},
};

/// Other words for the parts before and after the dot.
const Synonyms kOtherParts{
    {"ipv4", "ip4"},    {"ipv6", "ip6"},        {"icmpv4", "icmp4"},    {"icmpv6", "icmp6"},
    {"ether", "eth"},   {"mac", "eth"},         {"sport", "src"},       {"dport", "dst"},
    {"srcport", "src"}, {"dstport", "dst"},     {"src_port", "src"},    {"dst_port", "dst"},
    {"port", "dst"},    {"saddr", "src"},       {"daddr", "dst"},       {"addr", "dst"},
    {"source", "src"},  {"dest", "dst"},        {"destination", "dst"}, {"protocol", "proto"},
    {"id", "vid"},      {"established", "est"}, {"related", "rel"},     {"invalid", "inv"},
    {"reply", "rpl"},
};

std::string translated(const Synonyms& synonyms, const std::string& word) {
  const auto found = synonyms.find(word);
  return found == synonyms.end() ? word : std::string(found->second);
}

/// OVN adds internal fields in most releases, and their names differ from existing ones by only a few
/// letters.
bool is_internal(std::string_view name) {
  return name.starts_with("flags.") || name.starts_with("ct_mark.") || name.starts_with("ct_label.") ||
         name.starts_with("__");
}

/// Returns the text that the user probably meant, or an empty string.
std::string intended_field(std::string_view written) {
  std::string name = lower_case(written);
  if (find_field(name)) return name;
  if (kOtherNames.contains(name)) return translated(kOtherNames, name);
  std::string dotted = name;
  if (const std::size_t separator = name.find_first_of("._"); separator == std::string::npos)
    dotted = translated(kOtherParts, name);
  else
    dotted = translated(kOtherParts, name.substr(0, separator)) + '.' +
             translated(kOtherParts, name.substr(separator + 1));
  if (find_field(dotted)) return dotted;
  if (kOtherNames.contains(dotted)) return translated(kOtherNames, dotted);
  std::vector<std::string> names;
  for (const Field& field : all_fields()) names.emplace_back(field.name);
  const std::vector<std::string> near = near_names(name, names);
  return near.empty() ? "" : near.front();
}

}  // namespace

Problem unknown_field(std::string_view name, Range range) {
  // OVN parses these, but ovn-controller crashes when it turns the match into flows.
  if (name == "icmp4.frag_mtu" || name == "icmp6.frag_mtu")
    return {.range = range,
            .message = "action-only field `" + std::string(name) + '`',
            .help = "remove the test; it makes ovn-controller crash"};
  Problem problem{.range = range, .message = "unknown field `" + std::string(name) + '`'};
  const std::string intended = intended_field(name);
  problem.help = intended.empty() ? "compare it with the fields that ovn-sb(5) lists for your OVN release"
                                  : "did you mean `" + intended + "`?";
  if (intended.empty() || is_internal(name)) problem.kind = Problem::Kind::unverified;
  return problem;
}

}  // namespace kiln::match
