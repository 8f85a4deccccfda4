#include <optional>
#include <string>
#include <vector>

#include "base/text.h"
#include "render/document/draw.h"
#include "render/html.h"
#include "render/picture.h"
#include "render/picture_html.h"
#include "render/ports/port_list.h"
#include "render/status/status_document.h"

namespace kiln::render {
namespace {

/// Shows the rows that contain every word of the search field.
constexpr const char* kSearchScript = R"js(
const search = document.querySelector("#search");
const field = search.querySelector("input");
const rows = [...document.querySelectorAll("#ports tr")].slice(1);
const texts = rows.map(row => [...row.cells].map(cell => cell.textContent).join(" ").toLowerCase());
field.oninput = () => {
  const words = field.value.toLowerCase().split(/\s+/);
  rows.forEach((row, at) => row.hidden = !words.every(word => texts[at].includes(word)));
  search.querySelector("output").value = rows.filter(row => !row.hidden).length + " of " + rows.length;
};
field.oninput();
search.hidden = false;
)js";
/// The SHA-256 of the script in base64. A unit test compares the two.
constexpr const char* kSearchScriptDigest = "9QgSCE0HL87SQlkUIsqSiCxCCdySi6tawGVupjDl2y8=";

/// The table of `kiln ports`. Without scripts, the search field stays hidden and the table shows every port.
Section ports_section(const std::vector<survey::ListedPort>& ports) {
  if (ports.empty()) return {};
  std::string rows = "<tr><th>" + join(port_headings(), "</th><th>") + "</th></tr>\n";
  for (const survey::ListedPort& port : ports) {
    rows += "<tr>";
    for (const std::string& cell : port_cells(port)) rows += "<td>" + markup_text(cell) + "</td>";
    rows += "</tr>\n";
  }
  return {.title = "Ports",
          .blocks = {Figure{R"(<p id="search" hidden><label>Search <input type="search" size="30" )"
                            R"(placeholder="name, address, group or state"></label> <output></output></p>)"
                            "\n<div id=\"ports\">\n" +
                            scrolled(element("table", rows)) + "</div>\n"}}};
}

}  // namespace

std::string status_html(const std::optional<survey::Status>& status, const Desired& desired,
                        const std::string& made_at, const std::string& reachability,
                        const std::vector<survey::ListedPort>& ports, const Graphviz& graphviz) {
  const Picture picture = make_picture(desired, status ? &*status : nullptr, nullptr);
  const std::vector<Section> figures{
      {.title = "Reachability", .blocks = {Figure{reachability}}},
      {.title = "Picture", .blocks = {Figure{picture_html(picture, graphviz)}}},
      ports_section(ports)};
  Document document = status ? status_document(*status, true, figures)
                             : Document{.command = "status",
                                        .cluster = desired.cluster.name,
                                        .verdict = "configuration only",
                                        .about = "kiln contacted no host.",
                                        .sections = figures};
  document.about = "Inspected " + made_at + ". " + document.about;
  if (!ports.empty()) {
    document.script = kSearchScript;
    document.script_digest = kSearchScriptDigest;
  }
  return draw_html(document);
}

}  // namespace kiln::render
