#include "resources/nb/deployment.h"

#include <algorithm>

#include "base/number.h"
#include "base/quote.h"
#include "base/text.h"
#include "base/uuid.h"
#include "model/revision.h"
#include "model/run_record.h"
#include "resources/context.h"
#include "resources/host/authority.h"
#include "resources/host/mark.h"
#include "resources/kinds.h"
#include "resources/nb/roster.h"
#include "resources/nb/rows.h"
#include "resources/steps.h"

// Kind `deployment/<cluster>`: what the northbound remembers of the deployment as a whole.

namespace kiln::resources {
namespace {

constexpr const char* kAuthorityKey = "kiln-authority";
/// Longer ones are not remembered.
constexpr std::size_t kLongest = 512;

/// Attributes are the keys, without the prefix of all of them.
std::string attribute_of(const std::string& key) {
  return key.substr(std::string_view("kiln-").size());
}

/// This machine's folder with the authority, or "" where its name is not known.
std::string place_here(const Context& context) {
  const auto* here = context.facts.seen<HostSeen>(kController, HostLook{});
  return here && !here->hostname.empty() ? here->hostname + ':' + context.desired.ca.dir : "";
}

std::optional<std::string> key_of(const Facts& facts, const std::string& key, const KeyScope& keys) {
  const ovsdb::Value* ids = global_ids(facts);
  return ids ? ids->at(keys.stored(key)) : std::nullopt;
}

bool is_revision(const std::string& text) {
  const std::string_view id = std::string_view(text).substr(0, text.find('-'));
  const bool fit = id.size() >= 7 && id.size() <= 64 && std::ranges::all_of(id, [](char letter) {
                     return (letter >= '0' && letter <= '9') || (letter >= 'a' && letter <= 'f');
                   });
  return fit && (text.size() == id.size() || text.substr(id.size()) == kDirtySuffix);
}

class Deployment : public Resource {
 public:
  explicit Deployment(const Context& context)
      : Resource(deployment_id(context.desired.cluster.name), kCluster,
                 context.desired.cluster.places.at("name")),
        scope_(context.desired.key_scope()) {
    if (!context.desired.has_external_databases()) remember_identity(context);
    // Before anything of it is made: whoever comes with an older one meanwhile is told.
    const std::string& commit = context.desired.revision;
    if (!commit.empty() && why_older(context.input, context.facts).empty()) keys_[kCommitKey] = commit;
    if (context.facts.unknown(kCluster, roster_look())) probes_ = commit_probes(context.desired);
    remember_includes(context);
  }

  std::vector<Probe> probes() const override { return probes_; }
  std::vector<Need> needs() const override {
    return {{listener_id(Database::northbound), "the northbound database must exist first"}};
  }
  std::optional<State> wanted() const override {
    State state;
    for (const auto& [key, value] : keys_) state[attribute_of(key)] = value;
    return state;
  }
  Observation observe(const Facts& facts) const override {
    if (auto why = facts.unknown(kCluster, roster_look())) return Unknown{*why};
    State state;
    for (const char* key : {kDeploymentKey, kAuthorityKey})
      if (const auto value = key_of(facts, key, scope_)) state[attribute_of(key)] = *value;
    if (const std::string commit = commit_record(facts, scope_);
        keys_.contains(kCommitKey) && !commit.empty())
      state[attribute_of(kCommitKey)] = commit;
    for (const auto& [pattern, count] : include_record(facts, scope_))
      state[attribute_of(kIncludePrefix + pattern)] = std::to_string(count);
    // A deployment without hosts may have no key but its commit. Recording the first one creates nothing.
    if (state.empty() && keys_.size() > keys_.count(kCommitKey)) return Absent{};
    return state;
  }
  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (!lost_.empty())
      return hindered(Reason::seems_lost,
                      "the include pattern " + join(lost_, ", ") + " " + kLostFiles +
                          ": restore the files, or allow the pattern to match nothing: kiln apply" +
                          allowing_);
    Step step = make_step(change, "keys",
                          is_only_commit(change) ? "record the commit" : "record the deployment's metadata");
    step.pool = kRows;
    std::vector<ovsdb::Mutation> mutations;
    for (const auto& [key, value] : keys_) {
      if (!change.touches(attribute_of(key))) continue;
      if (key_of(facts, key, scope_))
        mutations.push_back({"external_ids", "delete", ovsdb::Value(scope_.stored(key))});
      if (!value.empty())
        mutations.push_back(
            {"external_ids", "insert", ovsdb::Value::string_map({{scope_.stored(key), value}})});
    }
    step.actions.push_back(
        Transact{Database::northbound, {ovsdb::Mutate{"NB_Global", {}, std::move(mutations)}}});
    return only(std::move(step));
  }

