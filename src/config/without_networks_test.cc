#include "config/without_networks.h"

#include <gtest/gtest.h>

namespace kiln::config::without_networks_test {
namespace {

TEST(WithoutNetworks, KeepsEverythingThatLeadsToTheHosts) {
  EXPECT_EQ(
      without_networks("include = []\r\n[switches.a]\r\nx = 1\r\n  [nodes.n1]\r\ny = 2\r\n[[ checks ]]\r\n"
                       "[routers]\n[switches-of-others]\n[ssh]\nuser = 'a'"),
      "include = []\r\n  [nodes.n1]\r\ny = 2\r\n[switches-of-others]\n[ssh]\nuser = 'a'");
}

TEST(WithoutNetworks, RefusesAMultiLineString) {
  EXPECT_EQ(without_networks("[switches.a]\nx = '''\n[nodes.n1]\n'''\n"), std::nullopt);
}

}  // namespace
}  // namespace kiln::config::without_networks_test
