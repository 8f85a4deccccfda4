#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "serve/store/object.h"
#include "serve/store/store.h"

namespace kiln::serve {

/// A port whose transaction has been sent, but that may not be in the store yet.
struct PendingPort {
  Uuid network;
  std::string project;
  PortAddresses addresses;
  Json doc;
};

/// The objects as one request sees and changes them. The store is not changed.
class Draft {
 public:
  using Id = std::pair<Type, std::string>;

  /// Only count() and addresses_on() know of the `pending` ports, which is enough to create another port.
  explicit Draft(const Store& store, std::vector<const PendingPort*> pending = {})
      : store_(store), pending_(std::move(pending)) {}

  const Store& store() const { return store_; }
  /// Null if there is none. A pointer is valid until the object is erased, but it may not show a later put().
  const Object* get(Type type, const std::string& id);
  /// The objects whose indexed attribute has or lists this value, by id. Without an attribute, all objects.
  std::vector<const Object*> find(Type type, std::string_view attribute = {}, const std::string& value = {});
  /// Like find(), but it stops at the first object that `is_wanted`.
  const Object* first(Type type, std::string_view attribute, const std::string& value,
                      bool (*is_wanted)(const Object&) = nullptr);
  bool has(Type type, std::string_view attribute, const std::string& value) {
    return first(type, attribute, value) != nullptr;
  }
  std::size_t count(Type type, const std::string& project) const;
  /// The addresses on a network, except those of the port or floating IP `except`.
  UsedAddresses addresses_on(const Object& network, const std::string& except);

  /// Creates or replaces the object with the document's id.
  const Object& put(Type type, Json doc);
  void erase(Type type, const std::string& id);

  const std::set<Id>& changed() const { return changed_; }
  /// The new port, if the only change is one new port for a host, on a network of the API.
  std::optional<PendingPort> only_new_port() &&;

 private:
  const Store& store_;
  std::vector<const PendingPort*> pending_;
  std::map<Id, std::optional<Object>> objects_;
  std::set<Id> changed_;
  std::map<std::pair<Type, std::string>, std::size_t> added_;  ///< by project
};

}  // namespace kiln::serve
