#include <gtest/gtest.h>

#include <filesystem>

#include "base/source_path_for_test.h"
#include "cli/init_answers.h"
#include "cli/world_for_test.h"
#include "import/text.h"
#include "render/golden_for_test.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"

namespace kiln::cli {
namespace {

/// What `import` writes is valid.
void expect_file(const std::string& golden, const std::string& text) {
  render::expect_golden("import/" + golden + "/kiln.toml", text);
  const Ran ran = run_with({"validate"}, {{"kiln.toml", text}});
  EXPECT_EQ(ran.code, ExitCode::done) << ran.err << text;
}

std::string microovn(const std::string& tree, const std::string& cluster, std::string& ca) {
  const SystemFileIo files;
  const auto imported = importer::import_microovn(
      source_directory() + "/tests/golden/import/microovn/" + tree, cluster, files, ca);
  return imported ? importer::import_text(*imported, ssh_of({})) : "error: " + imported.error().text();
}

TEST(ImportMicroovn, status_says_names_addresses_and_services) {
  std::string ca;
  expect_file("microovn/three", microovn("three", "edge", ca));
  EXPECT_EQ(ca, "# the CA certificate was left out of this recording\n");
}

TEST(ImportMicroovn, without_it_the_files_are_a_guess) {
  std::string ca;
  expect_file("microovn/one", microovn("one", "", ca));
  EXPECT_EQ(ca, "");
}

TEST(ImportMicroovn, a_folder_without_a_recording_is_an_error) {
  std::string ca;
  EXPECT_TRUE(microovn("none", "edge", ca).starts_with("error: neither ")) << microovn("none", "edge", ca);
}

TEST(ImportMicroovn, what_cannot_be_read_is_not_taken_for_missing) {
  const std::string tree = testing::TempDir() + "kiln-microovn";
  SystemFileIo files;
  ASSERT_TRUE(files.write(tree + "/data/env/ovn.env", "OVN_LOCAL_IP=\"192.0.2.11\"\n", 0600));
  std::filesystem::create_directories(tree + "/data/pki/cacert.pem");
  std::string ca;
  const auto imported = importer::import_microovn(tree, "edge", files, ca);
  ASSERT_FALSE(imported);
  EXPECT_EQ(imported.error().text(), "cannot read `" + tree + "/data/pki/cacert.pem`: it is a directory");
}

Uuid row(std::uint8_t number) {
  Uuid uuid;
  uuid.bytes[15] = number;
  return uuid;
}
ovsdb::Value ids(const std::map<std::string, std::string>& pairs) {
  return ovsdb::Value::string_map(pairs);
}
UnitSeen active() {
  UnitSeen unit;
  unit.load_state = "loaded";
  unit.active_state = "active";
  return unit;
}

/// Two hosts with Debian's packages, set up by hand: one with the databases, both chassis.
class ByHand : public ::testing::Test {
 protected:
  Desired hosts;
  Facts facts;

