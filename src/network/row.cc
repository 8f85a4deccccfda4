#include "network/row.h"

#include "rows/columns.h"
#include "rows/owner.h"

namespace kiln::network {
namespace {

const std::string& or_empty(const std::string* text) {
  static const std::string kEmpty;
  return text == nullptr ? kEmpty : *text;
}

}  // namespace

Row::Row(const RowKind& of, const ovsdb::Row& values, const Uuid& id, const Row* holder,
         const Desired* desired)
    : kind(&of), parent(holder), columns(&values), uuid(id), desired_(desired) {
  if (desired == nullptr || !rows::has_mark_of(values, desired->cluster.name))
    manager_ = rows::has_mark_of(values, kApiOwner) ? Manager::provider : Manager::other;
}

std::string_view Row::marked_key() const {
  if (columns == nullptr || manager() != Manager::configuration) return {};
  const std::string_view id =
      std::string_view(*rows::mark_of(*columns)).substr(desired_->cluster.name.size() + 1);
  const std::size_t slash = id.find('/');
  return slash != std::string_view::npos && id.substr(0, slash) == kind->name ? id.substr(slash + 1) : "";
}

const RowSpec* Row::spec() const {
  if (columns == nullptr) return spec_;
  const std::string_view key = marked_key();
  return key.empty() ? nullptr : desired_->find(*kind, std::string(key));
}

std::string Row::name() const {
  return columns == nullptr ? spec_->row_name() : or_empty(column("name").only_string());
}

const std::string& Row::alias() const {
  const auto in_neutron = [&]() -> const char* {
    const std::string_view table = kind->table;
    // A port also has the name of its network, and a router port that of its router.
    if (table == "Logical_Switch") return "neutron:network_name";
    if (table == "Logical_Router") return "neutron:router_name";
    return table == "Logical_Switch_Port" ? "neutron:port_name" : "neutron:security_group_name";
  };
  for (const char* key : {in_neutron(), "neutron:name", "k8s.ovn.org/name", "k8s.ovn.org/owner",
                          "ovirt_network_name", "ovirt_nic_name", "ovirt_sec_group_name", "name"})
    if (const std::string* found = column("external_ids").find(key); found != nullptr && !found->empty())
      return *found;
  return or_empty(nullptr);
}

std::string Row::label() const {
  if (columns == nullptr) return spec_->key();
  // Without a configuration, the key in any mark will do.
  const std::string* mark = manager() == Manager::provider ? nullptr : rows::mark_of(*columns);
  const std::size_t slash = mark == nullptr ? std::string::npos : mark->find('/');
  for (const std::string& text :
       {slash == std::string::npos || (desired_ != nullptr && manager() == Manager::other)
            ? ""
            : mark->substr(slash + 1),
        alias(), name()})
    if (!text.empty()) return text;
  return (parent == nullptr ? "" : parent->label() + '/') + uuid.text().substr(0, 8);
}

Span Row::place(const std::string& key) const {
  const RowSpec* table = spec();
  if (table == nullptr) return {};
  return table->places.at(table->places.has(key) ? key : key.substr(0, key.find('.')));
}

const ovsdb::Value& Row::column(std::string_view name) const {
  static const ovsdb::Value kEmpty;
  return columns == nullptr ? kEmpty : ovsdb::column(*columns, name);
}

const ovsdb::Value& Row::value(std::string_view key) const {
  const RowKey* described = kind->find_key(key);
  return column(described == nullptr ? "" : described->column);
}

bool Row::is_set(std::string_view key) const {
  if (columns == nullptr) return spec_->at(key) != kind->find_key(key)->otherwise;
  const ovsdb::Value& content = value(key);
  const std::string* text = content.only_string();
  return text == nullptr ? !content.empty() : !text->empty();
}

const std::string& Row::text(std::string_view key) const {
  return columns == nullptr ? spec_->text(key) : or_empty(value(key).only_string());
}

std::vector<std::string> Row::texts(std::string_view key) const {
  return columns == nullptr ? spec_->texts(key) : value(key).as_strings();
}

bool Row::flag(std::string_view key) const {
  return columns == nullptr ? spec_->flag(key)
                            : value(key).as_bool().value_or(std::get<bool>(kind->find_key(key)->otherwise));
}

std::optional<std::int64_t> Row::number(std::string_view key) const {
  return columns == nullptr ? number_of(spec_->at(key)) : value(key).as_integer();
}

TextMap Row::map(std::string_view key) const {
  return columns == nullptr ? std::get<TextMap>(spec_->at(key)) : rows::map_in(value(key));
}

const std::string& Row::entry(std::string_view key, const std::string& name) const {
  if (columns != nullptr) return or_empty(value(key).find(name));
  const auto& entries = std::get<TextMap>(spec_->at(key));
  const auto found = entries.find(name);
  return or_empty(found == entries.end() ? nullptr : &found->second);
}

}  // namespace kiln::network
