#include "serve/api/query.h"

#include <algorithm>
#include <climits>
#include <set>

#include "base/text.h"
#include "base/url.h"

namespace kiln::serve {
namespace {

bool is_tag_filter(const std::string& name) {
  return name == "tags" || name == "tags-any" || name == "not-tags" || name == "not-tags-any";
}

bool matches_tags(const ListQuery::Filter& filter, const Json& tags) {
  const auto has = [&](const Json& tag) { return std::ranges::count(tags, tag) > 0; };
  const bool found = filter.name.ends_with("-any") ? std::ranges::any_of(filter.values, has)
                                                   : std::ranges::all_of(filter.values, has);
  return found != filter.name.starts_with("not-");
}

/// `fixed_ips=ip_address=10.0.0.5`: one element must match a value of each key.
bool matches_members(const ListQuery::Filter& filter, const Json& object) {
  std::map<std::string, bool> matched;
  for (const Json& value : filter.values) {
    const std::size_t sign = text(value).find('=');
    const std::string key = text(value).substr(0, sign);
    const std::string wanted = text(value).substr(sign + 1);
    matched[key] |= key == "ip_address_substr" ? text(object, "ip_address").contains(wanted)
                                               : text(object, key) == wanted;
  }
  return std::ranges::all_of(matched, [](const auto& entry) { return entry.second; });
}

bool matches_filter(const ListQuery::Filter& filter, const Json& object) {
  if (filter.attribute == nullptr) return matches_tags(filter, member(object, "tags"));
  const Json& value = member(object, filter.name);
  const auto is_wanted = [&](const Json& one) {
    return one.is_object() ? matches_members(filter, one) : std::ranges::count(filter.values, one) > 0;
  };
  return value.is_array() ? std::ranges::any_of(value, is_wanted) : is_wanted(value);
}

/// "ip_address=FD00::1" becomes "ip_address=fd00::1".
Json normal_member_filter(const Attribute& object, const std::string& value) {
  const std::size_t sign = value.find('=');
  const Attribute* const inner = find_attribute(object.members, value.substr(0, sign));
  if (inner == nullptr || sign == std::string::npos) return value;
  const Outcome<Json> decoded = decode_value(*inner, value.substr(sign + 1));
  return decoded && decoded->is_string() ? value.substr(0, sign + 1) + text(*decoded) : value;
}

Outcome<ListQuery::Filter> read_filter(const Attribute& attribute, const std::vector<std::string>& values) {
  ListQuery::Filter filter{.name = std::string(attribute.name), .attribute = &attribute, .values = {}};
  const Attribute& scalar = attribute.kind == Kind::list ? attribute.members.front() : attribute;
  for (const std::string& value : values) {
    const Outcome<Json> decoded =
        scalar.kind == Kind::object ? normal_member_filter(scalar, value) : decode_value(scalar, value);
    if (!decoded && scalar.kind == Kind::flag) return Refusal(decoded.error());
    // No object has a value that is not valid.
    filter.values.push_back(decoded.value_or(value));
  }
  return filter;
}

Outcome<> read_order(const Resource& resource, const Target& target, ListQuery& query) {
  const std::vector<std::string>& keys = target.values("sort_key");
  const std::vector<std::string>& directions = target.values("sort_dir");
  if (!directions.empty() && directions.size() != keys.size())
    return bad_input("sort_dir", "there must be as many values as of sort_key");
  for (std::size_t at = 0; at < keys.size(); ++at) {
    const Attribute* attribute = find_attribute(resource.attributes, keys[at]);
    if (attribute == nullptr || attribute->kind >= Kind::list)
      return bad_input("sort_key", "cannot sort by '" + keys[at] + '\'');
    KILN_TRY_ASSIGN(const Json direction, decode_value({.name = "sort_dir", .choices = {"asc", "desc"}},
                                                       directions.empty() ? "asc" : directions[at]));
    query.order.emplace_back(keys[at], direction == "desc");
  }
  return {};
}

Outcome<> read_page(const Target& target, ListQuery& query) {
  for (const std::string& value : target.values("limit")) {
    KILN_TRY_ASSIGN(const Json limit,
                    decode_value({.name = "limit", .kind = Kind::integer, .maximum = INT_MAX}, value));
    query.limit = limit.get<std::size_t>();
  }
  for (const std::string& value : target.values("page_reverse")) {
    KILN_TRY_ASSIGN(const Json reverse, decode_value({.name = "page_reverse", .kind = Kind::flag}, value));
    query.reverse = reverse == true;
  }
  for (const std::string& value : target.values("marker")) query.marker = value;
  return {};
}

}  // namespace

Target Target::parse(const std::string& target) {
  RequestTarget decoded = RequestTarget::parse(target).value_or(RequestTarget{});
  std::vector<std::string>& path = decoded.segments;
  if (!path.empty() && path.back().ends_with(".json") && path.back() != "openapi.json" &&
      std::ranges::count(path, "tags") == 0)
    path.back().resize(path.back().size() - 5);
  std::erase(path, "");
  Target parsed{.path = std::move(path), .query = {}};
  for (auto& [key, value] : decoded.query)
    if (!key.empty()) parsed.query[key].push_back(std::move(value));
  return parsed;
}

const std::string& Target::at(std::size_t position) const {
  static const std::string kNoSegment;
  return position < path.size() ? path[position] : kNoSegment;
}

const std::vector<std::string>& Target::values(const std::string& key) const {
  static const std::vector<std::string> kNoValues;
  const auto found = query.find(key);
  return found == query.end() ? kNoValues : found->second;
}

void keep_fields(const Target& target, Json& object) {
  const std::vector<std::string>& fields = target.values("fields");
  if (std::ranges::all_of(fields, &std::string::empty)) return;
  Json kept = Json::object();
  for (const std::string& name : fields)
    if (object.contains(name)) kept[name] = object.at(name);
  object = std::move(kept);
}

Outcome<ListQuery> ListQuery::parse(const Resource& resource, const Target& target, bool lenient) {
  static const std::set<std::string> kNotFilters{"fields",       "sort_key", "sort_dir", "limit",  "marker",
                                                 "page_reverse", "next",     "previous", "verbose"};
  ListQuery query;
  KILN_TRY(read_order(resource, target, query));
  KILN_TRY(read_page(target, query));
  for (const auto& [name, values] : target.query) {
    if (kNotFilters.contains(name)) continue;
    const Attribute* attribute =
        find_attribute(resource.attributes, name == "tenant_id" ? "project_id" : name);
    if (is_tag_filter(name) && resource.has_tags()) {
      const std::vector<std::string> tags = split(join(values, ","), ',');
      query.filters.push_back({.name = name, .attribute = nullptr, .values = {tags.begin(), tags.end()}});
    } else if (attribute != nullptr) {
      KILN_TRY_ASSIGN(query.filters.emplace_back(), read_filter(*attribute, values));
    } else if (lenient) {
      query.matches_nothing = true;
    } else {
      return bad_request("'" + name + "' is an invalid attribute for filtering");
    }
  }
  return query;
}

bool ListQuery::matches(const Json& object) const {
  return !matches_nothing &&
         std::ranges::all_of(filters, [&](const Filter& filter) { return matches_filter(filter, object); });
}

bool ListQuery::sorts_before(const Json& left, const Json& right) const {
  for (const auto& [name, descends] : order)
    if (member(left, name) != member(right, name))
      return (member(left, name) < member(right, name)) != descends;
  return text(left, "id") < text(right, "id");
}

}  // namespace kiln::serve
