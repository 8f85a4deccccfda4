#include "transport/acl_log_look.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "base/quote.h"
#include "base/text.h"
#include "transport/process.h"
#include "transport/shell.h"

namespace kiln::transport::acl_log_look_test {
namespace {

using Lines = std::vector<std::string>;

constexpr std::int64_t kNoon = 1'700'049'600'000;  // 2023-11-15T12:00:00Z
constexpr const char* kDrop =
    R"(name="web/ingress.drop", verdict=drop, severity=warning, direction=to-lport: )";
constexpr const char* kStart = "2023-11-15T09:00:00.000Z|00001|vlog|INFO|opened log file\n";

std::string message(int from, int to, const std::string& rule = kDrop, const std::string& flags = "syn") {
  return fmt::format(
      "{}tcp,nw_src=10.0.1.12,nw_dst=10.0.1.11,nw_tos=0,nw_ecn=0,nw_ttl=64,nw_frag=no,tp_src={},tp_dst={},"
      "tcp_flags={}",
      rule, from, to, flags);
}

std::string line(const std::string& time, const std::string& text, int number = 7) {
  return fmt::format("2023-11-15T{}Z|{:05}|acl_log(ovn_pinctrl0)|INFO|{}\n", time, number, text);
}

std::string flow(int count, const std::string& first, const std::string& last, const std::string& text) {
  return fmt::format("flow {} 2023-11-15T{}Z 2023-11-15T{}Z {}", count, first, last, text);
}

/// Runs the real script on files in a temporary directory.
class AclLog : public testing::Test {
 protected:
  void SetUp() override {
    directory_ = testing::TempDir() + "kiln acl's-XXXXXX";
    ASSERT_NE(::mkdtemp(directory_.data()), nullptr);
  }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  std::string path() const { return directory_ + "/log"; }
  void write(const std::string& suffix, const std::string& text) const {
    std::ofstream(path() + suffix) << text;
  }

  std::string run(const std::string& script) const {
    const Result<Ended> ended =
        run_process({"/bin/sh", "-ec", "cd " + quote(directory_) + "\n" + script}, "", kAclLogTimeout);
    EXPECT_TRUE(ended && ended->exit_code == 0) << script;
    return ended ? ended->output : "";
  }

  static Lines sorted(const std::string& text) {
    Lines lines = split(trim(text), '\n');
    std::ranges::sort(lines);
    return lines;
  }

  Lines read(const LogLook& look = acl_log_look(kNoon)) const {
    return sorted(std::get<TextSeen>(std::get<Seen>(read_local_acl_log(look, path()))).text);
  }

  /// `journalctl` is the body of a program that stands in for it.
  Lines read_with_journal(const std::string& journalctl) const {
    std::ofstream(directory_ + "/journalctl") << "#!/bin/sh\n" << journalctl;
    return sorted(run(std::string("set +e; chmod +x journalctl; PATH=$PWD:$PATH\n") + shell::look_acl_log +
                      "\nlook_at_acl_log" + acl_log_words(acl_log_look(kNoon), "unit", path())));
  }

