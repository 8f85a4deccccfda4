#include "resources/host/host_releases.h"

#include <gtest/gtest.h>

#include <string>

#include "base/text.h"

namespace kiln::resources::host_releases_test {
namespace {

std::string warnings(const std::string& system, const std::string& codename, const std::string& ovn) {
  Desired desired;
  Facts facts;
  HostSeen host;
  host.os_id = system;
  host.os_codename = codename;
  desired.nodes["n1"].name = "n1";
  facts.set({"n1", HostLook{}}, Seen{host});
  if (!ovn.empty()) facts.set({"n1", PackageLook{"ovn-common"}}, Seen{PackageSeen{ovn}});
  return join(warnings_of_untested_releases(desired, facts), "\n");
}

TEST(HostReleases, tested_and_older_ones_have_no_warning) {
  EXPECT_EQ(warnings("debian", "bookworm", "23.03.1-1~deb12u2"), "");
  EXPECT_EQ(warnings("debian", "forky", "26.03.4-1"), "");
  EXPECT_EQ(warnings("ubuntu", "jammy", ""), "");
  EXPECT_EQ(warnings("ubuntu", "noble", "24.03.2-0ubuntu0.24.04.1"), "");
}

TEST(HostReleases, newer_ones_are_named_with_the_newest_tested) {
  EXPECT_EQ(
      warnings("ubuntu", "resolute", "26.09.0-1"),
      "kiln was not tested with OVN 26.09.0 (on n1); the newest tested release is OVN 26.03\n"
      "kiln was not tested with Ubuntu resolute (on n1); the newest tested release is Ubuntu 24.04 (noble)");
  EXPECT_EQ(
      warnings("debian", "duke", ""),
      "kiln was not tested with Debian duke (on n1); the newest tested release is Debian unstable (forky)");
}

TEST(HostReleases, netavark_needs_plug_ins_only_for_podman_networks) {
  NodeSpec node;
  node.name = "n1";
  const auto why = [&](const std::string& version) {
    Facts facts;
    facts.set({"n1", PackageLook{"netavark"}}, version.empty() ? Fact(Absent{}) : Seen{PackageSeen{version}});
    return why_netavark_is_too_old(node, facts);
  };
  EXPECT_EQ(why("1.4.0-3"), "");
  node.podman.networks = {"web"};
  EXPECT_EQ(why("1.4.0-3"),
            "n1 has netavark 1.4.0, but containers need 1.6 or later to use `podman.networks`");
  for (const char* version : {"", "1.6.0-1", "1.14.0-2"}) EXPECT_EQ(why(version), "") << version;
}

}  // namespace
}  // namespace kiln::resources::host_releases_test
