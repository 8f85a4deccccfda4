#include "planfile/saved_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "base/json_text.h"
#include "base/text.h"
#include "planfile/action_read.h"
#include "planfile/migration.h"

namespace kiln::planfile {

using nlohmann::json;

namespace {

Span read_span(const Fields& fields) {
  if (fields.json().is_null()) return {};
  const SourceFile file(fields.at("file").line(), fields.has("instance") ? fields.at("instance").line() : "",
                        nullptr);
  const Span span{file, fields.at("line").number(), fields.at("column").number(),
                  fields.at("end_line").number(), fields.at("end_column").number()};
  if (!span.known()) fields.at("line").wrong("a line number of at least 1");
  return span;
}

std::optional<AttributeValue> read_value(const Fields& fields) {
  const json& value = fields.json();
  if (value.is_null()) return std::nullopt;
  if (value.is_boolean()) return value.get<bool>();
  if (value.is_number_unsigned() && value.get<std::uint64_t>() > std::uint64_t{INT64_MAX})
    fields.wrong("a 64-bit integer");
  if (value.is_number_integer()) return value.get<std::int64_t>();
  if (value.is_string()) return value.get<std::string>();
  const std::vector<std::string> texts = fields.texts();
  return std::set<std::string>(texts.begin(), texts.end());
}

ResourceId read_id(const Fields& fields) {
  auto id = read_resource_id(fields.text());
  if (!id) fields.wrong("KIND/NAME");
  return std::move(*id);
}

Reason read_reason(const Fields& fields) {
  return fields.at("reason").word<Reason>(kReasons);
}

Change read_change(const Fields& fields) {
  using enum Verb;
  Change change;
  change.id = read_id(fields.at("resource"));
  change.host = fields.at("host").line();
  change.verb = fields.at("verb").word<Verb>({none, create, update, replace, remove, defer});
  change.why = fields.at("why").text();
  if (change.verb == defer) {
    change.reason = read_reason(fields);
    change.waits = fields.at("waits").flag();
  }
  change.span = read_span(fields.at("span"));
  if (fields.has("shorthand")) change.shorthand = fields.at("shorthand").line();
  for (const Fields& attribute : fields.at("attributes").items())
    change.attributes.push_back({attribute.at("path").text(), read_value(attribute.at("from")),
                                 read_value(attribute.at("to")), read_span(attribute.at("span"))});
  return change;
}

Step read_step(const Fields& fields) {
  Step step;
  step.id = fields.at("id").text();
  for (const Fields& id : fields.at("resources").items()) step.resources.push_back(read_id(id));
  step.host = fields.at("host").line();
  step.title = fields.at("title").text();
  step.why = fields.at("why").texts();
  const auto gates_at = [&](const char* key) {
    std::vector<Gate> gates;
    for (const Fields& gate : fields.at(key).items())
      gates.push_back(
          {gate.at("host").line(), read_condition(gate), Duration{gate.at("deadline_ms").number()}});
    return gates;
  };
  step.guards = gates_at("guards");
  for (const Fields& action : fields.at("actions").items()) step.actions.push_back(read_action(action));
  step.gates = gates_at("gates");
  for (const Fields& need : fields.at("needs").items())
    step.needs.push_back({need.at("step").text(), need.at("reason").text()});
  step.pool = fields.at("pool").text();
  if (fields.has("pool_depth")) step.pool_limits.depth = std::max(1, fields.at("pool_depth").number());
  if (fields.has("pool_max_failed")) step.pool_limits.max_failed = fields.at("pool_max_failed").number();
  step.risk = fields.at("risk").word<Risk>({Risk::none, Risk::control_plane, Risk::data_plane, Risk::quorum});
  step.irreversible = fields.at("irreversible").flag();
  step.deadline = Duration{fields.at("deadline_ms").number()};
  return step;
}

/// What the executor takes for granted: ids are unique, and needs name steps that come before.
void check_order(const Fields& steps, const std::vector<Step>& read) {
  std::set<std::string> before;
  for (std::size_t i = 0; i < read.size(); ++i) {
    const std::string place = steps.place() + '/' + std::to_string(i);
    for (const StepNeed& need : read[i].needs)
      if (!before.contains(need.step))
        throw Malformed(place + ": needs `" + need.step + "`, which is not an earlier step");
    if (!before.insert(read[i].id).second) throw Malformed(place + ": duplicate step `" + read[i].id + '`');
    if (read[i].resources.empty()) throw Malformed(place + ": the step has no resources");
  }
}

/// Reads each change and each step as soon as its JSON is complete, and lets that go: all of it takes ten
/// times what they do.
class Elements {
 public:
  /// `of_format_1`: each element is migrated before it is read.
  explicit Elements(bool of_format_1) : of_format_1_(of_format_1) {}

