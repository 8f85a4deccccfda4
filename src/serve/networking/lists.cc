#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/url.h"
#include "serve/networking/collections.h"
#include "serve/networking/handlers.h"
#include "serve/networking/routes.h"
#include "serve/networking/security_groups.h"

// Lists. Without `sort_key` they are in the order of their rows, so that a page decodes only its own objects.

namespace kiln::serve {
namespace {

/// What the index holds for the value of a filter, or "" if it cannot tell.
std::string index_key_of(const Attribute& attribute, const std::string& value) {
  constexpr std::string_view kAddress = "ip_address=";
  if (attribute.kind != Kind::list || attribute.members.front().kind != Kind::object)
    return indexed_text(attribute.name, value);
  return value.starts_with(kAddress)
             ? indexed_text(attribute.name, {{"ip_address", value.substr(kAddress.size())}})
             : "";
}

/// The fewest rows that an index shows to contain all matches.
std::vector<Uuid> candidate_rows(const Call& call, const Resource& resource, const ListQuery& query) {
  const Store& store = call.draft.store();
  if (resource.is_nested()) return store.rows_with(resource.type, "floatingip_id", call.parent);
  const bool has_floating_ips = resource.type == Type::port && call.caller.is_admin();
  std::optional<std::vector<Uuid>> fewest;
  const auto consider = [&](std::string_view attribute, const std::vector<Json>& values) {
    std::set<Uuid> rows;
    for (const Json& value : values) {
      const std::string key = index_key_of(*find_attribute(resource.attributes, attribute), text(value));
      if (key.empty()) return;
      if (attribute != "id")
        std::ranges::copy(store.rows_with(resource.type, attribute, key), std::inserter(rows, rows.end()));
      if (attribute == "id" || (has_floating_ips && attribute == "device_id"))
        if (const std::optional<Object> object = store.load(resource.type, key)) rows.insert(object->row);
      if (has_floating_ips && (attribute == "network_id" || attribute == "fixed_ips"))
        std::ranges::copy(
            store.rows_with(Type::floating_ip,
                            attribute == "network_id" ? "floating_network_id" : "floating_ip_address", key),
            std::inserter(rows, rows.end()));
    }
    if (!fewest || rows.size() < fewest->size()) fewest.emplace(rows.begin(), rows.end());
  };
  for (const ListQuery::Filter& filter : query.filters)
    if (filter.attribute != nullptr && (filter.attribute->has(kIndexed) || filter.name == "id"))
      consider(filter.name, filter.values);
  const bool may_be_shared =
      resource.type == Type::network || resource.type == Type::subnet || resource.type == Type::subnet_pool;
  if (!fewest && !call.caller.is_admin() && !may_be_shared)
    consider("project_id", {Json(call.caller.project)});
  if (fewest) return std::move(*fewest);
  std::vector<Uuid> all;
  std::ranges::merge(store.rows_with(resource.type),
                     has_floating_ips ? store.rows_with(Type::floating_ip) : std::vector<Uuid>(),
                     std::back_inserter(all));
  return all;
}

class Listing {
 public:
  Listing(Call& call, const Resource& resource, const Target& target, ListQuery query)
      : call_(call), resource_(resource), target_(target), query_(std::move(query)) {}

  Outcome<> collect() {
    const Object* marker = nullptr;
    if (!query_.marker.empty()) {
      KILN_TRY_ASSIGN(marker, call_.visible(resource_.type, query_.marker));
    }
    std::vector<Uuid> rows = candidate_rows(call_, resource_, query_);
    if (query_.reverse) std::ranges::reverse(rows);
    if (query_.order.empty())
      collect_in_row_order(rows, marker);
    else
      collect_sorted(rows, marker);
    if (query_.reverse) std::ranges::reverse(page_);
    return {};
  }

  std::string body(const std::string& url) const {
    std::string body = std::string("{\"") + resource_.many + "\":[";
    for (const Item& item : page_) (body += &item == page_.data() ? "" : ",") += item.json;
    body += ']';
    Json links = Json::array();
    // As in Neutron, a full page links to the next one even if that is empty.
    const bool is_full = page_.size() == query_.limit;
    if (query_.limit > 0 && (is_full || query_.reverse))
      links.push_back(link(url, page_.empty() ? "" : page_.back().id, false));
    if (query_.limit > 0 && (is_full || !query_.reverse))
      links.push_back(link(url, page_.empty() ? "" : page_.front().id, true));
    if (!links.empty()) body += std::string(",\"") + resource_.many + "_links\":" + to_text(links);
    return body + '}';
  }

