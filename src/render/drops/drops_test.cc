#include "render/drops/drops.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "drops/drops_for_test.h"
#include "render/golden_for_test.h"
#include "render/schema_for_test.h"
#include "render/style.h"

namespace kiln::render::drops_test {
namespace {

using drops::LoggedNetwork;
using drops::syn_to;

constexpr const char* kNetwork = R"(
[switches.app]
subnet = "10.0.1.0/24"
ports.web1 = { ip = "10.0.1.11", security-groups = "web" }
ports.web2 = { ip = "10.0.1.12", security-groups = "web" }
ports.db1 = { ip = "10.0.1.21", security-groups = "db.eu" }
ports.'a"b'.ip = "10.0.1.31"

[security-groups]
web = { log = true, egress = [] }
unused = {}
"db.eu" = { mode = "audit" }
)";

TEST(Drops, in_every_format) {
  LoggedNetwork network(kNetwork);
  network.log("web/ingress.drop", "198.51.100.7", "app/web1", syn_to(22), 412);
  network.log("web/egress.drop", "app/web1", "192.0.2.53", "udp,tp_src=40000,tp_dst=123", 9);
  network.log("old\\u001b[2J", "app/web2", "app/web1", "icmp,icmp_type=8", 2);
  for (const char* from : {"app/web1", "app/web2"})
    for (const int port : {22, 5432, 5433, 5434})
      network.log("db.eu/ingress.would-drop", from, "app/db1", syn_to(port), 5, "n2");
  network.log("db.eu/ingress.would-drop", "app/a\"b", "app/db1", "icmp,icmp_type=8", 1, "n2");
  network.logs.push_back({.node = "n3", .problems = {"the log was not read: no route to host"}});
  drops::Summary summary = network.summary().value();
  summary.since_ms = 1795219200000;
  expect_golden("drops/summary.txt", drops_text(summary, Style{}, false));
  expect_golden("drops/summary.json", drops_json("edge", summary));
  EXPECT_EQ(schema_problems("schemas/drops.schema.json", nlohmann::json::parse(drops_json("edge", summary))),
            "");

  std::string pasted = kNetwork;
  network.configure(pasted.substr(0, pasted.find("\"db.eu\" = {")) + drops_toml(summary));
  EXPECT_EQ(network.desired.security_groups["db.eu"].ingress.size(), 2U);
}

TEST(Drops, cuts_long_tables_and_says_how_to_log) {
  LoggedNetwork network(kNetwork);
  for (int port = 1; port <= 23; ++port)
    network.log("web/ingress.drop", "app/web2", "app/web1", syn_to(port));
  EXPECT_TRUE(
      drops_text(network.summary().value(), Style{}, false).contains("  and 3 more; --full lists them\n"));
  EXPECT_TRUE(drops_text(network.summary().value(), Style{}, true).contains("tcp/9 "));
  EXPECT_TRUE(drops_text(LoggedNetwork("").summary().value(), Style{}, false)
                  .contains("No rule logs drops. Set `log = true`"));
}

}  // namespace
}  // namespace kiln::render::drops_test
