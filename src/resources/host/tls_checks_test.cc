#include "resources/host/tls_checks.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "pki/workbench_for_test.h"
#include "resources/host/authority.h"
#include "resources/paths.h"
#include "resources/resource_for_test.h"

namespace kiln::resources::tls_checks_test {
namespace {

const ResourceId kAuthority{"authority", "edge"};
const ResourceId kTrust{"trust", "n1"};

Bench with_ca(const std::string& local, const std::string& on_host) {
  Bench bench;
  bench.see(kController, authority_look(bench.desired.ca), file(local));
  bench.see(kController, authority_key_look(bench.desired.ca), file("", 0600));
  bench.see("n1", FileLook{kTrustPath}, file(on_host));
  bench.placement.services["n1"].erase("central");
  bench.lack("n1", FileLook{kNorthboundTrustPath});
  return bench;
}

std::string ca_with(const std::string& extension) {
  const pki::Workbench workbench;
  workbench.must(
      "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out ca.pem -days 30 "
      "-subj /CN=restricted -addext '" +
      extension + "'");
  return workbench.read("ca.pem");
}

std::string with_crlf(const std::string& text) {
  std::string converted;
  for (const char c : text) converted += c == '\n' ? "\r\n" : std::string(1, c);
  return converted;
}

TEST(TlsChecks, a_ca_whose_certificates_tls_would_reject_signs_nothing) {
  for (const char* extension : {"extendedKeyUsage=serverAuth", "extendedKeyUsage=clientAuth",
                                "nameConstraints=critical,permitted;DNS:example.org"}) {
    const std::string ca = ca_with(extension);
    const std::string verdict = with_ca(ca, ca).verdict(kAuthority);
    EXPECT_TRUE(verdict.starts_with("foreign: /home/me/pki/ca.pem: TLS would reject a ")) << verdict;
  }
}

TEST(TlsChecks, such_a_ca_does_not_replace_the_one_that_hosts_trust) {
  Bench bench = with_ca(ca_with("extendedKeyUsage=serverAuth"), pki::edge_authority().certificate_pem);
  bench.desired.ca.mode = "provided";
  bench.desired.options.new_authority = true;
  const KnownAuthority known = known_authority(bench.desired, bench.facts);
  EXPECT_FALSE(known.replaces);
  EXPECT_TRUE(known.elsewhere.contains("TLS would reject a client certificate")) << known.elsewhere;
}

TEST(TlsChecks, chassis_of_external_centrals_need_only_client_certificates) {
  Bench bench;
  bench.desired.cluster.central_ips = {"192.0.2.99"};
  EXPECT_EQ(why_tls_would_fail(ca_with("extendedKeyUsage=clientAuth"), bench.desired), "");
}

TEST(TrustFile, is_compared_by_its_certificates) {
  const std::string& ca = pki::edge_authority().certificate_pem;
  EXPECT_EQ(with_ca(with_crlf(ca), ca).verdict(kTrust), "as wanted");
  EXPECT_EQ(with_ca(ca, with_crlf(ca)).verdict(kTrust), "as wanted");
  EXPECT_EQ(with_ca("\xef\xbb\xbf" + ca + "\n# our CA\n", ca).verdict(kTrust), "as wanted");
  EXPECT_EQ(WriteTrust{}.content(with_crlf(ca)), ca);
}

TEST(TrustFile, differs_if_it_has_a_block_that_only_openssl_reads) {
  const std::string& ca = pki::edge_authority().certificate_pem;
  const pki::Workbench workbench;
  workbench.foreign_authority("other");
  const std::string trusted = workbench.must("x509 -in foreign.pem -trustout -addtrust clientAuth");
  EXPECT_NE(with_ca(ca, ca + trusted).verdict(kTrust), "as wanted");
}

TEST(TrustFile, with_additional_cas_is_up_to_date_for_a_clone_without_the_ca) {
  const std::string other = pki::Workbench().foreign_authority("other").certificate_pem;
  Bench bench = with_ca("", pki::edge_authority().certificate_pem + other);
  bench.desired.ca.anchors = other;
  bench.lack(kController, authority_look(bench.desired.ca));
  bench.lack(kController, authority_key_look(bench.desired.ca));
  EXPECT_EQ(bench.verdict(kTrust), "as wanted");
}

/// n1 has certificates of the new CA and still trusts the previous one.
Bench at_end_of_rotation() {
  const pki::Workbench workbench;
  const std::string& ca = pki::edge_authority().certificate_pem;
  Bench bench = with_ca(ca, ca + workbench.foreign_authority("previous").certificate_pem);
  bench.placement.services["n1"].insert("central");
  HostSeen host;
  host.time_ms = std::chrono::duration_cast<Duration>(pki::kNow.time_since_epoch()).count();
  bench.see("n1", HostLook{}, host);
  const std::string leaf = pki::sign(pki::open_edge(), workbench.request("n1"), pki::full_shape());
  for (const char* holder : {kSouthboundName, kControllerName}) {
    bench.see("n1", FileLook{certificate_path(holder)}, file(leaf));
    bench.see("n1", FileLook{key_path(holder), false}, file("", 0600));
  }
  bench.see("n1", ListenersLook{}, ListenersSeen{{{"sb", "*", 6642}}, {}});
  return bench;
}

std::vector<std::string> guards_of(Bench& bench) {
  std::vector<std::string> guards;
  const std::vector<Step> steps = bench.planned(kTrust);
  for (const Gate& guard : steps.front().guards) guards.push_back(describe(guard.condition));
  return guards;
}

TEST(TlsChecks, the_previous_ca_is_removed_only_after_real_handshakes) {
  Bench bench = at_end_of_rotation();
  EXPECT_EQ(guards_of(bench), (std::vector<std::string>{
                                  "a TLS connection of ovn-southbound to 192.0.2.11 port 6642 succeeds",
                                  "a TLS connection of ovn-controller to 192.0.2.11 port 6642 succeeds"}));
}

TEST(TlsChecks, a_certificate_whose_repair_waits_for_the_trust_file_is_not_tried) {
  Bench bench = at_end_of_rotation();
  bench.lack("n1", FileLook{key_path(kControllerName), false});
  EXPECT_EQ(guards_of(bench).size(), 1U);
  bench.see("n1", WrongKeysLook{}, TextSeen{certificate_directory(kSouthboundName) + '\n'});
  EXPECT_EQ(guards_of(bench).size(), 0U);
}

}  // namespace
}  // namespace kiln::resources::tls_checks_test
