#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "serve/api/fault.h"
#include "serve/api/json.h"
#include "serve/api/resources.h"

/// The target of a request, and the filters, order and page that its query asks for.

namespace kiln::serve {

struct Target {
  std::vector<std::string> path;  ///< decoded, without empty segments and without a final `.json`
  std::map<std::string, std::vector<std::string>> query;

  static Target parse(const std::string& target);
  /// The segment at this position, or "".
  const std::string& at(std::size_t position) const;
  const std::vector<std::string>& values(const std::string& key) const;
};

/// Keeps only the attributes that `fields` names, if it names any.
void keep_fields(const Target& target, Json& object);

struct ListQuery {
  struct Filter {
    std::string name;
    const Attribute* attribute = nullptr;  ///< null for the filters of tags
    std::vector<Json> values;
  };

  std::vector<Filter> filters;
  std::vector<std::pair<std::string, bool>> order;  ///< attributes, and whether they descend
  std::size_t limit = 0;                            ///< 0 is no limit
  std::string marker;
  bool reverse = false;
  bool matches_nothing = false;

  /// An unknown filter is an error. If `lenient`, it matches nothing, as in oVirt's provider.
  static Outcome<ListQuery> parse(const Resource& resource, const Target& target, bool lenient);
  bool matches(const Json& object) const;
  /// By `order`, then by id.
  bool sorts_before(const Json& left, const Json& right) const;
};

}  // namespace kiln::serve
