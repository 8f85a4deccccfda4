#include "render/plan/instance_groups.h"

#include <gmock/gmock.h>

#include <map>
#include <string>
#include <vector>

#include "base/diag.h"
#include "base/source_file.h"
#include "model/finding.h"

namespace kiln::render::instance_groups_test {
namespace {

using ::testing::ElementsAre;

/// A rule of the group `name`, from a line of a module.
Comparable rule(const std::string& instance, const std::string& name, const std::string& text, int line = 7,
                const std::string& module = "tenant.toml") {
  return {.name = name,
          .span = {.file = SourceFile(module, instance, nullptr), .line = line},
          .fields = {{"security group " + name}, {"ingress"}, {text}}};
}

bool are_grouped(const Comparable& one, const Comparable& other,
                 const std::map<std::string, AddressOwner>& owners = {}) {
  return group_by_instance({one, other}, owners).size() == 1;
}

TEST(InstanceGroups, have_the_instances_of_one_line_of_a_module) {
  EXPECT_TRUE(are_grouped(rule("t1", "t1-app", "@t1-web"), rule("t10", "t10-app", "@t10-web")));
  EXPECT_TRUE(are_grouped(rule("a-b", "a-b-app", "$a_b_web_ip4"), rule("c", "c-app", "$c_web_ip4")));
  EXPECT_TRUE(are_grouped(rule("prod/a", "a-app", "@prod-ops"), rule("test/b", "b-app", "@test-ops")));
  EXPECT_TRUE(are_grouped(rule("acme", "acmeapp", "@acmeapp"), rule("zeta", "zetaapp", "@zetaapp")));
  EXPECT_TRUE(are_grouped(rule("1", "t1-app", "tcp = 1"), rule("2", "t2-app", "tcp = 1")));
}

TEST(InstanceGroups, never_have_objects_that_only_look_like_instances) {
  const Comparable first = rule("t1", "t1-app", "@t1-web");
  EXPECT_FALSE(are_grouped(rule("", "t1-app", "@t1-web"), rule("", "t2-app", "@t2-web")));
  EXPECT_FALSE(are_grouped(rule("", "web", "tcp = 22"), rule("", "db", "tcp = 22")));
  EXPECT_FALSE(are_grouped(first, rule("", "t2-app", "@t2-web")));
  EXPECT_FALSE(are_grouped(first, rule("t2", "t2-app", "@t2-web", 8)));
  EXPECT_FALSE(are_grouped(first, rule("t2", "t2-app", "@t2-web", 7, "partner.toml")));
}

TEST(InstanceGroups, do_not_take_a_part_of_another_name_for_the_instance) {
  EXPECT_FALSE(are_grouped(rule("t1", "t1-app", "@t10-web"), rule("t2", "t2-app", "@t20-web")));
  EXPECT_FALSE(are_grouped(rule("a", "aapp", "@admins"), rule("b", "bapp", "@bdmins")));
  EXPECT_THAT(
      group_by_instance({rule("shop", "shop-app", "@shop-eu-web"), rule("blog", "blog-app", "@blog-eu-web"),
                         rule("shop-eu", "shop-eu-app", "@ops")},
                        {}),
      testing::SizeIs(3));
}

TEST(InstanceGroups, do_not_take_a_value_for_the_instance) {
  EXPECT_FALSE(are_grouped(rule("22", "in-22", "tcp = 22"), rule("80", "in-80", "tcp = 80")));
  EXPECT_FALSE(are_grouped(rule("1", "net-1", "10.1.0.0/16"), rule("2", "net-2", "10.2.0.0/16")));
  EXPECT_FALSE(are_grouped(rule("db", "db-in", "fd00:db::/32"), rule("ad", "ad-in", "fd00:ad::/32")));
  EXPECT_FALSE(are_grouped(rule("tcp", "tcp-in", "tcp = 53"), rule("udp", "udp-in", "udp = 53")));
}

TEST(InstanceGroups, compare_own_addresses_by_their_owners) {
  const std::map<std::string, AddressOwner> owners{{"10.1.0.5", {.names = {"a-web/vm"}, .relation = "port"}},
                                                   {"10.2.0.9", {.names = {"b-web/vm"}, .relation = "port"}},
                                                   {"fd00::9", {.names = {"b-web/vm"}, .relation = "port"}}};
  const Comparable own = rule("a", "a-app", "10.1.0.5");
  EXPECT_TRUE(are_grouped(own, rule("b", "b-app", "10.2.0.9"), owners));
  EXPECT_FALSE(are_grouped(own, rule("b", "b-app", "10.1.0.5"), owners));
  EXPECT_FALSE(are_grouped(own, rule("b", "b-app", "fd00::9"), owners));
}

TEST(InstanceGroups, have_each_instance_once) {
  const Comparable twice = rule("b", "b-app", "tcp = 22");
  EXPECT_THAT(group_by_instance({twice, twice, rule("a", "a-app", "tcp = 22")}, {}),
              ElementsAre(ElementsAre(1), ElementsAre(2, 0)));
}

TEST(InstanceGroups, start_with_the_opened_rule_where_a_list_differs_in_each_tenant) {
  for (const bool has_module : {false, true}) {
    std::vector<Comparable> changes;
    std::string list;
    for (int number = 1; number <= 20; ++number) {
      const std::string tenant = 't' + std::to_string(number);
      list += "192.0.2.0/" + std::to_string(number) + ", ";
      changes.push_back(rule(has_module ? tenant : "", tenant + "-web", list));
    }
    changes.push_back(rule(has_module ? "t20" : "", "t20-db", "0.0.0.0/0", 9));
    EXPECT_THAT(group_by_instance(changes, {}).front(), ElementsAre(20));
  }
}

}  // namespace
}  // namespace kiln::render::instance_groups_test