  void SetUp() override {
    for (const char* address : {"192.0.2.11", "192.0.2.12"}) {
      NodeSpec& node = hosts.nodes[address];
      node.name = node.address = address;
      node.order = address[9] - '1';
      for (const char* unit : {"ovn-controller.service", "ovs-vswitchd.service"})
        facts.set({address, UnitLook{unit}}, Seen{active()});
      rows(address, resources::open_vswitch_look(),
           {{row(1),
             {{"external_ids", ids({{"system-id", address[9] == '1' ? "n1" : "5d1c"},
                                    {"ovn-remote", "tcp:192.0.2.11:6642"},
                                    {"ovn-encap-type", "geneve,vxlan"},
                                    {"ovn-encap-ip", std::string("10.0.1.") + address[9]},
                                    {"ovn-bridge-mappings", "physnet1:br-ex"}})}}}});
      rows(address, resources::bridges_look(),
           {{row(2), {{"name", "br-int"}}},
            {row(3), {{"name", "br-ex"}, {"datapath_type", "netdev"}}},
            {row(4),
             {{"name", "br-other"}, {"external_ids", ids({{kOwnerKey, "other:bridge/x/br-other"}})}}}});
    }
    DatabaseFileSeen file;
    facts.set({"192.0.2.11", DatabaseFileLook{Database::northbound}}, Seen{file});
    facts.set({"192.0.2.11", DatabaseFileLook{Database::southbound}}, Seen{file});
    rows(kCluster, resources::switches_look(),
         {{row(10),
           {{"name", "ls1"},
            {"other_config", ids({{"mcast_snoop", "true"}, {"subnet", "not one"}})},
            {"ports", ovsdb::Value::set({row(20), row(21), row(22), row(23), row(24)})}}},
          {row(11), {{"name", "a b"}}},
          {row(12), {{"name", "twice"}}},
          {row(13), {{"name", "twice"}}},
          {row(14), {{"name", "büro\n[ca]"}}}});
    const auto addresses = ovsdb::Value::strings(std::vector<std::string>{"02:AC:10:ff:00:11 172.16.255.11"});
    const auto other = ovsdb::Value::strings(std::vector<std::string>{"dynamic", "02:ac:10:ff:00:12"});
    rows(kCluster, resources::switch_ports_look(),
         {{row(20),
           {{"name", "ls1-vm1"},
            {"addresses", addresses},
            {"port_security", addresses},
            {"dhcpv4_options", row(31)},
            {"options", ids({{"hostname", "web"}, {"vif-plug:representor:vf-num", "2"}})}}},
          {row(21),
           {{"name", "ls1-lr0"},
            {"type", "router"},
            {"addresses", ovsdb::Value::strings(std::vector<std::string>{"router"})}}},
          {row(22), {{"name", "7c9e"}, {"addresses", other}, {"enabled", false}}},
          {row(24), {{"name", "same"}, {"addresses", addresses}}},
          {row(23),
           {{"name", "half"},
            {"addresses", addresses},
            {"port_security", ovsdb::Value::strings(std::vector<std::string>{"02:ac:10:ff:00:11"})}}}});
    rows(kCluster, RowsLook{Database::northbound, "Sampling_App", {"external_ids"}}, {{row(30), {}}});
    rows(kCluster, resources::look_of(catalog::dhcp_options()),
         {{row(31),
           {{"cidr", "172.16.255.0/24"},
            {"options", ids({{"server_id", "172.16.255.1"},
                             {"server_mac", "02:ac:10:ff:00:01"},
                             {"lease_time", "3600"},
                             {"dns_server", "{10.0.0.1, 10.0.0.2}"}})},
            {"external_ids", ids({{kOwnerKey, "edge:dhcp-options/office"}})}}},
          {row(32), {{"cidr", "10.0.0.0/24"}}}});
  }

