#include "base/url.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace kiln::url_test {
namespace {

using Texts = std::vector<std::string>;
using Query = std::vector<std::pair<std::string, std::string>>;

TEST(BaseUrl, IsWrittenAsItWasRead) {
  for (const auto& [given, written] :
       Query{{"https://net.example.net", "https://net.example.net"},
             {"HTTP://192.0.2.1:9696/", "http://192.0.2.1:9696"},
             {"https://[2001:db8::1]:443/a%20b//", "https://[2001:db8::1]:443/a%20b"}})
    EXPECT_EQ(BaseUrl::parse(given).value_or(BaseUrl{}).text(), written);
}

TEST(BaseUrl, HasOnlyASchemeAHostAPortAndAPath) {
  for (const char* text :
       {"", "net.example.net", "ftp://a", "https://", "https:///a", "https://u:p@a", "https://a?x",
        "https://a#x", "https://a:65536", "https://a:0", "https://a b", "https://a\r\nX: 1"})
    EXPECT_FALSE(BaseUrl::parse(text)) << text;
}

TEST(HostOfAuthority, DropsThePortAndTheBrackets) {
  EXPECT_EQ(host_of_authority("a.example:80"), "a.example");
  EXPECT_EQ(host_of_authority("[::1]:80"), "::1");
  for (const char* text : {"a b", "a/b", "u@a", "[::1"}) EXPECT_FALSE(host_of_authority(text)) << text;
}

TEST(RequestTarget, IsDecoded) {
  const RequestTarget target =
      RequestTarget::parse("/a%2Fb/c+d?x=1+2&x=%2B%26&y&z=k=v").value_or(RequestTarget{});
  EXPECT_EQ(target.segments, (Texts{"a/b", "c+d"}));
  EXPECT_EQ(target.query, (Query{{"x", "1 2"}, {"x", "+&"}, {"y", ""}, {"z", "k=v"}}));
}

TEST(RequestTarget, TakesBytesThatShouldHaveBeenEncoded) {
  const RequestTarget target = RequestTarget::parse("/büro/100%?name=a|[b]#%z").value_or(RequestTarget{});
  EXPECT_EQ(target.segments, (Texts{"büro", "100%"}));
  EXPECT_EQ(target.query, (Query{{"name", "a|[b]#%z"}}));
}

TEST(RequestTarget, MayBeAbsolute) {
  const RequestTarget target = RequestTarget::parse("https://[::1]:9696/v2.0?a=b").value_or(RequestTarget{});
  EXPECT_EQ(target.authority, "[::1]:9696");
  EXPECT_EQ(target.segments, Texts{"v2.0"});
  EXPECT_TRUE(RequestTarget::parse("http://a?x=/"));
  for (const char* text : {"", "*", "v2.0/ports", "ftp://a/b"})
    EXPECT_FALSE(RequestTarget::parse(text)) << text;
}

TEST(PercentEncoded, LeavesOnlyUnreservedCharacters) {
  EXPECT_EQ(percent_encoded("a-._~ /&=+ü"), "a-._~%20%2F%26%3D%2B%C3%BC");
}

}  // namespace
}  // namespace kiln::url_test
