#include "import/python_ini.h"

#include <gmock/gmock.h>

#include <string>

namespace kiln::importer::python_ini_test {
namespace {

/// The value of `key` in [A], "unset", or the error.
std::string value_in(const std::string& file) {
  PythonIni ini;
  if (const Result<> read = ini.read("f", file); !read) return read.error().text();
  const auto value = ini.text("A", "key");
  return value ? value->value_or("unset") : value.error().text();
}

TEST(PythonIni, ReadsWhatConfigparserReads) {
  EXPECT_EQ(value_in("\xef\xbb\xbf[A]\r\n; note\r\n  KEY : a=b # c \r\n"), "a=b # c");
  EXPECT_EQ(value_in("[A]\nkey = a,\n  # note\n  b\nother = c"), "a,\nb");
  EXPECT_EQ(value_in("[A]\n  other = a\n  key = b"), "b");
  EXPECT_EQ(value_in("[DEFAULT]\nkey = %(Own)s%%\n[A]\nown = 5"), "5%");
  EXPECT_EQ(value_in("[DEFAULT]\nkey = a\n[B]"), "unset");
}

TEST(PythonIni, RefusesWhatConfigparserRefuses) {
  for (const char* file : {"# note\nkey = a", "[A]\nkey", "[A]\n[A]", "[A]\nkey = 5%", "[A]\nkey = %(key)s",
                           "[A]\nkey = %(none)s"})
    EXPECT_THAT(value_in(file), testing::StartsWith("f:2: ")) << file;
  EXPECT_THAT(value_in("[A]\nkey = a\nKey = b"), testing::StartsWith("f:3: "));
}

}  // namespace
}  // namespace kiln::importer::python_ini_test