  void rows(const HostName& host, const RowsLook& look, ovsdb::Table table) {
    facts.set({host, look}, Seen{RowsSeen(std::move(table))});
  }
  std::string text(const std::string& cluster) const {
    return importer::import_text(
        importer::imported_from({hosts, facts, {{"192.0.2.11", "n1"}, {"192.0.2.12", "5d1c"}}}, cluster),
        ssh_of({}));
  }
};

TEST_F(ByHand, says_what_runs_and_names_what_stays_outside) {
  expect_file("by-hand", text("edge"));
}

TEST_F(ByHand, says_which_workloads_of_kilns_it_cannot_read) {
  const auto mark = [](const std::string& name) { return ids({{kOwnerKey, "edge:workload/" + name}}); };
  rows("192.0.2.11", resources::ports_look(),
       {{row(40), {{"name", "w-a"}, {"external_ids", mark("a")}}},
        {row(41), {{"name", "w-b"}, {"external_ids", mark("b")}}},
        {row(42), {{"name", "w-c"}, {"external_ids", mark("c")}}}});
  rows("192.0.2.11", resources::interfaces_look(),
       {{row(50), {{"name", "w-a"}, {"external_ids", ids({{"iface-id", "ls1-vm1"}})}}},
        {row(51), {{"name", "w-b"}}},
        {row(52), {{"name", "w-c"}, {"external_ids", ids({{"iface-id", "half"}})}}}});
  for (const char* const name : {"b", "c"})
    facts.set({"192.0.2.11", FileLook{resources::unit_path(resources::workload_unit(name))}},
              Seen{FileSeen{}});
  const std::string written = text("edge");
  for (const char* const why :
       {"a was not imported, so apply would delete it: its unit kiln-workload-a.service does not exist.",
        "b was not imported, so apply would delete it: its interface has no iface-id.",
        "c was not imported, so apply would delete it: its port `half` is not in this configuration."})
    EXPECT_NE(written.find("# TODO: workload " + std::string(why)), std::string::npos) << written;
}

TEST_F(ByHand, chassis_of_centrals_elsewhere_keep_them) {
  facts.set({"192.0.2.11", DatabaseFileLook{Database::northbound}}, Absent{});
  facts.set({"192.0.2.11", DatabaseFileLook{Database::southbound}}, Absent{});
  EXPECT_NE(text("edge").find("central-ips = [\"192.0.2.11\"]\n"), std::string::npos) << text("edge");
}

TEST(Import, nodes_inherit_ssh_and_keep_their_notes_and_own_hosts) {
  importer::Imported imported;
  imported.desired.cluster.name = "edge";
  NodeSpec& node = imported.desired.nodes["n1.example.net"];
  node.address = "192.0.2.11";
  node.ssh.host = "198.51.100.11";
  imported.notes_on_node("n1.example.net") = {"A note."};
  InitAnswers answers;
  answers.user = "admin";
  const std::string text = importer::import_text(imported, ssh_of(answers));
  EXPECT_TRUE(text.contains("[ssh]\nuser = \"admin\"\n\n")) << text;
  EXPECT_TRUE(
      text.ends_with("# A note.\n[nodes.\"n1.example.net\"]\naddress = \"192.0.2.11\"\n"
                     "ssh = { host = \"198.51.100.11\" }\n\n"))
      << text;
}

TEST(Import, a_host_that_does_not_answer_leaves_no_file) {
  Controller controller;
  controller.silent = {"192.0.2.11"};
  const Ran ran = controller.run({"import", "--host", "192.0.2.11"});
  EXPECT_EQ(ran.code, ExitCode::failed);
  EXPECT_NE(ran.err.find("192.0.2.11 cannot be inspected: no route leads there\nnothing was written\n"),
            std::string::npos)
      << ran.err;
  EXPECT_TRUE(controller.files.files.empty());
}

TEST(Import, next_steps_name_the_ca_files_that_are_missing) {
  Desired desired;
  FakeFiles files;
  const auto next = [&] { return importer::import_next_steps(desired, "site/kiln.toml", files); };
  EXPECT_EQ(next(),
            "Next:\n"
            "  read the comments in site/kiln.toml\n"
            "  copy ca.pem and ca.key of the existing CA to site/pki/\n"
            "  export KILN_CA_PASSPHRASE=…   # the passphrase of the CA key\n"
            "  kiln plan site/kiln.toml\n");
  desired.cluster.adopt = true;
  EXPECT_TRUE(next().contains("site/pki/ and set mode = \"provided\" in [ca], unless you want a new CA\n"))
      << next();
  desired.ca.mode = "provided";
  files.files["site/pki/ca.pem"] = "";
  EXPECT_TRUE(next().contains("  copy ca.key of the existing CA to site/pki/\n")) << next();
  files.files["site/pki/ca.key"] = "";
  EXPECT_EQ(next(), "Next:\n  read the comments in site/kiln.toml\n  kiln plan site/kiln.toml\n");
}

TEST(Import, keeps_a_file_that_is_there) {
  const Ran ran = run_with({"import", "--host", "192.0.2.11"}, {{"kiln.toml", "mine"}});
  EXPECT_EQ(ran.code, ExitCode::failed);
  EXPECT_EQ(ran.err, "kiln: error: `kiln.toml` already exists\nnothing was written; --force replaces it\n");
}

TEST(Import, takes_a_file_that_it_may_not_read_for_one_that_is_there) {
  for (const std::vector<std::string>& words : {std::vector<std::string>{"import", "--host", "192.0.2.11"},
                                                {"init", "--name", "edge", "--node", "n1=192.0.2.11"}}) {
    Controller controller;
    controller.files.refused = "kiln.toml";
    const Ran ran = controller.run(words);
    EXPECT_EQ(ran.code, ExitCode::failed);
    EXPECT_EQ(ran.err, "kiln: error: `kiln.toml` already exists\nnothing was written; --force replaces it\n");
  }
}

TEST(Import, options_that_do_not_fit_are_usage_errors) {
  const std::vector<std::vector<std::string>> wrong = {
      {},
      {"--host", "n1"},
      {"--host", "192.0.2.1="},
      {"--from", "kolla", "--tree", "d"},
      {"--from", "microovn"},
      {"--tree", "d"},
      {"--from", "microovn", "--tree", "d", "--host", "192.0.2.1"}};
  for (std::vector<std::string> words : wrong) {
    words.insert(words.begin(), "import");
    EXPECT_EQ(run_with(words, {}).code, ExitCode::usage) << words.back();
  }
}

}  // namespace
}  // namespace kiln::cli
