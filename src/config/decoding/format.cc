#include "config/decoding/format.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <vector>

#include "base/address.h"
#include "base/bit_rate.h"
#include "base/idna.h"
#include "base/ip.h"
#include "base/lower_case.h"
#include "base/number.h"
#include "base/text.h"
#include "base/time_span.h"
#include "base/utf8.h"
#include "base/visible_text.h"
#include "config/decoding/column_formats.h"
#include "model/certified.h"
#include "model/id.h"
#include "model/logging.h"
#include "ovsdb/remote.h"

namespace kiln::config {
namespace {

using Normal = std::expected<std::string, TextProblem>;

constexpr std::string_view kLower = "abcdefghijklmnopqrstuvwxyz";
constexpr std::string_view kUpper = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
constexpr std::string_view kDigits = "0123456789";

std::unexpected<TextProblem> refuse(Format format, std::string slug, std::string why = {},
                                    std::string help = {}) {
  // A reserved name already has the right form.
  std::string expected = slug == "reserved-name" ? "an available name" : wanted(format);
  return std::unexpected(TextProblem{.slug = std::move(slug),
                                     .wanted = std::move(expected),
                                     .why = std::move(why),
                                     .help = std::move(help)});
}

bool only(std::string_view text, std::initializer_list<std::string_view> allowed) {
  return std::ranges::all_of(text, [&](char c) {
    return std::ranges::any_of(allowed,
                               [&](std::string_view set) { return set.find(c) != std::string_view::npos; });
  });
}

/// These are fewer than is_invisible() knows. With more of them, valid configurations would become invalid.
bool is_unprintable(char32_t point) {
  return is_control_character(point) || (point >= 0x200b && point <= 0x200f) ||
         (point >= 0x202a && point <= 0x202e) || (point >= 0x2060 && point <= 0x206f) || point == 0xfeff;
}
bool has_none(std::string_view text, bool (*is_refused)(char32_t)) {
  while (!text.empty())
    if (is_refused(take_character(text).point)) return false;
  return true;
}
bool printable(std::string_view text) {
  return !text.empty() && has_none(text, is_unprintable);
}
/// Like printable(), but allows the joiners that Persian, Indic scripts and emoji need after a character.
bool printable_prose(std::string_view text) {
  char32_t before = 0;
  for (std::string_view rest = text; !rest.empty();) {
    const char32_t point = take_character(rest).point;
    const bool joins = (point == 0x200c || point == 0x200d) && before >= 0x600;
    if (is_unprintable(point) && !joins) return false;
    before = point;
  }
  return !text.empty();
}
bool without_space(std::string_view text) {
  return has_none(text, is_space_character);
}

Normal label(std::string_view text) {
  if (!is_label(text)) {
    const std::string better = with_hyphens(text);
    return refuse(Format::label, "bad-name", {}, is_label(better) ? fmt::format("write `{}`", better) : "");
  }
  if (text == kController || text == kCluster)
    return refuse(Format::label, "reserved-name",
                  fmt::format("`{}` is reserved: plans use this name for {}", text,
                              text == kController ? "the local machine" : "the leader of the databases"));
  return std::string(text);
}

/// The common names of other certificates than those of chassis are "DAEMON.NODE" and "NAME.client".
Normal node_name(std::string_view text) {
  const std::vector<std::string> labels = split(text, '.');
  if (labels.size() >= 2 && (text.size() > 63 || !std::ranges::all_of(labels, is_label)))
    return refuse(Format::node_name, "bad-name");
  if (labels.size() < 2 || text.ends_with('.') || IpAddress::parse(text)) return label(text);
  if (labels.back() == "client" || std::ranges::count(daemons_with_certificate(), labels.front()) > 0)
    return refuse(Format::node_name, "reserved-name",
                  fmt::format("`{}` is reserved for the certificates of daemons and clients", text));
  return std::string(text);
}

Normal name(Format format, std::string_view text, std::size_t longest, bool slash) {
  const bool plain = !text.empty() && std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
  if ((plain || (printable(text) && without_space(text))) && text.size() <= longest && text.front() != '-' &&
      (slash || text.find('/') == std::string_view::npos))
    return std::string(text);
  return refuse(format, "bad-name");
}

bool is_link_name(std::string_view text, std::size_t longest) {
  return !text.empty() && text.size() <= longest && is_alphanumeric(text, "_.-") && text.front() != '-' &&
         text.front() != '.';
}

Normal workload_name(std::string_view text) {
  if (is_link_name(text, 13)) return std::string(text);
  if (text.contains('/') || text.starts_with('@'))
    return refuse(Format::workload_name, "bad-name", "this names a port or a port group, not a workload",
                  "in [[checks]], `ping` takes only workloads; for ports, replace it with `from`, `to` and "
                  "icmp = true");
  return refuse(Format::workload_name, "bad-name",
                "the name is used for a network namespace and for the interface `w-<name>`, and Linux limits "
                "interface names to 15 characters");
}

Normal link_name(Format format, std::string_view text) {
  if (!is_link_name(text, 15)) return refuse(format, "bad-name");
  constexpr std::array kTaken = {"br-int", "ovs-system", "ovs-netdev", "lo"};
  if (std::ranges::find(kTaken, text) != kTaken.end())
    return refuse(format, "reserved-name",
                  text == "br-int" ? "br-int is OVN's integration bridge; kiln creates it on every chassis"
                                   : "this name is reserved by Open vSwitch or Linux");
  if (format == Format::bridge_name && (text == "all" || text == "default"))
    return refuse(format, "reserved-name", "Linux does not allow an interface with this name",
                  "choose another name");
  return std::string(text);
}

Normal remote_address(std::string_view text) {
  const Result<ovsdb::Remote> remote = ovsdb::Remote::parse(text);
  if (!remote) return refuse(Format::remote, "bad-remote", remote.error().text());
  if (!printable(text)) return refuse(Format::remote, "bad-remote");
  return remote->text();
}

/// Not "any", multicast or broadcast.
bool is_host_address(const Ip& address) {
  if (address.v6) return address.value != 0 && address.value >> 120 != 0xff;
  return address.value >> 24 != 0 && address.value >> 28 < 0xe;
}

/// "192.000.002.011" as 192.0.2.11.
std::string without_leading_zeros(std::string_view text) {
  std::vector<std::string> octets = split(text, '.');
  for (std::string& octet : octets) octet.erase(0, std::min(octet.find_first_not_of('0'), octet.size() - 1));
  return join(octets, ".");
}

/// What to write instead of what is no address.
std::string help_for_ip(std::string_view text) {
  if (IpInterface::parse(text)) return "remove the prefix length";
  if (text.starts_with('[') && text.ends_with(']') && IpAddress::parse(text.substr(1, text.size() - 2)))
    return "remove the brackets";
  if (text.empty()) return "";
  if (only(text, {kDigits, "."}) && text.find("..") == std::string_view::npos && text.back() != '.' &&
      IpAddress::parse(without_leading_zeros(text)))
    return fmt::format("write {}, without leading zeros (in a range, use `{{n}}`, not `{{x}}`)",
                       without_leading_zeros(text));
  if (text.find_first_of("[$*") != std::string_view::npos && text.find(' ') == std::string_view::npos &&
      only(text.substr(0, 1), {kDigits}))
    return "in a range such as [nodes.\"n[1-3]\"], use `{n}` for the number";
  return "";
}

Normal ip(std::string_view text) {
  const auto address = Ip::parse(text);
  if (!address) return refuse(Format::ip, "bad-address", {}, help_for_ip(text));
  if (!is_host_address(*address)) return refuse(Format::ip, "bad-address", "it is not a unicast address");
  return address->text();
}

Normal interface(std::string_view text) {
  const auto parsed = text.contains('/') ? Prefix::parse(text) : std::nullopt;
  if (!parsed) {
    const auto address = IpAddress::parse(text);
    return refuse(Format::interface, "bad-address", {},
                  address ? fmt::format("add the prefix length: `{}/{}`", text, address->v6 ? 64 : 24) : "");
  }
  if (!is_host_address(parsed->address))
    return refuse(Format::interface, "bad-address", "it is not a unicast address");
  if (!parsed->address.v6 && parsed->length < 31) {
    const Number host_bits = low_bits(32 - parsed->length);
    const Number host = parsed->address.value & host_bits;
    if (host == 0 || host == host_bits)
      return refuse(Format::interface, "bad-address",
                    host == 0 ? "it is the address of the network, not of a host"
                              : "it is the broadcast address of its network");
  }
  return cidr_text(*parsed);
}

/// Twelve digits in groups of others' taste: "02AC10-FF0011", "02ac.10ff.0011".
std::optional<std::string> mac_with_colons(std::string_view text) {
  std::string mac;
  for (const char c : text) {
    if (c == '-' || c == '.') continue;
    if (mac.size() % 3 == 2) mac += ':';
    mac += c;
  }
  return normal_mac(mac);
}

/// What to write instead of an address that does not begin with a MAC; "" where that cannot be told.
std::string with_mac(const std::vector<std::string>& words) {
  std::vector<std::string> better = words;
  const auto mac = mac_with_colons(words[0]);
  if (IpAddress::parse(words[0]) && words.size() > 1 && written_mac(words[1]))
    std::swap(better[0], better[1]);
  else if (IpAddress::parse(words[0]))
    return fmt::format("put the port's MAC address first, in the same string: \"02:ac:10:ff:00:11 {}\"",
                       join(words, " "));
  else if (mac)
    better[0] = *mac;
  else
    return "";
  return fmt::format("write \"{}\"", join(better, " "));
}

/// ovn-nb(5): "router", "unknown", "dynamic [IP…]", "MAC dynamic", "MAC [IP…]".
Normal port_address(std::string_view text) {
  std::vector<std::string> words = words_of(text);
  if (words.empty()) return refuse(Format::port_address, "bad-address");
  if (words.size() == 1 && (words[0] == "router" || words[0] == "unknown")) return words[0];
  if (words[0] != "dynamic") {
    const auto mac = written_mac(words[0]);
    if (!mac)
      return refuse(Format::port_address, "bad-address",
                    fmt::format("{} is not a MAC address", in_backticks(words[0])), with_mac(words));
    if (std::stoul(mac->substr(0, 2), nullptr, 16) % 2 == 1 || *mac == "00:00:00:00:00:00")
      return refuse(
          Format::port_address, "bad-address",
          fmt::format("`{}` is not a unicast MAC address: {}", *mac,
                      *mac == "00:00:00:00:00:00" ? "it is zero" : "its first octet is odd (multicast)"));
    words[0] = *mac;
    if (words.size() == 2 && words[1] == "dynamic") return join(words, " ");
  }
  std::set<std::string> listed;
  for (std::size_t i = 1; i < words.size(); ++i) {
    auto address = ip(words[i]);
    if (!address)
      return refuse(Format::port_address, "bad-address",
                    fmt::format("{} is not the IP address of a host", in_backticks(words[i])),
                    address.error().help);
    if (words.size() > 2 && !listed.insert(*address).second)
      return refuse(Format::port_address, "bad-address", fmt::format("`{}` is listed twice", *address));
    words[i] = *address;
  }
  return join(words, " ");
}

/// ovn-nb(5), Port_Group and Address_Set: what an ACL's match can name.
Normal set_name(std::string_view text) {
  const bool fits = !text.empty() && text.size() <= 63 && is_alphanumeric(text, "_.") &&
                    kDigits.find(text.front()) == std::string_view::npos;
  if (fits) return std::string(text);
  std::string better(text);
  std::ranges::replace(better, '-', '_');
  return refuse(Format::set_name, "bad-name", {},
                better != text && set_name(better) ? fmt::format("write `{}`", better) : "");
}

/// Without bits that its length leaves out.
Normal network(Format format, std::string_view text) {
  const auto network = IpInterface::parse(text);
  if (!network) return refuse(format, "bad-address");
  if (network->network() == network->address) return network->text();
  std::string help = fmt::format("write {}/{}", network->network().text, network->prefix_length);
  if (format == Format::set_address)
    help += fmt::format(" for the network, or {} for the address", network->address.text);
  return refuse(format, "bad-address", "it has host bits set, so it is not a network address",
                std::move(help));
}

/// ovn-nb(5), Address_Set: OVN takes no network there that has bits which its length leaves out.
Normal set_address(std::string_view text) {
  if (const auto mac = written_mac(text)) return *mac;
  if (const auto address = IpAddress::parse(text)) return address->text;
  return network(Format::set_address, text);
}

Normal release(Format format, std::string_view text) {
  const std::vector<std::string> parts = split(text, '.');
  const bool is_dated = parts.size() > 1 && parts[0].size() == 2 && parts[1].size() == 2;
  const bool fits = (parts.size() == 2 || parts.size() == 3) && (is_dated || format != Format::release) &&
                    std::ranges::all_of(parts, [](const std::string& part) {
                      return !part.empty() && part.size() <= 3 && only(part, {kDigits});
                    });
  return fits ? Normal(std::string(text)) : refuse(format, "bad-value");
}

Normal host_key(std::string_view text) {
  constexpr std::string_view kPrefix = "SHA256:";
  if (text.starts_with(kPrefix) && text.size() == kPrefix.size() + 43 &&
      is_alphanumeric(text.substr(kPrefix.size()), "+/"))
    return std::string(text);
  return refuse(Format::host_key, "bad-value", {},
                "run `ssh-keygen -l -f` on the host's public key file to get the fingerprint");
}

Normal port_key(Format format, std::string_view text) {
  const std::vector<std::string> parts = split(text, '/');
  // Without a switch it is no port of the file either: who knows the ports says which one was meant.
  if (parts.size() == 1 && printable(text)) return std::string(text);
  if (parts.size() == 2 && !parts[0].empty() && !parts[1].empty()) return std::string(text);
  return refuse(format, "bad-value");
}

/// The word that was meant by one that is not in the list.
Normal no_log_word(const std::string& word, const std::string& what, const std::vector<std::string>& list) {
  const std::vector<std::string> near = near_names(word, list);
  return refuse(Format::log_level, "bad-value", fmt::format("`{}` is not a log {}", word, what),
                near.empty() ? fmt::format("the {} must be one of {}", what, join(list, ", "))
                             : fmt::format("did you mean `{}`?", near.front()));
}

/// ovs-appctl(8) takes the words in any order; here it is one, so that a wrong one can be told.
Normal log_level(std::string_view text) {
  std::vector<std::string> words = split(text, ':');
  if (words.empty() || words.size() > 3) return refuse(Format::log_level, "bad-value");
  const std::vector<std::string>& levels = log_levels();
  const std::vector<std::string>& destinations = log_destinations();
  if (std::ranges::find(levels, words.back()) == levels.end())
    return no_log_word(words.back(), "level", levels);
  const auto is_destination = [&](const std::string& word) {
    return word == kAnyModule || std::ranges::find(destinations, word) != destinations.end();
  };
  if (words.size() == 3 && !is_destination(words[1]))
    return no_log_word(words[1], "destination", destinations);
  if (words.size() == 2) words.insert(words.begin() + (is_destination(words[0]) ? 0 : 1), "any");
  if (words.size() == 1) words.insert(words.begin(), 2, "any");
  if (words[0].empty() || words[0].size() > 63 || !only(words[0], {kLower, kDigits, "_"}))
    return refuse(
        Format::log_level, "bad-value",
        "a module is a name such as `pinctrl`; `ovn-appctl vlog/list` lists the modules of a daemon");
  return join(words, ":");
}

/// kiln reads no variables in paths: the file would mean something else for each who uses it.
Normal path(std::string_view text) {
  for (const std::string_view home : {"$HOME", "${HOME}"})
    if (text == home || text.starts_with(std::string(home) + '/'))
      return refuse(Format::path, "bad-value", {}, fmt::format("write `~{}`", text.substr(home.size())));
  if (printable(text) && (!text.starts_with('~') || text == "~" || text.starts_with("~/")))
    return std::string(text);
  return refuse(Format::path, "bad-value");
}

/// What ssh or a shell would not take for an option or for several words.
Normal word(Format format, std::string_view text, std::string_view punctuation) {
  if (!text.empty() && text.size() <= 255 && is_alphanumeric(text, punctuation) && text.front() != '-')
    return std::string(text);
  return refuse(format, "bad-value");
}

Normal ip_range(std::string_view text) {
  const std::vector<std::string> ends = split(text, '-');
  const auto first = ends.size() == 2 ? Ip::parse(trim(ends[0])) : std::nullopt;
  const auto last = ends.size() == 2 ? Ip::parse(trim(ends[1])) : std::nullopt;
  if (!first || !last || first->v6 != last->v6 || *last < *first)
    return refuse(Format::ip_range, "bad-address");
  return first->text() + '-' + last->text();
}

Normal domain_name(std::string_view text) {
  const std::string lower = lower_case(text.ends_with('.') ? text.substr(0, text.size() - 1) : text);
  const bool fits = !lower.empty() && lower.size() <= 189;  // leaves room for one more label
  if (fits && std::ranges::all_of(split(lower, '.'), is_label)) return lower;
  return refuse(Format::domain_name, "bad-name", {}, idna_advice(lower));
}

}  // namespace

std::expected<std::string, TextProblem> normal_text(Format format, std::string_view text) {
  switch (format) {
    case Format::text:
      return printable_prose(text) ? Normal(std::string(text)) : refuse(format, "bad-value");
    case Format::label:
      return label(text);
    case Format::node_name:
      return node_name(text);
    case Format::network_name:
      return name(format, text, 63, false);
    case Format::northbound_name:
      return name(format, text, 127, true);
    case Format::workload_name:
      return workload_name(text);
    case Format::link_name:
    case Format::bridge_name:
      return link_name(format, text);
    case Format::ip:
      return ip(text);
    case Format::interface:
      return interface(text);
    case Format::port_address:
      return port_address(text);
    case Format::host:
      return word(format, text, "._:%-");
    case Format::jump:
      return word(format, text, "._:%-@,[]/");
    case Format::user:
      return text.size() <= 32 ? word(format, text, "._-") : refuse(format, "bad-value");
    case Format::path:
      return path(text);
    case Format::host_key:
      return host_key(text);
    case Format::release:
    case Format::ovs_release:
      return release(format, text);
    case Format::remote:
      return remote_address(text);
    case Format::time_span:
      return read_time_span(text) ? Normal(std::string(text)) : refuse(format, "bad-value");
    case Format::log_level:
      return log_level(text);
    case Format::port_key:
    case Format::rule_key:
      return port_key(format, text);
    case Format::set_name:
      return set_name(text);
    case Format::set_address:
      return set_address(text);
    case Format::network:
      return network(format, text);
    case Format::mac:
      return written_mac(text) && port_address(text) ? port_address(text) : refuse(format, "bad-address");
    case Format::ip_or_network:
      return IpAddress::parse(text) ? ip(text) : network(format, text);
    case Format::next_hop:
      return text == "discard" || IpAddress::parse(text) ? Normal(normal_words(text))
                                                         : refuse(format, "bad-address");
    case Format::ip_or_interface:
      return text.contains('/') ? interface(text) : ip(text);
    case Format::ip_range:
      return ip_range(text);
    case Format::allowed_address:
      if (auto normal = normal_allowed_address(text)) return std::move(*normal);
      return refuse(format, "bad-address");
    case Format::port_range:
      return is_port_range(text) ? Normal(std::string(text)) : refuse(format, "bad-value");
    case Format::domain_name:
      return domain_name(text);
    case Format::bit_rate:
      return read_bit_rate(text) ? Normal(std::string(text)) : refuse(format, "bad-value");
    case Format::physnet:
      return text.find_first_of(",:\"\\") == std::string_view::npos ? name(format, text, 63, false)
                                                                    : refuse(format, "bad-name");
  }
  return std::string(text);
}

bool is_alphanumeric(std::string_view text, std::string_view punctuation) {
  return only(text, {kLower, kUpper, kDigits, punctuation});
}

bool is_label(std::string_view text) {
  return !text.empty() && text.size() <= 63 && only(text, {kLower, kDigits, "-"}) && text.front() != '-' &&
         text.back() != '-';
}

bool is_normal(Format format, std::string_view text) {
  const auto normal = normal_text(format, text);
  return normal && *normal == text;
}

bool is_in_range(const Field& field, std::string_view text) {
  const std::optional<std::int64_t> number = number_in<std::int64_t>(text);
  return number && *number >= field.minimum && *number <= field.maximum;
}

bool may_be_value(const Field& field, std::string_view text) {
  if (text.empty() && field.may_be_empty) return true;
  if (!field.choices.empty()) return std::ranges::find(field.choices, text) != field.choices.end();
  return field.maximum > 0 ? is_in_range(field, text) : is_normal(field.format, text);
}

std::string once_in_a_list(Format format, const std::string& text) {
  return format == Format::log_level ? text.substr(0, text.rfind(':')) : text;
}

std::string wanted(Format format) {
  switch (format) {
    case Format::text:
      return "a non-empty string of printable characters";
    case Format::label:
      return "a name of at most 63 lower-case letters, digits and hyphens, with no hyphen at either end";
    case Format::node_name:
      return "a host name of at most 63 lower-case letters, digits, hyphens and dots";
    case Format::network_name:
      return "a printable name of at most 63 bytes, with no spaces, no `/` and no leading hyphen";
    case Format::northbound_name:
      return "a printable name of at most 127 bytes, with no spaces and no leading hyphen";
    case Format::workload_name:
      return "a name of at most 13 letters, digits, `_`, `.` and `-` that starts with a letter, digit or `_`";
    case Format::link_name:
      return "an interface name of at most 15 letters, digits, `_`, `.` and `-`";
    case Format::bridge_name:
      return "a bridge name of at most 15 letters, digits, `_`, `.` and `-`";
    case Format::ip:
      return "the IP address of a host";
    case Format::interface:
      return "an IP address with a prefix length, such as `10.0.1.11/24`";
    case Format::port_address:
      return "\"MAC [IP…]\", \"MAC dynamic\", \"dynamic\", \"unknown\" or \"router\"";
    case Format::host:
      return "a host name or an IP address";
    case Format::jump:
      return "a comma-separated list of jump hosts, such as `admin@bastion:2222`";
    case Format::user:
      return "a name made of letters, digits, `.`, `_` and `-`";
    case Format::path:
      return "a path (absolute, relative to this file, or starting with `~/`)";
    case Format::host_key:
      return "a fingerprint such as `SHA256:…` with 43 characters of base64";
    case Format::release:
      return "an OVN release such as `25.03`";
    case Format::time_span:
      return "a duration such as `90s`, `10m`, `2h` or `1d`";
    case Format::remote:
      return "a remote such as `ssl:192.0.2.11:6641`, `tcp:[::1]:6641` or `unix:/run/ovn/ovnnb_db.sock`";
    case Format::ovs_release:
      return "an Open vSwitch release such as `3.5`";
    case Format::log_level:
      return "`module:destination:level`, such as `pinctrl:file:dbg`";
    case Format::port_key:
      return "`<switch>/<port>`";
    case Format::rule_key:
      return "`<port group>/<ACL>`";
    case Format::set_name:
      return "a name of at most 63 letters, digits, `_` and `.` that does not start with a digit";
    case Format::set_address:
      return "an IP address, a network such as `198.51.100.0/24`, or a MAC address";
    case Format::network:
      return "a network such as `198.51.100.0/24`";
    case Format::mac:
      return "a unicast MAC address such as `02:ac:10:ff:00:01`";
    case Format::ip_or_network:
      return "an IP address, or a network such as `198.51.100.0/24`";
    case Format::next_hop:
      return "an IP address or `discard`";
    case Format::ip_or_interface:
      return "an IP address, with or without a prefix length";
    case Format::ip_range:
      return "a range of IP addresses such as `10.0.1.100-10.0.1.199`";
    case Format::allowed_address:
      return "an IP address, a network, or a MAC address followed by any number of these";
    case Format::port_range:
      return "a port from 1 to 65535, or a range such as `1024-30000`";
    case Format::domain_name:
      return "a DNS name: letters, digits and hyphens, in parts of at most 63 characters joined by dots";
    case Format::bit_rate:
      return "a rate from `1 kbit/s` to `4000 Gbit/s`, such as `100 Mbit/s`";
    case Format::physnet:
      return "the name of a physical network: at most 63 bytes, with no spaces, quotes, `,`, `:` or `/`";
  }
  return "";
}

std::string in_backticks(std::string_view text) {
  constexpr std::size_t kLongest = 80;
  if (text.size() <= kLongest) return fmt::format("`{}`", text);
  return fmt::format("`{}…`", utf8_prefix(text, kLongest));
}

}  // namespace kiln::config
