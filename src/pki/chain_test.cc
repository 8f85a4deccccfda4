#include <gtest/gtest.h>

#include "pki/chain.h"
#include "pki/workbench_for_test.h"

namespace kiln::pki::chain_test {
namespace {

class Material : public testing::Test {
 protected:
  /// Makes `name`.pem and `name`.key; `issuer` is such a name, or "" for a root.
  void make(const std::string& name, const std::string& issuer, const std::string& constraints = "CA:TRUE",
            const std::string& kind = Workbench::kP256) {
    bench_.must("genpkey " + kind + " -out " + name + ".key");
    bench_.must("pkey -pubout -in " + name + ".key -out public");
    bench_.write("extensions", "basicConstraints=critical," + constraints + '\n');
    bench_.must(
        "x509 -new -days 30 -extfile extensions -force_pubkey public -subj /CN=" + name + " -out " + name +
        ".pem " +
        (issuer.empty() ? "-key " + name + ".key" : "-CA " + issuer + ".pem -CAkey " + issuer + ".key"));
  }
  Result<NewAuthority> take(const std::vector<std::string>& files, int days = 1,
                            const char* passphrase = "") {
    std::string pem;
    for (const std::string& file : files) pem += bench_.read(file);
    CountingRandom random;
    return Authority::take(Secret(pem), Secret(passphrase), random,
                           SystemClock().now() + std::chrono::days(days));
  }
  std::string refusal(const std::vector<std::string>& files, int days = 1) {
    const auto taken = take(files, days);
    return taken ? "" : taken.error().text().substr(0, taken.error().text().find_first_of(":2"));
  }

  Workbench bench_;
};

TEST_F(Material, of_every_sort_that_signs_is_taken) {
  for (const char* kind :
       {"-algorithm RSA", "-algorithm ED25519", Workbench::kP256,
        "-algorithm EC -pkeyopt ec_paramgen_curve:P-384", "-algorithm EC -pkeyopt ec_paramgen_curve:P-521"}) {
    make("root", "", "CA:TRUE", kind);
    EXPECT_EQ(refusal({"root.key", "root.pem"}), "") << kind;
  }
}

TEST_F(Material, of_an_intermediate_is_taken_with_its_root_and_its_key_is_encrypted) {
  make("root", "");
  make("below", "root");
  const auto taken = take({"below.pem", "root.pem", "below.key"}, 1, kPassphrase);
  ASSERT_TRUE(taken) << taken.error().text();
  EXPECT_EQ(check_chain(taken->certificate_pem), 1U);
  EXPECT_TRUE(Authority::open(taken->certificate_pem, taken->key_pem, Secret(kPassphrase)));
}

TEST_F(Material, is_refused_with_what_is_wrong) {
  make("root", "", "CA:TRUE,pathlen:1");
  make("below", "root");
  make("deep", "below");
  make("leaf", "root", "CA:FALSE");
  make("weak", "root", "CA:TRUE", "-algorithm RSA -pkeyopt rsa_keygen_bits:1536");
  make("mute", "root", "CA:TRUE", "-algorithm X25519");
  EXPECT_EQ(refusal({"root.pem"}), "expected a private key in PEM format");
  EXPECT_EQ(refusal({"root.key"}), "expected a certificate in PEM format");
  EXPECT_EQ(refusal({"root.pem", "below.key"}), "the CA key does not match the CA certificate");
  EXPECT_EQ(refusal({"root.pem", "root.key"}, 31), "`root` expired at ");
  EXPECT_EQ(refusal({"root.pem", "root.key"}, -1), "`root` is not valid before ");
  EXPECT_EQ(refusal({"below.pem", "below.key"}), "`below` is missing its issuer, CN=root");
  EXPECT_EQ(refusal({"root.pem", "below.pem", "below.key"}), "`below` is out of order");
  EXPECT_EQ(refusal({"deep.pem", "root.pem", "below.pem", "deep.key"}), "`deep` is out of order");
  EXPECT_EQ(refusal({"deep.pem", "below.pem", "root.pem", "deep.key"}),
            "`root` has a path length limit of 1, but ");
  EXPECT_EQ(refusal({"leaf.pem", "root.pem", "leaf.key"}), "`leaf` is not a CA certificate");
  EXPECT_EQ(refusal({"weak.pem", "root.pem", "weak.key"}), "`weak` has a weak key (1536 bits)");
  EXPECT_EQ(refusal({"mute.pem", "root.pem", "mute.key"}), "`mute` has a key that cannot sign");
}

TEST_F(Material, that_somebody_has_issued_has_to_be_what_was_asked_for) {
  const CertificateShape shape = full_shape();
  const Request request = *read_request(bench_.request(shape.common_name));
  const std::string leaf = sign(open_edge(), request.pem, shape);
  const Certificate& edge = open_edge().certificate();
  EXPECT_EQ(check_issued("signed:\n" + leaf, request, shape, edge, kNow), leaf);
  EXPECT_FALSE(check_issued(leaf, *read_request(bench_.request(shape.common_name)), shape, edge, kNow));
  CertificateShape client = shape;
  client.usages = {Usage::client};
  EXPECT_FALSE(check_issued(leaf, request, client, edge, kNow));
  make("root", "");
  EXPECT_FALSE(check_issued(leaf, request, shape, *read_certificate(bench_.read("root.pem")), kNow));
}

TEST_F(Material, that_a_host_asks_for_is_no_more_than_was_planned) {
  make("key", "");
  const auto may_ask = [&](const std::string& options) {
    bench_.must("req -new -key key.key -out request -subj " + options);
    return check_asked(*read_request(bench_.read("request")), full_shape()).has_value();
  };
  EXPECT_TRUE(may_ask(
      "/CN=n1 -addext subjectAltName=DNS:n1,IP:2001:db8::1 -addext extendedKeyUsage=serverAuth,clientAuth"));
  EXPECT_FALSE(may_ask("/CN=n2"));
  EXPECT_FALSE(may_ask("/CN=n1 -addext subjectAltName=DNS:n1,DNS:bank.example"));
  EXPECT_FALSE(may_ask("/CN=n1 -addext basicConstraints=CA:TRUE"));
}

TEST_F(Material, that_is_renewed_vouches_for_the_leaves_of_before) {
  const Certificate leaf = *read_certificate(sign(open_edge(), bench_.request("n1"), full_shape()));
  CountingRandom random(100);
  const Certificate renewed = *read_certificate(*open_edge().renew(9000, random, kNow));
  EXPECT_EQ(renewed.not_after, kNow + std::chrono::days(9000));
  EXPECT_TRUE(verify_issued_by(leaf, renewed, kNow));
}

TEST(Renewal, comes_when_the_file_says_but_never_at_once) {
  using std::chrono::days;
  Certificate leaf;
  leaf.not_before = kNow;
  leaf.not_after = kNow + days(100);
  EXPECT_FALSE(due_for_renewal(leaf, kNow + days(89), days(10)));
  EXPECT_TRUE(due_for_renewal(leaf, kNow + days(90), days(10)));
  EXPECT_FALSE(due_for_renewal(leaf, kNow + days(24), days(200)));
}

}  // namespace
}  // namespace kiln::pki::chain_test
