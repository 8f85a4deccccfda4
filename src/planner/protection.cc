#include "planner/protection.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "config/sugar/wiring.h"
#include "match/lexer.h"
#include "network/gateways.h"
#include "network/ports.h"
#include "network/translations.h"
#include "network/ways.h"
#include "planner/access/address_owners.h"
#include "planner/losses.h"
#include "resources/nb/rows.h"
#include "resources/rows/hold.h"
#include "resources/rows/owned.h"
#include "rows/columns.h"
#include "rows/owner.h"

namespace kiln::planner {
namespace {

using Words = std::set<std::string>;

/// Adds a value, and the addresses and names in it.
void add_words(const std::string& text, Words& words) {
  words.insert(text);
  for (const std::string_view address : addresses_in(text)) words.insert(Prefix::parse(address)->text());
  match::Lexer lexer(text);
  for (match::Token token = lexer.next();
       token.kind != match::Token::Kind::end && token.kind != match::Token::Kind::invalid;
       token = lexer.next()) {
    if (const std::string& name = token.constant.name; !name.empty())
      words.insert({name, match::group_set_named(name).value_or(match::GroupSet{name}).group});
    if (token.constant.kind == match::Constant::Kind::mac) words.insert(mac_text(token.constant.number()));
  }
}

Words words_in(const std::optional<AttributeValue>& value) {
  Words words;
  if (const auto* texts = value ? std::get_if<std::set<std::string>>(&*value) : nullptr)
    for (const std::string& text : *texts) add_words(text, words);
  else if (value)
    add_words(kiln::to_text(*value), words);
  return words;
}

Words words_in(const network::Row& row) {
  Words words;
  for (const RowKey& key : row.kind->keys) {
    if (key.is_map())
      for (const auto& [name, value] : row.map(key.field.name)) add_words(value, words);
    else if (std::string_view(key.column) != row.kind->name_column)
      row.for_each(key.field.name, [&](const std::string& text) { add_words(text, words); });
  }
  return words;
}

class Protection {
 public:
  Protection(const Plan& plan, const resources::Context& context)
      : plan_(plan), model_(resources::live_model(context)) {
    for (const Change& change : plan.changes) {
      const RowKind* kind = catalog::find_row_kind(change.id.kind);
      const auto* unwanted = kind == nullptr ? nullptr : &resources::rows_in(context, *kind).unwanted;
      if (unwanted != nullptr && unwanted->contains(change.id.name))
        if (const network::Row* row = model_.find(*kind, unwanted->at(change.id.name)))
          leaving_.emplace(row, words_in(*row));
    }
  }

  HeldChanges held(const std::vector<Uuid>& ports) {
    for (const auto& [row, words] : leaving_)
      if (rows::is_protected(*row->columns))
        keep_whole(*row, "the protected " + row->subject() + " needs it");
    for (const Uuid& uuid : ports)
      if (const network::Row* port = model_.find(catalog::logical_switch_port(), uuid); !kept_.contains(port))
        keep_whole(*port, "the protected workload on " + port->subject() + " needs it");
    for (std::size_t known = 0; known != kept_.size();) {
      known = kept_.size();
      for (const auto& [row, words] : leaving_)
        if (const std::string* why = why_needed(*row, words)) keep(*row, *why);
    }
    // Half of a replacement would cut off the ports that move to it.
    for (const Change& change : plan_.changes)
      if (const std::string* why = change.verb == Verb::create ? why_in_the_way(change) : nullptr)
        return all_row_changes(plan_, change.id.text() + " would take a gateway address, but " + *why +
                                          "; for a rename, set `moved`");
    HeldChanges held;
    for (const Change& change : plan_.changes)
      if (const std::string* why = why_held(change))
        held.emplace(change.id, Hindrance(Reason::harmful, *why));
    return held;
  }

 private:
  void keep_addresses_of(const network::Row& port, const std::string& why) {
    if (port.kind == &catalog::logical_router_port()) {
      words_.emplace(network::mac_of(port), why);
      const network::Link* const link = ways_.link_of(port);
      if (link != nullptr) gateways_.emplace(link, why);
      for (const Prefix& own : network::networks_of(port)) {
        for (const Prefix& word : {own, own.network()}) words_.emplace(word.text(), why);
        if (link != nullptr && !leaving_.contains(link->on)) shared_subnets_.insert(own.network().text());
      }
    }
    for (const Ip& ip : network::ips_of(port)) words_.emplace(ip.text(), why);
    if (port.kind == &catalog::logical_switch_port())
      for (const network::PortAddress& address : network::addresses_of(port))
        if (address.mac) words_.emplace(mac_text(*address.mac), why);
  }

