#include "checks/probes/columns.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/number.h"
#include "base/option_flag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/columns_txt_page.h"
#include "network/ports.h"

namespace kiln::checks {
namespace {

using ColumnClasses = std::map<std::string, std::vector<std::pair<std::string, ColumnClass>>>;

const ColumnClasses& column_classes() {
  static const ColumnClasses kClasses = [] {
    constexpr std::array<std::string_view, 5> kWords{"probed", "partly", "unprobed", "ignored",
                                                     "unsupported"};
    ColumnClasses classes;
    for (const std::string& line : split(page::columns_txt, '\n')) {
      const std::vector<std::string> words = words_of(line);
      for (std::size_t at = 2; at < words.size() && words[0] != "#"; ++at)
        classes[words[0]].emplace_back(
            words[at], static_cast<ColumnClass>(std::ranges::find(kWords, words[1]) - kWords.begin()));
    }
    return classes;
  }();
  return kClasses;
}

std::optional<ColumnClass> class_of_column(const std::string& place, const std::string& name) {
  for (const std::string& listed : {place, std::string(place.contains('.') ? "" : "*")})
    if (const auto names = column_classes().find(listed); names != column_classes().end())
      for (const auto& [pattern, of] : names->second)
        if (pattern == name ||
            (pattern.ends_with('*') && name.starts_with(pattern.substr(0, pattern.size() - 1))))
          return of;
  return std::nullopt;
}

bool has_condition_of_chassis(const match::Expression& expression) {
  return expression.kind == match::Expression::Kind::chassis_resident ||
         expression.kind == match::Expression::Kind::variable ||
         std::ranges::any_of(expression.operands, has_condition_of_chassis);
}

/// True if the rule treats some of these ports of a client differently from others.
bool tells_ports_apart(const Rule& rule, const std::string& range, bool is_request, const Matcher& matcher) {
  const std::vector<std::string> bounds = split(range, '-');
  const Number first = number_in<unsigned>(bounds.front()).value_or(1);
  const Number last = std::min(number_in<unsigned>(bounds.back()).value_or(0xffff), 0xffffU);
  for (const match::Leaf& leaf : rule.leaves) {
    if (leaf.field != (is_request ? "tcp.src" : "tcp.dst") &&
        leaf.field != (is_request ? "udp.src" : "udp.dst"))
      continue;
    for (Number port = first; port <= last; ++port)
      if (matcher.holds(leaf, port) != matcher.holds(leaf, first)) return true;
  }
  return false;
}

std::string cannot_simulate(const std::string& what, const Hop& row) {
  return "kiln cannot simulate " + what + " of " + row.title_with_place();
}

}  // namespace

bool has_port_range(const network::Row* row) {
  return row->kind == &catalog::nat() && row->is_set("external-port-range");
}

std::vector<Setting> settings_of(const std::string& table, const ovsdb::Row& row) {
  std::vector<Setting> settings;
  const auto add = [&](std::string name, std::optional<ColumnClass> of, ovsdb::Value value) {
    settings.push_back(
        {std::move(name), of.value_or(ColumnClass::unsupported), std::move(value), of.has_value()});
  };
  for (const auto& [name, value] : row) {
    if (value.empty() || value == ovsdb::Value("") || value == ovsdb::Value(0)) continue;
    if (!column_classes().contains(table + '.' + name)) {
      add(name, class_of_column(table, name), value);
      continue;
    }
    for (const auto& [key, text] : value.as_string_map())
      add(name + ':' + key, class_of_column(table + '.' + name, key), text);
  }
  return settings;
}

UnsupportedSettings::UnsupportedSettings(const Forwarding& forwarding)
    : forwarding_(forwarding), contested_(forwarding.network()) {
  const Network& network = forwarding.network();
  for (const auto& [uuid, row] : network.table("NB_Global")) global_ = in_row("NB_Global", uuid);
  for (const auto& [uuid, rule] : forwarding.rules().all()) {
    std::string text = in_row(rule.table, uuid);
    if (text.empty()) text = in_match(rule);
    if (!text.empty()) rules_.emplace_back(&rule, std::move(text));
    const ovsdb::Row& row = network.table(rule.table).at(uuid);
    if (!option_in(row, "pkt_mark").empty() ||
        ovsdb::column(row, "action").pairs().contains(std::string("mark")))
      marking_.push_back(&rule);
    if (std::ranges::count(rule.leaves, "pkt.mark", &match::Leaf::field) > 0) on_marks_.push_back(&rule);
  }
  const network::Model& model = network.model();
  for (const RowKind* kind : {&catalog::logical_switch(), &catalog::logical_router()})
    for (const network::Row& holder : model.all(*kind))
      for (const network::Row* balancer : model.load_balancers_of(holder))
        if (turns_on(balancer->option("template")))
          datapaths_[holder.uuid] = in_row(balancer->kind->table, balancer->uuid);
  // The walk does not cross a port of a type that it does not know.
  for (const network::Row* port : model.special_ports())
    if (!has_simulated_host(*port) && port->text("type") != "router" && port->text("type") != "localnet")
      datapaths_[port->parent->uuid] = cannot_simulate("the type `" + port->text("type") + '`',
                                                       network.name_of(port->kind->table, port->uuid));
}

std::string UnsupportedSettings::in_row(const std::string& table, const Uuid& uuid) const {
  const auto [known, is_new] = rows_.try_emplace(uuid);
  if (!is_new) return known->second;
  const Network& network = forwarding_.network();
  for (const Setting& setting : settings_of(table, network.table(table).at(uuid))) {
    const bool is_switched_off = turns_off(setting.value.as_string().value_or("")) && setting.is_listed;
    if (setting.of == ColumnClass::unsupported && !is_switched_off && known->second.empty())
      known->second = table == "NB_Global"
                          ? "kiln cannot simulate `" + setting.name + "` of NB_Global"
                          : cannot_simulate('`' + setting.name + '`', network.name_of(table, uuid));
  }
  return known->second;
}

/// These depend on the chassis that a packet passes, or on the hosts of a physical network.
std::string UnsupportedSettings::in_match(const Rule& rule) const {
  const Network& network = forwarding_.network();
  const bool has_outside = std::ranges::any_of(rule.datapaths, [&](const Uuid& on) {
    return network.switches().contains(on) && !network.switches().at(on).localnets.empty();
  });
  std::string what = has_condition_of_chassis(rule.match) && !rule.is_exit_of_node
                         ? "a condition that depends on the chassis"
                         : "";
  for (const match::Leaf& leaf : rule.leaves)
    for (const match::Constant& constant : leaf.constants) {
      if (constant.kind == match::Constant::Kind::variable) what = "`^" + constant.name + '`';
      if (!has_outside || (leaf.field != "eth.src" && leaf.field != "eth.dst") || leaf.bits ||
          (constant.number() >> 40U & 1U) != 0)
        continue;
      const auto is_its = [&](const auto& port) { return port.second.macs.contains(constant.number()); };
      if (!constant.numeric() || constant.mask ||
          (!network.is_router_mac(constant.number()) && std::ranges::none_of(network.ports(), is_its)))
        what = "the MAC addresses of physical hosts for `" + leaf.field + '`';
    }
  return what.empty() ? "" : cannot_simulate(what + " in the match", network.name_of(rule.table, rule.uuid));
}

/// NAT picks a source port from the range at random, and only packets outside its router show that port.
std::string UnsupportedSettings::behind_port_range(const network::Row& nat, const Probe& probe) const {
  const Rules& rules = forwarding_.rules();
  const auto [known, is_new] = splitting_.try_emplace(nat.uuid);
  if (is_new)
    for (const auto& [uuid, rule] : rules.all())
      for (const bool is_request : {true, false})
        if (!rule.is_on(nat.parent->uuid) &&
            tells_ports_apart(rule, nat.text("external-port-range"), is_request, rules.matcher()))
          known->second.emplace_back(&rule, is_request);
  const Probe any_port{probe.from, probe.to, probe.service, probe.via};
  const Ip external = Prefix::parse(nat.text("external-ip")).value_or(Prefix{}).address;
  const auto sender = rules.network().ports().find(probe.from.port);
  for (const auto& [rule, is_request] : known->second) {
    if (sender != rules.network().ports().end() && rule->datapaths == std::vector{sender->second.on})
      continue;
    Leg leg = is_request ? forwarding_.request_of(any_port) : forwarding_.reply_of(any_port);
    leg.packet.values[std::string(external.v6 ? "ip6" : "ip4") + (is_request ? ".src" : ".dst")] = {
        external.value};
    if (rules.may_apply(*rule, leg))
      return cannot_simulate("each port in `external_port_range`", rules.network().name_of("NAT", nat.uuid)) +
             ", which " + rules.text(*rule) + " tells apart";
  }
  return "";
}

std::string UnsupportedSettings::in_rows(const Course& course, const Probe& probe) const {
  if (!global_.empty()) return global_;
  const Network& network = forwarding_.network();
  for (const End* const end : {&probe.from, &probe.to})
    if (const auto port = network.ports().find(end->port); port != network.ports().end())
      if (std::string text = in_row("Logical_Switch_Port", port->second.uuid); !text.empty()) return text;
  for (const network::Row* row : course.rows) {
    if (std::string text = in_row(row->kind->table, row->uuid); !text.empty()) return text;
    if (const auto found = datapaths_.find(row->uuid); found != datapaths_.end()) return found->second;
  }
  return "";
}

bool UnsupportedSettings::may_be_on(const Course& course, const Probe& probe) const {
  const auto is_passed = [&](const Rule* rule) {
    return std::ranges::any_of(course.datapaths, [&](const Uuid& uuid) { return rule->is_on(uuid); });
  };
  return !in_rows(course, probe).empty() || contested_.may_be_on(course) ||
         std::ranges::any_of(course.rows, has_port_range) ||
         std::ranges::any_of(rules_, is_passed, &std::pair<const Rule*, std::string>::first) ||
         std::ranges::any_of(on_marks_, is_passed);
}

std::string UnsupportedSettings::on(const Course& course, const Probe& probe) const {
  if (std::string text = in_rows(course, probe); !text.empty()) return text;
  if (std::string text = contested_.on(course, probe); !text.empty()) return text;
  const Network& network = forwarding_.network();
  std::set<Uuid> passed;
  for (const network::Row* row : course.rows) {
    passed.insert(row->uuid);
    if (has_port_range(row))
      if (std::string text = behind_port_range(*row, probe); !text.empty()) return text;
  }
  const Rules& rules = forwarding_.rules();
  const auto may_meet = [&](const Rule* rule) {
    return std::ranges::any_of(rule->datapaths, [&](const Uuid& uuid) { return passed.contains(uuid); }) &&
           (rules.may_apply(*rule, forwarding_.request_of(probe)) ||
            (!course.open.empty() && rules.may_apply(*rule, forwarding_.reply_of(probe))));
  };
  for (const auto& [rule, text] : rules_)
    if (may_meet(rule)) return text;
  // A mark is lost in a tunnel, and the sandbox has none.
  if (const auto rule = std::ranges::find_if(on_marks_, may_meet);
      rule != on_marks_.end() && std::ranges::any_of(marking_, may_meet))
    return cannot_simulate("`pkt.mark` in the match", network.name_of((*rule)->table, (*rule)->uuid));
  return "";
}

}  // namespace kiln::checks