 private:
  void remember_identity(const Context& context) {
    if (!identity_in(context).id.empty()) keys_[kDeploymentKey] = identity_in(context).id;
    // Whoever has the authority says where it is; who only works with it does not know.
    std::string made_at = authority_record(context.facts);
    if (authority_in(context)->elsewhere.empty() && (made_at.empty() || authority_in(context)->rotates()))
      made_at = place_here(context);
    if (!made_at.empty()) keys_[kAuthorityKey] = made_at;
  }

  void remember_includes(const Context& context) {
    const std::map<std::string, std::size_t> before = include_record(context.facts, scope_);
    // A pattern that is no longer written is no longer remembered; one that is written in its place may be a
    // slip of the pen.
    std::string renamed;
    for (const auto& [pattern, count] : before) {
      keys_[kIncludePrefix + pattern] = "";
      if (count > 0 && !context.desired.includes.contains(pattern)) renamed = pattern;
    }
    for (const auto& [pattern, count] : context.desired.includes) {
      if (pattern.size() > kLongest) continue;
      const std::string key = kIncludePrefix + pattern;
      auto recorded = before.find(pattern);
      if (recorded == before.end()) recorded = before.find(renamed);
      const bool matched = recorded != before.end() && recorded->second > 0;
      if (count > 0) {
        keys_[key] = std::to_string(count);
      } else if (matched && !context.options.allowed_empty_includes.contains(pattern)) {
        allowing_ += " --allow-empty-include " + quote(pattern);
        lost_.push_back('`' + recorded->first + "` (" + count_of(recorded->second, "file", "files") +
                        (recorded->first == pattern ? ")" : ", now written `" + pattern + "`)"));
      }
    }
  }

  KeyScope scope_;
  std::vector<Probe> probes_{{kCluster, roster_look()}};
  std::map<std::string, std::string> keys_;  ///< "" for one that goes
  std::vector<std::string> lost_;            ///< patterns that matched and match nothing now
  std::string allowing_;                     ///< options that say they are meant to be empty
};

}  // namespace

std::string deployment_record(const Facts& facts, const KeyScope& keys) {
  const auto uuid = Uuid::parse(key_of(facts, kDeploymentKey, keys).value_or(""));
  return uuid ? uuid->text() : "";
}

std::string authority_record(const Facts& facts) {
  // Anybody who may write to the northbound may have written it, and it is shown to people.
  const auto text = key_of(facts, kAuthorityKey, {});
  const bool fit = text && text->size() <= kLongest && std::ranges::all_of(*text, [](char letter) {
                     return static_cast<unsigned char>(letter) >= ' ' && letter != '\x7f';
                   });
  return fit ? *text : "";
}

std::string commit_record(const Facts& facts, const KeyScope& keys) {
  const std::string text = key_of(facts, kCommitKey, keys).value_or("");
  return is_revision(text) ? text : "";
}

std::vector<Probe> commit_probes(const Desired& desired) {
  std::vector<Probe> probes{{kCluster, roster_look()}};
  for (const auto& [name, node] : desired.nodes) probes.push_back({name, FileLook{kAppliedPath}});
  return probes;
}

std::string last_applied_commit(const Desired& desired, const Facts& facts) {
  if (!facts.unknown(kCluster, roster_look())) return commit_record(facts, desired.key_scope());
  RunRecord latest;
  for (const auto& [name, node] : desired.nodes)
    if (const auto* file = facts.seen<FileSeen>(name, FileLook{kAppliedPath}))
      for (RunRecord& record : read_run_records(file->content))
        if (record.at > latest.at) latest = std::move(record);
  return is_revision(latest.commit) ? latest.commit : "";
}

