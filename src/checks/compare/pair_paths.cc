#include "checks/compare/pair_paths.h"

#include <algorithm>
#include <optional>
#include <string>

#include "checks/paths/dns_responder.h"
#include "checks/probes/port_ranges.h"

namespace kiln::checks {

void PortTests::add(const PortTests& other) {
  leaves.insert(other.leaves.begin(), other.leaves.end());
  translated.insert(other.translated.begin(), other.translated.end());
  varies_dns_source = varies_dns_source || other.varies_dns_source;
  is_complete = is_complete && other.is_complete;
}

PairPath::PairPath(const Analysis& analysis, const Probe& probe)
    : analysis_(&analysis),
      probe_{probe.from, probe.to, {}, probe.via ? std::optional(Via{probe.via->ip}) : std::nullopt},
      courses_(analysis.forwarding.follow(probe_, Packets::of_any_service)) {}

bool PairPath::may_arrive(std::size_t first_hop) const {
  if (may_arrive_.empty())
    for (const Course& course : courses_)
      may_arrive_.push_back(!course.is_closed() || analysis_->unsupported.may_be_on(course, probe_));
  return may_arrive_[first_hop];
}

bool PairPath::has_dns_responder() const {
  const auto exempts = [&](const Uuid& on) {
    return analysis_->rules.pipelines_of(on).contains("to-lport") && has_dns_records(on, analysis_->network);
  };
  return std::ranges::any_of(courses_, [&](const Course& course) {
    return !course.is_closed() && std::ranges::any_of(course.datapaths, exempts);
  });
}

bool PairPath::has_dns_bypass(Probe probe) const {
  if (!may_have_dns_port(probe, analysis_->network) || !has_dns_responder()) return false;
  probe.header.source_port = kDnsPort;
  return !std::ranges::all_of(analysis_->forwarding.follow(probe), &Course::is_closed) &&
         needs_dns_exemption(probe, analysis_->forwarding);
}

bool PairPath::may_match(const Rule& rule) const {
  using namespace match::protocols;
  const auto fits = [&](Packet packet) {
    packet.inport.is_any = packet.outport.is_any = true;
    return analysis_->rules.matcher().may_match(rule.match, packet);
  };
  const auto fits_leg = [&](bool is_request) {
    Packet packet = analysis_->forwarding.leg_of(probe_, courses_, is_request).packet;
    packet.protocols = probe_.from.ip.v6 ? kIp6 : kIp4;
    std::erase_if(packet.values, [](const auto& field) { return !tests_address({{.field = field.first}}); });
    return fits(std::move(packet));
  };
  return fits_leg(true) || fits_leg(false) || fits({kArp});
}

/// The target's port is the destination of the request, and the source of the reply.
void PairPath::add_rules(Protocol protocol, bool is_request, PortTests& tests) const {
  const std::string field = std::string(to_string(protocol)) + (is_request ? ".dst" : ".src");
  const Rules& rules = analysis_->rules;
  std::optional<Packet> packet;
  const auto any_port = [&]() -> const Packet& {
    if (packet) return *packet;
    const Probe probe{probe_.from, probe_.to, {protocol}, probe_.via};
    allow_any_header(packet.emplace(analysis_->forwarding.leg_of(probe, courses_, is_request).packet));
    return *packet;
  };
  std::optional<Packet> query;
  // Variants leaves out a drop that spares the ordinary packet.
  const auto varies_source = [&](const Rule& rule) {
    if (std::ranges::count(rule.leaves, "udp.src", &match::Leaf::field) == 0) return false;
    if (!query) query.emplace(any_port()).values[field] = {kDnsPort};
    if (!rules.matcher().may_match(rule.match, *query)) return false;
    Packet ordinary = *query;
    ordinary.values["udp.src"] = {kEphemeralPorts.first};
    return rule.effect != Rule::Effect::drops || rules.matcher().may_match(rule.match, ordinary);
  };
  const auto has_responder = [&](const Uuid& on) { return has_dns_records(on, analysis_->network); };
  // A request that returns to its sender can pass as the reply if a variant makes its two ports equal.
  const std::string other_field = std::string(to_string(protocol)) + (is_request ? ".src" : ".dst");
  const bool may_return = std::ranges::any_of(courses_, [&](const Course& course) {
    return std::ranges::any_of(course.open, [&](const Arrival& arrival) {
      return arrival.port != nullptr && arrival.port->label == probe_.from.port;
    });
  });
  for (const Course& course : courses_)
    for (const Uuid& datapath : course.datapaths)
      for (const Rule* const rule : rules.on(datapath)) {
        for (const match::Leaf& leaf : rule->leaves) {
          if (leaf.field != field && (!may_return || leaf.field != other_field)) continue;
          if (!rules.matcher().may_match(rule->match, any_port())) break;
          tests.leaves.insert(&leaf);
        }
        if (protocol == Protocol::udp && is_request && varies_source(*rule) &&
            std::ranges::any_of(course.datapaths, has_responder))
          tests.varies_dns_source = true;
      }
}

void PairPath::add_translations(Protocol protocol, PortTests& tests) const {
  const Network& network = analysis_->network;
  std::set<Ip> addresses{probe_.to.ip};
  for (const Course& course : courses_)
    for (const Via& destination : course.destinations) addresses.insert(destination.ip);
  for (const Ip& ip : addresses)
    for (const auto& translations : {network.translations_of(ip), network.translations_to(ip)})
      for (const Translation* const translation : translations) {
        if (translation->outer.port == 0 || translation->protocol != protocol) continue;
        tests.translated.insert(translation->outer.port);
        for (const Via& inner : translation->inner) tests.translated.insert(inner.port);
      }
}

const PortTests& PairPath::port_tests(Protocol protocol) const {
  const auto [known, is_new] = port_tests_.try_emplace(protocol);
  PortTests& tests = known->second;
  if (!is_new || protocol == Protocol::icmp) return tests;
  tests.is_complete = std::ranges::none_of(courses_, &Course::is_cut_short);
  for (const bool is_request : {true, false}) add_rules(protocol, is_request, tests);
  add_translations(protocol, tests);
  return tests;
}

const std::vector<PortClass>& PortClasses::of(Protocol protocol, const PortTests& tests) {
  const auto [known, is_new] = classes_.try_emplace(
      {protocol, tests.is_complete
                     ? tests
                     : PortTests{.varies_dns_source = tests.varies_dns_source, .is_complete = false}});
  if (!is_new) return known->second;
  if (protocol == Protocol::icmp) return known->second = {{}};
  if (!tests.is_complete) {
    const PortRanges apart = tests.varies_dns_source ? PortRanges{{kDnsPort, kDnsPort}} : PortRanges();
    known->second = distinctions_.port_classes(protocol, difference({kAllPorts}, apart));
    if (!apart.empty()) known->second.push_back({.sample = kDnsPort, .ranges = apart});
    return known->second;
  }
  constexpr int kWidth = 16;
  Partition partition(kWidth);
  for (const match::Leaf* const leaf : tests.leaves) partition.add(*leaf);
  std::set<int> singled_out = tests.translated;
  if (tests.varies_dns_source) singled_out.insert(kDnsPort);
  for (const int port : singled_out)
    partition.add(std::vector<Pattern>{{static_cast<Number>(port), low_bits(kWidth)}});
  return known->second = partition.port_classes({kAllPorts});
}

}  // namespace kiln::checks
