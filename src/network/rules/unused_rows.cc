#include <algorithm>

#include "match/expression.h"
#include "match/lexer.h"
#include "network/rules.h"

// Rows that no other row refers to or names.

namespace kiln::network {
namespace {

std::set<const Row*> used_rows(const Model& model) {
  std::set<const Row*> used;
  for (const RowKind* kind : catalog::row_kinds()) {
    for (const RowKey& key : kind->keys)
      if (key.refers_to != nullptr && key.refers_to().parent == nullptr &&
          !model.all(key.refers_to()).empty())
        for (const Row& row : model.all(*kind))
          for (const ovsdb::Atom& atom : row.column(key.column).atoms())
            if (const auto* uuid = std::get_if<Uuid>(&atom)) used.insert(model.find(key.refers_to(), *uuid));
    if (kind->find_key("match") == nullptr) continue;
    for (const Row& row : model.all(*kind)) {
      if (catalog::is_acl(*kind)) used.insert(model.named(catalog::meter(), row.text("meter")));
      match::Lexer lexer(row.text("match"));
      for (match::Token token = lexer.next();
           token.kind != match::Token::Kind::end && token.kind != match::Token::Kind::invalid;
           token = lexer.next()) {
        const std::string& name = token.constant.name;
        if (token.constant.kind == match::Constant::Kind::port_group)
          used.insert(model.named(catalog::port_group(), name));
        if (token.constant.kind != match::Constant::Kind::address_set) continue;
        used.insert(model.named(catalog::address_set(), name));
        if (const auto set = match::group_set_named(name))
          used.insert(model.named(catalog::port_group(), set->group));
      }
    }
  }
  for (const Row& policy : model.all(catalog::copp()))
    for (const auto& [protocol, meter] : policy.map("meters"))
      used.insert(model.named(catalog::meter(), meter));
  for (const Row& acl : model.all(catalog::acl())) used.insert(acl.parent);
  return used;
}

/// True for a row that its manager keeps whether or not it is used.
bool is_standing(const Row& row) {
  const ovsdb::Value& ids = row.column("external_ids");
  const std::string owner = ids.at("k8s.ovn.org/owner-type").value_or("");
  // The provider stores its objects in such rows, and Neutron and kiln their subnets.
  return row.manager() == Manager::provider || owner == "Namespace" || owner == "Cluster" ||
         (row.kind == &catalog::dhcp_options() &&
          (ids.find("subnet_id") != nullptr || ids.find(kOwnerKey) != nullptr));
}

}  // namespace

void check_unused_rows(Report& report) {
  const std::set<const Row*> used = used_rows(report.model);
  for (const RowKind* kind :
       {&catalog::address_set(), &catalog::port_group(), &catalog::load_balancer(),
        &catalog::load_balancer_group(), &catalog::dhcp_options(), &catalog::dhcp_relay(), &catalog::dns(),
        &catalog::ha_chassis_group(), &catalog::meter(), &catalog::copp(), &catalog::mirror()})
    for (const Row& row : report.model.all(*kind))
      if (!used.contains(&row) && !is_standing(row))
        report.warning("unused-row", row, "", "nothing uses " + row.subject());
}

}  // namespace kiln::network
