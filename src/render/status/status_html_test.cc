#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <string>

#include "base/quote.h"
#include "base/text.h"
#include "checks/compare/reachability.h"
#include "model/spec.h"
#include "pki/digest.h"
#include "render/html.h"
#include "render/samples_for_test.h"
#include "render/test/reachability.h"
#include "survey/port_list.h"
#include "survey/status.h"

namespace kiln::render {
namespace {

std::string first_between(const std::string& text, const std::string& open, const std::string& close) {
  const std::size_t start = text.find(open) + open.size();
  return text.substr(start, text.find(close, start) - start);
}

std::string report_of_one_port() {
  survey::ListedPort port;
  port.key = "web/<b>`1`";
  port.mac = "02:00:00:00:00:01";
  port.ips = {"10.0.1.2", "fd00::2"};
  port.groups = {"base", "web"};
  port.floating_ips = {"203.0.113.9"};
  return status_html(samples::healthy_status(), Desired(), "now", "", {port});
}

TEST(StatusHtml, standalone_database_and_external_chassis_are_no_problem) {
  survey::Status status = samples::healthy_status();
  status.databases[0].members.resize(1);
  status.databases[0].members[0].status = "standalone";
  status.chassis[0].node = "";
  status.chassis[0].external = true;
  ASSERT_TRUE(status.healthy());
  EXPECT_THAT(status_html(status, Desired(), "now"), testing::Not(testing::HasSubstr("class=\"bad\"")));
}

TEST(StatusHtml, lists_a_port_as_text) {
  EXPECT_THAT(report_of_one_port(),
              testing::HasSubstr("<tr><td>web/&#60;b&#62;&#96;1&#96;</td><td>02:00:00:00:00:01</td>"
                                 "<td>10.0.1.2 fd00::2</td><td>-</td><td>base web</td><td>203.0.113.9</td>"
                                 "<td>-</td><td>unknown</td></tr>"));
}

TEST(StatusHtml, policy_admits_only_the_search_script) {
  const std::string html = report_of_one_port();
  const std::string digest = first_between(html, "'sha256-", "'");
  EXPECT_EQ(first_between(html, "Content-Security-Policy\" content=\"", "\""),
            "default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-" + digest + "'");
  EXPECT_EQ(hexadecimal(decode_base64(digest)), pki::sha256(first_between(html, "<script>", "</script>")));
  EXPECT_THAT(status_html(samples::healthy_status(), Desired(), "now"),
              testing::Not(testing::HasSubstr("script")));
}

TEST(StatusHtml, large_matrix_lists_every_cell_that_is_open_changed_or_untested) {
  checks::Reachability reachability;
  checks::Matrix& matrix = reachability.matrix;
  for (int n = 0; n < 20; ++n) matrix.names.push_back("@g" + std::to_string(n));
  matrix.cells.resize(2);
  for (auto& row : matrix.cells) row.resize(matrix.names.size());
  matrix.cells[0][2].allowed = matrix.cells[0][10].allowed = {"tcp/22"};
  matrix.cells[0][3].newly_denied = {"icmp"};
  matrix.cells[0][4].tested = false;
  EXPECT_EQ(first_between(reachability_html(reachability, ""), "<th>to</th></tr>\n", "</table>"),
            "<tr><th scope=\"row\">@g0</th><td class=\"changed\"><small>none</small><br>"
            "<del class=\"bad\">newly denied: icmp</del></td><td>@g3</td></tr>\n"
            "<tr><th scope=\"row\">@g0</th><td><small>not tested</small></td><td>@g4</td></tr>\n"
            "<tr><th scope=\"row\">@g0</th><td>tcp/22</td><td>@g2, @g10</td></tr>\n"
            "<tr><th scope=\"row\">@g1</th><td><small>none</small></td><td>all</td></tr>\n");
}

}  // namespace
}  // namespace kiln::render
