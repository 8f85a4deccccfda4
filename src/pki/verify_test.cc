#include "pki/verify.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "pki/workbench_for_test.h"

namespace kiln::pki::verify_test {
namespace {

/// Each case is decided twice: by a trial certificate, and by openssl-verify(1) on a really issued one.
class TrialCertificate : public testing::Test {
 protected:
  /// Creates NAME.pem and NAME.key; `issuer` is "" for a root.
  void make_ca(const std::string& name, const std::string& issuer, const std::string& extensions = "",
               const std::string& options = "", const std::string& key = Workbench::kP256) {
    bench_.must("genpkey " + key + " -out " + name + ".key");
    bench_.must("pkey -pubout -in " + name + ".key -out public");
    bench_.write("extensions", "basicConstraints=critical,CA:TRUE\n" + extensions + '\n');
    bench_.must(
        "x509 -new -days 30 -extfile extensions -force_pubkey public -subj /CN=" + name + " -out " + name +
        ".pem " + options + ' ' +
        (issuer.empty() ? "-key " + name + ".key" : "-CA " + issuer + ".pem -CAkey " + issuer + ".key"));
  }

  std::string chain() const { return bench_.read("below.pem") + bench_.read("root.pem"); }

  /// The trial's error for a server and client certificate of "n1", or "".
  std::string trial() const {
    const CertificateShape shape = full_shape();
    const Result<> tried = verify_trial(chain(), shape, TrialNames::final);
    const auto authority = Authority::open(chain(), bench_.read("below.key"), Secret(""));
    CountingRandom random;
    const std::string leaf =
        authority->sign(*read_request(bench_.request("n1")), shape, random, SystemClock().now()).value();
    bench_.write("leaf.pem", leaf);
    bench_.write("chain.pem", chain());
    bool accepted = true;
    for (const Usage usage : kUsages) {
      const std::string purpose = usage == Usage::server ? "sslserver" : "sslclient";
      const bool by_openssl =
          bench_.openssl("verify -auth_level 2 -CAfile chain.pem -purpose " + purpose + " leaf.pem").status ==
          0;
      EXPECT_EQ(verify_for_tls(leaf, chain(), usage, SystemClock().now()).has_value(), by_openssl) << purpose;
      accepted = accepted && by_openssl;
    }
    EXPECT_EQ(tried.has_value(), accepted);
    return tried ? "" : tried.error().text();
  }

  Workbench bench_;
};

TEST_F(TrialCertificate, passes_for_every_kind_of_key) {
  make_ca("root", "");
  for (const char* key : {"-algorithm RSA", "-algorithm ED25519", Workbench::kP256}) {
    make_ca("below", "root", "extendedKeyUsage=serverAuth,clientAuth", "", key);
    EXPECT_EQ(trial(), "") << key;
  }
}

TEST_F(TrialCertificate, fails_if_a_ca_is_restricted_to_one_purpose) {
  make_ca("root", "");
  make_ca("below", "root", "extendedKeyUsage=serverAuth");
  EXPECT_TRUE(trial().starts_with("TLS would reject a client certificate from this CA: ")) << trial();
  EXPECT_TRUE(trial().ends_with("certificate purpose (at `below`)")) << trial();
  make_ca("root", "", "extendedKeyUsage=clientAuth");
  make_ca("below", "root");
  EXPECT_TRUE(trial().starts_with("TLS would reject a server certificate from this CA: ")) << trial();
}

TEST_F(TrialCertificate, fails_for_an_unknown_critical_extension_and_a_weak_digest) {
  make_ca("root", "");
  make_ca("below", "root", "1.2.3.4=critical,ASN1:NULL");
  EXPECT_TRUE(trial().ends_with("unhandled critical extension (at `below`)")) << trial();
  make_ca("below", "root", "", "-sha1");
  EXPECT_TRUE(trial().ends_with("digest algorithm too weak (at `below`)")) << trial();
}

TEST_F(TrialCertificate, obeys_name_constraints_unless_its_names_are_placeholders) {
  make_ca("root", "");
  make_ca("below", "root");
  EXPECT_FALSE(has_name_constraints(chain()));
  make_ca("root", "", "nameConstraints=critical,permitted;DNS:example.org");
  make_ca("below", "root");
  EXPECT_TRUE(has_name_constraints(chain()));
  EXPECT_TRUE(trial().contains("permitted subtree violation")) << trial();
  EXPECT_TRUE(verify_trial(chain(), full_shape(), TrialNames::placeholder));
}

TEST(VerifyForTls, rejects_an_expired_certificate_and_one_of_another_ca) {
  const Workbench bench;
  const std::string leaf = sign(open_edge(), bench.request("n1"), full_shape());
  const std::string& trusted = edge_authority().certificate_pem;
  EXPECT_TRUE(verify_for_tls(leaf, trusted, Usage::client, kNow));
  EXPECT_FALSE(verify_for_tls(leaf, trusted, Usage::client, kNow + std::chrono::days(400)));
  EXPECT_FALSE(verify_for_tls(leaf, bench.foreign_authority("other").certificate_pem, Usage::client, kNow));
}

}  // namespace
}  // namespace kiln::pki::verify_test
