#include <algorithm>

#include "base/address.h"
#include "base/idna.h"
#include "base/lower_case.h"
#include "base/text.h"
#include "network/rules.h"

// DNS records that OVN stores but never uses.

namespace kiln::network {
namespace {

/// OVN converts the name in a query to lower case and then compares it exactly.
std::string name_as_queried(const std::string& written) {
  std::string name = lower_case(written);
  while (name.ends_with('.')) name.pop_back();
  return name;
}

bool is_address_list(std::string text) {
  std::ranges::replace(text, ',', ' ');
  const std::vector<std::string> words = words_of(text);
  return std::ranges::all_of(words, [](std::string_view word) { return IpAddress::parse(word).has_value(); });
}

void check_dns_record(const Row& set, const std::string& name, const std::string& value, Report& report) {
  const auto key = [&] { return "records." + name; };
  const std::string queried = name_as_queried(name);
  if (queried != name)
    report
        .error("bad-dns-record", set, key(),
               fmt::format("`{}` in DNS record set `{}` never matches a query; names must be in lower case, "
                           "without a final dot",
                           name, set.label()))
        .fix = fmt::format("write \"{}\"", queried);
  else if (!name.ends_with(".in-addr.arpa") && !name.ends_with(".ip6.arpa") && !is_address_list(value))
    report
        .error("bad-dns-record", set, key(),
               fmt::format("`{}` in DNS record set `{}` is `{}`; expected IP addresses", name, set.label(),
                           value))
        .fix = "list the addresses, separated by spaces; OVN has no alias records";
  else if (const std::string ascii = is_ascii(name) ? "" : idna_name(name); !ascii.empty())
    report
        .warning("ignored-setting", set, key(),
                 fmt::format("`{}` in DNS record set `{}` is not ASCII, but clients query its IDNA form",
                             name, set.label()))
        .fix = fmt::format("write \"{}\"", ascii);
}

}  // namespace

void check_dns(Report& report) {
  std::set<const Row*> attached;
  for (const Row& on : report.model.all(catalog::logical_switch()))
    for (const Row* set : report.model.references(on, "dns-records")) attached.insert(set);
  for (const Row& set : report.model.all(catalog::dns())) {
    // The live records of a managed set are those that validation has checked. Generated records are valid.
    if (report.model.is_complete() ? set.manager() != Manager::configuration : set.spec()->origin.empty())
      for (const auto& [record, value] : set.map("records")) check_dns_record(set, record, value, report);
    if (const RowSpec* spec = set.spec(); !attached.contains(&set) && spec != nullptr && spec->origin.empty())
      report
          .warning("ignored-setting", set, "",
                   set.subject() + " is not attached to any switch in the configuration")
          .fix = fmt::format("add dns-records = [\"{}\"] to the switches of the ports that send the queries",
                             set.label());
  }
}

}  // namespace kiln::network
