#include "serve/applied.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "model/id.h"
#include "resources/nb/api_sequence.h"
#include "serve/networking/addresses.h"
#include "serve/store/object.h"
#include "serve/store/other_rows.h"

namespace kiln::serve {
namespace {

/// The first release published no settings. Someone may also have deleted their row.
bool is_of_first_release(const rows::RowStore& rows) {
  if (rows.find(resources::api_sequence::kTable, resources::api_sequence::row_uuid()) == nullptr)
    return false;
  const std::string prefix = std::string(kApiOwner) + ':';
  for (const RowKind* kind : {&catalog::logical_router(), &catalog::logical_switch(),
                              &catalog::logical_switch_port(), &catalog::acl()})
    for (const Uuid& uuid : rows.marked_with_prefix(*kind, prefix))
      if (const ovsdb::Value& ids = ovsdb::column(*rows.find(kind->table, uuid), "external_ids");
          ids.find(kKeysKey) != nullptr || ids.find(kOvirtKeysKey) != nullptr ||
          text_in(*rows.find(kind->table, uuid), "match").contains("255.255.255.255 && udp.src == 68"))
        return false;
  return has_objects(rows);
}

/// How many of a switch's DHCP option sets exist, less those that do not.
int evidence_for(const Json& network, const rows::RowStore& rows) {
  int evidence = 0;
  for (const Json& mark : member(network, "dhcp_marks"))
    evidence += rows.marked(catalog::dhcp_options(), text(mark)).empty() ? -1 : 1;
  return evidence;
}

void keep_subnet_ids(const Uuid& network, Json earlier, Json& subnets) {
  std::vector<Json*> waiting;
  for (Json& subnet : subnets) waiting.push_back(&subnet);
  // An id that a subnet would derive by itself must not go to another.
  for (const bool may_overlap : {false, true})
    std::erase_if(waiting, [&](Json* subnet) {
      const Uuid derived = declared_subnet_id(network, *subnet);
      const auto old = std::ranges::find_if(earlier, [&](const Json& one) {
        return may_overlap ? overlap(prefix_in(one, "cidr"), prefix_in(*subnet, "cidr"))
                           : declared_subnet_id(network, one) == derived ||
                                 text(one, "cidr") == text(*subnet, "cidr");
      });
      if (old == earlier.end()) return false;
      if (const Uuid id = declared_subnet_id(network, *old); id != derived) (*subnet)["id"] = id.text();
      earlier.erase(old);
      return true;
    });
}

}  // namespace

Uuid declared_subnet_id(const Uuid& network, const Json& subnet) {
  return Uuid::parse(text(subnet, "id")).value_or(derived_uuid(network.text() + text(subnet, "cidr")));
}

bool has_objects(const rows::RowStore& rows) {
  return std::ranges::any_of(all_resources(), [&](const Resource& resource) {
    return resource.is_collection() &&
           !rows.marked_with_prefix(resource.kind, mark_for(resource.type, "")).empty();
  });
}

std::string settings_for_server(const Settings& own, const std::optional<PublishedSettings>& published,
                                const rows::RowStore& rows) {
  Json all = Json::parse(own.shared);
  const Json last = published ? Json::parse(published->text) : Json::object();
  // An earlier release told only a deployed server of an apply, through its files.
  const auto was_applied_since = [&](const Json& network, const Json& earlier) {
    return !flag(last, kAppliedKey) &&
           (own.written != 0 || evidence_for(network, rows) > evidence_for(earlier, rows));
  };
  Json networks = member(last, "networks").is_object() ? last["networks"] : Json::object();
  for (const auto& [mark, network] : member(all, "networks").items())
    if (networks.contains(mark) && networks[mark].is_object() && !was_applied_since(network, networks[mark]))
      networks[mark].update({{"shared", flag(network, "shared")}, {"external", flag(network, "external")}});
    else if (!rows.marked(catalog::logical_switch(), mark).empty())
      networks[mark] = network;
  all["networks"] = std::move(networks);
  for (const char* key : {kAppliedKey, kDefaultsKey}) {
    all.erase(key);
    if (last.contains(key)) all[key] = last[key];
  }
  if (!published) all[kDefaultsKey] = is_of_first_release(rows) ? kFirstDefaults : kCurrentDefaults;
  return to_text(all);
}

Json settings_for_apply(const Settings& own, Json configured, const Json& published,
                        const std::map<Uuid, SwitchMarks>& switches, bool has_provider_table) {
  // An interrupted apply may have renamed a switch already.
  std::map<std::string, const Json*> by_id;
  for (const Json& network : member(published, "networks")) by_id[text(network, "id")] = &network;
  Json all = Json::parse(own.shared);
  Json& networks = all["networks"] = Json::object();
  for (const auto& [uuid, marks] : switches) {
    const Json& earlier = by_id.contains(uuid.text()) ? *by_id.at(uuid.text())
                                                      : member(member(published, "networks"), marks.before);
    if (configured.contains(marks.after)) {
      Json& network = networks[marks.after] = std::move(configured[marks.after]);
      network["id"] = uuid.text();
      if (!has_provider_table)
        network.update({{"shared", flag(earlier, "shared")}, {"external", flag(earlier, "external")}});
      if (network.contains("subnets") && member(earlier, "subnets").is_array())
        keep_subnet_ids(uuid, earlier.at("subnets"), network["subnets"]);
    } else if (!earlier.is_null()) {
      networks[marks.after] = earlier;
    }
  }
  all[kAppliedKey] = true;
  all[kDefaultsKey] = std::max(kCurrentDefaults, number(published, kDefaultsKey));
  return all;
}

}  // namespace kiln::serve
