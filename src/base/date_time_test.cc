#include "base/date_time.h"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>

#include "base/seams.h"
#include "base/time_span.h"

namespace kiln::date_time_test {
namespace {

std::string in_utc(const std::string& text) {
  const auto time = read_date_time(text);
  return time ? utc_text(time->instant) : "refused";
}

TEST(DateTime, applies_the_offset) {
  for (const char* text : {"2027-01-01T00:30:00+01:00", "2026-12-31t23:30:00z", "2026-12-31 18:00:00-05:30",
                           "2026-12-31T23:30:00.999999999999-00:00", "2027-01-01T00:30+0100",
                           "2027-01-01 00:30:00 +0100", "2027-01-01T00:30:00,5+01", "2026-12-31T23:29:60Z"})
    EXPECT_EQ(in_utc(text), "2026-12-31T23:30:00Z") << text;
}

TEST(DateTime, covers_all_years_of_four_digits) {
  EXPECT_EQ(in_utc("1969-12-31T23:59:59.5Z"), "1969-12-31T23:59:59Z");
  EXPECT_EQ(in_utc("9999-12-31T23:59:59-05:00"), "9999-12-31T23:59:59Z");
  EXPECT_EQ(in_utc("0000-01-01T00:00:00+05:00"), "0000-01-01T00:00:00Z");
}

TEST(DateTime, refuses_malformed_and_impossible_times) {
  for (const char* text : {"", "2026-02-29T00:00:00Z", "2026-00-01", "2026-11-21T24:00:00Z", "2026-11-21T18Z",
                           "2026-11-21T18:00:00.Z", "2026-11-21T18:00:00+24:00",
                           "2026-11-21T18:00:00+01:", "2026-11-21T18:00:00ZZ", "2026-11-21 18:00:00",
                           "2026-11-21T18:00:00 CET", "21.11.2026"})
    EXPECT_EQ(in_utc(text), "refused") << text;
}

TEST(Hours, may_have_an_offset) {
  const TimePoint time{std::chrono::hours{21} + std::chrono::minutes{30}};
  EXPECT_EQ(is_within_hours("22:00-04:00", time), false);
  EXPECT_EQ(is_within_hours("22:00-04:00Z", time), false);
  EXPECT_EQ(is_within_hours("22:00-04:00 +01:00", time), true);
  EXPECT_EQ(is_within_hours("16:00-17:00 -05:00", time), true);
  EXPECT_EQ(is_within_hours("22:00-04:00 CET", time), std::nullopt);
}

TEST(TimeSpan, is_at_most_a_century_so_that_it_can_be_added_to_a_time) {
  EXPECT_EQ(read_time_span("1000000d"), read_time_span("36500d"));
}

}  // namespace
}  // namespace kiln::date_time_test
