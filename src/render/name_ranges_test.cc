#include "render/name_ranges.h"

#include <gtest/gtest.h>

namespace kiln::render {

TEST(NameRanges, joins_three_or_more_consecutive_numbers) {
  EXPECT_EQ(name_ranges({"n10", "n9", "n8", "n11", "n9"}), "n8..n11");
  EXPECT_EQ(name_ranges({"n1", "n2"}), "n1, n2");
  EXPECT_EQ(name_ranges({}), "");
}

TEST(NameRanges, never_spans_a_name_that_is_missing) {
  EXPECT_EQ(name_ranges({"n1", "n2", "n3", "n5", "n6", "n7", "n9", "spare"}), "n1..n3, n5..n7, n9, spare");
  EXPECT_EQ(name_ranges({"a1", "b2", "c3"}), "a1, b2, c3");
  EXPECT_EQ(name_ranges({"n1-a", "n2-a", "n3-b"}), "n1-a, n2-a, n3-b");
}

TEST(NameRanges, counts_by_the_last_number_and_keeps_leading_zeros) {
  EXPECT_EQ(name_ranges({"ls1/vm08", "ls1/vm09", "ls1/vm10"}), "ls1/vm08..ls1/vm10");
  EXPECT_EQ(name_ranges({"98", "99", "100"}), "98..100");
  EXPECT_EQ(name_ranges({"n18/nb", "n19/nb", "n20/nb"}), "n18/nb..n20/nb");
}

TEST(NameRanges, counts_the_names_beyond_the_limit) {
  EXPECT_EQ(name_ranges({"a1", "a2", "a3", "b", "c1", "c2", "c3"}, 2), "a1..a3, b and 3 more");
}

}  // namespace kiln::render