  /// For json::parser_callback_t. False: it was taken.
  bool keep(int depth, json::parse_event_t event, json& parsed) {
    using Event = json::parse_event_t;
    if (event == Event::key && depth <= 2) list_ = depth == 1 ? parsed.get<std::string>() : "";
    const bool complete = event == Event::object_end || event == Event::array_end || event == Event::value;
    if (depth != 2 || !complete) return true;
    if (of_format_1_ && list_ == "changes") migrate_change_from_format_1(parsed);
    if (of_format_1_ && list_ == "steps") migrate_step_from_format_1(parsed);
    if (list_ == "changes") return take(parsed, changes_, read_change);
    if (list_ == "steps") return take(parsed, steps_, read_step);
    return true;
  }

  /// Throws what was wrong with the first that could not be read.
  void move_to(Plan& plan) {
    if (wrong_) throw Malformed(*wrong_);
    plan.changes = std::move(changes_);
    plan.steps = std::move(steps_);
  }

 private:
  template <typename Element>
  bool take(const json& parsed, std::vector<Element>& elements, Element (&read)(const Fields&)) {
    if (wrong_) return false;
    try {
      elements.push_back(read(Fields(parsed, '/' + list_ + '/' + std::to_string(elements.size()))));
    } catch (const Malformed& error) {
      wrong_ = error.what();
    }
    return false;
  }