 private:
  struct Item {
    std::string id;
    std::string json;
  };

  /// Null unless the caller can see the object and it matches.
  Json matching(const Uuid& row) {
    const std::optional<Object> object = call_.draft.store().load(resource_.type, row);
    if (!object || !call_.can_see(resource_.type, *object)) return {};
    Json shown = present(call_, resource_.type, *object);
    return query_.matches(shown) && !is_left_out(*object, shown) ? std::move(shown) : Json();
  }

  /// Neutron once hid the subnets of external networks from members. Clients from that time, such as tempest,
  /// rely on it when they filter by `network_id` or `shared`.
  bool is_left_out(const Object& subnet, const Json& shown) {
    if (resource_.type != Type::subnet || flag(shown, "shared") || !flag(shown, "router:external") ||
        call_.caller.owns(subnet))
      return false;
    const auto filters_by = [&](const char* name) { return target_.query.contains(name); };
    return (filters_by("network_id") || filters_by("shared")) && !filters_by("router:external") &&
           !call_.caller.owns(*call_.draft.get(Type::network, text(shown, "network_id")));
  }

  bool has_room() const { return query_.limit == 0 || page_.size() < query_.limit; }

  bool add(Json shown) {
    if (!has_room()) return false;
    std::string id = text(shown, "id");
    keep_fields(target_, shown);
    page_.push_back({.id = std::move(id), .json = to_text(shown)});
    return true;
  }

  void collect_in_row_order(const std::vector<Uuid>& rows, const Object* marker) {
    const bool is_plain =
        query_.filters.empty() && !query_.matches_nothing && target_.values("fields").empty();
    for (const Uuid& row : rows) {
      if (marker != nullptr && (query_.reverse ? row >= marker->row : row <= marker->row)) continue;
      if (const PortText* const port = is_plain ? call_.visible_text(resource_.type, row) : nullptr) {
        if (!has_room()) return;
        page_.push_back({.id = row.text(), .json = {}});
        port->append_to(page_.back().json, call_.caller.is_admin());
      } else if (Json shown = matching(row); !shown.is_null() && !add(std::move(shown))) {
        return;
      }
    }
  }

  void collect_sorted(const std::vector<Uuid>& rows, const Object* marker) {
    const auto comes_before = [&](const Json& left, const Json& right) {
      return query_.reverse ? query_.sorts_before(right, left) : query_.sorts_before(left, right);
    };
    const Json start = marker == nullptr ? Json() : present(call_, resource_.type, *marker);
    std::vector<std::pair<Json, Uuid>> keys;
    for (const Uuid& row : rows) {
      const Json shown = matching(row);
      if (shown.is_null() || (marker != nullptr && !comes_before(start, shown))) continue;
      Json key{{"id", shown.at("id")}};
      for (const auto& [name, descends] : query_.order) key[name] = member(shown, name);
      keys.emplace_back(std::move(key), row);
    }
    std::ranges::sort(keys, comes_before, &std::pair<Json, Uuid>::first);
    for (const auto& [key, row] : keys)
      if (!add(matching(row))) return;
  }

  Json link(const std::string& url, const std::string& marker, bool backwards) const {
    std::string query = (marker.empty() ? "" : "&marker=" + marker) + (backwards ? "&page_reverse=True" : "");
    for (const auto& [name, values] : target_.query)
      for (const std::string& value : values)
        if (name != "marker" && name != "page_reverse")
          query += '&' + percent_encoded(name) + '=' + percent_encoded(value);
    return {{"rel", backwards ? "previous" : "next"}, {"href", url + '?' + query.substr(1)}};
  }

  Call& call_;
  const Resource& resource_;
  const Target& target_;
  ListQuery query_;
  std::vector<Item> page_;
};

}  // namespace

Outcome<Response> list_objects(Call& call, const Resource& resource, const Request& request,
                               const Target& target) {
  KILN_TRY_ASSIGN(ListQuery query, ListQuery::parse(resource, target, call.settings.is_ovirt));
  if (resource.type == Type::security_group && !call.settings.is_ovirt && call.caller.role != Role::reader)
    ensure_default_group(call, call.caller.project);
  Listing listing(call, resource, target, std::move(query));
  KILN_TRY(listing.collect());
  return Response{
      .body = listing.body(base_url(call.settings, request, Api::networking) + call.path_of(resource))};
}

}  // namespace kiln::serve