  /// Adds a row, and all that it holds or refers to.
  void add_to_region(const network::Row& row) {
    if (!region_.insert(&row).second) return;
    for (const RowKind* kind : catalog::kinds_in(*row.kind))
      for (const network::Row& child : model_.children(row, *kind)) add_to_region(child);
    for (const RowKey& key : row.kind->keys)
      if (key.refers_to)
        for (const network::Row* target : model_.references(row, key.field.name)) add_to_region(*target);
  }

  /// Separate networks may use the same addresses.
  bool is_in_region(const network::Row& row) const {
    const network::Row& holder = row.kind == &catalog::acl() ? *row.parent : row;
    if (holder.kind != &catalog::port_group())
      return region_.contains(&row) || row.kind == &catalog::address_set();
    return std::ranges::any_of(model_.switches_of(holder),
                               [&](const network::Row* on) { return region_.contains(on); });
  }

  /// A protected row stays with all that is in it, and with the gateways of its switch.
  void keep_whole(const network::Row& row, const std::string& why) {
    keep(row, why);
    // One table of the configuration may be several rows.
    for (const char* const suffix : config::kSuffixesOfFurtherRows)
      if (const network::Row* further =
              row.parent == nullptr ? model_.find(*row.kind, row.label() + suffix) : nullptr)
        keep_whole(*further, why);
    const bool is_holder = row.kind == &catalog::logical_switch() || row.kind == &catalog::logical_router();
    for (const network::Row* start : is_holder ? std::set{&row}
                                     : row.kind == &catalog::load_balancer()
                                         ? model_.translations().holders_of(row)
                                         : std::set{row.parent})
      if (start != nullptr && !region_.contains(start) &&
          (start->kind == &catalog::logical_switch() || start->kind == &catalog::logical_router()))
        for (const network::Row* member : connected_to(model_, *start)) add_to_region(*member);
    const bool is_switch_port = row.kind == &catalog::logical_switch_port();
    if (is_switch_port || row.kind == &catalog::logical_router_port()) keep_addresses_of(row, why);
    if (is_switch_port)
      for (const network::Link& link : model_.links_of(*row.parent))
        keep_addresses_of(*link.router_port, why);
    if (is_switch_port)
      for (const network::Row* localnet : model_.localnets_of(*row.parent)) keep(*localnet, why);
    if (row.kind == &catalog::logical_router())
      for (const network::Link& link : model_.links_of(row))
        for (const network::Row* names : model_.references(*link.on, "dns-records")) keep(*names, why);
    for (const RowKind* kind : catalog::kinds_in(*row.kind))
      for (const network::Row& child : model_.children(row, *kind)) keep_whole(child, why);
  }

  /// False for the rows in a switch or router that serve others.
  bool is_part_of_holder(const network::Row& row) const {
    if (row.kind == &catalog::logical_switch_port()) return !is_host_port(row);
    if (row.kind != &catalog::logical_router_port()) return row.kind != &catalog::nat();
    return belongs_to_gateway(model_, row) || !peer_of(row).empty();
  }

  void keep(const network::Row& row, const std::string& why) {
    const auto leaves = leaving_.find(&row);
    if (leaves == leaving_.end() || !kept_.emplace(&row, why).second) return;
    // Other rows refer to a switch or router by its UUID, and to a row without a name by its mark.
    if (row.kind != &catalog::logical_switch() && row.kind != &catalog::logical_router())
      words_.emplace(row.name().empty() ? *rows::mark_of(*row.columns) : row.name(), why);
    for (const std::string& word : leaves->second) named_.emplace(word, why);
    if (row.kind == &catalog::load_balancer())
      for (const network::Translation& vip : vips_of(row)) words_.emplace(vip.outer.ip.text(), why);
    if (const auto nat = row.kind == &catalog::nat() ? read_nat(row) : std::nullopt; nat && nat->is_inbound)
      words_.emplace(nat->external.text(), why);
    if (row.kind == &catalog::logical_router_port())
      for (const network::Row& route : model_.children(*row.parent, catalog::static_route()))
        for (const auto& [port, hop] : ways_.next_hops(route))
          if (port == &row) keep(route, why);
    if (row.parent != nullptr) keep(*row.parent, why);
    for (const RowKey& key : row.kind->keys)
      if (key.refers_to && row.kind != &catalog::port_group())
        for (const network::Row* target : model_.references(row, key.field.name)) keep(*target, why);
    for (const RowKind* kind : catalog::kinds_in(*row.kind))
      for (const network::Row& child : model_.children(row, *kind))
        if (is_part_of_holder(child)) keep(child, why);
  }

