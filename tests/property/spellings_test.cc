#include <gtest/gtest.h>

#include <random>

#include "config/load_for_test.h"
#include "import/import.h"
#include "network/gateways.h"
#include "network/rows_for_test.h"
#include "network/rules.h"
#include "resources/nb/rows.h"

// One network, written in equivalent ways, has the same structure and the same findings.

namespace kiln::importer::spellings_test {
namespace {

/// The seed chooses the gateways and the mistakes.
std::string network_text(unsigned seed, bool with_shorthands, bool with_groups) {
  std::mt19937 random(seed);
  const auto one_in = [&](unsigned count) { return random() % count == 0; };
  std::string text = "[switches.outside]\n";
  for (const char n : {'1', '2', '3'}) {
    const auto add = [&](fmt::format_string<const char&> lines) { text += fmt::format(lines, n); };
    add("[routers.r{0}.ports.out]\nswitch = 'outside'\nnetworks = ['203.0.113.{0}/24']\n");
    if (one_in(3))
      text += "\n";
    else if (with_groups)
      add("ha-chassis-group = 'g{0}'\n[ha-chassis-groups.g{0}.members.a]\nchassis-name = 'n{0}'\n");
    else
      add("gateway-chassis.a.chassis-name = 'n{0}'\n");
    if (with_shorthands)
      add("[switches.s{0}]\nsubnet = '10.0.{0}.0/24'\nrouter = 'r{0}'\nports.vm = {{ mac = "
          "'02:00:00:00:00:0{0}', ip = '10.0.{0}.9' }}\n");
    else
      add("[routers.r{0}.ports.s{0}]\nnetworks = ['10.0.{0}.1/24']\n[switches.s{0}.ports]\nvm.addresses = "
          "['02:00:00:00:00:0{0} 10.0.{0}.9']\nvm.port-security = true\n"
          "up = {{ type = 'router', addresses = ['router'], options.router-port = 'r{0}-s{0}' }}\n");
    if (one_in(2))
      add("[routers.r{0}.nat.a]\ntype = 'snat'\nexternal-ip = '203.0.113.1'\nlogical-ip = '10.0.{0}.0/24'\n");
    if (one_in(2))
      add("[routers.r{0}.policies.a]\nmatch = 'ip4'\naction = 'reroute'\nnexthops = ['10.0.2.7']\n");
    if (one_in(2))
      add("[switches.s{0}.acls.a]\ndirection = 'to-lport'\npriority = 1\naction = 'drop'\nmatch = 'ip4.src "
          "== $set{0}'\n");
    if (one_in(2)) add("[address-sets.set{0}]\n");
    if (one_in(2))
      add("[load-balancers.b{0}]\nvips = {{ '10.0.{0}.9' = '10.0.{0}.7' }}\n[routers.r{0}]\nload-balancers = "
          "['b{0}']\n");
  }
  return text;
}

/// A configuration cannot know that something is missing, so only `with_verdicts` tells the two apart.
std::multiset<std::string> description(const network::Model& model, bool with_verdicts) {
  std::multiset<std::string> lines;
  for (const network::Row& router : model.all(catalog::logical_router())) {
    for (const network::Gateway& gateway : gateways_of(model, router))
      lines.insert(gateway.row().name() + " is on " + gateway.chassis().at(0));
    for (const Prefix& inner : networks_behind(model, router))
      lines.insert(router.name() + " has " + inner.text());
    for (const network::Link& link : model.links_of(router))
      lines.insert(link.router_port->name() + " leads to " + link.on->name());
  }
  network::Report report(model);
  check_rows(report);
  for (const network::RowFinding& finding : report.findings)
    lines.insert(
        fmt::format("{} in {}: {} {}", finding.row->kind->name,
                    finding.row->parent ? finding.row->parent->name() : "", finding.detail,
                    with_verdicts ? finding.slug + std::to_string(static_cast<int>(finding.verdict)) : ""));
  return lines;
}

Desired imported_from(ovsdb::Tables tables) {
  Facts facts;
  for (const RowKind* kind : catalog::row_kinds())
    facts.set({kCluster, resources::look_of(*kind)}, RowsSeen(tables[kind->table]));
  Imported imported;
  imported.desired.cluster.adopt = true;
  import_network(facts, imported);
  // The rules skip keys that were not written, as a file would have them.
  for (auto& [kind, rows] : imported.desired.rows)
    for (auto& [key, row] : rows.change())
      for (const auto& [described, value] : row.values) row.places.keys[std::string(described->field.name)];
  return imported.desired;
}

TEST(Spellings, of_one_network_have_equal_findings_and_verdicts) {
  std::set<std::string> seen;
  for (unsigned seed = 0; seed < 40; ++seed) {
    std::set<std::multiset<std::string>> configured;
    std::set<std::multiset<std::string>> live;
    std::set<std::multiset<std::string>> all;
    for (const unsigned way : {0U, 1U, 2U, 3U}) {
      const config::Loaded loaded = config::in_memory::load_tables(network_text(seed, way < 2, way % 2 == 0));
      ASSERT_TRUE(loaded.desired) << testing::PrintToString(config::in_memory::findings(loaded));
      const Desired imported = imported_from(network::tables_of(*loaded.desired, false));
      for (const Desired* desired : {&*loaded.desired, &imported}) {
        configured.insert(description(network::Model(*desired), true));
        all.insert(description(network::Model(*desired), false));
      }
      for (const bool is_managed : {true, false}) {
        const ovsdb::Tables tables = network::tables_of(*loaded.desired, is_managed);
        const network::Model model(rows::Overlay(tables), &*loaded.desired);
        live.insert(description(model, true));
        all.insert(description(model, false));
      }
    }
    for (const auto* results : {&configured, &live, &all})
      ASSERT_EQ(results->size(), 1U) << "seed " << seed << ": " << testing::PrintToString(*results);
    for (const std::string& line : *live.begin()) seen.insert(line.substr(line.rfind(' ') + 1));
  }
  for (const char* slug :
       {"duplicate-ip0", "nat-without-gateway0", "bad-address0", "unknown-in-match0", "vip-hides-address0"})
    EXPECT_TRUE(seen.contains(slug)) << slug;
}

}  // namespace
}  // namespace kiln::importer::spellings_test
