#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <cstddef>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/source_file.h"
#include "base/text.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "engine/engine.h"
#include "model/finding.h"
#include "model/plan.h"
#include "model/run_input.h"
#include "planfile/saved_plan.h"
#include "render/document/document.h"
#include "render/golden_for_test.h"
#include "render/html.h"
#include "render/line.h"
#include "render/plan/access.h"
#include "render/plan/plan_text.h"
#include "render/plan_markdown.h"
#include "support/lab.h"

// What a reviewer sees when one configuration is applied and another one is planned.

namespace kiln::test::review_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr const char* kShared = R"(
[nodes.n1]
address = "192.0.2.11"
bridges.br-ex = { physnet = "public", port = "eth2" }
[routers.shared]
[switches.shared]
subnet = "10.0.0.0/24"
router = "shared"
ports.bastion = {}
ports.metrics = {}
[security-groups.base]
egress = []
ingress = [{ from = "shared/bastion", tcp = 22 }]
)";

constexpr const char* kTenant = R"(
[routers.NAME]
peers = ["shared"]
uplink = [{ physnet = "public", address = "203.0.113.OUT/24", gateway = "203.0.113.1", nodes = ["n1"], snat = "auto" }]
[switches.NAME-web]
subnet = "NET.1.0/24"
router = "NAME"
dns-servers = "10.0.0.53"
ports."web[1-3]" = { security-groups = ["NAME-web", "base"] }
[switches.NAME-app]
subnet = "NET.2.0/24"
router = "NAME"
dns-servers = "10.0.0.53"
ports.app1 = { security-groups = ["NAME-app", "base"] }
[switches.NAME-db]
subnet = "NET.3.0/24"
router = "NAME"
dns-servers = "10.0.0.53"
ports.db1 = { security-groups = ["NAME-db", "base"] }
[security-groups.NAME-web]
ingress = [{ tcp = 443 }]
[security-groups.NAME-app]
ingress = [{ from = "@NAME-web", tcp = 8080 }]
[security-groups.NAME-db]
ingress = [{ from = ["@NAME-app", "@NAME-db"], tcp = 5432 }]
egress = [{ to = "@NAME-db", tcp = 5432 }, { to = "shared/*" }]
[load-balancers.NAME]
router = "NAME"
vips = { "203.0.113.VIP:443" = "@NAME-web:443" }
)";

/// Replaces every `first` by `second`.
using Edit = std::pair<std::string, std::string>;

std::string edited(std::string text, const std::vector<Edit>& edits) {
  for (const auto& [from, to] : edits)
    for (std::size_t at = 0; !from.empty() && (at = text.find(from, at)) != std::string::npos;
         at += to.size())
      text.replace(at, from.size(), to);
  return text;
}

/// `common` is made in every tenant, and then `odd` in one of them.
std::string company(int tenants, const Edit& common = {}, int odd_tenant = 0, const Edit& odd = {}) {
  std::string text = kShared;
  for (int number = 1; number <= tenants; ++number)
    text += edited(kTenant, {common,
                             number == odd_tenant ? odd : Edit(),
                             {"NAME", fmt::format("t{:02}", number)},
                             {"NET", fmt::format("10.{}", number)},
                             {"OUT", std::to_string(10 + number)},
                             {"VIP", std::to_string(120 + number)}});
  return text;
}

RunInput input_of(const std::string& tables) {
  config::Loaded loaded = config::in_memory::load_tables(tables);
  EXPECT_FALSE(loaded.diags.has_errors()) << join(config::in_memory::findings(loaded), "\n");
  loaded.desired.value().ca.dir = "/home/me/pki";
  return RunInput(*loaded.desired);
}

/// A deployment to which a configuration has been applied.
class Applied {
 public:
  explicit Applied(const std::string& tables) : lab_(input_of(tables)) {
    EXPECT_THAT(steps_with(lab_.apply(), StepStatus::failed), IsEmpty());
  }
  Plan plan(const std::string& tables) {
    lab_.desired = input_of(tables);
    Plan plan = lab_.plan().plan;
    plan.troubles.clear();  // The fake hosts bind no gateway.
    return plan;
  }

 private:
  Lab lab_;
};

