#include "resources/rows/shared_vips.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "network/translations.h"
#include "pki/digest.h"
#include "resources/nb/rows.h"

namespace kiln::resources {

ovsdb::Transaction recomputation_for(const Context& context, const RowSpec& spec, const Uuid& uuid) {
  constexpr const char* kKey = "kiln-recompute";  // nobody reads its value
  if (spec.kind != &catalog::load_balancer()) return {};
  const network::Model& model = live_model(context);
  const network::Row& live = *model.find(*spec.kind, uuid);
  std::set<Ip> given_up;
  for (const network::Translation& vip : vips_of(live)) given_up.insert(vip.outer.ip);
  const auto addresses_of_spec = [](const RowSpec& balancer) {
    std::vector<Ip> ips;
    for (const network::Row row(balancer); const network::Translation& vip : vips_of(row))
      ips.push_back(vip.outer.ip);
    return ips;
  };
  for (const Ip& ip : addresses_of_spec(spec)) given_up.erase(ip);
  if (given_up.empty()) return {};
  const auto wanted = context.cached<std::set<Ip>>(
      [&] {
        std::set<Ip> ips;
        for (const auto& [key, other] : context.desired.rows_of(*spec.kind))
          for (const Ip& ip : addresses_of_spec(other)) ips.insert(ip);
        return ips;
      },
      "vips");
  if (std::ranges::none_of(given_up, [&](const Ip& ip) {
        return wanted->contains(ip) || model.translations().from(ip).size() > 1;
      }))
    return {};
  for (const network::Row& router : model.all(catalog::logical_router()))
    if (router.spec() != nullptr && model.translations().holds(&router, live)) {
      const std::string value = pki::sha256(router.column("external_ids").at(kKey).value_or("")).substr(0, 8);
      return {ovsdb::Mutate{router.kind->table,
                            ovsdb::by_uuid(router.uuid),
                            {{"external_ids", "delete", ovsdb::Value(kKey)},
                             {"external_ids", "insert", ovsdb::Value::string_map({{kKey, value}})}}}};
    }
  return {};
}

}  // namespace kiln::resources
