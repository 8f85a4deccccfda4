#include "config/writing/writer.h"

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "base/toml_string.h"
#include "config/decoding/describe_modules.h"
#include "config/decoding/file.h"
#include "config/writing/toml_values.h"
#include "model/describe.h"
#include "model/describe_description.h"
#include "model/describe_git.h"
#include "model/describe_remote.h"
#include "model/field.h"
#include "model/places.h"
#include "model/row.h"
#include "model/secret_reference.h"
#include "model/spec.h"
#include "model/traffic.h"

namespace kiln::config {
namespace {

/// Gives the TOML of each type of member that a description has, or "" if the member has no value.
struct MemberText {
  const Field& field;

  std::string operator()(const std::string& text) const { return toml_string(text); }
  std::string operator()(bool flag) const { return flag ? "true" : "false"; }
  std::string operator()(std::integral auto number) const { return std::to_string(number); }
  template <typename Member>
  std::string operator()(const std::optional<Member>& member) const {
    return member ? (*this)(*member) : "";
  }
  std::string operator()(OrAuto flag) const {
    return flag.automatic ? toml_string("auto") : (*this)(flag.on);
  }
  std::string operator()(Services services) const {
    return services.automatic ? toml_string("auto") : toml_strings(services.list);
  }
  std::string operator()(IcmpTypes icmp) const {
    std::vector<std::string> types;
    for (const IcmpType& type : icmp.types) types.push_back(type.text);
    return types.empty() ? (*this)(icmp.on) : toml_strings(types);
  }
  std::string operator()(UtcTime time) const { return toml_string(time.text); }
  std::string operator()(CommaList texts) const { return toml_strings(texts.list); }
  std::string operator()(FreeText /*not_kept*/) const { return ""; }
  std::string operator()(VariableValue /*not_kept*/) const { return ""; }
  std::string operator()(VariableValues /*not_kept*/) const { return ""; }

  std::string operator()(const std::vector<std::string>& texts) const {
    const bool is_single = texts.size() == 1 && field.or_one && field.example.starts_with('"');
    return is_single ? toml_string(texts.front()) : toml_strings(texts);
  }
  std::string operator()(const std::vector<PortRange>& ranges) const {
    std::vector<std::string> ports;
    ports.reserve(ranges.size());
    for (const PortRange& range : ranges)
      ports.push_back(range.size() == 1 ? range.text() : toml_string(range.text()));
    return '[' + join(ports, ", ") + ']';
  }
  std::string operator()(const TextMap& texts) const {
    std::vector<std::string> entries;
    for (const auto& [key, text] : texts)
      entries.push_back(toml_entry(key, field.of_numbers ? text : toml_string(text)));
    return toml_inline_table(entries);
  }
  std::string operator()(const SecretReference& secret) const {
    const std::string reference = secret.text();
    if (reference.empty()) return "";
    return toml_inline_table(
        {toml_entry(reference.substr(0, reference.find(':')), toml_string(secret.value))});
  }
};

/// The keys of a fresh spec, in the order of its description. The first walk over a spec records them.
class DefaultKeys {
 public:
  struct Key {
    std::string value;
    bool is_set = false;  ///< the Places of its table have it
  };

  const Key& next(const Key& visited) {
    if (next_ == keys_.size()) keys_.push_back(visited);
    return keys_[next_++];
  }
  DefaultKeys& rewind() {
    next_ = 0;
    return *this;
  }

 private:
  std::vector<Key> keys_;
  std::size_t next_ = 0;
};

/// The visitor of model/describe.h that writes one table, and the tables below it.
class TableWriter {
 public:
  static std::string configuration(const Desired& desired, const Comments& comments) {
    const TableWriter outside(desired, comments);
    DefaultKeys defaults = outside.defaults_of(Desired());
    Desired copy = desired;  // a description takes its spec for changing
    return outside.write("", copy, defaults.rewind()).below_;
  }

  void operator()(const Field& field, const auto& member) { visit_key(field, MemberText{field}(member)); }

  void table(const Field& field, auto&& spec) {
    constexpr std::size_t kMostInlineKeys = 2;
    const TableWriter inner =
        write(path_of(field), spec, *defaults_, prefix_ + std::string(field.name) + '.');
    // An empty table at the top can mean something: [provider] turns the provider on.
    const bool is_set = path_.empty() && inner.places_ != nullptr && inner.places_->self.known();
    if (inner.entries_.empty() && inner.below_.empty() && !is_set) return;
    // Inherited keys alone, such as the TLS files of [southbound], make no table.
    if (inner.lacks_required_key_) return;
    if (field.example.starts_with('{') && inner.below_.empty() && inner.entries_.size() <= kMostInlineKeys)
      add_key(field, toml_inline_table(inner.entries_));
    else
      below_ += inner.text();
  }

