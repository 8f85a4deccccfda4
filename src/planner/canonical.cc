#include "planner/canonical.h"

#include <array>
#include <charconv>

namespace kiln::planner {
namespace {

class Digits {
 public:
  explicit Digits(long long number) : end_(std::to_chars(digits_.begin(), digits_.end(), number).ptr) {}
  Digits(const Digits&) = delete;
  std::string_view text() const { return {digits_.data(), end_}; }

 private:
  std::array<char, 20> digits_{};
  const char* end_;
};

/// Numbers of OVSDB are 64 bits, so that a double is written by its own digits.
std::string atom_text(const ovsdb::Atom& atom) {
  struct Text {
    std::string operator()(std::int64_t integer) const { return std::to_string(integer); }
    std::string operator()(double real) const { return std::to_string(real); }
    std::string operator()(bool boolean) const { return boolean ? "true" : "false"; }
    std::string operator()(const std::string& text) const { return text; }
    std::string operator()(const Uuid& uuid) const { return uuid.text(); }
    std::string operator()(const ovsdb::NamedUuid& uuid) const { return uuid.name; }
  };
  return std::visit(Text{}, atom);
}

void add_atom(Canonical& to, const ovsdb::Atom& atom) {
  to.add(atom.index());
  if (const auto* text = std::get_if<std::string>(&atom))
    to.add(*text);
  else
    to.add(atom_text(atom));
}

struct AddOperation {
  Canonical& to;
  void operator()(const ovsdb::Insert& act) const {
    to.add(act.table).add(act.row).add(act.uuid ? act.uuid->text() : "").add(act.uuid_name);
  }
  void operator()(const ovsdb::Update& act) const { to.add(act.table).add(act.where).add(act.row); }
  void operator()(const ovsdb::Mutate& act) const {
    to.add(act.table).add(act.where).add(act.mutations.size());
    for (const ovsdb::Mutation& mutation : act.mutations)
      to.add(mutation.column).add(mutation.mutator).add(mutation.value);
  }
  void operator()(const ovsdb::Delete& act) const { to.add(act.table).add(act.where); }
  void operator()(const ovsdb::Select& act) const { to.add(act.table).add(act.where).add_all(act.columns); }
  void operator()(const ovsdb::Wait& act) const {
    to.add(act.table).add(act.where).add_all(act.columns).add(act.equal).add_all(act.rows);
  }
  void operator()(const ovsdb::Comment& act) const { to.add(act.text); }
};

/// The visitor of model/plan_field.h.
struct AddFields {
  Canonical& to;

  void operator()(const PlanField& /*field*/, const auto& member) const { add(member); }
  template <typename Member>
  void add(const std::vector<Member>& members) const {
    to.add(members.size());
    for (const Member& member : members) add(member);
  }
  void add(const auto& member) const {
    if constexpr (requires { to.add(member); })
      to.add(member);
    else
      member.fields(*this, member);
  }
  /// An action or a condition.
  void add_told(const auto& variant) const {
    std::visit([this](const auto& it) { to.add(it.kType), it.fields(*this, it); }, variant);
  }
};

void add_side(Canonical& to, const std::optional<AttributeValue>& side) {
  if (!side)
    to.add(0);
  else if (const auto* text = std::get_if<std::string>(&*side))
    to.add(side->index() + 1).add(*text);
  else
    to.add(side->index() + 1).add(kiln::to_text(*side));
}

}  // namespace

Canonical& Canonical::add(std::string_view text) {
  if (text.size() < 10)
    text_ += static_cast<char>('0' + text.size());
  else
    text_ += Digits(static_cast<long long>(text.size())).text();
  text_ += ':';
  text_ += text;
  return *this;
}

Canonical& Canonical::add_number(long long number) {
  if (number < 0 || number > 9) return add(Digits(number).text());
  for (const char c : {'1', ':', static_cast<char>('0' + number)}) text_ += c;
  return *this;
}

Canonical& Canonical::add(const ovsdb::Value& value) {
  add(value.atoms().size());
  for (const ovsdb::Atom& atom : value.atoms()) add_atom(*this, atom);
  add(value.pairs().size());
  for (const auto& [key, mapped] : value.pairs()) {
    add_atom(*this, key);
    add_atom(*this, mapped);
  }
  return *this;
}

Canonical& Canonical::add(const ovsdb::Row& row) {
  add(row.size());
  for (const auto& [name, value] : row) add(name).add(value);
  return *this;
}

Canonical& Canonical::add(const ovsdb::Where& where) {
  add(where.size());
  for (const ovsdb::Condition& condition : where)
    add(condition.column).add(condition.function).add(condition.value);
  return *this;
}

Canonical& Canonical::add(const ovsdb::Operation& operation) {
  add(operation.index());
  std::visit(AddOperation{*this}, operation);
  return *this;
}

Canonical& Canonical::add(const Action& action) {
  AddFields{*this}.add_told(action);
  return *this;
}

Canonical& Canonical::add(const Gate& gate) {
  add(gate.host);
  AddFields{*this}.add_told(gate.condition);
  return add(gate.deadline.count());
}

Canonical& Canonical::add(const Step& step) {
  add(step.id).add(step.host).add(step.title).add_all(step.guards);
  add_all(step.actions).add_all(step.gates);
  for (const StepNeed& need : step.needs) add(need.step).add(need.reason);
  if (step.pool_limits != PoolLimits{})
    add(step.pool_limits.depth).add(step.pool_limits.max_failed.value_or(-1));
  return add(step.pool).add(step.deadline.count()).add(step.risk).add(step.irreversible);
}

Canonical& Canonical::add(const Change& change) {
  add(change.id.text()).add(change.host).add(change.verb).add(change.why).add(change.attributes.size());
  if (change.verb == Verb::defer) add(change.reason).add(change.waits);
  for (const AttributeChange& attribute : change.attributes) {
    add(attribute.path);
    add_side(*this, attribute.from);
    add_side(*this, attribute.to);
  }
  return *this;
}

}  // namespace kiln::planner
