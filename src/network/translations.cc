#include "network/translations.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"

namespace kiln::network {
namespace {

Translations::List translations_under(const std::multimap<Ip, const Translation*>& index, const Ip& ip) {
  Translations::List found;
  for (auto [at, end] = index.equal_range(ip); at != end; ++at) found.push_back(at->second);
  return found;
}

}  // namespace

std::string_view to_string(Protocol protocol) {
  if (protocol == Protocol::sctp) return "sctp";
  return protocol == Protocol::tcp ? "tcp" : protocol == Protocol::udp ? "udp" : "icmp";
}

std::optional<ServiceAddress> ServiceAddress::parse(std::string_view text) {
  const std::optional<Endpoint> endpoint = Endpoint::parse(text);
  const std::optional<Ip> ip = endpoint ? Ip::parse(endpoint->address.text) : std::nullopt;
  return endpoint && ip ? std::optional(ServiceAddress{*ip, endpoint->port}) : std::nullopt;
}

std::optional<NatRule> read_nat(const Row& rule) {
  const std::optional<Ip> external = Ip::parse(rule.text("external-ip"));
  const std::optional<Prefix> internal = Prefix::parse(rule.text("logical-ip"));
  if (!external || !internal) return std::nullopt;
  return NatRule{*external, *internal, rule.text("type") != "snat", rule.text("type") != "dnat"};
}

bool Translation::has_health_check(const Model& model) const {
  return !is_nat() && std::ranges::any_of(model.children(*row, catalog::health_check()),
                                          [&](const Row& check) { return check.text("vip") == name; });
}

std::vector<std::string> Translation::written_backends() const {
  std::vector<std::string> backends = split(row->entry("vips", name), ',');
  for (std::string& backend : backends) backend = std::string(trim(backend));
  return backends;
}

const std::set<Uuid>& Translation::datapaths() const {
  const auto [known, is_new] = index->datapaths_.try_emplace(row);
  if (is_new)
    for (const Row* holder : index->holders_of(*row)) known->second.insert(holder->uuid);
  return known->second;
}

Ip Translation::hairpin_source() const {
  for (const std::string& word : split(row->option("hairpin_snat_ip"), ' '))
    if (const std::optional<Prefix> source = Prefix::parse(word); source && source->address.v6 == outer.ip.v6)
      return source->address;
  return outer.ip;
}

std::vector<Translation> vips_of(const Row& balancer) {
  const std::string& name = balancer.text("protocol");
  const Protocol protocol = name == "udp" ? Protocol::udp : name == "sctp" ? Protocol::sctp : Protocol::tcp;
  std::vector<Translation> vips;
  for (const auto& [text, backends] : balancer.map("vips")) {
    const std::optional<ServiceAddress> outer = ServiceAddress::parse(trim(text));
    if (!outer) continue;
    vips.push_back({.row = &balancer, .outer = *outer, .name = text});
    if (outer->port != 0 || protocol != Protocol::sctp) vips.back().protocol = protocol;
    for (const std::string& backend : vips.back().written_backends())
      if (const auto inner = ServiceAddress::parse(backend)) vips.back().inner.push_back(*inner);
  }
  return vips;
}

std::vector<Translation> vips_on(const Model& model, const Row& holder) {
  std::vector<Translation> vips;
  for (const Row* balancer : model.load_balancers_of(holder))
    std::ranges::move(vips_of(*balancer), std::back_inserter(vips));
  return vips;
}

Translations::Translations(const Model& model, bool (*is_wanted)(const Translation&)) {
  for (const Row& rule : model.all(catalog::nat()))
    if (const std::optional<NatRule> nat = read_nat(rule); nat && nat->is_inbound)
      all_.push_back({.row = &rule, .outer = {nat->external}, .inner = {{nat->internal.address}}});
  for (const Row& balancer : model.all(catalog::load_balancer()))
    std::ranges::move(vips_of(balancer), std::back_inserter(all_));
  if (is_wanted != nullptr) std::erase_if(all_, [&](const Translation& one) { return !is_wanted(one); });
  for (Translation& one : all_) {
    one.index = this;
    by_outer_.emplace(one.outer.ip, &one);
  }
  index_holders(model);
}

void Translations::index_holders(const Model& model) {
  for (const RowKind* kind : {&catalog::logical_router(), &catalog::logical_switch()})
    for (const Row& holder : model.all(*kind))
      for (const char* const key : {"load-balancers", "load-balancer-groups"})
        for (const Row* attached : model.references(holder, key)) holders_[attached].insert(&holder);
  for (const auto& [attached, holders] : holders_)
    if (attached->kind == &catalog::load_balancer())
      attachments_[attached].push_back(attached);
    else
      for (const Row* balancer : model.references(*attached, "load-balancers"))
        attachments_[balancer].push_back(attached);
}

Translations::List Translations::from(const Ip& outer) const {
  return translations_under(by_outer_, outer);
}

Translations::List Translations::to(const Ip& inner) const {
  if (!std::exchange(has_inner_index_, true))
    for (const Translation& one : all_)
      for (const ServiceAddress& target : one.inner) by_inner_.emplace(target.ip, &one);
  return translations_under(by_inner_, inner);
}

Translations::List Translations::vips_in(const Prefix& network, const std::set<const Row*>& holders) const {
  List found;
  for (auto at = by_outer_.lower_bound(network.network().address);
       at != by_outer_.end() && network.contains(at->first); ++at)
    if (!at->second->is_nat() &&
        std::ranges::any_of(holders, [&](const Row* holder) { return holds(holder, *at->second->row); }))
      found.push_back(at->second);
  return found;
}

bool Translations::holds(const Row* holder, const Row& balancer) const {
  return is_attached(balancer) && std::ranges::any_of(attachments_.at(&balancer), [&](const Row* attached) {
           return holders_.at(attached).contains(holder);
         });
}

std::set<const Row*> Translations::holders_of(const Row& row) const {
  if (row.parent != nullptr) return {row.parent};
  std::set<const Row*> all;
  if (is_attached(row))
    for (const Row* attached : attachments_.at(&row))
      all.insert(holders_.at(attached).begin(), holders_.at(attached).end());
  return all;
}

}  // namespace kiln::network
