#include "transport/look_script.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "transport/parse.h"
#include "transport/process.h"

namespace kiln::transport::look_script_test {
namespace {

constexpr Duration kLong{60000};
const HostName kHost = "n1";
const std::string kNonce = "k00ff";
const std::string kSystemPath = "PATH=/usr/sbin:";

/// `from` → `to`, which must be in it.
std::string replaced(std::string text, const std::string& from, const std::string& to) {
  EXPECT_NE(text.find(from), std::string::npos) << from;
  for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size())
    text.replace(at, from.size(), to);
  return text;
}

/// As the script prints it.
std::string section(int number, const std::string& content, const std::string& code,
                    const std::string& nonce = kNonce) {
  const std::string begin = nonce + ' ' + std::to_string(number);
  return begin + '\n' + content + '\n' + begin + " ends " + code + '\n';
}

/// Of stat(1) and head(1), for files that are all there.
std::string files(std::size_t count, const std::string& stats, const std::string& contents) {
  return section(0, std::string(count, 'f') + '\n' + stats + '\0' + contents, "0");
}
std::string stat_of(const std::string& path, std::size_t size) {
  return path + '\0' + "644" + '\0' + "root" + '\0' + "domain users" + '\0' + std::to_string(size) + '\0';
}

/// A folder for files to look at, and for programs that stand in for the host's.
class LookScriptRun : public testing::Test {
 protected:
  void SetUp() override {
    char name[] = "/tmp/kiln-look-XXXXXX";
    directory_ = ::mkdtemp(name);
  }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  std::string path(const std::string& name) const { return directory_ + '/' + name; }
  std::string make_file(const std::string& name, const std::string& content, mode_t mode = 0644) const {
    std::ofstream(path(name), std::ios::binary) << content;
    ::chmod(path(name).c_str(), mode);
    return path(name);
  }
  /// From now on this program of the host is the script.
  void stand_in(const std::string& program, const std::string& script) {
    std::filesystem::create_directories(path("bin"));
    make_file("bin/" + program, "#!/bin/sh\n" + script + '\n', 0755);
  }
  std::string printed(const LookScript& script) const {
    const std::string text = replaced(script.text, kSystemPath, "PATH=" + path("bin") + ":/usr/sbin:");
    const auto ended = run_process({"/bin/sh", "-s"}, "kiln_ssh_connection='c 1 s 22'\n" + text, kLong);
    EXPECT_TRUE(ended) << ended.error().text();
    if (!ended) return {};
    EXPECT_EQ(ended->exit_code, 0);
    EXPECT_EQ(ended->errors, "");
    return ended->output;
  }
  Facts look(const std::vector<Look>& looks) const {
    const LookScript script = make_look_script(kHost, looks, kNonce);
    return read_look_output(kHost, script, kNonce, printed(script));
  }
  Fact look_at(const Look& one) const { return look({one}).at({kHost, one}); }
  /// With the northbound's server, of this pid, alone in a pid file.
  Fact listeners(const std::string& pid) const {
    LookScript script = make_look_script(kHost, {ListenersLook{}}, kNonce);
    script.text = replaced(script.text, "/run/ovn/ovnnb_db.pid", make_file("nb.pid", pid + '\n'));
    script.text = replaced(script.text, "/run/o", path("none") + "/o");
    return read_look_output(kHost, script, kNonce, printed(script)).at({kHost, ListenersLook{}});
  }