std::string why_not_compared(const RunInput& desired, const Facts& facts) {
  const std::string live = commit_record(facts, desired.key_scope());
  if (live.empty() || !desired.revision.empty() || desired.options.allow_older) return "";
  return "commit " + live +
         " was applied last, but the configuration is not in a git commit, so kiln cannot check that it is "
         "newer";
}

std::string applied_record(const RunInput& desired, const Facts& facts) {
  if (desired.options.allow_older || desired.revision.empty()) return "";
  const std::string live = last_applied_commit(desired, facts);
  if (live.empty() || live == desired.revision) return "";
  const std::string patches = key_of(facts, kCommitPatchesKey, desired.key_scope()).value_or("");
  return patches.empty() ? live : live + ' ' + patches;
}

std::string why_older(const RunInput& desired, const Facts& facts) {
  if (desired.options.allow_older || desired.revision.empty()) return "";
  const std::string live = last_applied_commit(desired, facts);
  if (live.empty() && !key_of(facts, kCommitKey, desired.key_scope()).value_or("").empty())
    return "`external_ids:" + desired.key_scope().stored(kCommitKey) +
           "` of NB_Global is not a commit id, so kiln cannot check that the configuration is newer" +
           kAllowOlder;
  if (live.empty() || live == desired.revision) return "";
  const std::string both = "commit " + live + " was applied last" +
                           (facts.unknown(kCluster, roster_look())
                                ? " (according to the nodes, because the northbound database cannot be read)"
                                : "") +
                           ", and the configuration is at " + desired.revision;
  switch (desired.history.descent_from(applied_record(desired, facts))) {
    case Descent::same:
    case Descent::newer:
      return "";
    case Descent::older:
      return both + ", which is older: run `git pull`" + kAllowOlder;
    case Descent::apart:
      return both +
             ", which does not contain its changes: run `git pull`; if the applied commit is on another "
             "branch, merge it, or rebase onto it" +
             kAllowOlder;
    case Descent::unknown:
      break;
  }
  return both +
         ": kiln cannot tell which is newer, because this clone is shallow (run `git fetch --unshallow`) or "
         "damaged (run `git fsck`)" +
         kAllowOlder;
}

bool is_only_commit(const Change& change) {
  return change.id.kind == kDeploymentKind && change.verb == Verb::update &&
         std::ranges::all_of(change.attributes, [](const AttributeChange& attribute) {
           return attribute.path == attribute_of(kCommitKey);
         });
}

std::map<std::string, std::size_t> include_record(const Facts& facts, const KeyScope& keys) {
  std::map<std::string, std::size_t> record;
  const ovsdb::Value* ids = global_ids(facts);
  if (!ids) return record;
  for (const auto& [key, value] : keys.own_keys(ids->as_string_map())) {
    if (!key.starts_with(kIncludePrefix)) continue;
    if (const auto count = number_in<std::size_t>(value))
      record[key.substr(std::string_view(kIncludePrefix).size())] = *count;
  }
  return record;
}

std::vector<std::string> shrunk_includes(const Desired& desired, const Facts& facts) {
  std::vector<std::string> lines;
  for (const auto& [pattern, before] : include_record(facts, desired.key_scope())) {
    const auto now = desired.includes.find(pattern);
    if (now == desired.includes.end() || now->second == 0 || now->second >= before) continue;
    lines.push_back("the include pattern `" + pattern + "` matches " +
                    count_of(now->second, "file", "files") + ", but matched " + std::to_string(before) +
                    " at the last apply: everything that the missing files defined will be deleted");
  }
  return lines;
}

void make_deployment(const Context& context, Resources& resources) {
  if (!manages_rows(context.desired, context.placement)) return;
  // In an external database, there is nothing to record for a configuration outside git and without includes.
  const Desired& desired = context.desired;
  if (desired.connects_directly() && desired.revision.empty() && desired.includes.empty() &&
      include_record(context.facts, desired.key_scope()).empty())
    return;
  resources.push_back(std::make_unique<Deployment>(context));
}

}  // namespace kiln::resources