  template <typename Spec>
  void map(const Field& field, std::map<std::string, Spec>& specs, const Spec& fresh) {
    if (specs.empty()) return;
    DefaultKeys defaults = defaults_of(fresh);
    std::vector<std::pair<const std::string, Spec>*> ordered;
    ordered.reserve(specs.size());
    for (auto& named : specs) ordered.push_back(&named);
    if constexpr (requires { fresh.order; })
      std::ranges::stable_sort(ordered, {}, [](const auto* named) { return named->second.order; });
    for (auto* named : ordered) {
      if constexpr (std::same_as<Spec, RowSpec>) put_into_blocks(named->second, fresh);
      below_ += write(path_of(field) + '.' + toml_key(named->first), named->second, defaults.rewind()).text();
    }
  }

  template <typename Spec>
  void array(const Field& field, std::vector<Spec>& specs) {
    visit_key(field, specs.empty() ? "[]" : "");
    if (specs.empty()) return;
    DefaultKeys defaults = defaults_of(Spec());
    for (Spec& spec : specs) {
      const TableWriter element = write(path_of(field), spec, defaults.rewind());
      below_ += "[[" + element.path_ + "]]\n" + element.lines_ + '\n' + element.below_;
    }
  }

  /// Every node and port has the values of [defaults] already.
  void defaults(const Field& /*field*/, auto& /*spec*/) {}

 private:
  TableWriter(const Desired& desired, const Comments& comments) : desired_(&desired), comments_(&comments) {}

  /// The header is left out if the tables below imply it.
  std::string text() const {
    const bool is_implied = entries_.empty() && !below_.empty();
    return comment_on(path_) + (is_implied ? "" : '[' + path_ + "]\n" + lines_ + '\n') + below_;
  }

  template <typename Spec>
  DefaultKeys defaults_of(Spec fresh) const {
    DefaultKeys defaults;
    write("", fresh, defaults);
    return defaults;
  }

  /// `prefix` leads to the keys of `spec` in this table's Places, unless it has its own.
  template <typename Spec>
  TableWriter write(std::string path, Spec& spec, DefaultKeys& defaults, std::string prefix = {}) const {
    TableWriter inner(*desired_, *comments_);
    inner.defaults_ = &defaults;
    inner.path_ = std::move(path);
    if constexpr (requires { spec.places; }) {
      inner.places_ = &spec.places;
    } else {
      inner.places_ = places_;
      inner.prefix_ = std::move(prefix);
    }
    describe(inner, spec);
    return inner;
  }

  void visit_key(const Field& field, const std::string& value) {
    const bool is_set = places_ != nullptr && places_->has(prefix_ + std::string(field.name));
    const DefaultKeys::Key& usual = defaults_->next({.value = value, .is_set = is_set});
    const bool is_blank = (value == "\"\"" && !field.may_be_empty) || (value == "[]" && field.minimum > 0);
    lacks_required_key_ = lacks_required_key_ || (field.required && is_blank);
    if (!value.empty() && (value != usual.value || (is_set && !usual.is_set && !is_blank)))
      add_key(field, value);
    else if (comments_->contains(path_of(field)))
      lines_ +=
          comment_on(path_of(field)) + toml_comment({toml_entry(std::string(field.name), field.example)});
  }

  void add_key(const Field& field, const std::string& value) {
    entries_.push_back(toml_entry(std::string(field.name), value));
    lines_ += comment_on(path_of(field)) + entries_.back() + '\n';
  }

  /// Desired has the children of a row beside it, but the description has them in its blocks.
  void put_into_blocks(RowSpec& row, const RowSpec& fresh) const {
    row.blocks = fresh.blocks;
    for (RowSpec::Blocks& block : row.blocks)
      for (const RowSpec* child : desired_->rows_in(row, *block.fresh.kind))
        block.rows.emplace(child->name, *child);
  }

  std::string path_of(const Field& field) const {
    return (path_.empty() ? "" : path_ + '.') + std::string(field.name);
  }

  std::string comment_on(const std::string& path) const {
    const auto found = comments_->find(path);
    return found == comments_->end() ? "" : toml_comment(found->second);
  }

  const Desired* desired_;
  const Comments* comments_;
  DefaultKeys* defaults_ = nullptr;
  std::string path_;
  const Places* places_ = nullptr;
  std::string prefix_;
  bool lacks_required_key_ = false;
  std::vector<std::string> entries_;  ///< the keys that are written
  std::string lines_;                 ///< the same with their comments
  std::string below_;                 ///< the tables that have their own headers
};

}  // namespace

std::string configuration_text(const Desired& desired, const Comments& comments) {
  return TableWriter::configuration(desired, comments);
}

}  // namespace kiln::config