/// The plan of a company(), with the places that it would have if each tenant were an instance of a module.
/// Unlike variables, this lets one instance differ in any way.
Plan as_instances(Plan plan) {
  const auto lines = [](const std::string& text) { return static_cast<int>(std::ranges::count(text, '\n')); };
  const int before = 4 + lines(kShared);  // load_tables() adds four lines
  const auto move = [&](Span& span) {
    if (span.line <= before) return;
    const int at = span.line - before - 1;
    span.file = SourceFile("tenant.toml", fmt::format("t{:02}", 1 + (at / lines(kTenant))), nullptr);
    span.line = span.end_line = 1 + (at % lines(kTenant));
  };
  for (AccessChange& change : plan.access) move(change.span);
  for (Change& change : plan.changes) {
    move(change.span);
    for (AttributeChange& attribute : change.attributes) move(attribute.span);
  }
  return plan;
}

std::string text_of(const Plan& plan) {
  return render::plan_text(plan, {1, {}}, {.color = false, .utf8 = true, .width = 100}, false);
}

std::string first_lines(const std::string& text, std::size_t count) {
  std::vector<std::string> lines = split(text, '\n');
  lines.resize(std::min(count, lines.size()));
  return join(lines, "\n");
}

/// "opens security group db, ingress: OLD -> NEW", for each row that is shown.
std::vector<std::string> rows_of(const Plan& plan) {
  std::vector<std::string> texts;
  for (const auto effect : {AccessChange::Effect::opens, AccessChange::Effect::closes})
    for (const render::DiffRow& row : render::access_rows(plan, effect))
      texts.push_back(fmt::format(
          "{} {}, {}: {} -> {}{}", effect == AccessChange::Effect::opens ? "opens" : "closes", row.subject,
          row.key, row.before, row.after, row.others.empty() ? "" : "; " + row.others));
  return texts;
}