  bool of_format_1_;
  std::string list_;  ///< the key of the document whose list is read
  std::vector<Change> changes_;
  std::vector<Step> steps_;
  std::optional<std::string> wrong_;
};

/// An effect that this release does not know counts as opening.
AccessChange read_access(const Fields& fields) {
  AccessChange change{.effect = fields.at("effect").text() == "closes" ? AccessChange::Effect::closes
                                                                       : AccessChange::Effect::opens,
                      .subject = fields.at("subject").text(),
                      .key = fields.at("key").text(),
                      .before = fields.at("before").texts(),
                      .after = fields.at("after").texts(),
                      .span = read_span(fields.at("span")),
                      .resources = {}};
  for (const Fields& id : fields.at("resources").items()) change.resources.push_back(read_id(id));
  return change;
}

/// The findings that a plan reports without a step for them. Format 1 has none.
void read_findings(const Fields& fields, Plan& plan) {
  const auto items = [&](const char* key) {
    return fields.has(key) ? fields.at(key).items() : std::vector<Fields>{};
  };
  for (const Fields& one : items("troubles"))
    plan.troubles.push_back({read_id(one.at("resource")), one.at("host").text(), one.at("seen").text(),
                             one.at("mend").text(), Passing::soon,
                             one.has("span") ? read_span(one.at("span")) : Span{}});
  for (const Fields& one : items("losses"))
    plan.losses.push_back({one.at("subject").text(), one.at("loses").text(), one.at("cause").text(),
                           one.has("fix") ? one.at("fix").text() : "",
                           read_loss_status(one.at("status").text())});
  for (const Fields& one : items("impacts"))
    plan.impacts.push_back({one.at("effect").text(), one.at("names").texts()});
  for (const Fields& one : items("access")) plan.access.push_back(read_access(one));
  if (fields.has("address_owners"))
    for (const auto& [address, value] : fields.at("address_owners").json().items()) {
      const Fields owner(value, "/address_owners");
      plan.address_owners[address] = {owner.at("names").texts(), owner.at("relation").text()};
    }
  for (const Fields& one : items("beside"))
    plan.beside.push_back({one.at("kind").line(), one.at("text").text(), one.at("on_ours").flag()});
  for (const Fields& one : items("release_notes"))
    plan.release_notes.push_back({one.at("release").line(), one.at("kind").line(), one.at("text").line(),
                                  one.at("source").line(), one.at("touches").texts()});
}

void read_origins(const Fields& fields, Plan& plan) {
  const auto read = [](const json& origin, const char* place) {
    return Fields(origin, place).word<Origin>({Origin::commits, Origin::drift, Origin::both});
  };
  if (fields.has("origins"))
    for (const auto& [step, origin] : fields.at("origins").json().items())
      plan.origins[step] = read(origin, "/origins");
  if (fields.has("change_origins"))
    for (const auto& [id, origin] : fields.at("change_origins").json().items())
      plan.change_origins[read_id(Fields(json(id), "/change_origins"))] = read(origin, "/change_origins");
}

SavedPlan read_all(const Fields& fields, Elements& elements) {
  SavedPlan saved;
  Plan& plan = saved.plan;
  plan.cluster = fields.at("cluster").line();
  plan.id = fields.at("plan_id").line();
  plan.revision = fields.at("revision").line();
  plan.warnings = fields.at("warnings").texts();
  read_findings(fields, plan);
  if (fields.has("digests"))
    for (const auto& [path, digest] : fields.at("digests").json().items())
      plan.digests[path] = Fields(digest, "/digests").line();
  if (fields.has("since")) plan.since = fields.at("since").line();
  read_origins(fields, plan);
  if (fields.has("hindrances"))
    for (const Fields& one : fields.at("hindrances").items())
      plan.hindrances.emplace_back(read_reason(one), one.at("why").text());
  plan.unchanged = static_cast<std::size_t>(fields.at("summary").at("unchanged").number());
  plan.part = fields.at("part").line();
  plan.left_out = static_cast<std::size_t>(fields.at("summary").at("left_out").number());
  for (const char* list : {"changes", "steps"})
    if (!fields.at(list).json().is_array()) fields.at(list).wrong("a list");
  elements.move_to(plan);
  check_order(fields.at("steps"), plan.steps);
  saved.answers.total = static_cast<std::size_t>(fields.at("hosts").at("total").number());
  saved.answers.silent = fields.at("hosts").at("silent").lines();
  if (saved.answers.silent.size() > saved.answers.total)
    fields.at("hosts").wrong("no more unreachable hosts than the total");
  const Fields source = fields.at("saved");
  saved.file = source.at("file").line();
  saved.made_at = source.at("made_at").line();
  if (source.has("scope")) {
    const Fields scope = source.at("scope");
    saved.scope = Scope{scope.at("only").lines(), scope.at("exclude").lines(), scope.at("renewals").flag()};
  }
  saved.sandbox = source.has("sandbox") && source.at("sandbox").flag();
  if (source.has("kiln_version")) saved.kiln_version = source.at("kiln_version").line();
  if (source.has("defaults_version")) {
    saved.defaults_version = static_cast<int>(source.at("defaults_version").number());
    if (saved.defaults_version < kFirstDefaults || saved.defaults_version > kCurrentDefaults)
      source.at("defaults_version").wrong("a version that this kiln knows");
  }
  const Fields sources = source.at("sources");
  if (!sources.json().is_object()) sources.wrong("an object");
  for (const auto& [path, text] : sources.json().items())
    saved.sources[path] = Fields(text, sources.place() + '/' + path).text();
  return saved;
}

constexpr int kDeepest = 24;

/// As a further key of an object.
template <typename Element>
void add_list(const char* key, const std::vector<Element>& elements, std::string& text) {
  text += fmt::format(",\n\"{}\": [", key);
  const char* before = "\n";
  for (const Element& element : elements) {
    text += before + json_line(to_json(element));
    before = ",\n";
  }
  text += ']';
}

/// MAJOR of "MAJOR.MINOR".
std::string major_of(const std::string& version) {
  return version.substr(0, version.find('.'));
}

Result<json> parse_plan(const std::string& text, Elements& elements) {
  bool deep = false;  // whoever reads values recurses
  const auto keep = [&](int depth, json::parse_event_t event, json& value) {
    deep = deep || depth > kDeepest;
    return !deep && elements.keep(depth, event, value);
  };
  json parsed = json::parse(text, keep, false);
  if (deep) return fail(ErrorCode::malformed, "not a saved plan: nested too deeply");
  if (parsed.is_discarded()) return fail(ErrorCode::malformed, "not a saved plan: invalid or truncated JSON");
  return parsed;
}

/// Parses the text a second time, because format 1 has its version after its changes. Throws Malformed.
Result<SavedPlan> read_format_1(const std::string& text, const std::string& version) {
  Elements elements(true);
  KILN_TRY_ASSIGN(const json parsed, parse_plan(text, elements));
  SavedPlan saved = read_all(Fields(parsed, ""), elements);
  saved.earlier_format = version;
  return saved;
}

}  // namespace

std::string saved_plan_text(const SavedPlan& saved) {
  json frame = frame_json(saved.plan, saved.answers);
  frame["saved"] = {{"file", saved.file}, {"sources", saved.sources}, {"made_at", saved.made_at}};
  if (saved.scope)
    frame["saved"]["scope"] = {
        {"only", saved.scope->only}, {"exclude", saved.scope->but}, {"renewals", saved.scope->renewals}};
  if (saved.sandbox) frame["saved"]["sandbox"] = true;
  if (!saved.kiln_version.empty()) frame["saved"]["kiln_version"] = saved.kiln_version;
  if (saved.defaults_version != kFirstDefaults) frame["saved"]["defaults_version"] = saved.defaults_version;
  std::string text = json_line(frame);
  text.pop_back();  // its brace
  add_list("changes", saved.plan.changes, text);
  add_list("steps", saved.plan.steps, text);
  text += "}\n";
  return text;
}

bool looks_like_saved_plan(const std::string& text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  return first != std::string::npos && text[first] == '{';
}

Result<SavedPlan> read_saved_plan(const std::string& text) {
  Elements elements(false);
  KILN_TRY_ASSIGN(const json parsed, parse_plan(text, elements));
  try {
    const Fields fields(parsed, "");
    const std::string version = fields.at("format_version").line();
    if (major_of(version) == "1") return read_format_1(text, version);
    if (major_of(version) != major_of(kPlanFormat))
      return fail(ErrorCode::malformed, "the plan has format " + version + ", and this kiln reads up to " +
                                            major_of(kPlanFormat) + ".x: upgrade kiln, or plan again");
    return read_all(fields, elements);
  } catch (const Malformed& error) {
    return fail(ErrorCode::malformed, std::string("not a saved plan: ") + error.what());
  }
}

}  // namespace kiln::planfile
