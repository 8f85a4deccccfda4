#include "engine/credentials/authority_store.h"

#include <gtest/gtest.h>

#include <cstdlib>

#include "engine/credentials/pending_rotation.h"
#include "engine/fakes_for_test.h"
#include "pki/workbench_for_test.h"

namespace kiln::engine {
namespace {

class MemoryFiles : public FileIo {
 public:
  struct File {
    std::string content;
    unsigned mode;
  };
  std::map<std::string, File> files;
  std::vector<std::string> writes;
  std::string refuses;

  Result<std::string> read(const std::string& path) const override {
    const auto found = files.find(path);
    if (found == files.end()) return fail(ErrorCode::not_found, path + ": no such file");
    return found->second.content;
  }
  Result<> write(const std::string& path, const std::string& content, unsigned mode) override {
    if (path == refuses) return fail(ErrorCode::failed, path + ": no space left on device");
    files[path] = {content, mode};
    writes.push_back(path);
    return {};
  }
  Result<> remove(const std::string& path) override {
    if (path == refuses) return fail(ErrorCode::failed, path + ": permission denied");
    files.erase(path);
    return {};
  }
};

class AuthorityStoreTest : public testing::Test {
 protected:
  AuthorityStoreTest() {
    spec_.dir = "/pki";
    spec_.passphrase = {SecretReference::Source::file, "/pass"};
    files_.files["/pass"] = {"open sesame\n", 0600};
  }
  Result<bool> create() { return AuthorityStore(spec_, files_, random_, clock_).create({"edge", 3650}); }
  Result<> check() { return AuthorityStore(spec_, files_, random_, clock_).check_ready(); }