TEST(Review, shows_one_opened_rule_before_a_change_in_every_tenant) {
  constexpr int kTenants = 20;
  const std::vector<Edit> common{{"tcp = 8080", "tcp = 8081"},
                                 {"tcp = 8080", "tcp = 8OUT"},
                                 {"tcp = 443 }", "tcp = [80, 443] }"},
                                 {R"(from = "@NAME-web")", R"(from = "NET.0.0/16")"},
                                 {R"("@NAME-db"], tcp = 5432 })",
                                  R"("@NAME-db"], tcp = 5432 }, { from = "shared/metrics", tcp = 9187 })"}};
  const std::vector<std::pair<Edit, std::string>> odd{
      {{R"(from = ["@NAME-app", "@NAME-db"], )", ""}, "→ { tcp = 5432 }"},
      {{R"(["@NAME-app", "@NAME-db"])", R"("10.0.0.0/8")"}, R"({ from = "10.0.0.0/8", tcp = 5432 })"},
      {{R"("@NAME-db", tcp = 5432)", R"("@NAME-db", tcp = "1-65535")"}, R"(tcp = "1-65535" })"},
      {{R"({ to = "shared/*" })", "{}"}, "→ {}"},
      {{"[security-groups.NAME-app]\ningress = [", "[security-groups.NAME-app]\ningress = [{ tcp = 22 }, "},
       "{ tcp = 22 }"}};
  Applied applied(company(kTenants));
  for (unsigned seed = 0; seed < 20; ++seed) {
    std::mt19937 random(seed);
    const int tenant = 1 + static_cast<int>(random() % kTenants);
    const auto& [edit, shown] = odd[random() % odd.size()];
    const Plan plan = applied.plan(company(kTenants, common[seed % common.size()], tenant, edit));
    for (const std::string& text :
         {text_of(plan), render::plan_markdown(plan, {1, {}}), text_of(as_instances(plan)),
          render::plan_markdown(as_instances(plan), {1, {}})}) {
      EXPECT_THAT(first_lines(text, 25), HasSubstr(shown)) << "seed " << seed;
      EXPECT_THAT(first_lines(text, 25), HasSubstr(fmt::format("security group t{:02}-", tenant)))
          << "seed " << seed;
    }
  }
}

TEST(Review, shows_the_opened_rule_first_where_the_other_tenants_cannot_be_grouped) {
  const Edit own_network{R"(from = "@NAME-web")", R"(from = "198.18.OUT.0/24")"};
  EXPECT_THAT(rows_of(Applied(company(4, own_network))
                          .plan(company(4, {own_network.first, R"(from = "198.19.OUT.0/24")"}, 4,
                                        {"198.19.OUT.0/24", "0.0.0.0/0"})))
                  .front(),
              HasSubstr("0.0.0.0/0"));
  const auto joined = [](const std::string& text) {
    return edited(text, {{"t01", "acme"},
                         {"t02", "globex"},
                         {"t03", "zeta"},
                         {"-web", "web"},
                         {"-app", "app"},
                         {"-db", "db"}});
  };
  EXPECT_THAT(rows_of(Applied(joined(company(3)))
                          .plan(joined(company(3, {"8080", "8081"}, 3,
                                               {R"(from = ["@NAME-app", "@NAME-db"], )", ""}))))
                  .front(),
              testing::EndsWith("-> { tcp = 5432 }"));
}

TEST(Review, of_a_rename_has_only_the_rule_that_changes_with_it) {
  std::vector<Edit> edits{{"t01", "shop"},
                          {"[routers.shop]", "[routers.shop]\nmoved = 't01'"},
                          {"[load-balancers.shop]", "[load-balancers.shop]\nmoved = 't01'"}};
  for (const std::string table : {"switches", "security-groups"})
    for (const std::string tier : {"web", "app", "db"}) {
      const std::string header = fmt::format("[{}.shop-{}]", table, tier);
      edits.emplace_back(header, fmt::format("{}\nmoved = 't01-{}'", header, tier));
    }
  // The fake hosts do not keep allocated addresses.
  const std::string before =
      edited(company(1), {{R"("web[1-3]" = {)", "web1 = { ip = '10.1.1.9', mac = '02:00:00:00:00:01',"},
                          {"app1 = {", "app1 = { ip = '10.1.2.9', mac = '02:00:00:00:00:02',"},
                          {"db1 = {", "db1 = { ip = '10.1.3.9', mac = '02:00:00:00:00:03',"}});
  Applied applied(before);
  EXPECT_THAT(rows_of(applied.plan(edited(before, edits))), IsEmpty());
  edits.emplace_back("tcp = 443 }", "tcp = [80, 443] }");
  EXPECT_THAT(rows_of(applied.plan(edited(before, edits))),
              ElementsAre("opens security group shop-web, ingress: { tcp = 443 } -> { tcp = [80, 443] }"));
}

TEST(Review, counts_a_stricter_setting_as_opening_where_other_rows_make_it_so) {
  const std::string network =
      "[nodes.n1]\naddress = '192.0.2.11'\n[routers.r]\n[switches.s]\nsubnet = '10.1.0.0/24'\nrouter = 'r'\n";
  const std::string acl = "acls.a = { direction = 'to-lport', priority = 5, match = 'tcp', action = ";
  const std::string policies =
      "[routers.r.policies]\nb = { priority = 1, match = 'ip4', action = 'reroute', nexthops = ['10.1.0.9'] "
      "}\n";
  const std::vector<Edit> cases{
      {"ports.a.security-groups = ['g', 'h']\n[security-groups]\nh = {}\ng.ingress = [{ tcp = 22 }]\n",
       "g.mode = 'audit'"},
      {"", acl + "'allow-stateless' }"},
      {"[global]\noptions.default_acl_drop = 'true'\n",
       "[switches.s.acls]\n" + acl.substr(5) + "'allow-related' }"},
      {policies, "a = { priority = 5, match = 'tcp', action = 'allow' }"}};
  for (const auto& [kept, removed] : cases)
    EXPECT_THAT(rows_of(Applied(network + kept + removed).plan(network + kept)),
                testing::AllOf(Not(IsEmpty()), testing::Each(testing::StartsWith("opens "))))
        << removed;
}

TEST(Review, lists_the_filters_and_routes_that_a_change_of_another_row_disables) {
  const std::string tables = R"(
[nodes.n1]
address = "192.0.2.11"
[routers.r.routes]
all = { ip-prefix = "10.9.0.0/16", nexthop = "10.1.0.8" }
inspected = { ip-prefix = "10.9.0.0/24", nexthop = "10.1.0.9" }
[switches.s]
subnet = "10.1.0.0/24"
router = "r"
ports.x = { ip = "10.1.0.10" }
ports.y = { ip = "10.1.0.11", mac = "02:00:00:00:00:11" }
acls.port = { direction = "to-lport", priority = 9, match = 'outport == "s-y"', action = "drop" }
acls.set = { direction = "to-lport", priority = 8, match = 'ip4.src == $bad', action = "drop" }
acls.future = { direction = "to-lport", priority = 10, match = 'outport == "live"', action = "allow" }
[load-balancers]
hiding = { router = "r", vips = { "10.1.0.11:22" = "10.1.0.12:22" } }
[address-sets]
bad = { addresses = ["10.6.0.0/24"] }
[port-groups.g]
ports = ["s/x"]
acls.no = { direction = "to-lport", priority = 7, match = "tcp.dst == 22", action = "drop" }
)";
  const std::vector<std::pair<std::vector<Edit>, std::string>> cases{
      {{{"hiding = { router = \"r\",", "hiding = {"}}, "load-balancer"},
      {{{"ports.x = {", "ports.n.allowed-addresses = ['0.0.0.0/0']\nports.x = {"}},
       "allowed-addresses:  -> 0.0.0.0/0"},
      {{{"ports.x = {", "ports.n.type = 'localport'\nports.x = {"}}, "ports that no group filters:  -> n"},
      {{{"ports.x = {", "ports.x = { name = 'live',"}}, "s/future, names a row that is renamed"},
      {{{"hiding =", "#"}}, "opens load balancer hiding"},
      {{{"inspected =", "#"}}, "opens router r, routes.inspected"},
      {{{"ports.y = {", "ports.z = { moved = 's/y',"}}, "s/port, names a row that is renamed"},
      {{{"bad = {", "worse = { moved = 'bad',"}}, "s/set, names a row that is renamed"},
      {{{"bad = {", "#"}}, "s/set, names a row that is renamed"},
      {{{"ports.x =", "#"}, {R"(["s/x"])", "[]"}}, "opens port group g, ports: s/x -> "}};
  Applied applied(tables);
  for (const auto& [edits, row] : cases)
    EXPECT_THAT(rows_of(applied.plan(edited(tables, edits))),
                testing::Contains(testing::AllOf(testing::StartsWith("opens"), HasSubstr(row))));
}

TEST(Review, shows_an_opened_rule_of_all_tenants_before_most_of_their_own_changes) {
  const Edit office{"[{ tcp = 443 }]", R"([{ tcp = 443 }, { from = "198.51.OUT.0/24", tcp = 22 }])"};
  const Plan plan = Applied(company(6))
                        .plan(edited(company(6, office),
                                     {{"tcp = 5432 }]\negress", "tcp = 5432 }, { tcp = 5432 }]\negress"}}));
  EXPECT_THAT(rows_of(as_instances(plan)).at(2), HasSubstr("-> { tcp = 5432 }"));
  EXPECT_THAT(rows_of(plan).at(1), HasSubstr("-> { tcp = 5432 }"));
}

TEST(Review, lists_a_new_address_that_a_router_policy_may_treat_differently) {
  const std::string tables =
      "[nodes.n1]\naddress = '192.0.2.11'\n[switches.s]\nsubnet = '10.1.0.0/24'\nrouter = 'r'\nports.a.ip = "
      "'10.1.0.10'\n"
      "[routers.r.policies]\nno = { priority = 9, match = 'ip4.src == 10.1.0.0/25', action = 'drop' }\n";
  EXPECT_THAT(rows_of(Applied(tables).plan(edited(tables, {{"10.1.0.10", "10.1.0.200"}}))),
              ElementsAre(testing::StartsWith("opens port s/a, addresses")));
}

TEST(Review, reads_the_old_rule_of_names_with_underscores) {
  const std::string tables =
      "[nodes.n1]\naddress = '192.0.2.11'\n[switches.a]\n[switches.a_b]\nsubnet = '10.1.0.0/24'\nports.x_1 = "
      "{}\n"
      "[security-groups.g]\ningress = [{ from = ['a_b/*', 'a_b/x_1'], tcp = 22 }]\n";
  EXPECT_THAT(rows_of(Applied(tables).plan(edited(tables, {{"22", "23"}}))),
              ElementsAre(HasSubstr(R"(ingress: { from = ["a_b/*", "a_b/x_1"], tcp = 22 } ->)")));
}

TEST(Review, groups_only_tenants_that_are_equal) {
  Applied applied(company(5));
  const Edit common{R"({ from = "@NAME-web", tcp = 8080 })",
                    R"({ from = ["@NAME-web", "NET.3.0/24"], tcp = 8080 })"};
  for (const Edit& odd : std::vector<Edit>{{"8080", "8081"},
                                           {"NET.3.0/24\"]", "10.1.3.0/24\"]"},
                                           {"NET.3.0/24\"]", "NET.2.0/23\"]"},
                                           {"NET.3.0/24\"]", "NET.1.0/24\"]"},
                                           {"[\"@NAME-web", "[\"@t01-web"}})
    EXPECT_THAT(rows_of(as_instances(applied.plan(company(5, common, 3, odd)))),
                ElementsAre(testing::StartsWith("opens security group t03-app"),
                            testing::EndsWith("own names and addresses, in t02, t04, t05 (4 in all)")))
        << odd.second;
  // The rule that every web group gets is odd in a database group.
  EXPECT_THAT(rows_of(as_instances(applied.plan(company(5, {"[{ tcp = 443 }", "[{ tcp = 80 }, { tcp = 443 }"},
                                                        3, {"[{ from = [", "[{ tcp = 80 }, { from = ["})))),
              ElementsAre("opens security group t03-db, ingress:  -> { tcp = 80 }",
                          "opens security group t01-web, ingress:  -> { tcp = 80 }; the same in "
                          "t02..t05 (5 in all)"));
}

TEST(Review, shows_the_odd_value_among_many_updates_first) {
  const Plan plan = as_instances(
      Applied(company(6)).plan(company(6, {"10.0.0.53", "NET.1.53"}, 5, {"NET.1.53", "192.0.2.53"})));
  for (const std::string& text : {text_of(plan), render::plan_markdown(plan, {1, {}})}) {
    ASSERT_THAT(text, HasSubstr("10.0.0.53 → 10.1.1.53"));
    EXPECT_LT(text.find("10.0.0.53 → 192.0.2.53"), text.find("10.0.0.53 → 10.1.1.53"));
    EXPECT_THAT(text, Not(HasSubstr("10.2.1.53")));
  }
}

TEST(Review, of_a_new_tenant_fits_one_screen) {
  const std::string text = text_of(Applied(company(3)).plan(company(4)));
  render::expect_golden("plan/review/new-tenant.txt", text);
  EXPECT_LE(std::ranges::count(text, '\n'), 40);
  for (const std::string& line : split(text, '\n')) EXPECT_LE(render::width_of(line), 100U) << line;
}

TEST(Review, has_the_same_groups_in_every_format_and_in_a_saved_plan) {
  const Plan plan = as_instances(
      Applied(company(5))
          .plan(edited(company(5, {"8080", "8081"}, 4, {R"(from = ["@NAME-app", "@NAME-db"], )", ""}),
                       {{"10.0.0.53", "10.0.0.54"}})));
  render::expect_golden("plan/review/opened.txt", text_of(plan));
  render::expect_golden("plan/review/opened.md", render::plan_markdown(plan, {1, {}}));
  const std::string html = render::plan_html(plan, {1, {}}, Desired(), nullptr, "now");
  const std::string open = html.substr(0, html.find("<details"));
  EXPECT_LT(open.find("<code>{ tcp = 5432 }</code>"), open.find("in t02..t05"));
  EXPECT_THAT(open, testing::AllOf(HasSubstr("in t02..t05"), HasSubstr(">Risks</h2>")));
  const auto saved =
      planfile::read_saved_plan(planfile::saved_plan_text({plan, {1, {}}, "kiln.toml", {}, "now"}));
  ASSERT_TRUE(saved.has_value());
  EXPECT_EQ(saved->plan.access, plan.access);
  EXPECT_EQ(saved->plan.address_owners, plan.address_owners);
}

TEST(Review, in_a_full_comment_counts_the_opening_changes_that_do_not_fit) {
  const Plan plan = Applied(company(5)).plan(company(5, {"8080", "8OUT"}));
  for (std::size_t most = 1000; most < 2000; most += 50) {
    const std::string text = render::plan_markdown(plan, {1, {}}, most);
    int shown = 0;
    for (int port = 811; port <= 815; ++port)
      shown += text.contains(fmt::format("tcp = {} }}", port)) ? 1 : 0;
    EXPECT_LE(text.size(), most);
    if (shown == 5)
      EXPECT_THAT(text, Not(HasSubstr("NOT SHOWN")));
    else
      EXPECT_THAT(text, HasSubstr(fmt::format("**NOT SHOWN: {} change", 5 - shown)));
  }
}

constexpr const char* kEveryKind = R"(
[nodes.n1]
address = "192.0.2.11"
bridges.br-ex = { physnet = "public", port = "eth2" }
[routers.other]
[switches.far]
subnet = "10.9.0.0/24"
router = "other"
[routers.r]
uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["n1"], snat = "auto" }]
routes.hole = { ip-prefix = "10.8.0.0/16", nexthop = "discard" }
policies.block = { priority = 10, match = "ip4.dst == 10.7.0.0/16", action = "drop" }
[switches.s]
subnet = "10.1.0.0/24"
router = "r"
dns-servers = "10.1.0.53"
ports.a = { ip = "10.1.0.10", security-groups = ["web"] }
ports.b = { ip = "10.1.0.11", security-groups = ["db"] }
ports.a-port-with-a-long-name = { ip = "10.1.0.12" }
acls.no-smtp = { direction = "from-lport", priority = 2000, match = "tcp.dst == {25, 587}", action = "drop" }
acls.bad = { direction = "to-lport", priority = 2001, match = "ip4.src == $blocked", action = "drop" }
[address-sets.admins]
addresses = ["10.5.0.0/24"]
[address-sets.blocked]
addresses = ["10.6.0.1", "10.6.0.2"]
[security-groups.web]
ingress = [{ from = "$admins", tcp = [22, "8000-8100"] }]
[security-groups.db]
ingress = [{ from = ["@web", "10.4.0.0/16", "s/a-port-with-a-long-name"], udp = 53 }]
allow-dns = "none"
egress = [{ to = "10.3.0.0/16" }]
)";

TEST(Review, tells_each_kind_of_change_that_opens_from_those_that_close) {
  const std::vector<std::pair<Edit, std::vector<std::string>>> cases{
      {{"8000-8100", "8000-8050"},
       {R"(closes security group web, ingress: { from = "$admins", tcp = [22, "8000-8100"] } -> { from = "$admins", tcp = [22, "8000-8050"] })"}},
      {{"udp = 53", "udp = 54"},
       {R"(opens security group db, ingress: { from = ["@web", "10.4.0.0/16", "s/a-port-with-a-long-name"], udp = 53 } -> { from = ["@web", "10.4.0.0/16", "s/a-port-with-a-long-name"], udp = 54 })"}},
      {{"10.3.0.0/16", "10.3.1.0/24"},
       {R"(closes security group db, egress: { to = "10.3.0.0/16" } -> { to = "10.3.1.0/24" })"}},
      {{"allow-dns = \"none\"\negress = [{ to = \"10.3.0.0/16\" }]", ""},
       {R"(opens security group db, egress: [{ to = "10.3.0.0/16" }] -> not set (allows all))"}},
      {{"[security-groups.web]", "[security-groups.web]\negress = []"},
       {"closes security group web, egress: not set (allows all) -> []"}},
      {{"allow-dns = \"none\"", ""},
       {R"(opens security group db, egress also allows:  -> allow-dns = "any")"}},
      {{"[security-groups.db]", "[security-groups.db]\nmode = \"audit\""},
       {R"(opens security group db, mode: "enforce" -> "audit")"}},
      {{"[security-groups.db]", "[security-groups.db]\nlog = true"}, {}},
      {{R"(, security-groups = ["db"])", ""},
       {"closes security group db, egress (dhcp) allows ip4.dst: 10.1.0.1 -> ",
        "opens security group db, ports: s/b -> "}},
      {{R"(["db"])", R"(["db", "web"])"}, {"opens security group web, ports:  -> s/b"}},
      {{R"(ip = "10.1.0.10")", R"(ip = "10.1.0.10", port-security = false)"},
       {"opens port s/a, port-security: true -> false"}},
      {{"ports.b =", "ports.c.security-groups = \"web\"\nports.b ="},
       {"opens security group web, ports:  -> s/c"}},
      {{"ports.b =", "ports.c = {}\nports.b ="}, {"opens switch s, ports that no group filters:  -> c"}},
      {{"ports.b =", "ports.c = { port-security = false }\nports.b ="},
       {"opens port s/c, port-security:  -> false", "opens switch s, ports that no group filters:  -> c"}},
      {{"{25, 587}", "25"},
       {R"(opens switch s, acls.no-smtp: { action = "drop", match = "tcp.dst == {25, 587}" } -> { action = "drop", match = "tcp.dst == 25" })"}},
      {{"{25, 587}", "{25, 465, 587}"},
       {R"(closes switch s, acls.no-smtp: { action = "drop", match = "tcp.dst == {25, 587}" } -> { action = "drop", match = "tcp.dst == {25, 465, 587}" })"}},
      {{"2001", "5"},
       {R"(opens switch s, acls.bad: { action = "drop", match = "ip4.src == $blocked", priority = 2001 } -> { action = "drop", match = "ip4.src == $blocked", priority = 5 })"}},
      {{"policies.block", "# "},
       {R"(opens router r, policies.block: { action = "drop", match = "ip4.dst == 10.7.0.0/16", priority = 10 } -> )"}},
      {{"routes.hole", "# "},
       {R"(opens router r, routes.hole: { ip-prefix = "10.8.0.0/16", nexthop = "discard" } -> )"}},
      {{"10.5.0.0/24", "10.5.0.0/16"}, {"opens address set admins, addresses: 10.5.0.0/24 -> 10.5.0.0/16"}},
      {{"10.5.0.0/24", "10.5.0.0/25"}, {"closes address set admins, addresses: 10.5.0.0/24 -> 10.5.0.0/25"}},
      {{R"(, "10.6.0.2")", ""}, {"opens address set blocked, addresses: 10.6.0.2 -> "}},
      {{"[routers.other]", "[routers.other]\npeers = [\"r\"]"},
       {"opens peering of routers other and r, routes:  -> 10.1.0.0/24, 10.9.0.0/24",
        "closes uplink of router r, inbound.spoofed drops ip4.src:  -> 10.9.0.0/24"}},
      {{"[routers.r]", "[routers.r]\nforwards = { \"203.0.113.2:2222\" = \"s/a:22\" }"},
       {R"(opens load balancer r.forwards.tcp, vips."203.0.113.2:2222":  -> s/a (10.1.0.10):22)",
        "opens router r, load-balancers:  -> r.forwards.tcp"}},
      {{"[routers.r]", "[routers.r]\nfloating-ips = { \"203.0.113.9\" = \"s/a\" }"},
       {"opens uplink of router r, inbound.ip4 allows ip4.dst:  -> 203.0.113.9",
        R"x(opens router r, nat:  -> { external-ip = "203.0.113.9", logical-ip = "s/a (10.1.0.10)", type = "dnat_and_snat" })x"}},
      {{"snat = \"auto\"", R"(snat = "auto", inbound = ["10.1.0.0/24"])"},
       {"opens uplink of router r, inbound.ip4 allows ip4.dst:  -> 10.1.0.0/24",
        R"(opens router r, nat.uplink.10.1.0.0_24: { external-ip = "203.0.113.2", logical-ip = "10.1.0.0/24", type = "snat" } -> )"}}};
  Applied applied(kEveryKind);
  for (const auto& [edit, rows] : cases)
    EXPECT_THAT(rows_of(applied.plan(edited(kEveryKind, {edit}))), testing::UnorderedElementsAreArray(rows))
        << edit.first << " -> " << edit.second;
  EXPECT_THAT(rows_of(applied.plan(edited(kEveryKind, {{R"(, security-groups = ["web"])", ""},
                                                       {"\"@web\", ", ""},
                                                       {"[security-groups.web]\n", "# "}}))),
              testing::Contains("opens security group web, deleted, so it no longer filters: s/a -> "));
}

}  // namespace
}  // namespace kiln::test::review_test
