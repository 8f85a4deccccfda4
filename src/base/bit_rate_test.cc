#include "base/bit_rate.h"

#include <gtest/gtest.h>

#include <optional>

namespace kiln {
namespace {

TEST(BitRate, ReadsTheUsualSpellings) {
  for (const char* text : {"100 Mbit/s", "100Mbit/s", "100mbit", "100 Mbps", "100 Mb/s", "0.1 Gbit/s",
                           "100000 kbit/s", "12.5 MB/s"})
    EXPECT_EQ(read_bit_rate(text), 100000U) << text;
  EXPECT_EQ(read_bit_rate("4000 Gbit/s"), 4000000000U);
}

TEST(BitRate, RefusesAnUnclearUnitAndARateOutOfRange) {
  for (const char* text : {"", "100", "100M", "100 MB", "100 MiB/s", "Mbit/s", "-1 Mbit/s", "0 kbit/s",
                           "0.5 kbit/s", "5 Tbit/s", "inf Mbit/s", "nan kbps", "1e3 kbps", "1,5 Mbit/s"})
    EXPECT_EQ(read_bit_rate(text), std::nullopt) << text;
}

}  // namespace
}  // namespace kiln