  CaSpec spec_;
  MemoryFiles files_;
  SystemRandom random_;
  SystemClock clock_;
};

TEST_F(AuthorityStoreTest, creates_once_key_first) {
  EXPECT_EQ(create(), true);
  EXPECT_EQ(files_.writes, (std::vector<std::string>{"/pki/ca.key", "/pki/ca.pem"}));
  EXPECT_EQ(files_.files["/pki/ca.key"].mode, 0600U);
  EXPECT_EQ(files_.files["/pki/ca.pem"].mode, 0644U);
  EXPECT_EQ(create(), false);
  EXPECT_EQ(files_.writes.size(), 2U);
  EXPECT_TRUE(check());
}

TEST_F(AuthorityStoreTest, finishes_what_a_killed_run_left) {
  files_.refuses = "/pki/ca.pem";
  EXPECT_FALSE(create());
  EXPECT_TRUE(files_.files.contains("/pki/ca.key"));
  files_.refuses.clear();
  const std::string left = files_.files["/pki/ca.key"].content;
  EXPECT_EQ(create(), true);
  EXPECT_TRUE(check());
  EXPECT_EQ(files_.files["/pki/ca.key.kept-1"].content, left) << "it may have been somebody's";
  EXPECT_EQ(files_.files["/pki/ca.key.kept-1"].mode, 0600U);
}

TEST_F(AuthorityStoreTest, retires_one_and_keeps_it_however_often_it_is_killed) {
  create().value();
  const auto before = files_.files;
  files_.refuses = "/pki/ca.key";
  EXPECT_FALSE(AuthorityStore(spec_, files_, random_, clock_).retire());
  files_.refuses.clear();
  ASSERT_TRUE(AuthorityStore(spec_, files_, random_, clock_).retire());
  ASSERT_TRUE(AuthorityStore(spec_, files_, random_, clock_).retire());
  EXPECT_FALSE(files_.files.contains("/pki/ca.pem"));
  EXPECT_FALSE(files_.files.contains("/pki/ca.key"));
  EXPECT_EQ(create(), true);
  EXPECT_EQ(files_.files["/pki/ca.pem.kept-1"].content, before.at("/pki/ca.pem").content);
  EXPECT_EQ(files_.files["/pki/ca.key.kept-1"].content, before.at("/pki/ca.key").content);
  EXPECT_EQ(files_.files["/pki/ca.key.kept-1"].mode, 0600U);
  EXPECT_FALSE(files_.files.contains("/pki/ca.key.kept-2"));
}

TEST_F(AuthorityStoreTest, puts_back_what_it_has_retired_unless_there_is_another) {
  create().value();
  const auto before = files_.files;
  AuthorityStore store(spec_, files_, random_, clock_);
  const auto retired = store.retire();
  ASSERT_TRUE(retired && store.put_back(*retired));
  for (const char* path : {"/pki/ca.pem", "/pki/ca.key"}) {
    EXPECT_EQ(files_.files[path].content, before.at(path).content);
    EXPECT_EQ(files_.files[path].mode, before.at(path).mode);
  }
  ASSERT_TRUE(store.retire());
  EXPECT_EQ(create(), true);
  ASSERT_TRUE(store.put_back(*retired));
  EXPECT_NE(files_.files["/pki/ca.pem"].content, before.at("/pki/ca.pem").content);
}

TEST_F(AuthorityStoreTest, retires_none_while_the_next_one_could_not_be_made) {
  create().value();
  files_.files.erase("/pass");
  EXPECT_FALSE(AuthorityStore(spec_, files_, random_, clock_).retire());
  EXPECT_TRUE(files_.files.contains("/pki/ca.pem"));
  EXPECT_TRUE(files_.files.contains("/pki/ca.key"));
}

TEST_F(AuthorityStoreTest, never_replaces_an_authority_that_has_lost_its_key) {
  create().value();
  files_.files.erase("/pki/ca.key");
  EXPECT_EQ(create().error().text(),
            "/pki/ca.pem exists, but /pki/ca.key is missing; kiln does not overwrite a CA: restore the key, "
            "or, if it is lost, move the certificate away");
}

TEST_F(AuthorityStoreTest, a_provided_authority_is_never_made) {
  spec_.mode = "provided";
  EXPECT_EQ(create().error().text(),
            "/pki/ca.pem does not exist, and `[ca] mode` is provided, so kiln does not create a CA");
  EXPECT_FALSE(check());
  EXPECT_TRUE(files_.writes.empty());
}

TEST_F(AuthorityStoreTest, a_wrong_passphrase_is_denied_before_anything_is_done) {
  create().value();
  files_.files["/pass"].content = "wrong\n";
  const Result<> ready = check();
  ASSERT_FALSE(ready);
  EXPECT_EQ(ready.error().code(), ErrorCode::denied);
  EXPECT_EQ(ready.error().text().find("wrong\n"), std::string::npos);
  EXPECT_NE(ready.error().text().find("/pki"), std::string::npos);
}

TEST_F(AuthorityStoreTest, reads_the_passphrase_from_the_environment_and_names_the_variable_that_is_not_set) {
  spec_.passphrase = {SecretReference::Source::environment, "KILN_TEST_PASSPHRASE"};
  ::unsetenv("KILN_TEST_PASSPHRASE");
  EXPECT_EQ(
      check().error().text(),
      "the environment variable KILN_TEST_PASSPHRASE is not set; it must hold the passphrase of the CA key: "
      "set it before you run kiln, e.g. with `read -rs KILN_TEST_PASSPHRASE && export KILN_TEST_PASSPHRASE`");
  ::setenv("KILN_TEST_PASSPHRASE", "open sesame", 1);
  EXPECT_EQ(create(), true);
  spec_.passphrase = {SecretReference::Source::file, "/pass"};
  EXPECT_TRUE(check());
  ::unsetenv("KILN_TEST_PASSPHRASE");
}

TEST_F(AuthorityStoreTest, reads_the_passphrase_from_a_command) {
  create().value();
  spec_.passphrase = {SecretReference::Source::command, "echo open sesame"};
  EXPECT_TRUE(check());
  spec_.passphrase.value = "echo open sesame; exit 3";
  EXPECT_EQ(check().error().text(), "the command for the passphrase of the CA key failed with exit status 3");
  spec_.passphrase.value = "true";
  EXPECT_EQ(check().error().text(), "the passphrase of the CA key is empty");
  spec_.passphrase.value = "yes";
  EXPECT_EQ(check().error().text(),
            "the command for the passphrase of the CA key printed too much output for a secret");
}

// With a passphrase it is told to give none, so without one it has to open.
TEST_F(AuthorityStoreTest, a_key_of_the_users_that_is_not_encrypted_needs_no_passphrase) {
  const pki::NewAuthority plain = pki::Workbench().foreign_authority("provided");
  files_.files["/pki/ca.pem"] = {plain.certificate_pem, 0644};
  files_.files["/pki/ca.key"] = {plain.key_pem, 0600};
  spec_.mode = "provided";
  spec_.passphrase = {};
  EXPECT_TRUE(check());
  spec_.passphrase = {SecretReference::Source::file, "/pass"};
  EXPECT_NE(check().error().text().find("encrypt the key, or remove the passphrase"), std::string::npos);
}

TEST_F(AuthorityStoreTest, says_what_to_set_when_nothing_is_named) {
  create().value();
  spec_.passphrase = {};
  EXPECT_EQ(check().error().text(),
            "no source is configured for the passphrase of the CA key: set `[ca] passphrase`, e.g. to { env "
            "= \"KILN_CA_PASSPHRASE\" }");
}

TEST_F(AuthorityStoreTest, a_rotation_changes_nothing_until_the_new_ca_is_written) {
  create().value();
  const std::string before = files_.files["/pki/ca.pem"].content;
  files_.writes.clear();
  PendingRotation rotation(spec_, files_, random_, clock_);
  AuthorityStore store(spec_, rotation, random_, clock_);
  EXPECT_FALSE(rotation.is_there("/pki/ca.pem"));
  EXPECT_TRUE(store.check_ready());
  EXPECT_EQ(rotation.finish(), false);
  EXPECT_TRUE(files_.writes.empty());
  EXPECT_EQ(files_.files["/pki/ca.pem"].content, before);

  EXPECT_EQ(store.create({"edge", 3650}), true);
  EXPECT_EQ(rotation.finish(), true);
  EXPECT_EQ(files_.files["/pki/ca.pem.kept-1"].content, before);
  EXPECT_NE(files_.files["/pki/ca.pem"].content, before);
  EXPECT_EQ(store.trust(), files_.files["/pki/ca.pem"].content);
  EXPECT_TRUE(check());
}

TEST_F(AuthorityStoreTest, git_ignores_archived_keys_before_they_are_written) {
  create().value();
  files_.files["/pki/.gitignore"] = {"*.bak", 0644};
  files_.writes.clear();
  ASSERT_TRUE(AuthorityStore(spec_, files_, random_, clock_).retire());
  EXPECT_EQ(files_.writes,
            (std::vector<std::string>{"/pki/.gitignore", "/pki/ca.pem.kept-1", "/pki/ca.key.kept-1"}));
  EXPECT_EQ(files_.files["/pki/.gitignore"].content, "*.bak\nca.*.kept-*\n");
}

TEST_F(AuthorityStoreTest, opens_files_with_windows_line_ends) {
  create().value();
  for (auto& [path, file] : files_.files) {
    std::string converted;
    for (const char c : file.content) converted += c == '\n' ? "\r\n" : std::string(1, c);
    file.content = converted;
  }
  EXPECT_TRUE(check());
}

TEST_F(AuthorityStoreTest, set_refuses_a_ca_whose_certificates_tls_would_reject) {
  create().value();
  files_.writes.clear();
  const pki::Workbench workbench;
  workbench.must(
      "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out ca.pem -days 30 "
      "-subj /CN=servers -addext extendedKeyUsage=serverAuth");
  spec_.mode = "provided";
  RunInput desired;
  desired.nodes["n1"].name = "n1";
  const Result<bool> set = AuthorityStore(spec_, files_, random_, clock_)
                               .set(Secret(workbench.read("ca.pem") + workbench.read("key")), desired);
  ASSERT_FALSE(set);
  EXPECT_TRUE(set.error().text().starts_with("TLS would reject a client certificate")) << set.error().text();
  EXPECT_TRUE(files_.writes.empty());
}

}  // namespace
}  // namespace kiln::engine
