#include <gtest/gtest.h>

#include "cli/world_for_test.h"
#include "config/load.h"
#include "render/golden_for_test.h"

namespace kiln::cli::init_test {
namespace {

using Words = std::vector<std::string>;

/// The file and both outputs, as goldens; and what `init` writes is valid and laid out.
void expect_case(const std::string& name, Controller& controller, Words words) {
  words.insert(words.begin(), "init");
  const Ran ran = controller.run(words);
  EXPECT_EQ(ran.code, ExitCode::done) << ran.err;
  render::expect_golden("cli/" + name + "/kiln.toml", controller.files.files["kiln.toml"]);
  render::expect_golden("cli/" + name + "/stdout", ran.out);
  render::expect_golden("cli/" + name + "/stderr", ran.err);
  EXPECT_EQ(controller.run({"fmt", "--check"}).code, ExitCode::done);
  EXPECT_EQ(controller.run({"validate"}).code, ExitCode::done);
}

const Words kThree = {"--name", "edge",          "--node", "n1=192.0.2.11",
                      "--node", "n2=192.0.2.12", "--node", "n3=192.0.2.13"};

TEST(Init, from_the_fewest_options) {
  Controller controller;
  expect_case("init-few", controller, kThree);
}

TEST(Init, from_all_options) {
  Controller controller;
  expect_case("init-all", controller,
              {"--name",
               "edge",
               "--node",
               "n1=192.0.2.11,services=central+chassis+switch,encap=10.0.1.11,zone=rack1",
               "--node",
               "n2=192.0.2.12,services=chassis+switch",
               "--bridge",
               "n1:br-phys=eth1,10.0.1.11/24",
               "--bridge",
               "n2:br-ext=eth2",
               "--ca",
               "provided",
               "--ca-dir",
               "/etc/pki/ovn",
               "--ca-passphrase",
               "command:pass show \"ca\"",
               "--ssh-user",
               "admin",
               "--ssh-become",
               "sudo",
               "--ssh-identity",
               "~/.ssh/id_ed25519",
               "--ssh-known-hosts",
               "known_hosts"});
}

TEST(Init, writes_a_network_without_hosts_or_questions) {
  Controller controller;
  expect_case("init-network", controller, {"--network"});
  EXPECT_EQ(controller.run({"validate"}).err, "");
}

TEST(Init, every_form_is_strict_and_has_no_warning) {
  for (const std::vector<std::string>& words : {std::vector<std::string>{"init", "--network"},
                                                {"init", "--name=edge", "--node=n1=192.0.2.11"},
                                                {"init", "--name=edge", "--node=n1=192.0.2.11",
                                                 "--bridge=n1:br-phys=eth1", "--provider-user=admin"}}) {
    Controller controller;
    ASSERT_EQ(controller.run(words).code, ExitCode::done) << words.back();
    const config::Loaded loaded = config::load("kiln.toml", controller.files);
    EXPECT_TRUE(loaded.desired && loaded.desired->safety.strict) << words.back();
    EXPECT_TRUE(loaded.diags.empty()) << words.back();
  }
}

TEST(Init, a_network_takes_a_name_and_a_file_but_no_host) {
  Controller controller;
  EXPECT_EQ(controller.run({"init", "--network", "--node", "n1=192.0.2.11"}).code, ExitCode::usage);
  EXPECT_EQ(controller.run({"init", "--network", "--name", "Not a name"}).code, ExitCode::invalid);
  EXPECT_TRUE(controller.files.files.empty());
  const Ran ran = controller.run({"init", "--network", "--name", "shop", "my shop.toml"});
  EXPECT_TRUE(ran.out.contains("  kiln test 'my shop.toml'\n")) << ran.out;
  EXPECT_TRUE(controller.files.files["my shop.toml"].contains("name = \"shop\""));
}

TEST(Init, a_network_does_not_replace_a_file) {
  Controller controller;
  controller.files.files = {{"kiln.toml", "mine"}};
  EXPECT_EQ(controller.run({"init", "--network"}).code, ExitCode::failed);
  EXPECT_EQ(controller.files.files["kiln.toml"], "mine");
}

TEST(Init, the_example_is_valid_when_it_is_uncommented) {
  Controller controller;
  controller.run({"init", "--name=edge", "--node=db=192.0.2.10,services=central", "--node=left=192.0.2.11",
                  "--node=right=192.0.2.12"});
  std::string& file = controller.files.files["kiln.toml"];
  for (std::size_t at = file.find("# Example"); (at = file.find("\n# ", at)) != std::string::npos;)
    file.erase(at + 1, 2);
  const Ran ran = controller.run({"validate"});
  EXPECT_EQ(ran.err, "");
  EXPECT_TRUE(ran.out.contains("1 switch with 2 ports")) << ran.out;
  EXPECT_TRUE(ran.out.contains("2 workloads, 1 check")) << ran.out;
}

TEST(Init, asks_on_a_terminal_and_again_where_an_answer_cannot_be) {
  Controller controller;
  controller.terminal = true;
  controller.typed =
      "Edge\n\n"  // name: bad, default
      "\nn1\n192.0.2.300\n192.0.2.11\nmaster\n\n10.0.1.11\n\nbr-phys\nbr-phys=eth1,10.0.1.11/24\n"
      "n1\nn2\n192.0.2.12\nchassis+switch\n\nrack2\nnone\n"
      "\n"                                     // no more nodes
      "own\n\n\nhunter2\nfile:~/.kiln-edge\n"  // authority
      "admin\n\n\n\n"
      "perhaps\nyes\n\nhunter2\n\n";
  expect_case("init-asked", controller, {});
}

TEST(Init, takes_no_default_that_cannot_be) {
  Controller controller;
  controller.terminal = true;
  controller.files.files = {{"/k/ca.pem", ""}};
  controller.typed =
      "n1\n192.0.2.11\n\n\n\n\n\n"
      "\n/k\n\n\n\n\n\n\n";
  const Ran ran = controller.run({"init", "--name=edge", "--ca=provided"});
  EXPECT_EQ(ran.code, ExitCode::done) << ran.err;
  EXPECT_NE(ran.err.find("/pki/ca.pem`: No such file or directory\n"), std::string::npos) << ran.err;
  EXPECT_NE(controller.files.files["kiln.toml"].find("\ndir = \"/k\"\n"), std::string::npos);
}

TEST(Init, accepts_a_known_hosts_file_that_does_not_exist_yet) {
  Controller controller;
  controller.terminal = true;
  controller.files.refused = "/keys/unreadable";
  controller.typed =
      "edge\nn1\n192.0.2.11\n\n\n\n\n\n"
      "\n\n\n"  // CA
      "\n\n/keys/unreadable\n/keys/known_hosts\n\n\n";
  const Ran ran = controller.run({"init"});
  EXPECT_EQ(ran.code, ExitCode::done) << ran.err;
  EXPECT_TRUE(ran.err.contains("cannot read `/keys/unreadable`: Permission denied")) << ran.err;
  EXPECT_TRUE(controller.files.files["kiln.toml"].contains("\nknown-hosts = \"/keys/known_hosts\"\n"));
  EXPECT_TRUE(ran.out.contains("  kiln trust scan kiln.toml > /keys/known_hosts ")) << ran.out;
}

TEST(Init, does_not_suggest_overwriting_an_existing_known_hosts_file) {
  const Ran ran =
      run_with({"init", "--name=edge", "--node=n1=192.0.2.11", "--ssh-known-hosts=/keys/known_hosts"},
               {{"/keys/known_hosts", ""}});
  EXPECT_EQ(ran.code, ExitCode::done) << ran.err;
  EXPECT_FALSE(ran.out.contains("kiln trust scan")) << ran.out;
}

TEST(Init, asks_only_for_what_the_options_do_not_say) {
  Controller controller;
  controller.terminal = true;
  controller.typed = "n1\n192.0.2.11\n\n\n\n\n\n\n\n\n\n\n\n";
  const Ran ran =
      controller.run({"init", "--name", "edge", "--ca", "self-signed", "--ca-passphrase", "env:P"});
  EXPECT_EQ(ran.code, ExitCode::done) << ran.err;
  EXPECT_EQ(ran.err.find("cluster name"), std::string::npos);
  EXPECT_EQ(ran.err.find("passphrase"), std::string::npos);
}

TEST(Init, keeps_a_file_that_is_there) {
  Controller controller;
  controller.files.files = {{"kiln.toml", "mine"}};
  Words words = kThree;
  words.insert(words.begin(), "init");
  const Ran ran = controller.run(words);
  EXPECT_EQ(ran.code, ExitCode::failed);
  EXPECT_EQ(ran.err, "kiln: error: `kiln.toml` already exists\nnothing was written; --force replaces it\n");
  EXPECT_EQ(controller.files.files["kiln.toml"], "mine");
  words.push_back("--force");
  EXPECT_EQ(controller.run(words).code, ExitCode::done);
  EXPECT_NE(controller.files.files["kiln.toml"], "mine");
}

TEST(Init, writes_nothing_that_is_not_valid) {
  Controller controller;
  const Ran ran = controller.run({"init", "--name", "edge", "--node", "n1=192.0.2.1,services=chassis"});
  EXPECT_EQ(ran.code, ExitCode::invalid);
  EXPECT_NE(ran.err.find("[chassis-without-switch]"), std::string::npos) << ran.err;
  EXPECT_TRUE(
      ran.err.ends_with("kiln: error: the answers do not produce a valid configuration\n"
                        "nothing was written; the configuration is on stdout\n"))
      << ran.err;
  EXPECT_NE(ran.out.find("[nodes.n1]"), std::string::npos) << ran.out;
  EXPECT_TRUE(controller.files.files.empty());
}

TEST(Init, refuses_a_node_or_bridge_that_is_given_twice) {
  Ran ran = run_with({"init", "--name=e", "--node=n1=192.0.2.1", "--node=n1=192.0.2.2"}, {});
  EXPECT_EQ(ran.code, ExitCode::invalid);
  EXPECT_EQ(ran.err, "kiln: error: node `n1` is given twice\nnothing was written\n");
  ran =
      run_with({"init", "--name=e", "--node=n1=192.0.2.1", "--bridge=n1:br=eth1", "--bridge=n1:br=eth2"}, {});
  EXPECT_EQ(ran.code, ExitCode::invalid);
  EXPECT_EQ(ran.err, "kiln: error: bridge `br` of node `n1` is given twice\nnothing was written\n");
}

TEST(Init, without_a_terminal_says_which_option_is_missing) {
  const Ran ran = run_with({"init", "--name", "edge"}, {});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_EQ(ran.err,
            "kiln: error: --node is missing, and kiln cannot prompt for it without a terminal\nnothing was "
            "written; to start without hosts, run `kiln init --network`\n");
}

TEST(Init, answers_are_kept_when_the_input_ends_early_or_somebody_stops_it) {
  Controller controller;
  controller.terminal = true;
  controller.typed = "edge\nn1\n192.0.2.11\n\n\n\n\nn2\n192.0.2.12\n";
  Ran ran = controller.run({"init", "--color=never"});
  EXPECT_EQ(ran.code, ExitCode::failed);
  EXPECT_TRUE(controller.files.files.empty());
  for (const char* answer :
       {"name = \"edge\"", "[nodes.n1]\naddress = \"192.0.2.11\"", "[nodes.n2]\naddress = \"192.0.2.12\""})
    EXPECT_NE(ran.out.find(answer), std::string::npos) << answer << ran.out;
  EXPECT_TRUE(
      ran.err.ends_with("kiln: error: stopped before the last question\n"
                        "nothing was written; your answers so far are on stdout\n"))
      << ran.err;
  controller.lines_typed = 3;
  ran = controller.run({"init", "--color=never"});
  EXPECT_NE(ran.out.find("[nodes.n1]\naddress = \"192.0.2.11\""), std::string::npos) << ran.out;
  EXPECT_EQ(ran.out.find("[nodes.n2]"), std::string::npos) << ran.out;
}

TEST(Init, answers_are_kept_where_the_file_cannot_be_written) {
  Controller controller;
  controller.terminal = true;
  controller.typed = "edge\nn1\n192.0.2.11\n\n\n\n\n\n\n\n\n\n\n\n\n\n";
  controller.files.readonly = "kiln.toml";
  const Ran ran = controller.run({"init", "--color=never"});
  EXPECT_EQ(ran.code, ExitCode::failed);
  EXPECT_NE(ran.out.find("[nodes.n1]\naddress = \"192.0.2.11\""), std::string::npos) << ran.out;
  EXPECT_TRUE(ran.err.ends_with("Permission denied\nnothing was written; the configuration is on stdout\n"))
      << ran.err;
}

TEST(Init, nothing_is_asked_for_a_file_that_cannot_be_written) {
  Controller controller;
  controller.terminal = true;
  controller.unwritable = "cannot write `kiln.toml`: Read-only file system";
  const Ran ran = controller.run({"init", "--color=never"});
  EXPECT_EQ(ran.code, ExitCode::failed);
  EXPECT_EQ(ran.err, "kiln: error: cannot write `kiln.toml`: Read-only file system\nnothing was written\n");
}

TEST(Init, a_node_that_does_not_fit_is_asked_for_again_at_once) {
  Controller controller;
  controller.terminal = true;
  controller.files.files = {{"/keys/id", "key"}};
  controller.typed =
      "edge\nn1\n192.0.2.11\n\n\n\n\n"
      "n2\n192.0.2.11\nchassis\n\nrack2\n\n"  // the address of n1, and no switch
      "192.0.2.12\nchassis+switch\n\n\n\n"    // the zone is its default now
      "\n\n\n\n\n/keys/none\n/keys/id\n\neth2+eth3\n\n";
  const Ran ran = controller.run({"init"});
  EXPECT_EQ(ran.code, ExitCode::done) << ran.err;
  for (const char* said :
       {"  nodes `n1` and `n2` have the same address 192.0.2.11\n",
        "  node `n2` runs `chassis` without `switch`; ovn-controller needs Open vSwitch; add \"switch\"",
        "  n2: address [192.0.2.11]: ", "  n2: zone [rack2]: ", "cannot read `/keys/none`"})
    EXPECT_NE(ran.err.find(said), std::string::npos) << said << ran.err;
  const std::string& file = controller.files.files["kiln.toml"];
  EXPECT_TRUE(file.contains("bgp = { interfaces = [\"eth2\", \"eth3\"] }")) << file;
  EXPECT_NE(file.find("[nodes.n2]\naddress = \"192.0.2.12\"\nservices = [\"chassis\", \"switch\"]\nzone = "
                      "\"rack2\"\n"),
            std::string::npos)
      << file;
  EXPECT_NE(file.find("identity-file = \"/keys/id\""), std::string::npos) << file;
}

TEST(Init, options_of_a_wrong_form_are_usage_errors) {
  const std::vector<Words> wrong = {
      {"--node", "n1"}, {"--node", "n1=1,zones=a"},     {"--bridge", "br=eth1"},
      {"--ca", "own"},  {"--ca-passphrase", "hunter2"}, {"--ca-passphrase", "env:"}};
  for (Words words : wrong) {
    words.insert(words.begin(), "init");
    const Ran ran = run_with(words, {});
    EXPECT_EQ(ran.code, ExitCode::usage) << words.back();
    EXPECT_EQ(ran.err.find("hunter2"), std::string::npos) << ran.err;
  }
  EXPECT_EQ(run_with({"init", "--name", "e", "--node", "n1=192.0.2.1", "--bridge", "n2:br=eth1"}, {}).code,
            ExitCode::usage);
}

}  // namespace
}  // namespace kiln::cli::init_test
