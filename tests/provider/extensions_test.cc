#include <gmock/gmock.h>

#include <string>

#include "provider/cloud.h"

namespace kiln::test::extensions_test {
namespace {

struct Extensions : testing::Test {
  std::string from_pool(const Json& pool, Json attributes = Json::object()) {
    attributes.update({{"subnetpool_id", pool["id"]},
                       {"ip_version", pool["ip_version"]},
                       {"network_id", cloud.create("networks")["id"]}});
    const int status = cloud.try_create("subnets", attributes);
    return status == 201 ? serve::text(cloud.answer["subnet"], "cidr") : std::to_string(status);
  }

  Cloud cloud;
};

TEST_F(Extensions, ASubnetPoolGivesTheLowestFreePrefix) {
  const Json pool = cloud.create("subnetpools", {{"prefixes", {"10.0.1.0/24", "10.0.0.0/24", "10.0.0.8/29"}},
                                                 {"default_prefixlen", 25}});
  EXPECT_EQ(pool["prefixes"], Json({"10.0.0.0/23"}));
  EXPECT_EQ(from_pool(pool, {{"cidr", "10.0.0.64/26"}}), "10.0.0.64/26");
  EXPECT_EQ(from_pool(pool), "10.0.0.128/25");
  EXPECT_EQ(from_pool(pool, {{"prefixlen", 27}}), "10.0.0.0/27");
  EXPECT_EQ(from_pool(pool, {{"cidr", "10.0.0.0/26"}}), "409");
  EXPECT_EQ(from_pool(pool, {{"prefixlen", 24}}), "10.0.1.0/24");
  EXPECT_EQ(from_pool(pool), "409");
  EXPECT_EQ(from_pool(pool, {{"prefixlen", 7}}), "400");
  EXPECT_EQ(cloud.try_update("subnetpools", pool, {{"prefixes", {"10.0.0.0/24"}}}), 400);
  EXPECT_EQ(cloud.request("DELETE", "subnetpools/" + Cloud::id_of(pool)), 400);
}

TEST_F(Extensions, ASubnetPoolHasAQuotaForEachProject) {
  const Json pool =
      cloud.create("subnetpools", {{"prefixes", {"fd00::/48"}}, {"default_quota", 1}, {"is_default", true}});
  EXPECT_EQ(from_pool(pool), "fd00::/64");
  EXPECT_EQ(from_pool(pool), "409");
  cloud.caller = {.user = "bob", .project = "bob", .role = serve::Role::member};
  EXPECT_EQ(cloud.create("subnets", {{"network_id", cloud.create("networks")["id"]},
                                     {"ip_version", 6},
                                     {"use_default_subnetpool", true}})["cidr"],
            "fd00:0:0:1::/64");
}

TEST_F(Extensions, AChangeWithAStaleRevisionIsRefused) {
  const Json network{{"id", cloud.subnet("10.0.0.0/24")["network_id"]}};
  cloud.prepare = [](serve::Request& request) { request.if_match = "revision_number=2"; };
  EXPECT_EQ(cloud.try_update("networks", network, {{"name", "a"}}), 200);
  EXPECT_EQ(cloud.try_update("networks", network, {{"name", "b"}}), 412);
  EXPECT_EQ(cloud.request("DELETE", "networks/" + Cloud::id_of(network)), 412);
  cloud.prepare = [](serve::Request& request) { request.has_other_condition = true; };
  EXPECT_EQ(cloud.try_update("networks", network, {{"name", "b"}}), 400);
  EXPECT_EQ(cloud.show("networks", network)["name"], "a");
}

TEST_F(Extensions, MembersSeeTheSubnetsOfExternalNetworks) {
  const Json subnet = cloud.external_subnet();
  const std::string filter = "network_id=" + serve::text(subnet, "network_id");
  cloud.caller = {.user = "bob", .project = "bob", .role = serve::Role::member};
  EXPECT_EQ(cloud.list("subnets"), Json::array({subnet}));
  EXPECT_EQ(cloud.list("subnets", filter + "&router:external=true"), Json::array({subnet}));
  EXPECT_TRUE(cloud.list("subnets", filter).empty());
  EXPECT_EQ(cloud.try_update("subnets", subnet, {{"name", "mine"}}), 403);
}

TEST_F(Extensions, AFullPageLinksToTheNext) {
  const Json network = cloud.create("networks");
  cloud.list("networks", "limit=1");
  EXPECT_EQ(cloud.answer["networks_links"][0]["rel"], "next");
  cloud.list("networks", "limit=1&marker=" + Cloud::id_of(network));
  EXPECT_EQ(cloud.answer["networks_links"],
            Json::array({{{"rel", "previous"},
                          {"href", "http://localhost:9696/v2.0/networks?page_reverse=True&limit=1"}}}));
}

}  // namespace
}  // namespace kiln::test::extensions_test