 private:
  std::string directory_;
};

TEST_F(AclLog, counts_the_lines_of_rotated_files_from_the_given_time_on) {
  write(".2", kStart + line("11:59:59.999", message(40000, 22)) + line("12:00:00.000", message(40001, 22)));
  write(".1", line("13:00:00.000", message(40001, 22)));
  write("-20231115", line("13:30:00", message(40001, 22)));
  write("", line("14:00:00.500", message(40001, 22)) + line("14:00:01.000", message(40002, 22)) +
                "2023-11-15T14:00:02.000Z|00009|binding|INFO|Claiming lport\n");
  run("gzip log.2; gzip -k log.1");
  EXPECT_EQ(read(), Lines{flow(5, "12:00:00.000", "14:00:01.000", message(40001, 22))});
}

TEST_F(AclLog, an_old_file_does_not_hide_missing_ones) {
  write(".2", kStart);
  write("", line("14:00:00.000", message(40001, 22)));
  run("touch -d 2020-01-01 log.2");
  EXPECT_EQ(read().size(), 2U);  // the flow, and the gap
  run("mv log.2 log.1");
  EXPECT_EQ(read().size(), 1U);
}

TEST_F(AclLog, keeps_apart_what_tells_requests_from_replies) {
  write("", kStart + line("12:00:00", message(40000, 80)) +
                line("12:00:00", message(40000, 80, kDrop, "ack")) +
                line("12:00:00", message(40000, 80, kDrop, "psh|ack")) +
                line("12:00:00", message(40000, 80, kDrop, "syn|ack")) + line("12:00:00", message(80, 80)) +
                line("12:00:00", message(20, 80)) + line("12:00:00", message(40000, 81)));
  const Lines lines = read();
  EXPECT_EQ(lines.size(), 6U);
  EXPECT_EQ(lines.back(), flow(2, "12:00:00.000", "12:00:00.000", message(40000, 80, kDrop, "ack")));
}

TEST_F(AclLog, keeps_only_the_allowed_packets_that_audit_mode_may_have_logged) {
  const auto rule = [](const std::string& name, const char* verdict, const char* severity) {
    return fmt::format(R"(name="{}", verdict={}, severity={}, direction=to-lport: )", name, verdict,
                       severity);
  };
  const Lines kept{rule(R"(a\", verdict=allow, severity=info)", "reject", "info"),
                   rule("db/ingress.would-drop", "allow", "warning"),
                   rule(std::string(63, 'g'), "allow", "warning")};
  std::string log = kStart;
  Lines expected;
  for (const std::string& text : kept) {
    log += line("12:00:00", message(40000, 22, text));
    expected.push_back(flow(1, "12:00:00.000", "12:00:00.000", message(40000, 22, text)));
  }
  for (const std::string& text :
       {rule("db/ingress.tcp:22", "allow", "info"), rule("a/b", "allow", "warning"),
        rule(std::string(63, 'g'), "allow", "info"), rule("a/b", "pass", "warning")})
    log += line("12:00:00", message(40000, 22, text));
  write("", log);
  EXPECT_EQ(read(), expected);
}

TEST_F(AclLog, ignores_a_line_that_is_still_being_written) {
  const std::string whole = line("12:00:00", message(40000, 5432));
  write("", kStart + whole.substr(0, whole.find("32,tcp_flags")));
  EXPECT_EQ(read(acl_log_look(0)), Lines());
  for (const std::size_t length : {std::size_t{1}, std::size_t{22}, whole.size() - 20}) {
    write("", kStart + whole + whole.substr(0, length));
    EXPECT_EQ(read(), Lines{flow(1, "12:00:00.000", "12:00:00.000", message(40000, 5432))}) << length;
  }
}

TEST_F(AclLog, reports_the_unfinished_last_line_of_a_copy) {
  const std::string whole = line("12:00:00", message(40000, 5432));
  write("", kStart + whole.substr(0, whole.size() - 1));
  run("touch -d '1 hour ago' log");
  EXPECT_EQ(read(acl_log_look(0)), Lines{"unread the last line of " + path() +
                                         " is not counted; end it with a newline if it is complete"});
}

TEST_F(AclLog, reads_a_file_backwards_and_stops_well_before_the_given_time) {
  const auto read_with_old_lines = [&](int count) {
    std::string log = kStart + line("12:00:01", message(40000, 22));
    for (int at = 0; at < count; ++at) log += line("11:00:00", message(40000, 22));
    write("", log + line("12:00:02", message(40000, 22)));
    return read();
  };
  EXPECT_EQ(read_with_old_lines(999), Lines{flow(2, "12:00:01.000", "12:00:02.000", message(40000, 22))});
  EXPECT_EQ(read_with_old_lines(1000), Lines{flow(1, "12:00:02.000", "12:00:02.000", message(40000, 22))});
}

TEST_F(AclLog, reads_the_newest_file_first) {
  write("-20231114", kStart + line("12:00:00", message(40000, 1)));
  write("-20231115", line("13:00:00", message(40000, 2)));
  run("touch -d 2023-11-15T12:00:00Z log-20231114; touch -d 2023-11-15T13:00:00Z log-20231115");
  EXPECT_EQ(read(acl_log_look(kNoon, 1)).back(), flow(1, "13:00:00.000", "13:00:00.000", message(40000, 2)));
}

TEST_F(AclLog, counts_by_rule_beyond_the_limit_of_flows) {
  std::string log = kStart;
  for (const int port : {1, 2, 3, 1}) log += line("12:00:00", message(40000, port));
  write("", log);
  EXPECT_EQ(read(acl_log_look(kNoon, 1)),
            (Lines{flow(2, "12:00:00.000", "12:00:00.000", message(40000, 1)),
                   flow(2, "12:00:00.000", "12:00:00.000", kDrop + std::string("unlisted"))}));
}

TEST_F(AclLog, keeps_flows_for_a_quiet_rule_beside_a_noisy_one) {
  const std::string quiet = R"(name="db/ingress.drop", verdict=drop, severity=warning, direction=to-lport: )";
  std::string log = kStart + line("12:00:00", message(40000, 22, quiet));
  for (int port = 1; port <= 60; ++port) log += line("12:00:01", message(40000, port));
  write("", log);
  const Lines lines = read(acl_log_look(kNoon, 50));
  ASSERT_EQ(lines.size(), 52U);
  EXPECT_EQ(lines.front(), flow(1, "12:00:00.000", "12:00:00.000", message(40000, 22, quiet)));
  EXPECT_EQ(lines.back(), flow(10, "12:00:01.000", "12:00:01.000", kDrop + std::string("unlisted")));
}

TEST_F(AclLog, reports_a_file_that_is_no_log_or_ends_too_early) {
  const auto read_old = [&](const std::string& text) {
    write("", text);
    run("touch -d 2023-11-15T11:00:00Z log");
    return read();
  };
  EXPECT_EQ(read_old("junk\n"), Lines{"unread " + path() + " is not a log of ovn-controller"});
  EXPECT_EQ(read_old(""), Lines{"ends"});
  EXPECT_EQ(read_old(kStart), Lines{"ends 2023-11-15T09:00:00.000Z"});
  EXPECT_EQ(read_with_journal(""), Lines()) << "a node may have nothing to log";
}

TEST_F(AclLog, reports_gaps_in_the_journal) {
  const std::string journal =
      "echo '2023-11-15T13:00:00.000400+00:00 n1 systemd-journald[7]: Suppressed 41 messages from unit'";
  const std::string suppressed = "journal journald suppressed 41 messages";
  write("", kStart);
  EXPECT_EQ(read_with_journal(journal),
            (Lines{suppressed, "journal the journal begins only at 2023-11-15T13:00:00.000Z"}));
  write("", "2023-11-15T13:00:05.000Z|00001|vlog|INFO|opened log file\n");
  EXPECT_EQ(read_with_journal(journal), Lines{suppressed}) << "the daemon is younger than the journal";
}

TEST_F(AclLog, reports_a_missing_log_and_deleted_lines) {
  EXPECT_EQ(read(), Lines{"unread there is no log of ovn-controller"});
  write("", "2023-11-15T13:00:00.000Z|00412|vlog|INFO|opened log file\n");
  EXPECT_EQ(read(), Lines{"begins 2023-11-15T13:00:00.000Z"});
  write("", "2023-11-15T13:00:00.000Z|00001|vlog|INFO|opened log file\n");
  EXPECT_EQ(read(), Lines()) << "the daemon is younger";
  write("",
        "2023-11-15T13:00:00Z|00001|vlog|INFO|opened log file\n"
        "2023-11-15T13:00:00Z|00001|pinctrl(ovn_pinctrl0)|INFO|connecting\n");
  EXPECT_EQ(read(), Lines()) << "each thread numbers its own lines";
}

TEST_F(AclLog, reports_a_damaged_file_unless_it_is_too_old_to_matter) {
  write("", kStart + std::string("2023-11-15T14:00:02.000Z|00009|binding|INFO|Claiming lport\n"));
  write(".1.gz", "not compressed");
  EXPECT_EQ(read(), Lines{"unread cannot read " + path() + ".1.gz: gzip exited with 1"});
  run("touch -d 2023-11-15T11:00:00Z log.1.gz");
  EXPECT_EQ(read(), Lines());
}

TEST_F(AclLog, counts_a_line_of_both_the_journal_and_the_file_once) {
  const std::string text = message(40000, 22);
  write("", kStart + line("12:00:01.000", text, 1) + line("12:00:02.000", text, 2));
  const auto entry = [&](int second) {
    return fmt::format(
        "echo '2023-11-15T12:00:0{0}.000400+00:00 n1 ovn-controller[9]: "
        "ovs|0000{0}|acl_log(ovn_pinctrl0)|INFO|{1}'\n",
        second, text);
  };
  EXPECT_EQ(read_with_journal(entry(2) + entry(3)),
            (Lines{flow(3, "12:00:01.000", "12:00:03.000", text),
                   "journal the journal begins only at 2023-11-15T12:00:02.000Z"}));
}

TEST_F(AclLog, reports_a_failing_journal_and_a_rotation_during_the_read) {
  write("", kStart);
  EXPECT_EQ(read_with_journal("exit 1"), Lines{"unread cannot read the journal: journalctl exited with 1"});
  EXPECT_EQ(read_with_journal("[ ! -f log ] || mv log log.1"),
            Lines{"unread the log was rotated while kiln read it"});
}

}  // namespace
}  // namespace kiln::transport::acl_log_look_test
