#include "guests/netavark.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/files_for_test.h"
#include "catalog/catalog.h"
#include "config/load.h"
#include "network/model.h"
#include "resources/podman/network_files.h"
#include "resources/podman/podman.h"

namespace kiln::guests::netavark_test {
namespace {

using nlohmann::json;
using resources::ContainerPorts;
using resources::ContainerRoute;
using Texts = std::vector<std::string>;

constexpr const char* kWeb = R"(
[routers.edge]
[switches.web]
subnet = ["10.0.1.0/24", "fd00:1::/64"]
router = "edge"
dns-domain = "web.test"
dns-servers = ["192.0.2.53"]
ports.web1 = { ip = ["10.0.1.11", "fd00:1::11"], mac = "02:00:00:00:01:11" }
)";

/// The ports of the switch `web`.
ContainerPorts ports_of(const std::string& tables) {
  FakeFiles files;
  files.files["kiln.toml"] =
      "[cluster]\nname = 'edge'\n[ca]\npassphrase.env = 'P'\n[nodes.n1]\naddress = '192.0.2.11'\n" + tables;
  const config::Loaded loaded = config::load("kiln.toml", files);
  if (!loaded.desired) {
    ADD_FAILURE() << loaded.diags.all().front().message;
    return {};
  }
  return resources::container_ports(network::Model(*loaded.desired),
                                    *loaded.desired->find(catalog::logical_switch(), "web"));
}

TEST(ContainerPorts, have_the_settings_of_the_subnet) {
  const ContainerPorts ports = ports_of(kWeb);
  ASSERT_EQ(ports.size(), 1U);
  const resources::ContainerPort& port = ports.at("web1");
  EXPECT_EQ(port.name, "web-web1");
  EXPECT_EQ(port.mac, "02:00:00:00:01:11");
  EXPECT_EQ(port.addresses, (Texts{"10.0.1.11/24", "fd00:1::11/64"}));
  EXPECT_EQ(port.routes, (std::vector<ContainerRoute>{{"0.0.0.0/0", "10.0.1.1"}, {"::/0", "fd00:1::1"}}));
  EXPECT_EQ(port.mtu, 1400);
  EXPECT_EQ(port.dns_servers, Texts{"192.0.2.53"});
  EXPECT_EQ(port.search_domains, Texts{"web.test"});
}

TEST(ContainerPorts, follow_the_options_of_dhcp) {
  const ContainerPorts ports = ports_of(std::string(kWeb) + R"(
ports.router = { ip = ["10.0.1.9", "fd00:1::9"] }
[switches.web.dhcp-options]
classless_static_route = ["10.9.0.0/16, 10.0.1.9", "10.8.0.0/16, 0.0.0.0"]
domain_search_list = ["a.test", "b.test"]
)");
  EXPECT_EQ(
      ports.at("web1").routes,
      (std::vector<ContainerRoute>{{"10.8.0.0/16", ""}, {"10.9.0.0/16", "10.0.1.9"}, {"::/0", "fd00:1::1"}}));
  EXPECT_EQ(ports.at("router").routes,
            (std::vector<ContainerRoute>{{"10.8.0.0/16", ""}, {"::/0", "fd00:1::1"}}));
  EXPECT_EQ(ports.at("web1").search_domains, (Texts{"a.test", "b.test", "web.test"}));
}

TEST(ContainerPorts, say_why_they_are_unusable) {
  const ContainerPorts ports = ports_of(R"(
[switches.web]
other-config = { subnet = "10.0.1.0/24" }
ports.bare = {}
ports.dynamic = { addresses = ["dynamic"] }
ports.off = { addresses = ["02:00:00:00:00:01"], enabled = false }
ports.unsized = { addresses = ["02:00:00:00:00:02 10.7.0.2"] }
ports.taken = { addresses = ["02:00:00:00:00:03"] }
ports.plain = { addresses = ["02:00:00:00:00:04"] }
[workloads.vm]
node = "n1"
port = "web/taken"
)");
  for (const auto& [name, why] :
       {std::pair("bare", "no MAC"), std::pair("dynamic", "OVN chooses"), std::pair("off", "enabled"),
        std::pair("unsized", "prefix length"), std::pair("taken", "workload vm on n1")})
    EXPECT_TRUE(ports.at(name).refusal.contains(why)) << name << ": " << ports.at(name).refusal;
  EXPECT_EQ(ports.at("plain").refusal, "");
  EXPECT_EQ(resources::read_ports_file(resources::ports_file_text(ports)), ports);
}

TEST(ContainerPorts, a_damaged_or_later_file_is_an_error) {
  EXPECT_EQ(resources::read_ports_file(resources::ports_file_text({})), ContainerPorts());
  for (const char* text : {"", "[]", R"({"format":2,"ports":{}})", R"({"format":1,"ports":[]})",
                           R"({"format":1,"ports":{"a":{"name":"a"}}})", R"({"format":1,"ports":{"a":1}})"})
    EXPECT_FALSE(resources::read_ports_file(text)) << text;
}

/// A node with the network `web`, on which scripts are only recorded.
struct Plugin {
  Plugin() { files.files[resources::podman_ports_path("web")] = resources::ports_file_text(ports_of(kWeb)); }

