#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "config/load.h"
#include "config/load_for_test.h"

namespace kiln::config::suspicious_values_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

/// The messages of the two kinds of warning. The configuration must be valid even with `strict`.
std::vector<std::string> warnings_of(const std::string& tables) {
  const Loaded loaded = in_memory::load_strictly(tables);
  EXPECT_TRUE(loaded.desired) << tables << testing::PrintToString(in_memory::findings(loaded));
  std::vector<std::string> messages;
  for (const Diag& diag : loaded.diags.all())
    if (diag.slug == "suspicious-value" || diag.slug == "literal-range") messages.push_back(diag.message);
  return messages;
}

const std::string kPort = "[switches.shop]\nsubnet = '10.0.0.0/24'\nports.a.dns-name = ";
const std::string kRule = "[[security-groups.g.ingress]]\n";

TEST(SuspiciousValues, each_is_a_warning_also_with_strict) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"[switches.'web[1-20]']", "`web[1-20]` is the name of one logical switch"},
      {"[routers.'t[01-20]']", "`t[01-20]` is the name of one logical router"},
      {"[dns.'zone[1-2]']", "not a range"},
      {kPort + "'www.shop.internal.'", "www.shop.internal.shop.internal"},
      {kPort + "'WWW.shop.internal'", "www.shop.internal.shop.internal"},
      {kPort + "'www.example.org.'", "www.example.org.shop.internal"},
      {kRule + "protocol = 6\ntcp = 80", "every tcp port"},
      {kRule + "protocol = 17\nudp = 53", "every udp port"},
      {kRule + "protocol = 0", "not every protocol"},
      {kRule + "from = '0.0.0.0'", "`0.0.0.0` in `from` is one address"},
      {"[[security-groups.g.egress]]\nto = ['10.0.0.1', '::']", "`::` in `to` is one address"},
      {"[address-sets.s]\naddresses = ['0.0.0.0']", "is one address"},
      {"[[routers.r.uplink]]\nphysnet = 'p'\naddress = '192.0.2.2/24'\nnodes = 'n1,n2'", "one chassis"}};
  for (const auto& [tables, message] : cases)
    EXPECT_THAT(warnings_of(tables), ElementsAre(HasSubstr(message))) << tables;
}

TEST(SuspiciousValues, similar_values_have_no_warning) {
  for (const std::string& tables :
       {kPort + "'www.eu'", kPort + "'www.myshop.internal'", kRule + "protocol = 6\nudp = 53",
        kRule + "from = ['0.0.0.0/0', '::/0']", std::string("[switches.'a[b]'.ports.'p[1-2]']")})
    EXPECT_THAT(warnings_of(tables), IsEmpty()) << tables;
}

}  // namespace
}  // namespace kiln::config::suspicious_values_test
