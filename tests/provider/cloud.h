#pragma once

#include <gmock/gmock.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "support/memory_provider.h"

namespace kiln::test {

using serve::Json;

/// A provider in memory, with the calls of a client.
class Cloud : public MemoryProvider {
 public:
  explicit Cloud(const ProviderSpec& spec = usual_spec()) : MemoryProvider(spec) {}

  /// The status. `answer` has the body, or the message of a refusal.
  int request(const std::string& method, const std::string& path, const Json& body = {}) {
    serve::Request sent{.method = method, .target = "/v2.0/" + path, .body = body.dump()};
    if (prepare) prepare(sent);
    const serve::Outcome<serve::Response> response = send(sent, caller);
    answer = response ? Json::parse(response->body, nullptr, false) : Json(response.error().message);
    warnings = response ? response->warnings : std::vector<std::string>();
    return response ? response->status : response.error().status;
  }

  static std::string key_of(std::string collection) {
    collection.erase(0, collection.rfind('/') + 1);
    collection.pop_back();
    std::ranges::replace(collection, '-', '_');
    return collection;
  }
  int try_create(const std::string& collection, const Json& attributes) {
    return request("POST", collection, {{key_of(collection), attributes}});
  }
  int try_update(const std::string& collection, const Json& object, const Json& attributes) {
    return request("PUT", collection + '/' + id_of(object), {{key_of(collection), attributes}});
  }
  Json create(const std::string& collection, const Json& attributes = Json::object()) {
    EXPECT_EQ(try_create(collection, attributes), 201) << answer;
    return serve::member(answer, key_of(collection));
  }
  Json update(const std::string& collection, const Json& object, const Json& attributes) {
    EXPECT_EQ(try_update(collection, object, attributes), 200) << answer;
    return serve::member(answer, key_of(collection));
  }
  Json show(const std::string& collection, const Json& object) {
    EXPECT_EQ(request("GET", collection + '/' + id_of(object)), 200) << answer;
    return serve::member(answer, key_of(collection));
  }
  Json list(const std::string& collection, const std::string& query = "") {
    EXPECT_EQ(request("GET", collection + '?' + query), 200) << answer;
    return serve::member(answer, key_of(collection) + 's');
  }

  Json subnet(const std::string& cidr, Json attributes = Json::object(),
              const Json& network = {{"name", "net"}}) {
    if (!attributes.contains("network_id")) attributes["network_id"] = create("networks", network)["id"];
    attributes.update({{"cidr", cidr}, {"ip_version", cidr.contains(':') ? 6 : 4}});
    return create("subnets", attributes);
  }
  Json port(const Json& subnet, Json attributes = Json::object()) {
    attributes["network_id"] = subnet.at("network_id");
    return create("ports", attributes);
  }
  Json external_subnet() {
    return subnet("203.0.113.0/24", {{"enable_dhcp", false}},
                  {{"router:external", true},
                   {"provider:network_type", "flat"},
                   {"provider:physical_network", "public"}});
  }
  /// A router between these subnets.
  Json router(const Json& outer, const Json& inner, Json attributes = Json::object()) {
    attributes["external_gateway_info"] = {{"network_id", outer.at("network_id")}};
    const Json made = create("routers", attributes);
    EXPECT_EQ(
        request("PUT", "routers/" + id_of(made) + "/add_router_interface", {{"subnet_id", inner.at("id")}}),
        200)
        << answer;
    return made;
  }

  static std::string id_of(const Json& object) { return serve::text(object, "id"); }
  static Uuid uuid_of(const Json& object) { return Uuid::parse(id_of(object)).value_or(Uuid{}); }
  const ovsdb::Value& column(const std::string& table, const Json& object, const char* name) const {
    return ovsdb::column(tables().at(table).at(uuid_of(object)), name);
  }
  /// A key of a map column, or "".
  std::string key(const std::string& table, const Json& object, const char* name,
                  const std::string& which) const {
    return column(table, object, name).at(which).value_or("");
  }
  /// The names of the port groups that have the port.
  std::vector<std::string> groups_of(const Json& port) {
    std::vector<std::string> names;
    for (const Uuid& group :
         store().holders_of(serve::group_ports(), store().load(serve::Type::port, id_of(port)).value().row))
      names.push_back(ovsdb::column(tables().at("Port_Group").at(group), "name").as_string().value_or(""));
    std::ranges::sort(names);
    return names;
  }
  /// A column of all rows of a table, sorted.
  std::vector<std::string> all(const std::string& table, const char* name) const {
    std::vector<std::string> values;
    if (tables().contains(table))
      for (const auto& [uuid, row] : tables().at(table))
        values.push_back(ovsdb::column(row, name).as_string().value_or(""));
    std::ranges::sort(values);
    return values;
  }
  /// Changes a row as another writer does.
  void set(const std::string& table, const Uuid& uuid, ovsdb::Row columns) {
    commit({ovsdb::Update{table, ovsdb::by_uuid(uuid), std::move(columns)}});
  }
  void set_key(const std::string& table, const Uuid& uuid, const char* name, const std::string& key,
               const std::string& value) {
    TextMap map = ovsdb::column(tables().at(table).at(uuid), name).as_string_map();
    map[key] = value;
    set(table, uuid, {{name, ovsdb::Value::strings(map)}});
  }

  /// What a reconciliation would do, or cannot.
  std::vector<std::string> differences() {
    std::vector<std::string> lines;
    for (const serve::Reconciliation found = reconcile(store()).value();
         const serve::Difference& one : found.differences) {
      for (const std::string& change : one.changes) lines.push_back(one.subject() + ": " + change);
      if (!one.obstacle.empty()) lines.push_back(one.subject() + ": " + one.obstacle);
    }
    return lines;
  }
  void correct() { commit(reconcile(store()).value().transaction); }

  serve::Caller caller{.user = "admin", .role = serve::Role::admin};
  void (*prepare)(serve::Request&) = nullptr;
  Json answer;
  std::vector<std::string> warnings;
};

}  // namespace kiln::test