  /// The answer, or the error.
  std::string call(const Texts& words) {
    const Result<std::string> answer =
        answer_netavark(words, {.files = &files,
                                .is_root = is_root,
                                .read_input = [&] { return request.dump(); },
                                .run = [&](const std::string& script) -> Result<std::string> {
                                  calls.push_back(script.substr(script.rfind("set -eu\n")));
                                  return "";
                                },
                                .warn = [&](const std::string& text) { warnings.push_back(text); }});
    return answer ? *answer : json::parse(netavark_error(answer.error())).at("error").get<std::string>();
  }
  std::string setup() { return call({"setup", "/run/netns/a"}); }
  /// The host's end of the veth in the last script.
  std::string link() const { return calls.back().substr(calls.back().find("kc-"), 15); }

  FakeFiles files;
  bool is_root = true;
  json request = json::parse(R"({"container_id":"a525","container_name":"web1","port_mappings":null,
    "network":{"name":"web","driver":"kiln","options":null},
    "network_options":{"aliases":["a525"],"interface_name":"eth1","static_ips":null,"static_mac":null}})");
  Texts calls;
  Texts warnings;
};

TEST(Netavark, setup_configures_the_port_and_reports_it) {
  Plugin plugin;
  EXPECT_EQ(json::parse(plugin.setup()), json::parse(R"({
    "dns_server_ips": ["192.0.2.53"], "dns_search_domains": ["web.test"],
    "interfaces": {"eth1": {"mac_address": "02:00:00:00:01:11", "subnets": [
      {"ipnet": "10.0.1.11/24", "gateway": "10.0.1.1"}, {"ipnet": "fd00:1::11/64", "gateway": "fd00:1::1"}]}}})"));
  ASSERT_EQ(plugin.calls.size(), 1U);
  for (const char* part :
       {"address add fd00:1::11/64 dev eth1 nodad\n", "0.0.0.0/0 via 10.0.1.1 dev eth1 metric 101\n",
        R"(external_ids:iface-id="web-web1")", R"(external_ids:kiln-container="a525")"})
    EXPECT_TRUE(plugin.calls.front().contains(part)) << plugin.calls.front();
  EXPECT_EQ(plugin.warnings, Texts{});
}

TEST(Netavark, teardown_needs_no_file_and_removes_only_the_link_of_its_container) {
  Plugin plugin;
  plugin.setup();
  const std::string link = plugin.link();
  plugin.files.files.clear();
  EXPECT_EQ(plugin.call({"teardown", ""}), "");
  EXPECT_EQ(plugin.link(), link);
  plugin.request["container_id"] = "b636";
  plugin.call({"teardown", ""});
  EXPECT_NE(plugin.link(), link);
}

TEST(Netavark, an_alias_or_options_that_agree_select_the_port) {
  Plugin plugin;
  plugin.request.merge_patch(
      json::parse(R"({"container_name":"systemd-web1","port_mappings":[{"host_port":80}],
    "network_options":{"aliases":["web1"],"static_ips":["fd00:1:0::11"],"static_mac":"02:00:00:00:01:11"}})"));
  EXPECT_TRUE(plugin.setup().contains("10.0.1.11/24"));
  ASSERT_EQ(plugin.warnings.size(), 1U);
  EXPECT_TRUE(plugin.warnings.front().contains("--publish"));
}

TEST(Netavark, a_refused_request_changes_nothing) {
  for (const auto& [patch, why] :
       {std::pair(R"({"container_name":"web2"})",
                  "has no port `web2`: give the container the name of a port with --name (web1)"),
        std::pair(R"({"network":{"name":"db"}})", "this node has no network `db`"),
        std::pair(R"({"network_options":{"static_ips":["10.0.1.1"]}})",
                  "does not have the address 10.0.1.1;"),
        std::pair(R"({"network_options":{"static_mac":"02:00:00:00:00:01"}})", "remove --mac-address"),
        std::pair(R"({"network_options":{"interface_name":"a b"}})", "`a b` is not"),
        std::pair(R"({"container_id":7})", "cannot read the request")}) {
    Plugin plugin;
    plugin.request.merge_patch(json::parse(patch));
    EXPECT_TRUE(plugin.setup().contains(why)) << plugin.setup();
    EXPECT_EQ(plugin.calls, Texts{});
  }
}

TEST(Netavark, only_info_works_without_root) {
  Plugin plugin;
  EXPECT_TRUE(plugin.call({"create"}).contains("podman.networks"));
  EXPECT_TRUE(plugin.call({"setup"}).starts_with("expected"));
  plugin.is_root = false;
  EXPECT_EQ(json::parse(plugin.call({"info"})).at("api_version"), "1.0.0");
  EXPECT_TRUE(plugin.setup().starts_with("rootless podman"));
  EXPECT_EQ(plugin.calls, Texts{});
}

}  // namespace
}  // namespace kiln::guests::netavark_test