  /// `row` has the words, and may be null. A rule for a subnet that remains is not about one of its ports.
  const std::string* why_named(const network::Row* row, const Words& words,
                               const Words& remaining = {}) const {
    for (const std::string& word : words) {
      const auto found = words_.find(word);
      if (found == words_.end() || word.empty() || remaining.contains(word)) continue;
      if (row == nullptr || !Prefix::parse(word) ||
          (is_in_region(*row) && (row->kind != &catalog::acl() || !shared_subnets_.contains(word))))
        return &found->second;
    }
    return nullptr;
  }

  const std::string* why_needed(const network::Row& row, const Words& words) const {
    if (const auto named = named_.find(row.name()); named != named_.end() && !named->first.empty())
      return &named->second;
    const bool has_ports = row.kind == &catalog::port_group();
    if (has_ports || row.kind == &catalog::load_balancer_group())
      for (const network::Row* member : model_.references(row, has_ports ? "ports" : "load-balancers"))
        if (const auto kept = kept_.find(member); kept != kept_.end()) return &kept->second;
    // The ports of other guests stand by themselves.
    return row.kind == &catalog::logical_switch_port() && is_host_port(row) ? nullptr
                                                                            : why_named(&row, words);
  }

  /// A second port in the network of a gateway would take its packets.
  const std::string* why_in_the_way(const Change& change) const {
    const RowKind& kind = catalog::logical_router_port();
    const RowSpec* spec =
        change.id.kind == kind.name ? model_.desired()->find(kind, change.id.name) : nullptr;
    if (spec == nullptr) return nullptr;
    for (const auto& [link, why] : gateways_)
      if (kept_.contains(link->router_port) &&
          (spec->parent == link->router().label() || spec->text("switch") == link->on->label()))
        for (const Prefix& network : network::networks_of(*spec))
          if (std::ranges::any_of(network::ips_of(*link->router_port), [&](const Ip& ip) {
                return spec->parent == link->router().label() ? network.contains(ip) : network.address == ip;
              }))
            return &why;
    return nullptr;
  }

  const std::string* why_held(const Change& change) const {
    const RowKind* kind = catalog::find_row_kind(change.id.kind);
    if (kind == nullptr || change.verb == Verb::defer || change.verb == Verb::create) return nullptr;
    if (change.verb == Verb::remove) {
      const auto kept = kept_.find(model_.find(*kind, change.id.name));
      return kept == kept_.end() ? nullptr : &kept->second;
    }
    // Without this option, the router would announce a private VIP on the physical network.
    if (change.touches("options:exclude-lb-vips-from-garp"))
      for (const auto& [row, why] : kept_)
        if (row->kind == &catalog::load_balancer()) return &why;
    if (kind == &catalog::logical_switch_port() && !change.touches("options:router-port")) return nullptr;
    for (const AttributeChange& attribute : change.attributes)
      if (const std::string* why =
              why_named(model_.find(*kind, change.id.name), words_in(attribute.from), words_in(attribute.to)))
        return why;
    return nullptr;
  }

  const Plan& plan_;
  const network::Model& model_;
  network::Ways ways_{model_};
  std::set<const network::Row*> region_;  ///< the rows of the networks that have a protected object
  Words shared_subnets_;
  std::map<const network::Row*, Words> leaving_;  ///< the rows that the configuration no longer has
  // Each of these has the reason as its value.
  std::map<const network::Row*, std::string> kept_;
  std::map<std::string, std::string> words_;  ///< the names and addresses by which other rows serve them
  std::map<std::string, std::string> named_;  ///< the words in the kept rows
  std::map<const network::Link*, std::string> gateways_;
};

}  // namespace

HeldChanges held_for_protection(const Plan& plan, const resources::Context& context) {
  const auto is_protected = [&](const Change& change) {
    const RowKind* kind = change.verb == Verb::defer ? catalog::find_row_kind(change.id.kind) : nullptr;
    const RowsSeen* rows = kind == nullptr ? nullptr : resources::rows_seen(context.facts, *kind);
    return rows != nullptr && context.desired.find(*kind, change.id.name) == nullptr &&
           std::ranges::any_of(rows->owned(context.mark(change.id)),
                               [&](const Uuid& uuid) { return rows::is_protected(rows->rows().at(uuid)); });
  };
  if (plan.deferred() == 0) return {};
  const std::vector<Uuid> ports = resources::protected_ports(context);
  if (ports.empty() && std::ranges::none_of(plan.changes, is_protected)) return {};
  return Protection(plan, context).held(ports);
}

}  // namespace kiln::planner
