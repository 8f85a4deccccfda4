#include <gtest/gtest.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "base/address.h"
#include "base/diag.h"
#include "base/error.h"
#include "base/seams.h"
#include "base/secret.h"
#include "base/text.h"
#include "base/time_span.h"
#include "base/uuid.h"

namespace kiln {
namespace {

TEST(Error, names_the_outermost_context_first) {
  const Error error = Error(ErrorCode::failed, "no route").context("opening n1").context("reading facts");
  EXPECT_EQ(error.text(), "reading facts: opening n1: no route");
}

TEST(Uuid, parses_what_it_prints) {
  SystemRandom random;
  const Uuid uuid = random.uuid();
  EXPECT_EQ(Uuid::parse(uuid.text()), uuid);
  EXPECT_EQ(uuid.text()[14], '4');
}

TEST(Uuid, sorts_like_its_text) {
  for (std::size_t at = 0; at < 15; ++at) {
    Uuid low;
    Uuid high;
    low.bytes[at + 1] = 0xff;
    high.bytes[at] = 1;
    EXPECT_LT(low, high) << at;
  }
}

TEST(Uuid, refuses_other_forms) {
  for (const char* text : {"", "00000000-0000-0000-0000-00000000000", "00000000-0000-0000-0000-00000000000g",
                           "000000000000-0000-0000-0000-00000000"})
    EXPECT_EQ(Uuid::parse(text), std::nullopt) << text;
}

TEST(Text, splits_and_joins) {
  EXPECT_EQ(split("a,,b", ','), (std::vector<std::string>{"a", "", "b"}));
  EXPECT_TRUE(split("", ',').empty());
  EXPECT_EQ(join({"a", "b"}, ", "), "a, b");
  EXPECT_EQ(trim("  a b\n"), "a b");
}

TEST(Text, numbers_in_names_go_by_number) {
  std::vector<std::string> names{"vm11", "vm1", "a", "vm2", "vm", "vm10b", "vm10"};
  std::ranges::sort(names, natural_less);
  EXPECT_EQ(names, (std::vector<std::string>{"a", "vm", "vm1", "vm2", "vm10", "vm10b", "vm11"}));
  EXPECT_FALSE(natural_less("vm1", "vm1"));
}

TEST(Text, suggests_near_names_nearest_first) {
  EXPECT_EQ(near_names("servces", {"address", "services", "service"}),
            (std::vector<std::string>{"services", "service"}));
  EXPECT_TRUE(near_names("zone", {"address"}).empty());
}

TEST(Address, has_one_form) {
  EXPECT_EQ(IpAddress::parse("2001:DB8:0::1")->text, "2001:db8::1");
  EXPECT_EQ(IpAddress::parse("10.0.0.1")->bracketed(), "10.0.0.1");
  EXPECT_FALSE(IpAddress::parse("10.0.0"));
  EXPECT_FALSE(IpAddress::parse("[::1]"));
  EXPECT_FALSE(IpInterface::parse("10.0.0.1/33"));
  EXPECT_TRUE(IpInterface::parse("10.1.2.3/16")->contains(*IpAddress::parse("10.1.255.9")));
  EXPECT_FALSE(IpInterface::parse("10.1.2.3/17")->contains(*IpAddress::parse("10.1.255.9")));
  EXPECT_EQ(normal_mac("02:AC:10:ff:00:11"), "02:ac:10:ff:00:11");
  EXPECT_FALSE(normal_mac("02:ac:10:ff:00"));
}

TEST(Address, is_found_in_endpoints_of_every_spelling) {
  using Addresses = std::vector<std::string>;
  EXPECT_EQ(addresses_in("ssl:192.0.2.11:6642,tcp:[2001:DB8:0::1]:6642"),
            (Addresses{"192.0.2.11", "2001:db8::1"}));
  EXPECT_EQ(addresses_in("unix:/run/ovn/ovnsb_db.sock,ssl:name.example:6642,ssl::6642,ptcp:6642,"),
            Addresses{});
  EXPECT_EQ(addresses_in(""), Addresses{});
}

TEST(Diags, sorts_by_place_and_keeps_order_within_one) {
  Diags diags;
  diags.error("b", {.file = "f", .line = 2, .column = 1, .end_line = 2, .end_column = 2}, "second");
  diags.warning("a", {.file = "f", .line = 1, .column = 1, .end_line = 1, .end_column = 2}, "first");
  diags.sort();
  EXPECT_EQ(diags.all().front().message, "first");
  EXPECT_TRUE(diags.has_errors());
}

TEST(Secret, leaves_nothing_behind_when_moved) {
  Secret secret("hunter2");
  const Secret other = std::move(secret);
  EXPECT_EQ(other.reveal(), "hunter2");
  EXPECT_TRUE(secret.empty());  // NOLINT(bugprone-use-after-move): what this test is about
}

TEST(Secret, is_known_by_the_sound_of_its_name) {
  for (const char* name : {"passphrase", "ansible_ssh_pass", "API-Token", "private_key"})
    EXPECT_TRUE(sounds_secret(name)) << name;
  for (const char* name : {"address", "private-ip", "identity-file"})
    EXPECT_FALSE(sounds_secret(name)) << name;
}

TEST(FileIo, writes_whole_files_with_their_mode) {
  SystemFileIo files;
  const std::string path = testing::TempDir() + "kiln-base/file";
  ASSERT_TRUE(files.write(path, "one", 0600));
  ASSERT_TRUE(files.write(path, "two", 0600));
  EXPECT_EQ(files.read(path).value(), "two");
  EXPECT_EQ(files.read(path + "-none").error().code(), ErrorCode::not_found);
}

TEST(FileIo, a_read_error_is_not_an_empty_file) {
  const SystemFileIo files;
  // A folder, and a process' memory, of which the first octet cannot be read (proc(5)).
  for (const std::string& path : {testing::TempDir(), std::string("/proc/self/mem")}) {
    const auto content = files.read(path);
    ASSERT_FALSE(content) << path;
    EXPECT_NE(content.error().code(), ErrorCode::not_found) << path;
    EXPECT_FALSE(files.read_if_there(path)) << path;
    EXPECT_TRUE(files.is_there(path)) << path;
  }
  EXPECT_FALSE(files.is_there(testing::TempDir() + "kiln-base-none"));
  EXPECT_EQ(files.read_if_there(testing::TempDir() + "kiln-base-none").value(), std::nullopt);
}

TEST(FileIo, reads_no_more_than_it_is_asked_for) {
  const SystemFileIo files;
  EXPECT_EQ(files.read_start("/dev/zero", 100'000, FileIo::Takes::anything).value(),
            std::string(100'000, '\0'));
  // The kernel says that these files have a size of 0.
  EXPECT_GT(files.read("/proc/self/stat").value().size(), 50U);
}

TEST(FileIo, does_not_wait_for_a_pipe_where_a_file_is_expected) {
  const SystemFileIo files;
  const std::string pipe = testing::TempDir() + "kiln-base-pipe";
  std::filesystem::remove(pipe);
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  for (const std::string& path : {pipe, std::string("/dev/zero")})
    EXPECT_EQ(files.read_start(path, 10, FileIo::Takes::regular_files).error().message(),
              "cannot read `" + path + "`: it is a pipe or a device, not a regular file");
}

TEST(FileIo, what_a_link_points_to_is_replaced_and_the_link_stays) {
  SystemFileIo files;
  const std::string path = testing::TempDir() + "kiln-base/pointed-to";
  const std::string link = testing::TempDir() + "kiln-base/link";
  ASSERT_TRUE(files.write(path, "one", 0600));
  std::filesystem::remove(link);
  std::filesystem::create_symlink("pointed-to", link);
  ASSERT_TRUE(files.write(link, "two", 0600));
  EXPECT_TRUE(std::filesystem::is_symlink(link));
  EXPECT_EQ(files.read(path).value(), "two");
}

TEST(TimeSpan, is_a_number_with_its_unit) {
  EXPECT_EQ(read_time_span("90s"), Duration{90'000});
  EXPECT_EQ(read_time_span("10m"), Duration{600'000});
  EXPECT_EQ(read_time_span("2h"), Duration{7'200'000});
  EXPECT_EQ(read_time_span("1d"), Duration{86'400'000});
  for (const char* text :
       {"", "m", "10", "10 m", "-1m", "1.5h", "10min", "10M", "1000001s", "99999999999999999999s"})
    EXPECT_EQ(read_time_span(text), std::nullopt) << text;
}

TEST(TimeSpan, is_told_in_a_unit_of_which_there_are_two) {
  EXPECT_EQ(time_span_text(Duration{0}), "0s");
  EXPECT_EQ(time_span_text(Duration{100'001}), "101s");
  EXPECT_EQ(time_span_text(Duration{413'000}), "7m");
  EXPECT_EQ(time_span_text(Duration{86'400'000}), "24h");
  EXPECT_EQ(time_span_text(Duration{864'000'000}), "10d");
}

TEST(Clock, formats_utc) {
  EXPECT_EQ(format_utc(TimePoint{}), "1970-01-01T00:00:00Z");
}

}  // namespace
}  // namespace kiln
