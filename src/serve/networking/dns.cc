#include "serve/networking/dns.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "network/recipes/subnet_options.h"
#include "serve/api/dns_names.h"

namespace kiln::serve {
namespace {

constexpr std::size_t kLongestLabel = 63;
constexpr std::size_t kLongestName = 253;

bool is_name_of_another(Call& call, const Object& network, const Revision& port, const std::string& host) {
  const Store& store = call.draft.store();
  for (const Uuid& uuid : store.members_of(network.row))
    if (const ovsdb::Row& row = store.columns_of(catalog::dns(), uuid);
        !rows::has_mark_of(row, kApiOwner) && ovsdb::column(row, "records").find(host) != nullptr)
      return true;
  return std::ranges::any_of(call.draft.find(Type::port, "dns_name", host), [&](const Object* other) {
    return text(other->doc, "network_id") == network.id() && text(other->doc, "project_id") != port.project();
  });
}

}  // namespace

Outcome<> check_dns_domain(const Revision& object) {
  const std::string& domain = text(object.doc, "dns_domain");
  if (domain.empty()) return {};
  const std::string name = without_final_dot(domain);
  if (!domain.ends_with('.') || name.empty() || name.ends_with('.') ||
      !std::ranges::all_of(split(name, '.'), config::is_label) || name.contains("..") ||
      name.starts_with('.'))
    return bad_input("dns_domain", "it must be a domain name with a final dot, such as example.org.");
  if (name.size() + 1 + kLongestLabel > kLongestName)
    return bad_input("dns_domain", "it leaves no room for a host name");
  return {};
}

Outcome<> check_dns_name(Call& call, const Object& network, const Revision& port) {
  const std::string& name = text(port.doc, "dns_name");
  if (name.empty() || !port.changes("dns_name")) return {};
  const std::string host = host_name_of(port.doc);
  const std::string whole = qualified_name(host, text(network.doc, "dns_domain")) + '.';
  if (!config::is_label(host) || (name != host && name != whole))
    return bad_input(
        "dns_name",
        "it must be one label of letters, digits and hyphens, alone or with the domain of the network");
  // A project must not get the traffic for the name of another.
  if (is_name_of_another(call, network, port, host))
    return conflict("DuplicateRecordSet", "Someone else has the dns_name " + host + " on this network.");
  return {};
}

void add_dns_rows(Call& call, const Object& port, const Object& network, RowSet& rows) {
  if (text(port.doc, "dns_name").empty() || port.doc.at("fixed_ips").empty()) return;
  const std::string host = host_name_of(port.doc);
  const std::string whole = qualified_name(host, text(network.doc, "dns_domain"));
  TextMap records;
  for (const Json& fixed : port.doc.at("fixed_ips"))
    records[network::reverse_dns_name(ip_in(fixed, "ip_address"))] = whole;
  records[host] = records[whole] = join(ip_texts_in(port.doc.at("fixed_ips")), " ");
  const Uuid row = rows.uuid_for("dns");
  rows.add(catalog::dns(), row, {{"records", std::move(records)}});
  // OVN then also answers for the IP version that the port lacks, instead of passing the query on.
  if (call.draft.store().has_column(catalog::dns().table, "options"))
    rows.set_keys(row, "options", {{"ovn-owned", "true"}});
  rows.set_holders(switch_dns_records(), row, {network.row},
                   call.draft.store().holders_of(switch_dns_records(), row));
}

}  // namespace kiln::serve
