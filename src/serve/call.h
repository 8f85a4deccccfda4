#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/seams.h"
#include "ovsdb/operation.h"
#include "serve/api/fault.h"
#include "serve/api/message.h"
#include "serve/settings.h"
#include "serve/store/draft.h"

namespace kiln::serve {

enum class Role { reader, member, admin };

/// Who sends a request.
struct Caller {
  std::string user;
  std::string project = kDefaultProject;  ///< its id
  Role role = Role::reader;

  bool is_admin() const { return role == Role::admin; }
  bool owns(const Object& object) const { return is_admin() || text(object.doc, "project_id") == project; }
};

/// What the rows of a router's ports need to know about each other.
struct RouterNetworks {
  int least_mtu = 0;
  int largest_inner_mtu = 0;
  bool has_ipv6_gateway = false;
  bool has_inner_overlay = false;
};

/// Everything that the handling of one request uses. It does no I/O.
struct Call {
  Draft draft;
  const Settings& settings;
  Caller caller;
  TimePoint now;
  Random& random;
  /// For each security group that gets rules in this request: the ids of its rules, by the traffic that they
  /// allow.
  std::map<std::string, std::map<Json, std::string>> rules_by_traffic = {};
  /// By router. It is filled while rows are computed, when the objects no longer change.
  std::map<std::string, RouterNetworks> router_networks = {};
  /// Like `router_networks`: whether a port that the request changes has address pairs.
  std::optional<bool> changes_address_pairs = {};
  /// The floating IP in the path of a request for port forwardings.
  std::string parent = {};
  /// For the log: what the request stores without an effect on traffic.
  std::vector<std::string> warnings = {};

  bool can_see(Type type, const Object& object);
  /// The ready text of a port, if there is one and the caller can see the port.
  const PortText* visible_text(Type type, const Uuid& row) const;
  /// 404 unless the object exists and the caller can see it.
  Outcome<const Object*> visible(Type type, const std::string& id);
  /// The same, and 403 unless it is the caller's.
  Outcome<const Object*> owned(Type type, const std::string& id);
  /// The same, and 409 unless the API may change it.
  Outcome<const Object*> writable(Type type, const std::string& id);

  /// The attributes of a new object of a project, with a new id.
  Json fresh(Type type, const std::string& project);
  /// Stores a changed object with its next revision.
  const Object& revise(Type type, Json doc);
  /// Raises the revision of an object because a part of it has changed, if the API manages it.
  void touch(Type type, const std::string& id);
  /// The path of a collection, from /v2.0.
  std::string path_of(const Resource& resource) const;
  /// A 409, or what oVirt's provider answers instead.
  Refusal in_use(std::string type, std::string message) const;
};

/// The response to a request. It holds only once the transaction, if there is one, is committed.
struct Answer {
  Response response;
  ovsdb::Transaction transaction = {};
  bool is_preparation = false;  ///< the request must run again after the commit, and that response counts
  std::optional<PendingPort> new_port = {};  ///< see Draft::only_new_port()
};

Response json_response(int status, const Json& body);

}  // namespace kiln::serve
