#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "render/certificates.h"
#include "render/golden_for_test.h"
#include "render/samples_for_test.h"
#include "render/status/status_document.h"
#include "render/status_json.h"

namespace kiln::render {

TEST(StatusText, healthy) {
  expect_golden("cli/status/healthy.txt", status_text(samples::healthy_status(), {false, true, 80}));
  survey::Status drained = samples::healthy_status();
  drained.nodes[1].maintenance = true;
  for (const std::size_t service : {0U, 1U}) drained.nodes[1].services[service].state = "maintenance";
  drained.chassis.erase(drained.chassis.begin() + 1);
  expect_golden("cli/status/maintenance.txt", status_text(drained, {false, true, 80}));
}

TEST(StatusText, troubled) {
  expect_golden("cli/status/troubled-80.txt", status_text(samples::troubled_status(), {false, true, 80}));
  expect_golden("cli/status/troubled-200.txt", status_text(samples::troubled_status(), {true, true, 200}));
}

TEST(CertificatesText, in_use) {
  using Served = survey::CertificateInUse::Served;
  std::vector<survey::CertificateInUse> certificates;
  const auto add = [&](const std::string& node, const std::string& name, std::int64_t days, Served served) {
    const std::string serial = "5d1a7c93e04b11e7" + std::to_string(certificates.size());
    certificates.push_back(
        {{node, name, "CN=" + name + '.' + node, days, "", "CN=kiln edge CA", serial, std::string(64, 'a')},
         served,
         served == Served::other ? "77aa00112233" : ""});
  };
  add("controller", "authority", 3649, Served::nowhere);
  add("n1", "ovn-northbound", 364, Served::file);
  add("n1", "ovn-southbound", 9, Served::other);
  add("n2", "ovn-northbound", -3, Served::nobody);
  add("n2", "ovn-controller", 364, Served::nowhere);
  certificates.push_back({{"n3", "ovn-controller", "", 0, "could not be read: n3 is unreachable"}});
  for (const char* name : {"ovn-northd", "ovn-controller"})
    certificates.push_back({{"n4", name, "", 0, "could not be read: no route to host"}});
  const survey::Trust trust{.certificates = {}, .silent = {{"n4", "no route to host"}}, .elsewhere = ""};
  expect_golden("cli/status/certificates.txt",
                certificates_text(certificates, trust, {false, true, 100}, false));
  expect_golden("cli/status/certificates-verbose.txt",
                certificates_text({certificates.begin() + 1, certificates.begin() + 3}, trust,
                                  {false, true, 100}, true));
  expect_golden("cli/status/certificates.json", json_text(certificates_json(certificates)));
}

TEST(StatusText, logical_networks) {
  survey::Status status;
  status.cluster = "edge";
  status.networks = {
      .routers = {{"edge", "edge-out", "active", "n2", {"n1", "n2"}},
                  {"inner", "", "distributed", "", {}},
                  {"vpn", "", "unbound", "", {"n3"}}},
      .vips = {{"web", "203.0.113.80:80", "tcp", {"10.0.1.11:80", "10.0.1.12:80"}, {"edge", "web"}}},
      .down_ports = {{"web-vm1", "vm1", "n3", {.file = "kiln.toml", .line = 12}}}};
  status.findings = {{{"load-balancer", "web"},
                      kCluster,
                      "VIP 203.0.113.80:80 has no live backend: 2 with a port that is down",
                      "start a backend",
                      Passing::by_hand,
                      {.file = "kiln.toml", .line = 20},
                      Health::warn},
                     {{kDeploymentKind, "edge"},
                      kCluster,
                      "kiln cannot check physnet public: add a [southbound] table",
                      "",
                      Passing::by_hand,
                      {},
                      Health::unknown,
                      kDeploymentKind},
                     {{"logical-router", "vpn"},
                      kCluster,
                      "the gateway is unbound: chassis n3 has not claimed it",
                      "check that ovn-controller runs there and is connected",
                      Passing::after_steps,
                      {.file = "kiln.toml", .line = 31, .column = 1, .end_line = 31, .end_column = 8}}};
  expect_golden("cli/status/networks.json", json_text(status_json(status)));
  for (int i = 1; i <= 22; ++i)
    status.networks.down_ports.push_back({"web-spare" + std::to_string(i), "", "", {}});
  expect_golden("cli/status/networks.txt", status_text(status, {false, true, 100}));
}

TEST(StatusJson, troubled) {
  expect_golden("cli/status/troubled.json", json_text(status_json(samples::troubled_status())));
}

}  // namespace kiln::render
