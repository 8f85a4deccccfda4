#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "model/row.h"
#include "model/spec.h"

// DNS records that OVN stores but never uses.

namespace kiln::config {
namespace {

/// OVN converts the name in a query to lower case and then compares it exactly.
std::string name_as_queried(std::string name) {
  for (char& letter : name) letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  while (name.ends_with('.')) name.pop_back();
  return name;
}

bool is_address_list(std::string text) {
  std::ranges::replace(text, ',', ' ');
  std::vector<std::string> words = split(text, ' ');
  std::erase(words, "");
  return std::ranges::all_of(words, [](std::string_view word) { return IpAddress::parse(word).has_value(); });
}

void check_dns_record(const RowSpec& set, const std::string& name, const std::string& value, Diags& diags) {
  const Span& place = set.places.at("records." + name);
  const std::string queried = name_as_queried(name);
  if (queried != name)
    diags
        .error("bad-dns-record", place,
               fmt::format("`{}` in DNS record set `{}` never matches a query; names must be in lower case, "
                           "without a final dot",
                           name, set.name))
        .help = fmt::format("write \"{}\"", queried);
  else if (!name.ends_with(".in-addr.arpa") && !name.ends_with(".ip6.arpa") && !is_address_list(value))
    diags
        .error(
            "bad-dns-record", place,
            fmt::format("`{}` in DNS record set `{}` is `{}`; expected IP addresses", name, set.name, value))
        .help = "list the addresses, separated by spaces; OVN has no alias records";
}

}  // namespace

void check_dns(const Desired& desired, Diags& diags) {
  std::set<std::string> attached;
  for (const auto& [name, row] : desired.rows_of(catalog::logical_switch()))
    for (const std::string& set : row.texts("dns-records")) attached.insert(set);
  for (const auto& [name, set] : desired.rows_of(catalog::dns())) {
    for (const auto& [record, value] : std::get<TextMap>(set.at("records")))
      check_dns_record(set, record, value, diags);
    if (!attached.contains(name) && set.origin.empty())
      diags
          .warning(
              "ignored-setting", set.places.self,
              fmt::format("DNS record set `{}` is not attached to any switch in the configuration", name))
          .help =
          fmt::format("add dns-records = [\"{}\"] to the switches of the ports that send the queries", name);
  }
}

}  // namespace kiln::config
