#pragma once

#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "model/fact.h"
#include "model/plan.h"
#include "model/spec.h"
#include "model/state.h"

namespace kiln::resources {

/// What the facts say of one resource.
struct Foreign {  ///< it is there, but not ours, and may not be touched
  std::string why;
  Reason reason = Reason::not_kilns;
};
using Observation = std::variant<Unknown, Absent, Foreign, State>;

/// The reason of the first of the probes whose fact is unknown.
inline std::optional<std::string> why_unknown(const Facts& facts, const std::vector<Probe>& probes) {
  for (const Probe& probe : probes)
    if (auto why = facts.unknown(probe.host, probe.look)) return why;
  return std::nullopt;
}

/// An edge between resources: this one's steps wait for the other's (and, where the other does not change,
/// for whatever that one waits for). A need of a resource that does not exist is dropped. If the other is put
/// off, so is this one, unless only the order matters.
struct Need {
  ResourceId resource;
  std::string reason;
  bool order_only = false;
  /// Which of this one's steps waits, and for which of the other's: what their ids end with. Where it is not
  /// said, or there is no such step: the first, and the last.
  std::string step = {};
  std::string until = {};
  /// The other needs this one too. Only the two steps that are named are put in order, and not even they
  /// where what else they wait for says otherwise.
  bool mutual = false;
};

/// What carries a change out, or why it cannot be planned.
using Steps = std::expected<std::vector<Step>, Hindrance>;

/// One wanted thing (or, for removal, one thing no longer wanted). Immutable. A kind of resource is one file
/// in host/, central/, ovs/ or nb/ and an entry in kinds.cc; one of rows is a value in catalog/.
/// The planner may compare two resources, or ask two new rows for their steps, at the same time.
class Resource {
 public:
  Resource(ResourceId id, HostName host, Span span)
      : id_(std::move(id)), host_(std::move(host)), span_(std::move(span)) {}
  virtual ~Resource() = default;

  const ResourceId& id() const { return id_; }
  const HostName& host() const { return host_; }  ///< kCluster for rows of nb and sb
  const Span& span() const { return span_; }

  /// What must be known before it can be compared. Never more than it needs.
  virtual std::vector<Probe> probes() const = 0;
  /// Nothing: it is to be removed.
  virtual std::optional<State> wanted() const = 0;
  /// Pure. Unknown if a fact that matters is.
  virtual Observation observe(const Facts& facts) const = 0;
  virtual std::vector<Need> needs() const { return needs_; }
  /// The steps that carry out `change` (create, update, replace or remove), to be run in this order; ids
  /// are unique and begin with id().text(). Where there are none to be had the change is deferred.
  virtual Steps steps(const Change& change, const Facts& facts, Random& random) const = 0;
  /// A change of this attribute cannot be made in place: the old thing goes first, then the new one comes.
  virtual bool replaces(const AttributeChange& /*attribute*/) const { return false; }
  /// Where an attribute was asked for.
  virtual Span span_of(const std::string& /*attribute*/) const { return span_; }
  /// The shorthand of the configuration that generated it, or "".
  virtual SharedText shorthand() const { return {}; }

 protected:
  std::vector<Need> needs_;  ///< set by the constructor of a kind that does not override needs()

 private:
  ResourceId id_;
  HostName host_;
  Span span_;
};

using Resources = std::vector<std::unique_ptr<const Resource>>;

}  // namespace kiln::resources