 private:
  std::string directory_;
};

TEST_F(LookScriptRun, lists_the_digest_mode_and_mark_of_files) {
  std::filesystem::create_directories(path("folder/deeper"));
  const std::string marked = make_file("folder/a", "abc", 0755);
  const std::string empty = make_file("b c", "");
  const DigestsLook digests{.paths = {path("folder"), path("missing"), empty}, .mark = "bc"};
  const Facts facts = look({digests});
  const auto* seen = facts.seen<TextSeen>(kHost, digests);
  ASSERT_TRUE(seen) << facts.unknown(kHost, digests).value_or("absent");
  EXPECT_EQ(seen->text, "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad 755 yes " + marked +
                            "\ne3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 644 no " +
                            empty);
}

TEST_F(LookScriptRun, reads_any_content_of_a_file) {
  std::string bytes = kNonce + " 0 \nexit 44\n44\n";
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  for (const std::string& content : {std::string(), std::string("\n\n"), bytes, std::string(262144, 'x')}) {
    const std::string file = make_file("f", content, 0640);
    const Facts facts = look({FileLook{file}});
    const auto* seen = facts.seen<FileSeen>(kHost, FileLook{file});
    ASSERT_TRUE(seen) << facts.unknown(kHost, FileLook{file}).value_or("absent");
    EXPECT_TRUE(seen->content == content) << content.size();
    EXPECT_EQ(seen->mode, 0640U);
    EXPECT_EQ(seen->size, static_cast<std::int64_t>(content.size()));
  }
}

TEST_F(LookScriptRun, reads_files_with_hostile_names) {
  for (const std::string name : {"a b", "$(touch x)", "`id`", "it's", "\"", "a\nb", "-n", "é", "*", "\\"}) {
    const std::string file = make_file(name, name);
    const Facts facts = look({FileLook{file}});
    const auto* seen = facts.seen<FileSeen>(kHost, FileLook{file});
    ASSERT_TRUE(seen) << name;
    EXPECT_EQ(seen->content, name);
  }
}

TEST_F(LookScriptRun, leaves_out_content_that_is_not_asked_for) {
  const FileLook key{.path = make_file("key.pem", "secret", 0600), .content = false};
  const LookScript script = make_look_script(kHost, {key}, kNonce);
  const std::string output = printed(script);
  EXPECT_NE(output.find(key.path), std::string::npos) << output;
  EXPECT_EQ(output.find("secret"), std::string::npos) << output;
  const Facts facts = read_look_output(kHost, script, kNonce, output);
  ASSERT_TRUE(facts.seen<FileSeen>(kHost, key));
  EXPECT_EQ(facts.seen<FileSeen>(kHost, key)->content, "");
  EXPECT_EQ(facts.seen<FileSeen>(kHost, key)->size, 6);
}

TEST_F(LookScriptRun, tells_absent_from_unreadable_files) {
  EXPECT_EQ(look_at(FileLook{path("none")}), Fact(Absent{}));
  EXPECT_EQ(look_at(FileLook{path("none/below")}), Fact(Absent{}));
  EXPECT_EQ(look_at(FileLook{path("")}), Fact(Unknown{"not a regular file"}));
  EXPECT_EQ(look_at(FileLook{make_file("big", std::string(262145, 'x'))}),
            Fact(Unknown{"larger than 256 KiB"}));
}

TEST_F(LookScriptRun, what_is_no_file_leaves_the_others_known) {
  const FileLook before{make_file("before", "b")};
  const FileLook folder{path("")};
  const FileLook device{"/dev/zero"};
  const FileLook after{make_file("later", "l"), false};
  const Facts facts = look({before, folder, device, after});
  EXPECT_EQ(facts.seen<FileSeen>(kHost, before)->content, "b");
  EXPECT_EQ(facts.at({kHost, folder}), Fact(Unknown{"not a regular file"}));
  EXPECT_EQ(facts.at({kHost, device}), Fact(Unknown{"not a regular file"}));
  EXPECT_EQ(facts.seen<FileSeen>(kHost, after)->size, 1);
}

TEST_F(LookScriptRun, reads_what_the_kernel_makes_up) {
  const FileLook uptime{"/proc/uptime"};
  const FileLook file{make_file("f", "x")};
  const Facts facts = look({uptime, file, FileLook{"/proc/kiln"}});
  ASSERT_TRUE(facts.seen<FileSeen>(kHost, uptime)) << facts.unknown(kHost, uptime).value_or("absent");
  EXPECT_GT(std::stod(facts.seen<FileSeen>(kHost, uptime)->content), 0);
  EXPECT_TRUE(facts.seen<FileSeen>(kHost, file));
  EXPECT_TRUE(facts.absent(kHost, FileLook{"/proc/kiln"}));
}

TEST_F(LookScriptRun, follows_links) {
  std::filesystem::create_symlink(make_file("target", "text", 0600), path("link"));
  const Facts facts = look({FileLook{path("link")}});
  ASSERT_TRUE(facts.seen<FileSeen>(kHost, FileLook{path("link")}));
  EXPECT_EQ(facts.seen<FileSeen>(kHost, FileLook{path("link")})->mode, 0600U);
  std::filesystem::create_symlink(path("nowhere"), path("dangling"));
  EXPECT_EQ(look_at(FileLook{path("dangling")}), Fact(Absent{}));
}

TEST_F(LookScriptRun, reads_the_host_it_runs_on) {
  stand_in("ip", R"(echo '[{"ifname":"eth0","mtu":9000}]')");
  const Facts facts = look({HostLook{}});
  const auto* seen = facts.seen<HostSeen>(kHost, HostLook{});
  ASSERT_TRUE(seen) << facts.unknown(kHost, HostLook{}).value_or("absent");
  char name[256] = {};
  ASSERT_EQ(::gethostname(name, sizeof name - 1), 0);
  EXPECT_EQ(seen->hostname, name);
  EXPECT_GT(seen->time_ms, 1'700'000'000'000);
  EXPECT_GT(seen->free_bytes, 0);
  EXPECT_EQ(seen->ssh_address, "s");
  EXPECT_EQ(seen->links, (std::vector<LinkSeen>{{.name = "eth0", .mac = "", .mtu = 9000, .addresses = {}}}));
}

TEST_F(LookScriptRun, asks_once_for_all_units_and_their_command_lines) {
  stand_in("systemctl", "printf '%s\\n' \"$@\" >" + path("asked") +
                            "\nprintf 'Names=-x.service\\nLoadState=not-found\\n\\nNames=c.service "
                            "a.service\\nLoadState=loaded\\nMainPID=%s\\n' "
                            "$PPID");
  const UnitLook one{"a.service"};
  const UnitLook other{"-x.service"};
  const Facts facts = look({one, other});
  ASSERT_TRUE(facts.seen<UnitSeen>(kHost, one)) << facts.unknown(kHost, one).value_or("absent");
  EXPECT_EQ(facts.seen<UnitSeen>(kHost, one)->command_line, (std::vector<std::string>{"/bin/sh", "-s"}));
  EXPECT_TRUE(facts.absent(kHost, other));
  std::ifstream asked(path("asked"));
  const std::string words{std::istreambuf_iterator<char>(asked), {}};
  EXPECT_TRUE(words.ends_with("\n--\na.service\n-x.service\n")) << words;
}

// Of a process that ended after systemd told of it nobody knows the command line: systemd is asked again.
TEST_F(LookScriptRun, asks_again_for_units_whose_process_ended_meanwhile) {
  stand_in("systemctl", "pid=$PPID; [ -e " + path("asked") + " ] || pid=999999999; : >" + path("asked") +
                            "\nprintf 'Names=a.service\\nLoadState=loaded\\nMainPID=%s\\n' $pid");
  const UnitLook unit{"a.service"};
  const Facts facts = look({unit});
  ASSERT_TRUE(facts.seen<UnitSeen>(kHost, unit)) << facts.unknown(kHost, unit).value_or("absent");
  EXPECT_FALSE(facts.seen<UnitSeen>(kHost, unit)->command_line.empty());
  stand_in("systemctl", "printf 'Names=a.service\\nLoadState=loaded\\nMainPID=999999999\\n'");
  EXPECT_EQ(look_at(unit), Fact(Unknown{"the command line of its process 999999999 cannot be read"}));
}

TEST_F(LookScriptRun, takes_a_kernel_without_devlink_for_no_card_and_nothing_else) {
  const LookScript script = make_look_script(kHost, {CardLook{}}, kNonce);
  const auto seen = [&] {
    return read_look_output(kHost, script, kNonce, printed(script)).at({kHost, CardLook{}});
  };
  stand_in("devlink", "echo 'devlink answers: Operation not permitted' >&2; exit 1");
  EXPECT_EQ(seen(), Fact(Unknown{"devlink port show: devlink answers: Operation not permitted"}));
  stand_in("devlink", "echo 'Failed to connect to devlink Netlink' >&2; exit 1");
  EXPECT_EQ(seen(), Fact(Absent{}));
  stand_in("devlink", "echo '{\"port\":{}}'");
  EXPECT_EQ(seen(), Fact(Absent{}));
  stand_in("devlink", "echo 'no JSON'");
  EXPECT_EQ(seen(), Fact(Unknown{"devlink port show: no JSON"}));
}

TEST_F(LookScriptRun, what_start_up_files_export_reaches_no_program) {
  stand_in("systemctl", "env >" + path("environment") + "; exit 1");
  // NOLINTBEGIN(concurrency-mt-unsafe): no other thread runs.
  ::setenv("POSIXLY_CORRECT", "1", 1);
  ::setenv("TMPDIR", "/no/such", 1);
  ::setenv("ODD", "a\nexport PATH=/x\nKILN\n$(touch /x)", 1);
  look_at(UnitLook{"a.service"});
  for (const char* name : {"POSIXLY_CORRECT", "TMPDIR", "ODD"}) ::unsetenv(name);
  // NOLINTEND(concurrency-mt-unsafe)
  std::ifstream seen(path("environment"));
  std::set<std::string> names;
  for (std::string line; std::getline(seen, line);) names.insert(line.substr(0, line.find('=')));
  for (const char* allowed : {"HOME", "LC_ALL", "PATH", "PWD", "_", "OLDPWD", "SHLVL"}) names.erase(allowed);
  EXPECT_EQ(names, std::set<std::string>{});
}

TEST_F(LookScriptRun, does_not_know_units_when_systemctl_fails) {
  stand_in("systemctl", "echo 'Failed to connect to bus: Host is down' >&2; exit 1");
  EXPECT_EQ(look_at(UnitLook{"a.service"}), Fact(Unknown{"Failed to connect to bus: Host is down"}));
}

TEST_F(LookScriptRun, finds_installed_packages) {
  const PackageLook here{"dpkg"};
  const PackageLook gone{"kiln-no-such-package"};
  const Facts facts = look({gone, here});
  EXPECT_TRUE(facts.seen<PackageSeen>(kHost, here)) << facts.unknown(kHost, here).value_or("absent");
  EXPECT_TRUE(facts.absent(kHost, gone));
}

TEST_F(LookScriptRun, takes_half_of_a_package_for_none_unless_dpkg_is_at_work) {
  stand_in("dpkg-query", "printf 'a|install ok unpacked|1\\nb|install ok installed|2\\n'");
  std::filesystem::create_directories(path("proc/12"));
  LookScript script = make_look_script(kHost, {PackageLook{"a"}}, kNonce);
  script.text = replaced(script.text, "/proc/", path("proc/"));
  const auto seen_while = [&](const std::string& runs) {
    make_file("proc/12/comm", runs + '\n');
    return read_look_output(kHost, script, kNonce, printed(script)).at({kHost, PackageLook{"a"}});
  };
  EXPECT_EQ(seen_while("dpkg-logger"), Fact(Absent{}));
  for (const char* program : {"dpkg", "apt-get"})
    EXPECT_EQ(seen_while(program),
              Fact(Unknown{"dpkg is running on the host; the package status is install ok unpacked"}));
}

TEST_F(LookScriptRun, does_not_know_packages_when_dpkg_fails) {
  stand_in("dpkg-query", "echo 'dpkg-query: error: parsing file: no' >&2; exit 2");
  EXPECT_EQ(look_at(PackageLook{"dpkg"}), Fact(Unknown{"dpkg-query: error: parsing file: no"}));
  stand_in("dpkg-query", "kill -9 $$");
  EXPECT_TRUE(std::holds_alternative<Unknown>(look_at(PackageLook{"dpkg"})));
}

TEST_F(LookScriptRun, tells_which_packages_are_upgraded_unattended) {
  stand_in("unattended-upgrade", "");
  stand_in("systemctl", "");
  stand_in("apt-config", "case $* in *Periodic*) echo 1 ;; *) printf 'libc6\\novn-h\\n' ;; esac");
  stand_in("dpkg-query",
           "printf '%s\\n' 'ovn-common install installed' 'ovn-host install installed' 'ovn-central hold "
           "installed' 'ovn-ic unknown not-installed' 'openvswitch-common install installed'");
  EXPECT_EQ(look_at(UnattendedLook{}), Fact(TextSeen{"ovn-common openvswitch-common"}));
  stand_in("apt-config", "case $* in *Periodic*) echo 1 ;; *) printf 'ovn\\nopenv\\n' ;; esac");
  EXPECT_EQ(look_at(UnattendedLook{}), Fact(Absent{}));
  stand_in("apt-config", "echo 0");
  EXPECT_EQ(look_at(UnattendedLook{}), Fact(Absent{}));
}

TEST_F(LookScriptRun, lists_the_units_that_needrestart_restarts_without_asking) {
  stand_in("needrestart", "");
  stand_in("systemctl", "[ $1 = list-units ] && echo 'ovs-vswitchd.service loaded active running'");
  for (const char* name : {"needrestart", "apt/apt.conf.d"}) std::filesystem::create_directories(path(name));
  LookScript script = make_look_script(kHost, {OtherSoftwareLook{}}, kNonce);
  script.text = replaced(script.text, "software /etc", "software " + path(""));
  const auto seen_with = [&](const std::string& configuration) {
    make_file("needrestart/needrestart.conf", configuration);
    return read_look_output(kHost, script, kNonce, printed(script)).at({kHost, OtherSoftwareLook{}});
  };
  const Fact restarts(TextSeen{"needrestart ovs-vswitchd.service"});
  EXPECT_EQ(seen_with(""), Fact(TextSeen{}));
  EXPECT_EQ(seen_with("$nrconf{restart} = 'a';"), restarts);
  make_file("apt/apt.conf.d/99needrestart",
            "DPkg::Post-Invoke {\"/usr/lib/needrestart/apt-pinvoke -m u\"; };");
  EXPECT_EQ(seen_with(""), restarts);
  EXPECT_EQ(seen_with("$nrconf{restart} = 'l';"), Fact(TextSeen{}));
  EXPECT_EQ(seen_with("$nrconf{override_rc}{qr(^(ovn-|ovs|kiln-))} = 0;"), Fact(TextSeen{}));
  EXPECT_TRUE(std::holds_alternative<Unknown>(seen_with("((")));
}

TEST_F(LookScriptRun, reads_whether_networkd_deletes_foreign_next_hops) {
  stand_in("systemctl", "");
  stand_in("systemd-analyze", "echo '#ManageForeignNextHops=no'");
  EXPECT_EQ(look_at(OtherSoftwareLook{}), Fact(TextSeen{"networkd next-hops"}));
  stand_in("systemd-analyze", "printf 'ManageForeignNextHops=%s\\n' yes no");
  EXPECT_EQ(look_at(OtherSoftwareLook{}), Fact(TextSeen{}));
}

TEST_F(LookScriptRun, tells_who_holds_the_lock_of_dpkg) {
  LookScript script = make_look_script(kHost, {PackagesLockLook{}}, kNonce);
  script.text = replaced(script.text, "/var/lib/apt/lists/lock", path("lock"));  // one of four
  const auto seen = [&] {
    return read_look_output(kHost, script, kNonce, printed(script)).at({kHost, PackagesLockLook{}});
  };
  EXPECT_EQ(seen(), Fact(Absent{}));
  make_file("lock", "");
  EXPECT_EQ(seen(), Fact(Absent{}));
  const int file = ::open(path("lock").c_str(), O_RDWR | O_CLOEXEC);
  struct flock all{};  // as dpkg does it
  all.l_type = F_WRLCK;
  ASSERT_EQ(::fcntl(file, F_SETLK, &all), 0);
  const Fact held = seen();
  const std::string self = " (process " + std::to_string(::getpid()) + ")";
  const auto* known = std::get_if<Seen>(&held);
  ASSERT_TRUE(known && std::get<TextSeen>(*known).text.ends_with(self));
  ::close(file);
  EXPECT_EQ(seen(), Fact(Absent{}));
}

TEST_F(LookScriptRun, tries_ports_at_another_host) {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof at;
  ASSERT_EQ(::bind(socket, reinterpret_cast<const sockaddr*>(&at), size), 0);
  ASSERT_EQ(::getsockname(socket, reinterpret_cast<sockaddr*>(&at), &size), 0);
  const int port = ntohs(at.sin_port);
  const Look look = PortsLook{"127.0.0.1", {port}};
  EXPECT_EQ(look_at(look), Fact(TextSeen{"port " + std::to_string(port) + ": connection refused"}));
  ASSERT_EQ(::listen(socket, 1), 0);
  EXPECT_EQ(look_at(look), Fact(TextSeen{""}));
  ::close(socket);
}

TEST_F(LookScriptRun, finds_nothing_where_nothing_runs) {
  EXPECT_EQ(look_at(NamespaceLook{"kiln no such"}), Fact(Absent{}));
  EXPECT_EQ(look_at(AppctlLook{"ovn-kiln-none", "status"}), Fact(Absent{}));
  EXPECT_EQ(look_at(AppctlLook{"/run/ovn/kiln none.ctl", "version"}), Fact(Absent{}));
  stand_in("openssl", "echo 'connect: Connection refused'; exit 1");
  EXPECT_EQ(look_at(ServedCertificateLook{"127.0.0.1", 1}), Fact(Absent{}));
}

TEST_F(LookScriptRun, checks_a_copy_of_a_database_only_where_the_log_gives_reason) {
  const Look look = DatabaseCheckLook{Database::northbound};
  const auto check = [&] {
    LookScript script = make_look_script(kHost, {look}, kNonce);
    for (const auto& [from, name] : std::initializer_list<std::pair<std::string, std::string>>{
             {"/var/lib/ovn/ovnnb_db.db", "db"},
             {"/run/ovn/ovnnb_db.pid", "pid"},
             {"/run/ovn/ovnnb_db.sock", "sock"},
             {"/var/log/ovn/ovsdb-server-nb.log", "log"},
             {"/run/kiln", "locks"},
             {"[ -S ", ""},
             {"sleep 1", ""}})
      script.text = replaced(script.text, from, from == "[ -S " ? "[ -e " : name.empty() ? ":" : path(name));
    return read_look_output(kHost, script, kNonce, printed(script)).at({kHost, look});
  };
  stand_in("journalctl", "exit 0");
  stand_in("ovsdb-tool",
           "cat " + path("said") + " | sed \"s#FILE#$2#\" >&2; exit $(cat " + path("code") + ")");
  make_file("said", "");
  make_file("code", "0");
  EXPECT_EQ(check(), Fact(Absent{}));
  make_file("db", "OVSDB CLUSTER 100 abc\n");
  make_file("sock", "");
  make_file("pid", std::to_string(::getpid()) + '\n');
  const std::string before =
      "2001-01-01T00:00:00.000Z|00007|ovsdb_log|WARN|db: write failed (No space left)\n";
  make_file("log", before);
  EXPECT_EQ(check(), Fact(Absent{}));  // by the server before
  const std::string line = "2999-01-01T00:00:00.000Z|00007|ovsdb_log|WARN|db: write failed (No space left)";
  make_file("log", before + line + "\n2999-01-01T00:00:01.000Z|00008|raft|INFO|other\n");
  EXPECT_EQ(check(), Fact(TextSeen{line}));
  make_file("said", "ovsdb-tool: FILE: record 6 advances commit index to 45 but last log index is 44\n");
  make_file("code", "1");
  EXPECT_EQ(check(), Fact(TextSeen{line + '\n' + path("db") +
                                   ": record 6 advances commit index to 45 but last log index is 44"}));
  make_file("code", "124");
  EXPECT_TRUE(std::holds_alternative<Unknown>(check()));
  make_file("db", "OVSDB JSON 100 abc\n");
  EXPECT_EQ(check(), Fact(Absent{}));
}

TEST_F(LookScriptRun, takes_a_file_that_cannot_be_read_for_one_with_rows) {
  const Look look = DatabaseFileLook{Database::northbound};
  const auto has_rows = [&](const std::string& tool) {
    stand_in("ovsdb-tool", tool);
    stand_in("journalctl", "exit 0");
    LookScript script = make_look_script(kHost, {look}, kNonce);
    script.text = replaced(script.text, "/var/lib/ovn/ovnnb_db.db", path("db"));
    const Facts facts = read_look_output(kHost, script, kNonce, printed(script));
    const auto* seen = facts.seen<DatabaseFileSeen>(kHost, look);
    EXPECT_NE(seen, nullptr) << tool;
    return seen && seen->used;
  };
  for (const char* header : {"OVSDB CLUSTER 100 "
                             "abc\n{\"server_id\":\"f8b351ff-83ba-41c5-8cea-916ab395f248\",\"local_address\":"
                             "\"ssl:192.0.2.1:6643\"}\n",
                             "OVSDB JSON 100 abc\n{}\n"}) {
    make_file("db", header);
    EXPECT_FALSE(has_rows("printf 'record 0: \"OVN_Northbound\" schema\\n'")) << header;
    EXPECT_TRUE(has_rows("printf 'record 0:\\nrecord 1:\\n  table Logical_Switch insert row\\n'")) << header;
    EXPECT_TRUE(has_rows("exit 1")) << header;
    EXPECT_TRUE(has_rows("exit 0")) << header;
    EXPECT_TRUE(has_rows("head -c 2000 /dev/urandom")) << header;
  }
}

TEST_F(LookScriptRun, reads_each_warning_once_and_only_since_the_daemon_started) {
  const Look look =
      LogLook{.daemon = "ovn-controller", .journal_cursor = {}, .file_cursor = {}, .only_warnings = true};
  make_file("log",
            "2026-11-21T21:10:01.000Z|00009|lflow|WARN|before the restart\n"
            "2026-11-21T21:10:02.000Z|00004|main|INFO|OVN internal version is : [25.03.0-20.41.0-78.8]\n"
            "2026-11-21T21:10:03.000Z|00005|lflow|WARN|first line\n second line\n"
            "2026-11-21T21:10:04.000Z|00006|binding|INFO|Claiming lport\n more of it\n"
            "2026-11-21T21:10:05.000Z|00007|lflow|WARN|first line\n second line\n"
            "2026-11-21T21:10:06.000Z|00008|lflow|INFO|invalid syntax 'x' in port security\n");
  LookScript script = make_look_script(kHost, {look}, kNonce);
  script.text = replaced(script.text, "/var/log/ovn/ovn-controller.log", path("log"));
  const Facts facts = read_look_output(kHost, script, kNonce, printed(script));
  const auto* seen = facts.seen<LogSeen>(kHost, look);
  ASSERT_NE(seen, nullptr);
  std::string text;
  for (const LogEntry& entry : seen->entries) text += entry.text + '\n';
  EXPECT_EQ(text,
            "00005|lflow|WARN|first line\n second line\n"
            "00008|lflow|INFO|invalid syntax 'x' in port security\n");
}

/// [logging] may keep it out of the journal, and journald forgets.
TEST_F(LookScriptRun, finds_a_file_that_its_server_refuses_in_either_log) {
  const Look look = DatabaseFileLook{Database::southbound};
  const auto refused = [&] {
    LookScript script = make_look_script(kHost, {look}, kNonce);
    for (const auto& [from, name] : std::initializer_list<std::pair<std::string, std::string>>{
             {"/var/lib/ovn/ovnsb_db.db", "db"}, {"/var/log/ovn/ovsdb-server-sb.log", "log"}})
      script.text = replaced(script.text, from, path(name));
    const Facts facts = read_look_output(kHost, script, kNonce, printed(script));
    const auto* seen = facts.seen<DatabaseFileSeen>(kHost, look);
    return seen ? seen->refused : "not seen";
  };
  make_file("db",
            "OVSDB CLUSTER 100 abc\n{\"server_id\":\"f8b351ff-83ba-41c5-8cea-916ab395f248\","
            "\"local_address\":\"ssl:192.0.2.1:6644\"}\n");
  stand_in("ovsdb-tool", "exit 0");
  stand_in("journalctl", "exit 0");
  EXPECT_EQ(refused(), "");
  const std::string said =
      "|00003|ovsdb_server|WARN|failed to open database '" + path("db") + "': ovsdb error: record 41\n";
  make_file("log", "2001-01-01T00:00:00.000Z" + said);
  EXPECT_EQ(refused(), "");  // of the file as it was
  make_file("log", "2999-01-01T00:00:00.000Z" + said);
  EXPECT_EQ(refused(), "record 41");
  make_file("log", "");
  stand_in("journalctl", "echo \"ovs" + said.substr(0, said.size() - 1) + '"');
  EXPECT_EQ(refused(), "record 41");
}

TEST_F(LookScriptRun, tells_how_many_flows_a_bridge_has_and_which_ports_take_nothing) {
  stand_in("ovs-ofctl",
           "case $* in\n*dump-aggregate*) echo ' packet_count=0 flow_count=12' ;;\n"
           "*dump-flows*) echo ' priority=0 actions=NORMAL'; echo ' priority=9 actions=drop' ;;\n"
           "*) printf ' 1(eth1): addr:00\\n     config:     '; cat " +
               path("config") + " ;;\nesac");
  const auto seen = [&](const FlowsLook& look) {
    LookScript script = make_look_script(kHost, {look}, kNonce);
    script.text = replaced(script.text, "[ -S ", "[ -d ");
    script.text = replaced(script.text, "/run/openvswitch/$1.mgmt", path("bin"));
    return read_look_output(kHost, script, kNonce, printed(script)).at({kHost, look});
  };
  make_file("config", "0\n");
  EXPECT_EQ(seen({"br-int", false}), Fact(FlowsSeen{.count = 12, .flows = {}, .stopped = {}}));
  make_file("config", "NO_FWD\n");
  EXPECT_EQ(seen({"br-int", false}),
            Fact(FlowsSeen{.count = 12, .flows = {}, .stopped = {{"eth1", "NO_FWD"}}}));
  EXPECT_EQ(seen({"br-phys", true}),
            Fact(FlowsSeen{.count = 2,
                           .flows = {"priority=0 actions=NORMAL", "priority=9 actions=drop"},
                           .stopped = {{"eth1", "NO_FWD"}}}));
  stand_in("ovs-ofctl", "echo 'ovs-ofctl: br-int: failed to connect'; exit 1");
  EXPECT_EQ(seen({"br-int", false}), Fact(Unknown{"ovs-ofctl: br-int: failed to connect"}));
}

TEST_F(LookScriptRun, gives_hostile_words_to_programs_as_they_are) {
  stand_in("ip", "printf '<%s>' \"$@\"; echo; echo '1 packets transmitted, 1 received'; exit 3");
  const PingLook ping{.network_namespace = "$(x) '", .target = "-a;b", .count = 1};
  const LookScript script = make_look_script(kHost, {ping}, kNonce);
  const std::string output = printed(script);
  EXPECT_EQ(output, section(0,
                            "<netns><exec><$(x) '><ping><-n><-q><-i><0.2><-W><1><-c><1><-a;b>\n"
                            "1 packets transmitted, 1 received\n",
                            "3"));
}

TEST_F(LookScriptRun, tells_the_sockets_of_processes_by_their_pid_files) {
  const std::string pid = std::to_string(::getpid());
  const std::string server = " users:((\"ovsdb-server\",pid=";
  stand_in("ss", "cat <<'END'\nLISTEN 0 10 0.0.0.0:16641 0.0.0.0:*" + server + pid +
                     ",fd=9))\nLISTEN 0 10 *:7 *:*" + server + '1' + pid + ",fd=9))\nEND");
  stand_in("ovn-appctl", "echo ptcp:16641; echo punix:/run/ovn/ovnnb_db.sock");
  EXPECT_EQ(listeners(pid), Fact(ListenersSeen{{{"nb", "0.0.0.0", 16641}},
                                               {{"nb", "ptcp:16641"}, {"nb", "punix:/run/ovn/ovnnb_db.sock"}},
                                               {{std::stoi('1' + pid), "*", 7, {}}}}));
}

TEST_F(LookScriptRun, asks_no_server_that_listens_nowhere_for_its_remotes) {
  stand_in("ss", "echo 'LISTEN 0 10 0.0.0.0:22 0.0.0.0:* users:((\"sshd\",pid=1,fd=3))'");
  stand_in("ovn-appctl", "echo ptcp:16641; : >" + path("asked"));
  EXPECT_EQ(listeners(std::to_string(::getpid())), Fact(ListenersSeen{}));
  EXPECT_FALSE(std::filesystem::exists(path("asked")));
}

/// The shell says that an alarm has ended it: that is no line of the answer.
TEST_F(LookScriptRun, tells_the_sockets_though_a_server_hangs) {
  const std::string pid = std::to_string(::getpid());
  const std::string users =
      " users:((\"ovsdb-server\",pid=" + pid + ",fd=9),(\"ovsdb-server\",pid=" + pid + ",fd=10))";
  stand_in("ss", "cat <<'END'\nLISTEN 0 10 0.0.0.0:16641 0.0.0.0:*" + users + "\nEND");
  stand_in("ovn-appctl", "kill -ALRM $$");
  EXPECT_EQ(listeners(pid), Fact(ListenersSeen{{{"nb", "0.0.0.0", 16641}}, {}, {}}));
}

/// Once one has not answered in time the others get a second each.
TEST_F(LookScriptRun, waits_once_for_daemons_that_hang) {
  stand_in("ovs-appctl", "echo \"$*\" >>" + path("asked") + "; kill -ALRM $$");
  LookScript script = make_look_script(
      kHost, {AppctlLook{"ovs-vswitchd", "version"}, AppctlLook{"ovs-vswitchd", "list-commands"}}, kNonce);
  script.text = replaced(script.text, "/run/openvswitch/ovs-vswitchd.pid",
                         make_file("vs.pid", std::to_string(::getpid()) + '\n'));
  const std::string output = printed(script);
  std::ifstream file(path("asked"));
  const std::string asked(std::istreambuf_iterator<char>(file), {});
  EXPECT_EQ(asked, "-T 5 -t ovs-vswitchd version\n-T 1 -t ovs-vswitchd list-commands\n");
  const Facts facts = read_look_output(kHost, script, kNonce, output);
  EXPECT_EQ(facts.unknown(kHost, AppctlLook{"ovs-vswitchd", "version"}),
            "ovs-vswitchd version: no response in time");
}

TEST_F(LookScriptRun, answers_every_look_though_one_fails) {
  const FileLook file{make_file("f", "x")};
  stand_in("ip", "exit 1");
  const Facts facts = look({HostLook{}, file, FileLook{path("none")}});
  EXPECT_TRUE(facts.unknown(kHost, HostLook{}));
  EXPECT_TRUE(facts.seen<FileSeen>(kHost, file));
  EXPECT_TRUE(facts.absent(kHost, FileLook{path("none")}));
}

TEST(LookScript, leaves_databases_to_their_client) {
  const LookScript script = make_look_script(kHost, {DatabaseLook{}, RowsLook{}}, kNonce);
  EXPECT_TRUE(script.looks.empty());
  EXPECT_TRUE(script.sections.empty());
}

TEST(LookScript, does_nothing_when_it_arrives_cut) {
  const std::string text = make_look_script(kHost, {FileLook{"/f"}, PackageLook{"b"}}, kNonce).text;
  for (std::size_t at = 0; at + 2 < text.size(); at += 13) {
    const auto ended = run_process({"sh", "-s"}, text.substr(0, at), kLong);
    ASSERT_TRUE(ended) << ended.error().text();
    ASSERT_EQ(ended->output, "") << text.substr(0, at);
  }
}

TEST(LookOutput, that_is_missing_leaves_looks_unknown) {
  const NamespaceLook look{"vm1"};
  const LookScript script = make_look_script(kHost, {look}, kNonce);
  for (const std::string& output : {std::string(), std::string("motd\n"), section(0, "", "44", "other"),
                                    section(7, "", "44"), section(0, "", "x"), section(0, "", ""),
                                    section(0, "", "44x"), kNonce + " 0\n" + kNonce + " 1 ends 44\n",
                                    kNonce + " 0 ends 44\n", kNonce + " x\n\n" + kNonce + " x ends 44\n"})
    EXPECT_EQ(read_look_output(kHost, script, kNonce, output).at({kHost, look}),
              Fact(Unknown{"the host's response was truncated"}))
        << output;
  EXPECT_TRUE(read_look_output(kHost, script, kNonce, "motd\n" + section(0, "", "44")).absent(kHost, look));
}

TEST(LookOutput, that_is_too_large_leaves_its_look_unknown_and_no_other) {
  const AppctlLook endless{"ovn-northd", "status"};
  const FileLook file{"/f"};
  const LookScript script = make_look_script(kHost, {endless, HostLook{}, file}, kNonce);
  const std::string much(std::size_t{5} << 20, '\n');
  const Facts facts = read_look_output(
      kHost, script, kNonce, section(0, much, "0") + section(1, much, "0") + section(2, "-\n", "0"));
  EXPECT_EQ(facts.at({kHost, endless}), Fact(Unknown{"the response is larger than 4 MiB"}));
  EXPECT_EQ(facts.at({kHost, HostLook{}}), Fact(Unknown{"the response is larger than 4 MiB"}));
  EXPECT_TRUE(facts.absent(kHost, file));
}

// As the script prints it: what stands before the last line's end is no whole file.
TEST(LookOutput, of_a_file_that_is_cut_anywhere_is_unknown) {
  const FileLook look{"/f"};
  const LookScript script = make_look_script(kHost, {look}, kNonce);
  for (const std::string content : {"abc", "44\n", "", "\n==> /f <==\n", "\nk00fe 0 ends 44\n"}) {
    const std::string output = files(1, stat_of("/f", content.size()), "==> /f <==\n" + content);
    EXPECT_EQ(
        read_look_output(kHost, script, kNonce, output).at({kHost, look}),
        Fact(FileSeen{content, 0644, "root", "domain users", static_cast<std::int64_t>(content.size())}));
    for (std::size_t at = 0; at < output.size(); ++at)
      ASSERT_TRUE(read_look_output(kHost, script, kNonce, output.substr(0, at)).unknown(kHost, look)) << at;
  }
}

// head(1) reads after stat(1): no byte of a file that has changed in between passes for another file.
TEST(LookOutput, of_files_that_changed_in_between_is_unknown) {
  const FileLook first{"/a"}, second{"/b"}, third{"/c"};
  const LookScript script = make_look_script(kHost, {first, second, third}, kNonce);
  const auto known = [&](const std::string& stats, const std::string& said) {
    const Facts facts = read_look_output(kHost, script, kNonce, files(3, stats, said));
    std::string names;
    for (const FileLook* look : {&first, &second, &third})
      if (const auto* seen = facts.seen<FileSeen>(kHost, *look))
        names += look->path + '=' + seen->content + ' ';
    return names;
  };
  const std::string stats = stat_of("/a", 3) + stat_of("/b", 2) + stat_of("/c", 1);
  EXPECT_EQ(known(stats, "==> /a <==\naaa\n==> /b <==\nbb\n==> /c <==\nc"), "/a=aaa /b=bb /c=c ");
  EXPECT_EQ(known(stats, "==> /a <==\naaaa\n==> /b <==\nbb\n==> /c <==\nc"), "");  // grew
  EXPECT_EQ(known(stats, "==> /a <==\naaa\n==> /b <==\n\n==> /c <==\nc"), "");     // was emptied
  EXPECT_EQ(known(stats, "==> /a <==\naaa\n==> /b <==\nbb\n==> /c <==\ncc"), "");  // grew, as the last
  EXPECT_EQ(known(stats, "==> /a <==\naaa\n==> /b <==\nbb\n==> /c <==\n"), "");
  EXPECT_EQ(known(stats, "==> /a <==\naaa\n==> /b <==\nXX\n==> /c <==\nc\n==> /b <==\nbb\n==> /c <==\nc"),
            "");
  // What cannot be read has no header; the others stand for themselves.
  EXPECT_EQ(known(stats, "==> /b <==\nbb\n==> /c <==\nc"), "/b=bb /c=c ");
  EXPECT_EQ(known(stats, "==> /a <==\naaa\n==> /c <==\nc"), "/a=aaa /c=c ");
  EXPECT_EQ(known(stats, ""), "");
  // What stat(1) says nothing of is gone.
  EXPECT_EQ(known(stat_of("/b", 2), "==> /b <==\nbb"), "/b=bb ");
  EXPECT_EQ(known(stat_of("/b", 2) + "/c" + std::string("\0x\0", 3), "==> /b <==\nbb"), "");
}

}  // namespace
}  // namespace kiln::transport::look_script_test
